/** Configuration as people type it: what is accepted, and what is refused with line and cause. */
import test from 'ava'
import { atOnce } from '../base/slices/steps.ts'
import * as fc from 'fast-check'
import { addressBytes, contains, readNetwork } from './values/cidr.ts'
import { parsePart } from './change/merge.ts'
import { pathProblems } from './submission/route-paths.ts'
import type { ConfigurationDocument } from './schema/document.ts'
import { typedNetworks } from './typed-networks.ts'
import { validateInput } from './typed.ts'
import { validateDocument } from './validate.ts'
import { updateYaml } from './export/update.ts'
import { parseYaml, readYaml } from './yaml/yaml.ts'

// Each of these puts its argument on line 2.
const pool = (fields: string): string => `pools:\n- {name: web, ${fields}}\n`
const member = (fields: string): string => pool(`members: [{name: a, ${fields}}]`)
const check = (fields: string): string => pool(`healthCheck: {${fields}}`)
const listener = (fields: string): string =>
  `listeners:\n- {name: l, address: 127.0.0.1, port: 80, pool: web, ${fields}}\npools: [{name: web}]\n`
const route = (fields: string): string => listener(`routes: [{name: r, pool: web, ${fields}}]`)
const header = (value: string): string => listener(`headers: {setResponse: [{name: X-A, value: ${value}}]}`)
const vip = (fields: string): string => `vips:\n- {name: v, ${fields}}\n`
const list = (entries: string): string => `accessLists:\n- {name: a, prefixes: [${entries}]}\n`
const idle = (value: string): string => pool(`serverIdleTimeout: ${value}`)

function documentOf(text: string): ConfigurationDocument {
  const result = parseYaml(text)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const accepted: readonly (readonly [(text: string) => string, string, string])[] = [
  [idle, '1m30s', '90s'],
  [idle, '1.5s', '1500ms'],
  [idle, '1d', '24h'],
  [idle, '5 s', '5s'],
  [idle, '.5h', '30m'],
  [idle, '1 hour 5 Minutes', '65m'],
  [idle, '1.1s', '1100ms'],
  [idle, '120s', '120s'],
  [header, '0', '"0"'],
  [header, 'true', '"true"'],
  [header, '1.10', '"1.10"'],
  [header, '007', '"007"'],
  [header, 'True', '"True"'],
  [header, '12345678901234567890', '"12345678901234567890"'],
  [check, 'type: HTTP, method: head, expectStatus: 200', 'type: http, method: HEAD, expectStatus: "200"'],
  [check, 'type: http, expectStatus: [2xx, 301]', 'type: http, expectStatus: "200-299,301"'],
  [check, 'type: http, expectStatus: "200, 301 - 302"', 'type: http, expectStatus: "200,301-302"'],
  [check, 'type: tcp, send: "PING\\r\\n\\x01"', "type: tcp, send: 'PING\\r\\n\\x01'"],
  [check, 'type: tcp, steps: [{send: "A\\n"}]', "type: tcp, steps: [{send: 'A\\n'}]"],
  [
    pool,
    'balance: Least_Connections, sendProxyProtocol: false',
    'balance: least-connections, sendProxyProtocol: "off"',
  ],
  [pool, 'members: ["192.0.2.1:80"]', 'members: [{name: 192-0-2-1-80, address: 192.0.2.1, port: 80}]'],
  [member, 'address: 192.0.2.1, port: "8080", backup: yes', 'address: 192.0.2.1, port: 8080, backup: true'],
  [member, 'address: "[2001:DB8::1]:81"', 'address: "2001:db8::1", port: 81'],
  [member, 'address: "app.example:81", port: 81', 'address: app.example, port: 81'],
  [vip, 'address: 192.0.2.9/24', 'address: 192.0.2.9, prefixLength: 24'],
  [vip, 'address: 192.0.2.9/255.255.254.0', 'address: 192.0.2.9, prefixLength: 23'],
  [listener, 'protocol: TCP, maxConnections: 20_000', 'protocol: tcp, maxConnections: 20000'],
  [listener, 'maxRequestBodyBytes: 2MiB', 'maxRequestBodyBytes: 2097152'],
  [route, 'hosts: My_App.example., paths: /a', 'hosts: [my_app.example], paths: [/a]'],
  [route, 'hosts: ["*.bücher.example"]', 'hosts: ["*.xn--bcher-kva.example"]'],
  [route, 'hosts: ["2001:DB8::1", "[0::1]"]', 'hosts: ["[2001:db8::1]", "[::1]"]'],
  [list, '192.0.2.10 - 192.0.2.20', '192.0.2.10/31, 192.0.2.12/30, 192.0.2.16/30, 192.0.2.20'],
  [list, '192.0.2.0-3, 10.1.*.*, "2001:db8::-2001:db8::ff"', '192.0.2.0/30, 10.1.0.0/16, "2001:db8::/120"'],
  [list, '192.0.2.128/255.255.255.128, 10.0.0.0 255.0.0.0', '192.0.2.128/25, 10.0.0.0/8'],
  [list, '0.0.0.0-255.255.255.255', '0.0.0.0/0'],
]
for (const [within, typed, canonical] of accepted) {
  test(`accepted: ${typed}`, (t) => {
    const read = readYaml(within(canonical))
    t.deepEqual(parseYaml(within(typed)), validateDocument(read.ok ? read.value : undefined))
    const document = documentOf(within(typed))
    t.deepEqual(validateInput(document).document, document)
  })
}

const refused: readonly (readonly [(text: string) => string, string, RegExp])[] = [
  [idle, '5000', /5000 has no unit; write "5000ms"/],
  [idle, '1M', /minutes or months/],
  [idle, '0.5ms', /whole number of milliseconds/],
  [idle, '1m30', /expected a duration/],
  [idle, '5s5s', /expected a duration/],
  [idle, '-5s', /expected a duration/],
  [idle, '"1,5s"', /expected a duration/],
  [member, 'address: "192.0.2.1:80", port: 81', /ends in 80, but `port`/],
  [member, 'address: 192.0.2.1, port: "010"', /whole number/],
  [vip, 'address: 192.0.2.9/24, prefixLength: 25', /ends in 24, but `prefixLength`/],
  [check, 'type: tcp, send: "\\xff"', /outside ASCII/],
  [check, 'type: tcp, send: "a\\\\n\\r"', /backslashes/],
  [check, 'type: http, expectBody: "ok\\n"', /found "ok\\n"/],
  [listener, 'maxRequestBodyBytes: 10MB', /write "10MiB"/],
  [route, 'hosts: [*.example.com]', /put it in quotes/],
  [header, '* ', /put it in quotes/],
  [route, 'hosts: [.example.com]', /leading dot/],
  [route, 'hosts: [www.*]', /hostRegex/],
  [list, '192.0.2.9-192.0.2.1', /ends before it starts/],
  [list, '10.0.0.0/0.0.0.255', /not a netmask/],
  [list, '10.0.0.1 0.0.0.0', /not a netmask/],
  [list, '"10.0.0.1-::1"', /two IPv4 or two IPv6/],
]
for (const [within, typed, message] of refused) {
  test(`refused: ${typed}`, (t) => {
    const result = parseYaml(within(typed))
    if (result.ok) return t.fail('accepted')
    t.deepEqual(
      result.problems.map(({ line }) => line),
      [2],
    )
    t.regex(result.problems[0]!.message, message)
  })
}

test('a syntax error from pasting names its cause first', (t) => {
  const first = (text: string): string => {
    const result = parseYaml(text)
    return result.ok ? 'accepted' : `${result.problems[0]!.line} ${result.problems[0]!.message}`
  }
  t.regex(first('```yaml\nhaechi: 1\npools: []\n```\n'), /^1 found a Markdown code fence/)
  t.regex(first('# a\nhaechi:\u00a01\npools: []\n'), /^2 found a no-break/)
  t.regex(first('pools:\n\u00a0\u00a0- name: a\n'), /^2 found a no-break/)
  t.regex(first('pools:\n  - name: a\n\tretries: 1\n'), /^3 found a tab/)
  t.notRegex(first('x-a: |\n  a\n  \tb\n\n\npools: [\n'), /tab/)
})

test('stored documents are validated as strictly as before', (t) => {
  const typed = { pools: [{ name: 'web', connectTimeout: '1.5s' }] }
  t.true(validateInput(typed).ok)
  t.false(validateDocument(typed).ok)
})

test('a fraction from JSON is not taken as text: its spelling is lost', (t) => {
  t.false(validateInput({ pools: [{ name: 'web', healthCheck: { type: 'http', expectBody: 1.1 } }] }).ok)
})

test('a range covers its addresses and no others', async (t) => {
  const address = (n: number): string => `10.0.${n >> 8}.${n & 255}`
  await fc.assert(
    fc.property(fc.nat(1023), fc.nat(1023), fc.nat(1023), (a, b, probe) => {
      const [low, high] = [Math.min(a, b), Math.max(a, b)]
      const networks = (typedNetworks(`${address(low)}-${address(high)}`) as string[]).map(readNetwork)
      const covers = (n: number): boolean =>
        networks.some((one) => one.ok && contains(one.network, addressBytes(address(n))!))
      return [low, high, high + 1, probe].every((n) => covers(n) === (n >= low && n <= high))
    }),
  )
  t.pass()
})

test('a problem after an address range names the entry as typed, and expansion is limited', (t) => {
  const text = list('192.0.2.1-192.0.2.6,\n    192.0.2.1/24')
  t.like(parseYaml(text), { problems: [{ field: '/accessLists/0/prefixes/1', line: 3 }] })
  const prefixes = Array.from({ length: 5000 }, () => '::1:0:0:1-ffff:ffff:ffff:ffff:ffff:ffff:ffff:fffe')
  t.like(validateInput({ accessLists: [{ name: 'a', prefixes }] }), {
    problems: [{ field: '/accessLists/0/prefixes' }],
  })
})

const merged = `x-slow: &slow {retries: 5, keepAlive: 1m30s}
pools:
  - &base {name: a, retries: 1}
  - <<: [*base, *slow]
    name: b
  - {name: c, <<: *slow, retries: 0}
`

test('merge keys: own keys win, then earlier maps; a problem names the line of the merged value', (t) => {
  const pools = documentOf(merged).pools.map(({ name, retries, keepAlive }) => `${name} ${retries} ${keepAlive}`)
  t.deepEqual(pools, ['a 1 30s', 'b 1 90s', 'c 0 90s'])
  t.like(parseYaml(merged.replace('1m30s', '90')), { problems: [{ field: '/pools/1/keepAlive', line: 1 }] })
})

test('export preserves the spellings in an unchanged file, and updates a changed one correctly', (t) => {
  const text = `${merged}  - {name: d, members: ["192.0.2.1:80"]}\n`
  t.deepEqual(updateYaml(text, documentOf(text)), { ok: true, text })
  const next = documentOf(text.replace('retries: 0', 'retries: 3'))
  const update = updateYaml(text, next)
  t.deepEqual(update.ok && documentOf(update.text), next)
})

test('a part keeps the spelling of its numbers, and replaces an object whose name is a number', (t) => {
  const base = documentOf('pools: [{name: a}, {name: "80"}]')
  const result = atOnce(parsePart('pools: [{name: 80, healthCheck: {type: http, expectBody: 1.10}}]', base, []))
  t.deepEqual(result.ok && result.document.pools.map(({ healthCheck }) => healthCheck.expectBody), [undefined, '1.10'])
})

test('a wildcard path is refused when it is new, and still opens when it is stored', (t) => {
  const stored = documentOf(route('paths: [/api/*]'))
  t.like(pathProblems(stored), [{ field: '/listeners/0/routes/0/paths/0' }])
  t.deepEqual(pathProblems(stored, stored), [])
  const next = documentOf(route('paths: [/api/*, "/a?b=1"], match: {pathsExact: [/*.php]}'))
  const fields = pathProblems(next, stored).map(({ field }) => field.replace('/listeners/0/routes/0/', ''))
  t.deepEqual(fields, ['paths/1', 'match/pathsExact/0'])
})

test('non-ASCII paths are stored percent-encoded', (t) => {
  const { listeners } = documentOf(route('paths: [/café], match: {pathsExact: [/é], pathRegex: "^/é+"}'))
  t.like(listeners[0]!.routes[0], {
    paths: ['/caf%C3%A9'],
    match: { pathsExact: ['/%C3%A9'], pathRegex: '^/(?:%C3%A9)+' },
  })
})

test('requestBuffering takes 4 GiB by default, 1 MiB if larger bodies are streamed, and any written size', (t) => {
  const sizes = [
    {},
    { oversizedBody: 'stream' },
    { maxBytes: 2 ** 20 },
    { oversizedBody: 'stream', maxBytes: 4096 },
  ].map((requestBuffering) => {
    const listener = { name: 'web', address: '127.0.0.1', port: 80, pool: 'app', requestBuffering }
    const result = validateInput({ haechi: 1, pools: [{ name: 'app' }], listeners: [listener] })
    return result.ok ? result.document.listeners[0]!.requestBuffering!.maxBytes : result.problems
  })
  t.deepEqual(sizes, [2 ** 32, 2 ** 20, 2 ** 20, 4096])
})
