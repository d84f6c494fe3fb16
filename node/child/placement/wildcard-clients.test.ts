import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { Backend, Client, TestProxy, until } from '../../traffic/proxy/testing/proxy.ts'
import { WildcardClients } from './wildcard-clients.ts'

test('a wildcard listener counts its clients by VIP, and a hand-over ends only those of the moving VIP', async (t) => {
  const backend = await Backend.answering('ok')
  const proxy = await TestProxy.start()
  t.teardown(() => Promise.all([proxy.stop(), backend.close()]))
  const vips = [2, 3].map((at) => ({ name: `v${at}`, address: `127.0.0.${at}` }))
  const input = { ...proxy.document([backend.port], { listener: { address: '0.0.0.0' } }), vips }
  const service = new WildcardClients(proxy.proxy)
  service.configure(validateDocument(input).document)
  await proxy.apply(input)
  const clients = [1, 2, 3].map((at) => new Client(proxy.port, `127.0.0.${at}`))
  const [own, moving, staying] = clients
  t.teardown(() => clients.forEach((client) => client.close()))
  const request = async (client) => {
    client.text = ''
    client.send('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
    await client.gets('ok')
    t.notRegex(client.text, /connection: close/i)
  }
  for (const client of clients) await request(client)
  const finishing = proxy.proxy.finish(20_000, ['127.0.0.2'])
  await moving.ends()
  moving.close()
  await finishing
  for (const client of [own, staying]) await request(client)
  const rows = () =>
    service
      .report()
      .wildcardClients.map((row) => `${row.vip}:${row.requestsTotal}:${row.connections}`)
      .sort()
  await until('the closed connection is counted', () => rows().includes('v2:1:0'))
  t.deepEqual(rows(), [':2:1', 'v2:1:0', 'v3:2:1'])
})
