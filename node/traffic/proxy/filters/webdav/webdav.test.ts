/** WebDAV's Destination and If on the fake transport. */
import test from 'ava'
import { FakeProxy } from '../../testing/fake-transport.ts'

const deny = { respond: { status: 403 } }
const routes = [
  { name: 'office', paths: ['/office'], match: { sources: ['198.51.100.0/24'] }, pool: 'web' },
  { name: 'no-office', paths: ['/office', '/team/secret'], match: { ignoreCase: true }, ...deny },
  { name: 'read-only', paths: ['/archive'], match: { methods: ['PUT', 'DELETE'] }, ...deny },
  { name: 'write-only', paths: ['/inbox'], match: { methods: ['GET'] }, ...deny },
  { name: 'limited', paths: ['/limited'], pool: 'web', rateLimit: { requests: 1000, per: '1s' } },
  { name: 'files', paths: ['/files'], pool: 'web', rewrite: { prefix: '/dav/alice' } },
  { name: 'inner', paths: ['/inner'], pool: 'web', rewrite: { host: 'inner:81' } },
  { name: 'other', paths: ['/other'], pool: 'other' },
]

function proxyWith(listener: object = { routes }): FakeProxy {
  const members = [{ name: 'a', address: '192.0.2.10', port: 80 }]
  return new FakeProxy({
    haechi: 1,
    pools: ['web', 'other'].map((name) => ({ name, healthCheck: { type: 'none' }, members })),
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', ...listener }],
  })
}

/** @returns the WebDAV fields that the member gets, or else the error code */
function send(proxy: FakeProxy, line: string, ...fields: string[]): string {
  const client = proxy.client()
  client.receives([`${line} HTTP/1.1`, 'Host: dav.test', ...fields, '\r\n'].join('\r\n'))
  if (client.sent !== '') return /^X-Haechi-Error: (.*)/m.exec(client.sent)?.[1] ?? client.sent
  proxy.last.connects()
  return proxy.last.sent.match(/^(destination|if):.*/gim)?.join('\n') ?? ''
}

test('a Destination gets the member’s scheme, host and path', (t) => {
  const proxy = proxyWith()
  for (const [source, sent, forwarded] of [
    ['/a', 'https://dav.test/b%20c', 'http://dav.test/b%20c'],
    ['/a', 'HTTPS://user@DAV.test:443/b c\xc3\xa9', 'http://dav.test/b%20c%C3%A9'],
    ['/a', '/b', '/b'],
    ['/files/a', 'https://dav.test/files/b/', 'http://dav.test/dav/alice/b/'],
    ['/a', '/files/b', '/dav/alice/b'],
    ['/inner/a', 'https://dav.test/inner/b', 'http://inner:81/inner/b'],
    ['/limited/a', '/limited/b', '/limited/b'],
    ['/archive/a', '/team/a', '/team/a'],
    ['/inbox/a.part', '/inbox/a', '/inbox/a'],
  ])
    t.is(send(proxy, `COPY ${source}`, `Destination: ${sent}`), `Destination: ${forwarded}`)
  const keeping = proxyWith({ routes, keepDestinationScheme: true })
  t.is(send(keeping, 'MOVE /a', 'Destination: https://dav.test/files/b'), 'Destination: https://dav.test/dav/alice/b')
  t.is(send(proxyWith({ normalizePath: 'forward' }), 'MOVE /a', 'Destination: /b/../c'), 'Destination: /c')
})

test('a COPY or MOVE does not get round a guard, a rewrite or the choice of a pool', (t) => {
  const proxy = proxyWith()
  for (const [source, destination] of [
    ...['/office/a', '/%4Fffice/a', '/office;x/a', '/a/../office/a', 'http://elsewhere.test/a'].map((to) => ['/a', to]),
    ...['/archive/a', '/limited/a', '/other/a', '/inner/a'].map((to) => ['/a', to]),
    ['/files/a', '/files/../bob/a'],
    ['/files/a', '/files/..%2Fbob/a'],
    ['/inbox/a', '/a'],
    // Collections that contain a guarded path.
    ['/a/', '/team'],
    ['/a/', '/TEAM;x/'],
    ['/a/', 'http://dav.test'],
    ['/team/', '/a/'],
  ])
    for (const method of ['COPY', 'MOVE', 'move'])
      t.is(
        send(proxy, `${method} ${source}`, `Destination: ${destination}`),
        'destination-denied',
        `${source} ${destination}`,
      )
  t.is(send(proxy, 'POST /a', 'X-HTTP-Method-Override: MOVE', 'Destination: /office/a'), 'destination-denied')
  const onlyFiles = proxyWith({ pool: undefined, routes: routes.filter(({ name }) => name === 'files') })
  t.is(send(onlyFiles, 'MOVE /files/a', 'Destination: /dav/bob/a'), 'destination-denied')
})

test('a Destination that servers could read in different ways is refused', (t) => {
  const proxy = proxyWith()
  for (const value of [
    '',
    'office/a',
    '//dav.test/office',
    'ftp://dav.test/a',
    '/office#/../a',
    '/a\r\nDestination: /b',
  ])
    t.is(send(proxy, 'MOVE /a', `Destination: ${value}`), 'bad-request', value)
})

test('a COPY or MOVE with Apache’s New-uri in place of a Destination is refused', (t) => {
  const proxy = proxyWith()
  t.is(send(proxy, 'COPY /a', 'New-uri: /office/a'), 'bad-request')
  t.is(send(proxy, 'MOVE /a', 'Destination: /b', 'Connection: destination', 'New-URI: /office/a'), 'bad-request')
  t.is(send(proxy, 'POST /a', 'New-uri: /office/a'), '')
})

test('a Destination of another method, of another server or that is removed is left alone', (t) => {
  t.is(send(proxyWith(), 'POST /a', 'Destination: queue-1'), 'Destination: queue-1')
  t.is(send(proxyWith(), 'MOVE /a', 'Destination: /b', 'Connection: destination'), '')
  t.is(send(proxyWith({ routes, headers: { removeRequest: ['Destination'] } }), 'MOVE /a', 'Destination: /b'), '')
  const remote = 'Destination: https://elsewhere.test/a'
  t.is(send(proxyWith({ normalizePath: 'forward' }), 'COPY /a', remote), remote)
})

test('the resources of an If header are translated and guarded, and its lock tokens are not', (t) => {
  const proxy = proxyWith({ routes, compression: {} })
  t.is(
    send(
      proxy,
      'PUT /files/a',
      'If: <https://dav.test/files/a> (<https://dav.test/files/t> [W/"1-haechi"]) </files/> (["<)"])',
    ),
    'If: <http://dav.test/dav/alice/a> (<https://dav.test/files/t> ["1"]) </dav/alice/> (["<)"])',
  )
  t.is(send(proxy, 'PUT /a', 'If: (Not <DAV:no-lock>)'), 'If: (Not <DAV:no-lock>)')
  t.is(send(proxy, 'PUT /a', 'If: </office/a> (["1"])'), 'destination-denied')
  t.is(send(proxy, 'PUT /a', `If: ${'</a> (["1"]) '.repeat(65)}`), 'bad-request')
})

const strip = { setPath: { regex: '^/dav(/.*)', value: '/files$1' } }
const guards = [
  { match: { headers: [{ name: 'X-Key', equals: 'k', not: true }] }, ...deny },
  { removeHeader: 'X-Key' },
  { paths: ['/files/team/secret'], ...deny },
  { paths: ['/files/archive'], match: { values: [{ value: '$method', equals: 'PUT' }] }, ...deny },
  { paths: ['/files/inbox'], match: { methods: ['GET'] }, ...deny },
  { setHeader: { name: 'Host', value: 'inner' } },
]

for (const [where, listener] of Object.entries({
  'the listener': { rules: [strip, ...guards] },
  'a route': { routes: [{ name: 'dav', hosts: ['dav.test'], pool: 'web', rules: [strip, ...guards] }] },
  'two routes': {
    routes: [
      { name: 'dav', paths: ['/dav'], rules: [{ ...strip, next: 'reroute' }], pool: 'web' },
      { name: 'files', pool: 'web', rules: guards },
    ],
  },
})) {
  test(`the rules of ${where} rewrite and guard a Destination`, (t) => {
    const proxy = proxyWith(listener)
    const move = (from: string, to: string): string =>
      send(proxy, `MOVE /dav/${from}`, `Destination: https://dav.test/dav/${to}`, 'X-Key: k')
    t.is(move('a', 'team/b%20c'), 'Destination: http://inner/files/team/b%20c')
    t.is(move('inbox/a.part', 'inbox/a'), 'Destination: http://inner/files/inbox/a')
    t.is(send(proxy, 'PUT /dav/a', 'If: </dav/a> (<urn:t>)', 'X-Key: k'), 'If: </files/a> (<urn:t>)')
    for (const [from, to] of [
      ['a', 'team/secret/a'],
      ['a', 'team/secret;x/a'],
      ['a', 'archive/a'],
      ['inbox/a', 'a'],
      ['team', 'a'],
      ['a/', 'team/'],
    ] as const)
      t.is(move(from, to), 'destination-denied', `${from} ${to}`)
  })
}

test('a COPY does not take a file out of a path whose responses a rule refuses', (t) => {
  const proxy = proxyWith({ responseRules: [{ paths: ['/team/private'], statuses: ['200'], ...deny }] })
  for (const source of ['/team/private/a', '/team/'])
    t.is(send(proxy, `COPY ${source}`, 'Destination: /b'), 'destination-denied')
  t.is(send(proxy, 'COPY /team/a', 'Destination: /b'), 'Destination: /b')
})

test('a COPY is refused where a refusing response rule depends on a variable', (t) => {
  const proxy = proxyWith({
    rules: [{ paths: ['/private'], setVariable: { name: 'private', value: '1' } }],
    responseRules: [{ match: { values: [{ value: '${var.private}' }] }, statuses: ['200'], ...deny }],
  })
  t.is(send(proxy, 'COPY /private/a', 'Destination: /b'), 'destination-denied')
})
