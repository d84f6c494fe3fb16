/** The identity settings of a site on its own listeners and on others. */
import test from 'ava'
import { FakeProxy } from '../testing/fake-transport.ts'

const pool = (name: string, address: string) => ({ name, members: [{ name: 'a', address, port: 80 }] })
const pools = [pool('shop', '192.0.2.10'), pool('alias', '192.0.2.10'), pool('wiki', '192.0.2.11')]
const routeTo = (name: string, host = `${name}.test`) => ({ routes: [{ name, hosts: [host], pool: name }] })
const listener = (name: string, port: number, fields: object) => ({ name, address: '127.0.0.1', port, ...fields })
const mutual = {
  protocol: 'https',
  tls: { certificates: ['front'], clientAuth: { mode: 'required', authority: 'ca' } },
}
const spiffe = (domain: string) => ({ allow: [`spiffe://${domain}/a`], header: 'X-Id' })

/** The identity headers of a client that reach a member through a second listener. */
function passed(second: object, host: string, site: object = {}): string {
  const paths = [{ path: '/admin', auth: { provider: 'sso' }, spiffe: spiffe('shop') }]
  const proxy = new FakeProxy({
    haechi: 1,
    authProviders: { forward: [{ name: 'sso', pool: 'wiki', path: '/check', identityHeaders: ['X-User'] }] },
    pools,
    listeners: [listener('second', 80, second), listener('front', 443, { ...mutual, ...routeTo('shop') })],
    sites: [{ name: 'shop', hosts: ['shop.test'], paths, ...site }],
  })
  proxy.client().receives(`GET / HTTP/1.1\r\nHost: ${host}\r\nX-User: kim\r\nX-Id: a\r\n\r\n`)
  proxy.last.connects()
  return proxy.last.sent.match(/GET|X-User|X-Id/g)!.join(' ')
}

test("an unrelated listener passes an upstream's identity headers, except for the site's own host", (t) => {
  t.is(passed(routeTo('wiki'), 'wiki.test'), 'GET X-User X-Id')
  t.is(passed({ pool: 'wiki' }, 'wiki.test'), 'GET X-User X-Id')
  t.is(passed({ pool: 'wiki' }, 'shop.test'), 'GET')
})

test('a listener that publishes a site or leads to its servers removes its identity headers for every host', (t) => {
  t.is(passed(routeTo('alias'), 'alias.test'), 'GET')
  t.is(passed(routeTo('wiki', '*.test'), 'wiki.test'), 'GET')
  t.is(passed(routeTo('wiki'), 'wiki.test', { listeners: ['front', 'second'] }), 'GET')
})

test("a site's trust domain does not narrow the CA of an unrelated listener", (t) => {
  const domains = (second: object, names: string[]) =>
    new FakeProxy({
      haechi: 1,
      pools,
      listeners: [routeTo('shop'), second].map((fields, at) => listener(`l${at}`, 443 + at, { ...mutual, ...fields })),
      sites: names.map((name) => ({ name, hosts: [`${name}.test`], spiffe: spiffe(name) })),
    }).table.listeners.map(({ tls }) => tls!.trustDomains?.[0]![1])
  t.deepEqual(domains({ pool: 'wiki' }, ['shop']), ['shop', undefined])
  t.deepEqual(domains({ pool: 'alias' }, ['shop']), ['shop', 'shop'])
  t.deepEqual(domains(routeTo('alias'), ['shop', 'alias']), ['shop', 'alias'])
})
