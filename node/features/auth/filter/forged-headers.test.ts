/** An open listener beside one that tells the same servers who the client is. */
import test from 'ava'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'

const pool = (name: string, address: string) => ({ name, members: [{ name: 'a', address, port: 80 }] })
const pools = [pool('shop', '192.0.2.10'), pool('alias', '192.0.2.10'), pool('wiki', '192.0.2.11')]
const auth = { provider: 'sso' }
const spiffe = { allow: ['spiffe://shop/a'], header: 'X-User' }
const mutual = { protocol: 'https', tls: { certificates: ['a'], clientAuth: { mode: 'required', authority: 'ca' } } }
const shopRoute = { name: 'shop', hosts: ['shop.test'], pool: 'shop' }

function documentOf(open: object, guarded: object = { auth }, more: object = {}): object {
  return {
    haechi: 1,
    authProviders: { forward: [{ name: 'sso', pool: 'wiki', identityHeaders: ['X-User', 'Authorization'] }] },
    pools,
    listeners: [
      { name: 'open', address: '127.0.0.1', port: 80, ...open },
      { name: 'guarded', address: '127.0.0.1', port: 443, ...mutual, pool: 'shop', ...guarded },
    ],
    ...more,
  }
}

/** The values of the client's fields that reach a member. */
function passed(document: object, path = '/'): string {
  const proxy = new FakeProxy(document)
  const fields = 'X-User: <user>\r\nx_user: <alias>\r\nAuthorization: <own>\r\nTransfer-Encoding: chunked'
  proxy.client().receives(`POST ${path} HTTP/1.1\r\nHost: a\r\n${fields}\r\n\r\n0\r\nX-User: <trailer>\r\n\r\n`)
  for (const connection of proxy.connections) connection.connects()
  const sent = proxy.connections.map((connection) => connection.sent).join('')
  return [...new Set(sent.match(/(?<=<)\w+/g))].toSorted().join(' ')
}

const everything = 'alias own trailer user'

test('bug: another listener removes the identity headers that the same servers trust, but not credentials', (t) => {
  for (const guarded of [
    { auth },
    { spiffe },
    { routes: [{ ...shopRoute, auth }] },
    { routes: [{ ...shopRoute, spiffe }] },
  ])
    for (const name of ['shop', 'alias']) t.is(passed(documentOf({ pool: name }, guarded)), 'own')
})

test('bug: so does a listener that a site leaves out', (t) => {
  const sites = [{ name: 'shop', hosts: ['shop.test'], listeners: ['guarded'], auth }]
  t.is(passed(documentOf({ pool: 'alias' }, { routes: [shopRoute] }, { sites })), 'own')
})

test('a split, a mirror and a pool map remove them too', (t) => {
  const shares = [
    { pool: 'wiki', weight: 1 },
    { pool: 'shop', weight: 1 },
  ]
  const maps = [{ name: 'm', key: '$path', entries: [{ exact: '/shop', value: 'shop' }], default: 'wiki' }]
  t.is(passed(documentOf({ routes: [{ name: 'r', pools: shares }] })), 'own')
  t.is(passed(documentOf({ routes: [{ name: 'r', pool: 'wiki', mirror: { pool: 'shop' } }] })), 'own')
  const mapped = documentOf({ routes: [{ name: 'r', poolMap: 'm' }] }, { auth }, { maps })
  t.deepEqual([passed(mapped, '/shop'), passed(mapped, '/wiki')], ['own', everything])
})

test('other servers still get a client’s header, also on a listener that reaches the guarded ones', (t) => {
  t.is(passed(documentOf({ pool: 'wiki', routes: [shopRoute] })), everything)
  const exempt = { name: 'wiki', paths: ['/wiki'], pool: 'wiki', auth: { enabled: false } }
  t.is(passed(documentOf({ pool: 'wiki' }, { auth, routes: [exempt] })), everything)
})

test('a header edit or a rule passes on the header of a proxy in front', (t) => {
  const header = { name: 'X-User', value: '${header.x-user}' }
  t.is(passed(documentOf({ pool: 'shop', headers: { setRequest: [{ ...header, variables: true }] } })), 'own user')
  t.is(passed(documentOf({ pool: 'shop', rules: [{ setHeader: { name: 'X-User', value: '<rule>' } }] })), 'own rule')
})
