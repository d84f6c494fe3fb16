/** Site policies on real workers, with services and TLS. */
import { once } from 'node:events'
import { connect } from 'node:http2'
import test from 'ava'
import { freePort } from '../../../../testing/ports.ts'
import { startServiceProxy } from '../../../services/testing/service-proxy.ts'
import { Backend, Client } from '../../../traffic/proxy/testing/proxy.ts'
import { authority, materialOf } from '../../../traffic/proxy/testing/tls.ts'

const backend = await Backend.answering('member')
const running = await startServiceProxy(2)
const { proxy, port } = running.test
const [secondPort, tlsPort] = [await freePort(), await freePort()]
await proxy.setTlsMaterial(await materialOf())
test.after.always(() => Promise.all([running.stop(), backend.close()]))

const address = '127.0.0.1'
const pool = (name: string, memberPort: number) => ({
  name,
  healthCheck: { type: 'none' },
  members: [{ name: 'a', address, port: memberPort }],
})
const apply = (site: object, more: object = {}) =>
  running.test.apply({
    haechi: 1,
    pools: [pool('web', backend.port)],
    listeners: [
      { name: 'first', address, port, pool: 'web' },
      { name: 'second', address, port: secondPort, pool: 'web' },
      { name: 'tls', address, port: tlsPort, pool: 'web', protocol: 'https', tls: { certificates: ['two'] } },
    ],
    sites: [{ name: 'shop', hosts: ['two.test'], ...site }],
    ...more,
  })

async function statusOf(path: string, to = port, host = 'two.test'): Promise<number> {
  const client = new Client(to)
  client.send(`GET ${path} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`)
  await client.ends()
  client.close()
  return Number(client.text.slice(9, 12))
}

test.serial(
  'a rate limit is one budget for all listeners and workers, and outlasts a change of its site',
  async (t) => {
    const rateLimit = { requests: 6, per: '1h' }
    await apply({ rateLimit })
    for (let i = 0; i < 12; i++) t.is(await statusOf('/', i % 2 === 0 ? port : secondPort), i < 6 ? 200 : 429)
    await apply({ rateLimit, compression: {}, listeners: ['first'] })
    t.deepEqual([await statusOf('/'), await statusOf('/', secondPort)], [429, 200])
    await apply({}, { sites: [] })
    t.is(await statusOf('/'), 200)
  },
)

test.serial('the handshake asks for the certificate of a site, and no other connection reaches it', async (t) => {
  await apply({ access: { clientAuthority: 'one' }, spiffe: { allow: ['spiffe://td/a'] } })
  const overHttp2 = async (servername: string, host: string, id?: string): Promise<number> => {
    const pair = id === undefined ? undefined : await authority.issue('client', [id])
    const session = connect(`https://${address}:${tlsPort}`, {
      servername,
      ca: authority.pem,
      cert: pair?.chain,
      key: pair?.key,
    })
    const [headers] = await once(session.request({ ':authority': host }), 'response')
    session.destroy()
    return headers[':status']
  }
  t.is(await overHttp2('two.test', 'two.test', 'spiffe://td/a'), 200)
  t.is(await overHttp2('two.test', 'two.test', 'spiffe://td/b'), 403)
  t.is(await overHttp2('two.test', 'two.test'), 403)
  t.is(await overHttp2('both.test', 'two.test'), 421)
  t.is(await overHttp2('both.test', 'both.test'), 403)

  // The listener's CA counts only where the site limits it to its trust domain.
  const tls = { certificates: ['two'], clientAuth: { mode: 'required', authority: 'one' } }
  for (const [home, status] of Object.entries({ web: 200, other: 403 })) {
    const listeners = [
      { name: 'first', address, port, routes: [{ name: 'shop', hosts: ['two.test'], pool: home }] },
      { name: 'tls', address, port: tlsPort, pool: 'web', protocol: 'https', tls },
    ]
    await apply(
      { spiffe: { allow: ['spiffe://td/a'] } },
      { listeners, pools: [pool('web', backend.port), pool('other', secondPort)] },
    )
    t.is(await overHttp2('two.test', 'two.test', 'spiffe://td/a'), status)
  }
  t.is(await overHttp2('both.test', 'both.test', 'spiffe://other/a'), 200)
})

test.serial('the script of a site runs, and the path that it sets meets its guards', async (t) => {
  const source = 'export function onRequest(request) { request.path = request.path.slice(3) }'
  await apply({ scripts: ['move'], paths: [{ path: '/admin', deny: true }] }, { scripts: [{ name: 'move', source }] })
  t.deepEqual([await statusOf('/v1/admin'), await statusOf('/v1/a')], [403, 200])
})

test.serial('a discovered member that the default pool shares brings the guards for unknown hosts', async (t) => {
  const routes = [{ name: 'shop', hosts: ['two.test'], pool: 'shop' }]
  const document = await apply(
    { paths: [{ path: '/admin', deny: true }] },
    {
      pools: [pool('web', backend.port), pool('shop', secondPort)],
      listeners: [{ name: 'first', address, port, pool: 'web', routes }],
    },
  )
  t.is(await statusOf('/admin', port, address), 200)
  const [web, shop] = document.pools
  await proxy.applyMembers({ ...document, pools: [web!, { ...shop!, members: web!.members }] })
  t.is(await statusOf('/admin', port, address), 403)
})
