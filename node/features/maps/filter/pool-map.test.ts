/** Maps in requests, and what the route tester says of the same requests. */
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { explainRoute } from '../../../traffic/proxy/control/explain.ts'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const document = {
  pools: ['a', 'b'].map((name, i) => ({ name, members: [{ name, address: `192.0.2.${i + 1}`, port: 80 }] })),
  maps: [
    { name: 'pools', key: '$host', entries: [{ exact: 'b.example', value: 'b' }] },
    { name: 'language', key: '${query.l}', default: 'en', entries: [{ exact: 'kr', value: 'ko' }] },
    { name: 'moved', key: '$path', variables: true, entries: [{ regex: '^/old/(.*)', value: '/${map.language}/$1' }] },
  ],
  listeners: [
    {
      name: 'web',
      address: '127.0.0.1',
      port: 80,
      routes: [
        { name: 'moved', match: { values: [{ value: '${map.moved}' }] }, redirect: { location: '${map.moved}' } },
        { name: 'alias', hosts: ['other'], paths: ['/b'], rewrite: { host: 'b.example', last: true } },
        { name: 'strict', paths: ['/strict'], poolMap: 'pools' },
        { name: 'rest', poolMap: 'pools', pool: 'a' },
      ],
    },
  ],
}

for (const [host, target, expected] of [
  ['B.example.:80', '/', 'b'],
  ['other', '/', 'a'],
  ['other', '/b', 'b'],
  ['other', '/strict', '404'],
  ['other', '/old/$host?l=kr', '/ko/$host?l=kr'],
  ['other', '/old/x', '/en/x'],
] as const) {
  test(`${host}${target} gives ${expected}, in the proxy and in the route tester`, (t) => {
    const proxy = new FakeProxy(document)
    const client = proxy.client()
    client.receives(`GET ${target} HTTP/1.1\r\nHost: ${host}\r\n\r\n`)
    const pool = document.pools.find(({ members }) => proxy.connections[0]?.address === `${members[0]!.address}:80`)
    t.is(pool?.name ?? /location: (\S+)/i.exec(client.sent)?.[1] ?? client.sent.slice(9, 12), expected)
    const checked = validateDocument(document)
    if (!checked.ok) return t.fail()
    const told = explainRoute(revisionOf(checked.document), checked.document.listeners[0]!, {
      method: 'GET',
      host,
      target,
      headers: [],
      source: '192.0.2.9',
    })
    t.is(told.pools[0]?.pool ?? (told.location || String(told.status)), expected)
  })
}

test('a deny list of paths matches every spelling of a request', (t) => {
  const routes = [{ name: 'deny', match: { values: [{ value: '${map.denied}' }] }, respond: { status: 403 } }]
  const proxy = new FakeProxy({
    maps: [{ name: 'denied', key: '$path', entries: [{ exact: '/café/@a', value: 'yes' }] }],
    listeners: [{ ...document.listeners[0], routes }],
  })
  for (const [target, status] of [
    ['/caf%c3%a9/@a', '403'],
    ['//caf%C3%A9/%40a', '403'],
    ['/caf%C3%A9%2F@a', '400'],
  ] as const) {
    const client = proxy.client()
    client.receives(`GET ${target} HTTP/1.1\r\nHost: a\r\n\r\n`)
    t.is(client.sent.slice(9, 12), status)
  }
})
