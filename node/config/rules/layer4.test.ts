import test from 'ava'
import { validateDocument, type ValidationResult } from '../validate.ts'

interface Parts {
  readonly listeners?: readonly object[]
  readonly pool?: object
  readonly members?: readonly object[]
}
const member = { name: 'm', address: '192.0.2.10', port: 53 }

function validate({ listeners = [], pool = {}, members = [member] }: Parts): ValidationResult {
  return validateDocument({
    vips: [{ name: 'front', address: '192.0.2.99' }],
    haechi: 1,
    pools: [{ name: 'p', members, ...pool }],
    listeners: listeners.map((listener, i) => ({
      name: `l${i}`,
      ...('vip' in listener ? {} : { address: '127.0.0.1' }),
      port: 53,
      protocol: 'udp',
      pool: 'p',
      ...listener,
    })),
  })
}

/** Problems as `field: message`. */
function problems(parts: Parts): string[] {
  const checked = validate(parts)
  return checked.ok ? [] : checked.problems.map(({ field, message }) => `${field}: ${message}`)
}

test('a udp listener accepts only the settings that apply to UDP', (t) => {
  t.deepEqual(
    problems({
      listeners: [{ udpTimeout: '5s', udpResponses: 1, memberPort: 'same', portEnd: 60, drainTimeout: '0s' }],
    }),
    [],
  )
  t.regex(
    problems({ listeners: [{ pool: undefined }] })[0]!,
    /^\/listeners\/0\/pool: is missing; a udp listener needs a pool/,
  )
  t.regex(problems({ listeners: [{ proxyProtocol: 'accept' }] })[0]!, /proxyProtocol: expected "off" on a udp listener/)
  t.regex(
    problems({ listeners: [{}], pool: { sendProxyProtocol: 'v2' } })[0]!,
    /pool p sends a PROXY header, which a udp listener does not support/,
  )
  t.regex(problems({ listeners: [{ udpTimeout: '99ms' }] })[0]!, /udpTimeout: expected a duration from 100ms to 24h/)
})

test('UDP settings on other listeners, and fields that lack a required companion, are refused', (t) => {
  const tcp = { protocol: 'tcp' }
  t.deepEqual(
    problems({
      listeners: [
        { ...tcp, memberPort: 'same', proxyProtocol: 'accept', trustedSources: ['10.0.0.0/8', '::1', '192.0.2.1'] },
      ],
      pool: { sendProxyProtocol: 'v1' },
    }),
    [],
  )
  t.deepEqual(problems({ listeners: [{ ...tcp, udpTimeout: '5s', udpResponses: 0 }] }), [
    '/listeners/0/udpTimeout: only a udp listener has sessions; this one is tcp',
    '/listeners/0/udpResponses: only a udp listener has sessions; this one is tcp',
  ])
  t.regex(
    problems({ listeners: [{ protocol: 'http', memberPort: 'same' }] })[0]!,
    /memberPort: expected "member" on a listener of protocol http/,
  )
  t.regex(
    problems({ listeners: [{ ...tcp, trustedSources: ['10.0.0.0/8'] }] })[0]!,
    /trustedSources: has no effect without `proxyProtocol: accept`/,
  )
  for (const source of ['10.0.0.0/33', '256.1.1.1', '::/129', '::ffff:10.0.0.1']) {
    t.regex(
      problems({ listeners: [{ ...tcp, proxyProtocol: 'accept', trustedSources: [source] }] })[0]!,
      /trustedSources\/0: expected /,
      source,
    )
  }
})

test('port ranges are checked for order, size and total size', (t) => {
  t.deepEqual(problems({ listeners: [{ port: 7000, portEnd: 7999 }] }), [])
  t.deepEqual(problems({ listeners: [{ port: 7000, portEnd: 7000 }] }), [])
  t.deepEqual(problems({ listeners: [{ port: 7000, portEnd: 6999 }] }), [
    '/listeners/0/portEnd: expected at least `port` (7000), found 6999',
  ])
  t.deepEqual(problems({ listeners: [{ port: 7000, portEnd: 17_000 }] }), [
    '/listeners/0/portEnd: expected a range of at most 10000 ports, found 10001; `forward: nat` and `forward: direct` have no limit',
  ])
  const many = [0, 1, 2, 3, 4].map((i) => ({ port: 10_000 + 3000 * i, portEnd: 12_999 + 3000 * i }))
  t.deepEqual(problems({ listeners: many.slice(0, 4) }), [])
  t.deepEqual(problems({ listeners: many }), [
    '/listeners: expected at most 12000 ports in all proxied port ranges together, found 15000',
  ])
})

test('TCP and UDP ports are separate, and ranges must not overlap', (t) => {
  t.deepEqual(problems({ listeners: [{}, { protocol: 'tcp' }] }), [], 'DNS has both')
  t.deepEqual(problems({ listeners: [{}, {}] }), [
    '/listeners/1/port: port 53 of 127.0.0.1 is taken already, by listener l0',
  ])
  t.deepEqual(
    problems({
      listeners: [
        { port: 50, portEnd: 60 },
        { port: 60, portEnd: 70 },
      ],
    }),
    ['/listeners/1/port: port 60 of 127.0.0.1 is taken already, by listener l0'],
  )
  t.deepEqual(
    problems({
      listeners: [
        { port: 50, portEnd: 60 },
        { address: '0.0.0.0', port: 55 },
      ],
    }),
    ['/listeners/1/port: port 55 of 0.0.0.0 is taken already, by listener l0'],
  )
  t.deepEqual(
    problems({
      listeners: [
        { port: 50, portEnd: 59 },
        { port: 60, portEnd: 70 },
      ],
    }),
    [],
  )
})

test('loops are found for each transport, in ranges and at the client’s port', (t) => {
  const here = [{ name: 'm', address: '127.0.0.1', port: 55 }]
  t.regex(
    problems({ listeners: [{ port: 50, portEnd: 60 }], members: here })[0]!,
    /this member is listener l0 itself: traffic would loop/,
  )
  t.deepEqual(problems({ listeners: [{ port: 50, portEnd: 54 }], members: here }), [])
  t.deepEqual(
    problems({
      listeners: [
        { port: 50, portEnd: 54 },
        { port: 55, protocol: 'tcp', pool: 'p', address: '127.0.0.2' },
      ],
      members: here,
    }),
    [],
  )
  // The member's own port differs, but only its health check uses that port.
  t.regex(
    problems({ listeners: [{ port: 50, portEnd: 54, memberPort: 'same' }], members: here })[0]!,
    /listener l0 itself/,
  )
})

test('HTTP-only fields are refused by name on other listeners', (t) => {
  const wanted = {
    headers: { setResponse: [{ name: 'X-A', value: 'b' }] },
    normalizePath: 'off',
    redirectToHttps: 443,
    forwardedHeaders: 'append',
    clientKeepAlive: '5s',
    clientIdleTimeout: '5s',
    maxHeadBytes: 4096,
    maxHeaders: 50,
  }
  for (const protocol of ['tcp', 'udp', 'tls-passthrough']) {
    const found = problems({ listeners: [{ protocol, ...wanted }] })
    t.deepEqual(
      found.map((problem) => problem.split(':')[0]),
      Object.keys(wanted).map((field) => `/listeners/0/${field}`),
      protocol,
    )
    for (const problem of found)
      t.regex(
        problem,
        new RegExp(`: has no meaning on a listener of protocol ${protocol}, which sees no requests; leave it out$`),
      )
    const { redirectToHttps: _, ...others } = wanted
    t.deepEqual(problems({ listeners: [{ protocol: 'http', ...others }] }), [])
  }
})

test('timeouts that the protocol does not have are refused; the defaults of a complete document are not', (t) => {
  for (const protocol of ['tcp', 'udp', 'tls-passthrough']) {
    const checked = validateDocument({
      pools: [{ name: 'p' }],
      listeners: [{ name: 'l', address: '127.0.0.1', port: 53, protocol, pool: 'p' }],
    })
    t.true(checked.ok && validateDocument(checked.document).ok, protocol)
  }
  t.regex(
    problems({ listeners: [{ tunnelTimeout: '5s' }] })[0]!,
    /^\/listeners\/0\/tunnelTimeout: has no meaning on a listener of protocol udp, where `udpTimeout` ends idle sessions/,
  )
  t.regex(
    problems({ listeners: [{ protocol: 'tcp', requestHeadTimeout: '5s' }] })[0]!,
    /^\/listeners\/0\/requestHeadTimeout: has no meaning on a listener of protocol tcp without `proxyProtocol: accept`/,
  )
  t.deepEqual(
    problems({
      listeners: [
        { protocol: 'tcp', requestHeadTimeout: '5s', proxyProtocol: 'accept', tunnelTimeout: '5s' },
        { port: 54, protocol: 'tls-passthrough', requestHeadTimeout: '5s' },
      ],
    }),
    [],
  )
})

const onTcp = { protocol: 'tcp' }
const onNat = { ...onTcp, vip: 'front', forward: 'nat' }
const withRoute = (route: object): object => ({ ...onTcp, routes: [{ name: 'r', pool: 'p', ...route }] })

test('kernel forwarding takes all ports, and conflicts and loops are found anywhere in the range', (t) => {
  for (const forward of ['nat', 'direct']) {
    const all = { ...onNat, forward, port: 1, portEnd: 65_535, memberPort: 'same' }
    const single = { ...onTcp, vip: 'front', port: 60_000 }
    t.deepEqual(problems({ listeners: [all] }), [])
    for (const listeners of [
      [all, single],
      [single, all],
      [all, { ...onTcp, address: '::', port: 60_000 }],
    ])
      t.regex(problems({ listeners }).join(), /port 60000 of .* is taken/)
  }
  const members = [{ ...member, address: '127.0.0.1', port: 19_000 }]
  t.regex(problems({ listeners: [{ port: 10_000, portEnd: 19_999 }], members }).join(), /would loop/)
})

test('settings that a layer 4 listener would ignore are refused', (t) => {
  const cases: [field: string, listener: object, pool?: object][] = [
    ['routes/0/hosts', withRoute({ hosts: ['a.test'] })],
    ['routes/0/paths', withRoute({ paths: ['/a'] })],
    ['routes/0/match/methods', withRoute({ match: { methods: ['GET'] } })],
    ['routes/0/timeouts/request', withRoute({ timeouts: { request: '1s' } })],
    ['routes/0/access', withRoute({ access: { allowSources: ['10.0.0.0/8'] } })],
    ['routes', { ...withRoute({}), ...onNat }],
    ['natHelper', { ...onTcp, natHelper: 'ftp' }],
    ['natHelper', { ...onNat, natHelper: 'tftp' }],
    ['udpBalance', { ...onTcp, udpBalance: 'datagram' }],
    ['udpBalance', { ...onNat, protocol: 'udp', udpBalance: 'datagram' }],
    ['udpBalance', { udpBalance: 'datagram' }, { balance: 'hash' }],
    ['udpBalance', { udpBalance: 'datagram' }, { persistence: { type: 'source' } }],
    ['pool', { protocol: 'http' }, { persistence: { type: 'rdp-cookie' } }],
    ['pool', {}, { rdpRoutingToken: true }],
    ['pool', onNat, { rdpRoutingToken: true }],
  ]
  for (const [field, listener, pool = {}] of cases)
    t.regex(problems({ listeners: [listener], pool }).join(), new RegExp(`/listeners/0/${field}: `))
})
