import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'

const everyone = ['0.0.0.0/0']
const nobody = ['2001:db8::/32']

function proxyWith(access: object, route: object = {}, listener: object = {}): FakeProxy {
  return FakeProxy.with(1, { routes: [{ name: 'own', hosts: ['a.test'], pool: 'web', access, ...route }], ...listener })
}

/** The status of a local reply; empty if the request waits for a member. */
function statusOf(proxy: FakeProxy, host = 'a.test'): string {
  const client = proxy.client()
  client.receives(`GET / HTTP/1.1\r\nHost: ${host}\r\n\r\n`)
  return client.sent.slice(9, 12)
}

test('lists, limits and a required certificate refuse requests', (t) => {
  const twice = (proxy: FakeProxy): string => [statusOf(proxy), statusOf(proxy)].join()
  const limited = { rateLimit: { requests: 1, per: '1h' } }
  t.is(statusOf(proxyWith({ allowSources: everyone, denySources: nobody })), '')
  t.is(statusOf(proxyWith({ allowSources: nobody })), '403')
  t.is(statusOf(proxyWith({ allowSources: everyone, denySources: everyone })), '403')
  t.is(statusOf(proxyWith({ clientAuthority: 'ca' })), '403')
  t.is(twice(proxyWith({ maxRequestsPerSource: 1 })), ',429')
  t.is(twice(proxyWith({ maxRequestsPerSource: 1, limitExempt: everyone }, limited)), ',')
  t.is(twice(proxyWith({ limitExempt: everyone }, {}, limited)), ',429')
})

test('bug: no field of a route drops a guard of the listener in another field', (t) => {
  const fields = [
    {},
    { maxRequestsPerSource: 4 },
    { limitGroup: 'files' },
    { limitExempt: everyone },
    { authExempt: everyone },
    { denySources: nobody },
    { clientAuthority: 'ca', certificateOptional: true },
  ]
  for (const access of [{ allowSources: nobody }, { denySources: everyone }])
    for (const own of fields) t.is(statusOf(proxyWith(own, {}, { access })), '403', JSON.stringify([access, own]))
  t.is(statusOf(proxyWith({ allowSources: everyone }, {}, { access: { denySources: everyone } })), '403')
  const limited = proxyWith({ allowSources: everyone }, {}, { access: { maxRequestsPerSource: 1 } })
  t.deepEqual([statusOf(limited, 'other.test'), statusOf(limited)], ['', '429'])
})

test('a route opens by its own allow list, limit or exemption, or by `enabled: false`', (t) => {
  const twice = (own: object, access: object): string => {
    const proxy = proxyWith(own, {}, { access })
    return [statusOf(proxy), statusOf(proxy)].join()
  }
  t.is(twice({ allowSources: everyone }, { allowSources: nobody }), ',')
  t.is(twice({ enabled: false }, { allowSources: nobody, denySources: everyone }), ',')
  t.is(twice({ maxRequestsPerSource: 2 }, { maxRequestsPerSource: 1 }), ',')
  t.is(twice({ limitExempt: everyone }, { maxRequestsPerSource: 1 }), ',')
  t.is(twice({ denySources: nobody }, { maxRequestsPerSource: 1, limitExempt: everyone }), ',')
  t.is(twice({ maxRequestsPerSource: 2 }, { allowSources: nobody, enabled: false }), ',')
})

test('the routes of a limit group are counted together', (t) => {
  for (const [access, fields] of [
    [{ maxRequestsPerSource: 1 }, {}],
    [{}, { rateLimit: { requests: 1, per: '1h' } }],
  ]) {
    const routes = Object.entries({ a: 'one', b: 'one', c: 'two' }).map(([name, limitGroup]) => ({
      name,
      hosts: [name],
      pool: 'web',
      access: { ...access, limitGroup },
      ...fields,
    }))
    const proxy = FakeProxy.with(1, { routes })
    t.is(routes.map(({ name }) => statusOf(proxy, name)).join(), ',429,')
  }
})

test('settings that cannot be enforced are refused', (t) => {
  const routes = [
    { access: { allowSources: ['10.0.0.1/8'] } },
    { access: { subjectRegex: 'CN=a' } },
    { hosts: ['*.test'], access: { clientAuthority: 'ca' } },
  ].map((route, at) => ({ name: `r${at}`, paths: [`/${at}`], respond: {}, ...route }))
  const result = validateDocument({ listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes }] })
  t.deepEqual(result.ok || result.problems.map(({ field }) => field.split('/routes/')[1]), [
    '0/access/allowSources/0',
    '1/access/subjectRegex',
    '2/access/clientAuthority',
  ])
})

test('bug: the lists match a link-local client, whose address has a zone', (t) => {
  const statusWith = (access: object): string => {
    const client = proxyWith(access).client(80, 'fe80::1%eth0')
    client.receives('GET / HTTP/1.1\r\nHost: a.test\r\n\r\n')
    return client.sent.slice(9, 12)
  }
  t.is(statusWith({ allowSources: ['fe80::/10'] }), '')
  t.is(statusWith({ denySources: nobody }), '')
  t.is(statusWith({ denySources: ['fe80::/10'] }), '403')
})

test('bug: a path that lifts `access` counts once against the rate limit that its site and route share', (t) => {
  const shared = { rateLimit: { requests: 1, per: '1h' }, access: { limitGroup: 'one' } }
  const proxy = new FakeProxy({
    pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.10', port: 80 }] }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes: [{ name: 'all', pool: 'web', ...shared }] }],
    sites: [{ name: 'shop', hosts: ['a.test'], ...shared, paths: [{ path: '/', except: ['access'] }] }],
  })
  t.deepEqual([statusOf(proxy), statusOf(proxy)], ['', '429'])
})
