/** The health and the open connections of a server pass to the pool that takes over its host, through a real proxy. */
import test from 'ava'
import { validateInput } from '../../../config/typed.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'
import { Backend, Client, TestProxy, until } from '../testing/proxy.ts'

test('bug: a renamed site keeps its tunnels and health, also when its listener gets another name', async (t) => {
  const server = await Backend.start((socket, data) =>
    socket.write(data.includes('GET') ? 'HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n' : data),
  )
  const running = await TestProxy.start()
  t.teardown(() => Promise.all([running.stop(), server.close()]))
  const { proxy, port } = running
  const web = { name: 'web', address: '127.0.0.1', port: server.port }
  const site = (name: string, host: string, address: string, state = 'enabled') => ({
    name,
    hosts: [host],
    listen: [{ address, httpPort: port }],
    servers: [{ ...web, state }],
    drainTimeout: '1ms',
  })
  let revision = 0
  const apply = (...sites: object[]) => proxy.apply(++revision, effectiveOf(validateInput({ sites }).document))
  const open = async (host: string, address: string): Promise<Client> => {
    const client = new Client(port, address)
    t.teardown(() => client.close())
    client.send(`GET / HTTP/1.1\r\nHost: ${host}\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n`)
    await client.gets('101')
    return client
  }
  await apply(site('blog', 'blog.test', '127.0.0.2'), site('shop', 'shop.test', '127.0.0.1'))
  proxy.setMemberHealth('shop', 'web', 'up')
  const [removed, kept] = [await open('blog.test', '127.0.0.2'), await open('shop.test', '127.0.0.1')]

  await apply(site('store', 'shop.test', '127.0.0.1'))
  proxy.setMemberHealth('store', 'web', 'checking')
  t.like(proxy.members(), [{ pool: 'store', health: 'up' }])
  // The same deadline has passed for both.
  await removed.ends()
  kept.send('still open')
  await kept.gets('still open')
  t.like(proxy.listeners(), [{ name: 'http', connections: 1 }])

  await apply(site('store', 'shop.test', '127.0.0.1', 'drain'))
  await kept.ends()
  kept.close()
  await until('the count of connections', () => proxy.listeners()[0].connections === 0)
})
