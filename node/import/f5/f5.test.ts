import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { noFiles } from '../draft/files.ts'
import { formatOf, type Conversion } from '../conversion.ts'
import { convert } from '../import.ts'
import { covers, prefixOf } from './virtuals/destination.ts'

const pool = 'ltm pool web { members { 10.1.0.1:80 { address 10.1.0.1 } } }\n'
const virtual = (more = '', name = 'shop', destination = '192.0.2.1:https'): string =>
  `ltm virtual ${name} {\ndestination ${destination}\nip-protocol tcp\npool web\nsource-address-translation { type automap }\n${more}\n}\n`

function read(text: string, virtualServers?: string[]): Conversion & ConfigurationDocument {
  const result = convert(pool + text, 'f5', noFiles, { virtualServers })
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  return { ...result, ...(result.document as ConfigurationDocument) }
}

function networks({ listeners, accessLists }: ConfigurationDocument, field: 'allow' | 'deny'): string[] {
  return (listeners[0]![field] ?? []).flatMap((list) => accessLists!.find(({ name }) => name === list)!.prefixes)
}

test('a virtual server becomes a listener on a VIP', (t) => {
  t.is(formatOf(virtual()), 'f5')
  t.like(read(`ltm virtual-address front { address 2001:db8::1 }\n${virtual('', 'shop', 'front:imaps')}`), {
    vips: [{ address: '2001:db8::1' }],
    listeners: [{ name: 'shop', port: 993, protocol: 'tcp', pool: 'web', tunnelTimeout: '5m' }],
    virtualServers: [{ status: 'ready', destination: '[2001:db8::1]:993', objects: { pools: ['web'] } }],
  })
})

test('an iRule gets its time zone from sys ntp', (t) => {
  const { scripts } = read(`sys ntp { timezone Asia/Seoul }
    ltm rule hours { when HTTP_REQUEST { if { [clock format [clock seconds] -format %u] > 5 } { drop } } }
    ${virtual('profiles { http { } }\nrules { hours }')}`)
  t.regex(scripts![0]!.source, /zoneOffsets.*, 540\]/)
})

test('an iFile enters a script only as a response, and a missing one locks', (t) => {
  const imported = (command: string): string => {
    const text = `${pool}ltm ifile page { file-name page }
      sys file ifile page { cache-path /config/filestore/files_d/Common_d/ifile_d/:Common:page_1_1 }
      ltm rule sorry { when HTTP_REQUEST { ${command} } }
      ${virtual('profiles { http { } }\nrules { sorry }')}`
    return JSON.stringify(convert(text, 'f5', { read: (path) => [{ path, text: 'Back soon' }] }))
  }
  for (const body of ['content [ifile get page]', 'ifile page'])
    t.regex(imported(`HTTP::respond 503 ${body}`), /httpRespond\(503, 'Back soon'/)
  t.notRegex(imported('set key [ifile get page]'), /Back soon/)
  t.regex(imported('HTTP::respond 503 content [ifile get other]'), /"status":"locked"/)
})

test('profiles inherit from their parents and from the built-in defaults', (t) => {
  const result = read(`ltm profile http base { defaults-from http hsts { mode enabled } }
    ltm profile http site { defaults-from base hsts { maximum-age 60 } redirect-rewrite all }
    ltm profile client-ssl mutual { defaults-from clientssl peer-cert-mode require ca-file staff.crt }
    ltm profile client-ssl tls { defaults-from mutual cert-key-chain { a { cert a.crt key a.key } } passphrase hunter2 }
    ltm profile server-ssl back { defaults-from serverssl peer-cert-mode require ca-file staff.crt }
    ${virtual('profiles { site { } tls { } back { } httpcompression { } webacceleration { } }')}`)
  t.like(result.listeners[0], {
    protocol: 'https',
    deny: undefined,
    maxHeaders: 64,
    headers: { setResponse: [{ value: 'max-age=60; includeSubDomains' }] },
    tls: { certificates: ['a'], clientAuth: { mode: 'required', authority: 'staff-authority' } },
    compression: { encodings: ['gzip'], gzipLevel: 1 },
    cache: { staleIfError: '0s' },
  })
  t.like(result.pools[0]!.tls, { verify: true, authority: 'staff-authority' })
  t.notRegex(JSON.stringify(result), /hunter2/)
})

const locks: Record<string, string> = {
  'an unknown property': virtual('future-guard on'),
  'a repeated property': virtual('source 10.0.0.0/8\nsource 0.0.0.0/0'),
  'an unreadable source': virtual('source 10.0.0/33'),
  'a VLAN without a known network': virtual('vlans { inside }\nvlans-enabled'),
  'a total rate limit on TCP': virtual('rate-limit 10'),
  APM: `apm profile access p { }\n${virtual('profiles { p { } }')}`,
  ASM: virtual('profiles { http { } websecurity { } }'),
  AFM: virtual('fw-enforced-policy p'),
  'a global firewall policy': `security firewall global-rules { enforced-policy p }\n${virtual()}`,
  'a packet filter': `net packet-filter p { action discard }\n${virtual()}`,
  'a missing parent': `ltm profile http p { defaults-from gone }\n${virtual('profiles { p }')}`,
  'a cycle of parents': `ltm profile http p { defaults-from p }\n${virtual('profiles { p }')}`,
  'an inherited method filter': `ltm profile http a { enforcement { unknown-method reject } }
    ltm profile http b { defaults-from a enforcement { max-header-count 70 } }\n${virtual('profiles { b }')}`,
  'a revocation list': `ltm profile client-ssl p { peer-cert-mode require ca-file a crl-file a.crl }\n${virtual('profiles { p }')}`,
  'client authentication for one server name': `ltm profile client-ssl p { peer-cert-mode require ca-file a }\n${virtual('profiles { clientssl p }')}`,
  'an invalid value': `ltm profile http p { header-erase "a b" }\n${virtual('profiles { p }')}`,
  'a partition’s route domain': `auth partition A { default-route-domain 2 }\n${virtual('', '/A/shop')}${virtual('', 'b', '192.0.2.2:80')}`,
  'a second virtual server for one VLAN': virtual() + virtual('reject\nvlans { outside }\nvlans-enabled', 'b'),
  'a rejection of all ports for a list of sources': `${virtual()}ltm virtual b { reject traffic-matching-criteria c }
    ltm traffic-matching-criteria c { destination-address-inline 192.0.2.1 source-address-list l }`,
}
for (const [name, text] of Object.entries(locks)) {
  test(`${name} locks the virtual server`, (t) => {
    const result = read(text)
    t.is(result.virtualServers![0]!.status, 'locked')
    t.deepEqual(networks(result, 'deny'), ['0.0.0.0/0', '::/0'])
  })
}

test('a virtual server that refuses all traffic on the BIG-IP denies every client', (t) => {
  for (const text of [virtual('reject'), virtual('vlans-enabled')])
    t.deepEqual(networks(read(text), 'deny'), ['0.0.0.0/0', '::/0'])
})

test('a disabled virtual server or address becomes a disabled listener, with its description', (t) => {
  const described = 'description "쇼핑몰 (old)"'
  for (const text of [
    virtual(`${described}\ndisabled`),
    `ltm virtual-address 192.0.2.1 { enabled no }\n${virtual(described)}`,
  ])
    t.like(read(text).listeners[0], { enabled: false, description: '쇼핑몰 (old)', deny: undefined })
})

test('a client must match both the source and a VLAN’s network', (t) => {
  const selves = 'net self a { address 10.2.0.5/24 vlan a }\nnet self b { address 10.3.0.5/24 vlan b }\n'
  t.deepEqual(networks(read(selves + virtual('source 10.2.0.0/25\nvlans { a b }\nvlans-enabled')), 'allow'), [
    '10.2.0.0/25',
  ])
  t.deepEqual(networks(read(selves + virtual('vlans { a }')), 'allow'), ['10.3.0.0/24'])
})

test('a VLAN list admits the clients that are routed through those VLANs', (t) => {
  const base = `net self a { address 192.0.2.5/24 vlan outside }
    net self b { address 10.3.0.5/24 vlan inside }
    net route offices { gw 10.3.0.1 network 10.0.0.0/8 }
    net route partner { gw 192.0.2.254 network 10.9.0.0/16 }\n`
  const admitted = (vlan: string, gateway: string): string[] => {
    const text = `${base}net route out { gw ${gateway} network default }\n${virtual(`vlans { ${vlan} }\nvlans-enabled`)}`
    const list = networks(read(text), 'allow').map((network) => prefixOf(network)!)
    return ['203.0.113.9', '10.3.0.9', '10.8.0.9', '10.9.0.9'].filter((client) =>
      list.some((network) => covers(network, prefixOf(client)!)),
    )
  }
  t.deepEqual(admitted('outside', '192.0.2.254'), ['203.0.113.9', '10.9.0.9'])
  t.deepEqual(admitted('inside', '192.0.2.254'), ['10.3.0.9', '10.8.0.9'])
  t.deepEqual(admitted('inside', '10.3.0.1'), ['10.3.0.9', '10.8.0.9'], 'the VIP is on the excluded VLAN')
  t.like(read(virtual('vlans { /Common/http-tunnel }')).listeners[0], { allow: undefined, deny: undefined })
})

test('an excluded VLAN stays excluded under a relative name, and so do other route domains', (t) => {
  const selves = `net self a { address 10.2.0.5/24 vlan /A/outside }
    net self b { address 10.3.0.5/24 vlan inside }
    net self c { address 10.4.0.5%2/24 vlan tenant }\n`
  t.deepEqual(networks(read(selves + virtual('vlans { outside }', '/A/shop')), 'allow'), ['10.3.0.0/24'])
})

test('certificate verification in an edited root profile reaches its built-in and implicit children', (t) => {
  const profiles = `ltm profile client-ssl clientssl { peer-cert-mode require ca-file staff.crt }
    ltm profile server-ssl serverssl { peer-cert-mode require ca-file staff.crt }
    ltm profile client-ssl child { defaults-from clientssl-secure }
    ltm profile client-ssl implicit { }
    ltm profile client-ssl public { defaults-from clientssl-secure peer-cert-mode ignore }\n`
  for (const name of ['clientssl-secure', 'child', 'implicit', 'public']) {
    const { listeners, pools } = read(profiles + virtual(`profiles { ${name} serverssl-insecure-compatible }`))
    t.is(listeners[0]!.tls!.clientAuth?.mode, name === 'public' ? 'none' : 'required', name)
    t.like(pools[0]!.tls, { verify: true })
  }
})

test('credentials in a monitor’s request reach neither the document nor a note', (t) => {
  const imported = (send: string): string =>
    JSON.stringify(
      read(`ltm monitor tcp m { send "${send}" recv OK }
        ltm pool checked { monitor m members { 10.1.0.1:80 { address 10.1.0.1 } } }
        ${virtual().replace('pool web', 'pool checked')}`),
    )
  for (const send of [
    String.raw`GET / HTTP/1.0\r\nX-API-Key: hunter2`,
    String.raw`GET / HTTP/1.0\r\nCookie: id=hunter2`,
    'GET /login?user=a&password=hunter2',
    'AUTH hunter2',
    String.raw`USER a\r\nPASS hunter2`,
  ])
    t.notRegex(imported(send), /hunter2/)
  t.regex(imported('GET /auth/token/health'), /token\/health/)
})

test('a rule that reads a header which the profile edits locks the virtual server', (t) => {
  const statusOf = (edit: string, body: string): string =>
    read(`ltm profile http p { ${edit} }
      ltm rule r { when HTTP_REQUEST { ${body} } }
      ${virtual('profiles { p }\nrules { r }')}`).virtualServers![0]!.status
  t.is(statusOf('header-erase Role', 'if { [HTTP::header role] ne "staff" } { drop }'), 'locked')
  t.is(statusOf('header-erase Role', 'if { [string length [HTTP::header Role]] < 1 } { drop }'), 'locked')
  t.is(statusOf('header-insert "Outside: 1"', 'if { [HTTP::header exists Outside] } { drop }'), 'locked')
  t.is(statusOf('header-erase Role', 'HTTP::header insert Role guest'), 'differs')
})

test('clients of a narrower virtual server do not reach a broader one that is selected alone', (t) => {
  for (const port of ['443', 'any']) {
    const result = read(virtual('reject\nsource 10.0.0.0/8', 'narrow', `192.0.2.1:${port}`) + virtual(), ['shop'])
    t.deepEqual(networks(result, 'deny'), ['10.0.0.0/8'])
  }
})

test('virtual servers without a counterpart leave the others intact', (t) => {
  const bad = ['0.0.0.0:80', '0.0.0.0:any', '192.0.2.2:nosuch', '224.0.0.1:80'].map((to, index) =>
    virtual('', `v${index}`, to),
  )
  const result = read(bad.join('') + virtual('ip-forward', 'router', '192.0.2.3:80') + virtual())
  t.deepEqual(
    result.listeners.map(({ name }) => name),
    ['shop'],
  )
  t.is(result.virtualServers!.filter(({ status }) => status === 'locked').length, 5)
})

test('connection and rate limits are kept', (t) => {
  t.like(read(virtual('connection-limit 7\nrate-limit 5\nrate-limit-mode object-source')).listeners[0], {
    maxConnections: 7,
    connectionRateLimit: { connections: 5 },
    deny: undefined,
  })
  t.like(read(virtual('rate-limit 5\nprofiles { http }')).listeners[0], {
    rateLimit: { requests: 5, key: 'value' },
    deny: undefined,
  })
})

test('names do not depend on the selection', (t) => {
  const text = virtual('', 'a_b') + virtual('', 'a.b', '192.0.2.2:80')
  t.deepEqual(read(text, ['a.*']).listeners, read(text).listeners.slice(1))
  t.throws(() => read(text, ['c']), { message: /no virtual server named c/ })
})
