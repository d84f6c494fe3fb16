/** Planned Ingresses on a real proxy, and at the size of a large site. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { Duplex } from 'node:stream'
import ava, { type ExecutionContext } from 'ava'
import { Backend, TestProxy } from '../../../../traffic/proxy/testing/proxy.ts'
import { materialOf, pairs, TlsClient, tlsMember } from '../../../../traffic/proxy/testing/tls.ts'
import type { Ingress } from '../model/objects.ts'
import { annotated, backends, ingress, plan } from '../plan/testing/plans.ts'

const test = ava.serial
const secrets = new Map([['shop/tls', { isUsable: true, names: ['two.test'] }]])

/** Serves the last planned listener. @param ports of the pods, by Service */
async function serve(t: ExecutionContext, ingresses: Ingress[], ports: Record<string, number>): Promise<TestProxy> {
  const { document } = await plan({ services: backends, ingresses, secrets })
  const proxy = await TestProxy.start()
  t.teardown(() => proxy.proxy.stop(0))
  await proxy.proxy.setTlsMaterial(await materialOf())
  const { protocol, routes } = document.listeners.at(-1)!
  const tls = protocol === 'https' && { tls: { certificates: ['two'] } }
  await proxy.apply({
    pools: document.pools.map(({ discover, managedBy: _owner, ...pool }) => ({
      ...pool,
      members: [{ name: 'pod', address: '127.0.0.1', port: ports[discover![0]!.service!] }],
    })),
    listeners: [{ name: 'front', address: '127.0.0.1', port: proxy.port, protocol, routes, ...tls }],
  })
  return proxy
}

async function echo(t: ExecutionContext, name: string): Promise<number> {
  const pod = await Backend.start((socket, data) => socket.end(`HTTP/1.1 200 OK\r\nX-Pod: ${name}\r\n\r\n${data}`))
  t.teardown(() => pod.close())
  return pod.port
}

test('affinity works with a rewrite, without a host, and keeps a client on its side of a canary', async (t) => {
  const values = {
    affinity: 'cookie',
    'rewrite-target': '/$2',
    'x-forwarded-prefix': '/app',
    'upstream-vhost': '$service_name.$namespace.svc:$service_port',
  }
  const ingresses = [
    annotated(ingress('shop/main', 1, ['- /app(/|$)(.*) Prefix web']), values),
    annotated(ingress('shop/canary', 2, ['- /app(/|$)(.*) Prefix api']), { canary: 'true', 'canary-weight': '50' }),
  ]
  const proxy = await serve(t, ingresses, { web: await echo(t, 'web'), api: await echo(t, 'api') })
  const get = (cookie: string) =>
    proxy.once(`GET /app/x HTTP/1.1\r\nHost: a\r\nCookie: ${cookie}\r\nConnection: close\r\n\r\n`)
  const seen = new Set<string>()
  for (let client = 0; client < 4; client++) {
    const first = await get('a=b')
    for (const text of [
      'GET /x ',
      'Host: web.shop.svc:80',
      'X-Forwarded-Prefix: /app',
      'X-Forwarded-Host: a',
      'Path=/app',
    ])
      t.true(first.includes(text), `${text} in ${first}`)
    const [pod, cookie] = [/X-Pod: \w+/.exec(first)![0], /Set-Cookie: ([^;]+)/.exec(first)![1]!]
    seen.add(pod)
    for (let i = 0; i < 4; i++) t.true((await get(cookie)).includes(pod))
  }
  t.is(seen.size, 2)
})

test('a passthrough host shares the port with a terminated one, also with a fragmented ClientHello', async (t) => {
  const pod = await tlsMember(pairs.one)
  t.teardown(() => pod.close())
  const ingresses = [
    annotated(ingress('shop/pass', 1, ['one.test / Prefix web']), { 'ssl-passthrough': 'true' }),
    ingress('shop/other', 2, ['two.test / Prefix api'], { tls: [{ secretName: 'tls' }] }),
  ]
  const proxy = await serve(t, ingresses, { web: pod.port, api: await echo(t, 'api') })
  const raw = connect({ port: proxy.port, host: '127.0.0.1', noDelay: true })
  const socket = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) =>
      raw.write(chunk.subarray(0, 9), () => setTimeout(() => raw.write(chunk.subarray(9), done), 20)),
  })
  raw.on('data', (data) => socket.push(data))
  t.regex(await (await new TlsClient(proxy.port, { socket }).ready()).get(), /secure$/)
  raw.destroy()

  const misdirected = await new TlsClient(proxy.port, { servername: 'two.test' }).ready()
  t.regex(await misdirected.get(), /^HTTP\/1.1 421/)
  misdirected.close()
  const terminated = await new TlsClient(proxy.port, { servername: 'two.test' }).ready()
  terminated.socket.write('GET / HTTP/1.1\r\nHost: two.test\r\nConnection: close\r\n\r\n')
  await once(terminated.socket, 'close')
  t.regex(terminated.text, /X-Pod: api/)
  t.is(pod.sockets.length, 1)
})

test('4,000 Ingresses with redirects, 200 rewrites and 200 canaries are all served', async (t) => {
  const ingresses = Array.from({ length: 4200 }, (_, at) => {
    const rule = `h${at % 4000}.example ${at % 4000 < 200 ? '/a/(.*)' : '/'} Prefix web`
    const values =
      at < 200
        ? { 'rewrite-target': '/$1' }
        : at < 4000
          ? { affinity: 'cookie' }
          : { canary: 'true', 'canary-weight': '5' }
    return annotated(ingress(`shop/i${at}`, 1, [rule], { tls: [{ secretName: 'tls' }] }), values)
  })
  const wildcard = new Map([['shop/tls', { isUsable: true, names: ['*.example'] }]])
  const start = process.cpuUsage()
  const { outcomes, document } = await plan({ services: backends, ingresses, secrets: wildcard })
  t.log(`${process.cpuUsage(start).user / 1000} ms of CPU, ${JSON.stringify(document).length} bytes`)
  t.is(
    outcomes.find(({ state }) => state !== 'served'),
    undefined,
  )
})
