/** Policies, data groups and simple iRules, imported and then run in the proxy. */
import test from 'ava'
import { addressBytes, contains, readNetwork } from '../../../config/values/cidr.ts'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import { noFiles, type Files } from '../../draft/files.ts'
import { FileStore } from '../archive/file-store.ts'
import { Context, Shared, type Virtual } from '../file/context.ts'
import { F5Config, type F5Object } from '../file/objects.ts'
import { parseObjects } from '../file/parse.ts'
import { poolFor } from '../pools/pools.ts'
import { translateRules } from './rules.ts'

const poolNames = ['web', 'a', 'b']
const block = (name: string, ...lines: string[]): string => `${name} {\n${lines.join('\n')}\n}\n`
const rule = (body: string, event = 'HTTP_REQUEST', name = 'r'): string =>
  block(`ltm rule /Common/${name}`, block(`when ${event}`, body))
const group = (type: string, ...keys: string[]): string =>
  block('ltm data-group internal /Common/g', block('records', ...keys.map((key) => `${key} { }`)), `type ${type}`)
/** Each rule is `conditions => actions`, with `;` between them and `,` for a new line. The file lists the rules in reverse. */
function policy(strategy: string, ...rules: string[]): string {
  const list = (name: string, text = ''): string =>
    text === '' ? '' : block(name, ...text.split(';').map((one, i) => block(String(i), ...one.split(','))))
  const entries = rules.map((text, i) =>
    block(`r${i}`, list('actions', text.split('=>')[1]), list('conditions', text.split('=>')[0]), `ordinal ${i}`),
  )
  return block('ltm policy /Common/p', block('rules', ...entries.toReversed()), `strategy /Common/${strategy}`)
}

function imported(text: string, protocol: Virtual['protocol'] = 'http', files: Files = noFiles, moreRules = '') {
  const named = (type: string): string[] => text.match(new RegExp(`(?<=^ltm ${type} )\\S+`, 'gm')) ?? []
  const objects = parseObjects(
    text +
      poolNames
        .map((name, i) =>
          block(
            `ltm pool /Common/${name}`,
            block('members', block(`/Common/192.0.2.${i + 1}:80`, `address 192.0.2.${i + 1}`)),
          ),
        )
        .join('') +
      block(
        'ltm virtual /Common/v',
        'pool /Common/web',
        block('rules', ...named('rule'), moreRules),
        block('policies', ...named('policy')),
      ),
  ) as F5Object[]
  const context = new Context(new Shared(new F5Config(objects), files))
  const virtual: Virtual = {
    object: objects.at(-1)!,
    protocol,
    address: '127.0.0.1',
    port: 80,
    routeDomain: 0,
    poolSettings: {},
  }
  const fields = translateRules(virtual, context)
  const { draft } = context
  draft.listeners.push({
    name: 'v',
    address: '127.0.0.1',
    port: 80,
    pool: poolFor('web', virtual.object, virtual, context),
    ...fields,
  })
  const locks = draft.notes
    .filter(({ blocks }) => blocks)
    .map(({ line, why }) => `${line}: ${why}`)
    .join('\n')
  return { fields, locks, draft }
}

/** @param request a host and a target, and then header lines */
function send(proxy: FakeProxy, request: string) {
  const [, host, target, headers] = /^([^/]*)(\S*)(.*)$/s.exec(request)!
  const count = proxy.connections.length
  const client = proxy.client()
  client.receives(`GET ${target} HTTP/1.1\r\nHost: ${host || 'x.example'}${headers!.replaceAll('\n', '\r\n')}\r\n\r\n`)
  const member = proxy.connections[count]
  if (member === undefined)
    return { client, result: `${client.sent.slice(9, 12)} ${/location: (\S+)/i.exec(client.sent)?.[1] ?? ''}`.trim() }
  member.connects()
  const forwarded = member.sent.split(' ')[1]
  return {
    client,
    member,
    result: poolNames[Number(member.address.at(-4)) - 1] + (forwarded === target ? '' : ` ${forwarded}`),
  }
}

const toA = 'forward,select,pool /Common/a'
const toB = 'forward,select,pool /Common/b'
const path = (text: string): string => `http-uri,path,starts-with,values { ${text} }`

const routed: Record<string, [string, Record<string, string>]> = {
  'a redirect keeps the query only if it names the URI': [
    rule(`switch [HTTP::path] { /a { HTTP::redirect /a/ } /b { HTTP::respond 301 Location "https://[HTTP::host][HTTP::uri]" }
      /c { HTTP::redirect "https://www.[HTTP::host]/c?x=1#top" } /d { HTTP::redirect "http://y.example/new[HTTP::uri]" } }`),
    {
      '/a?q': '302 /a/',
      '/a/': 'web',
      'h:81/b?q=%20&r': '301 https://h:81/b?q=%20&r',
      '/c?q': '302 https://www.x.example/c?x=1#top',
      '/d?q': '302 http://y.example/new/d?q',
    },
  ],
  'a switch on a lowered variable': [
    rule(
      'set u [string tolower [HTTP::uri]]\nswitch -glob $u { /api* - *.php { pool a } /Never* { drop } /v?/*/x { pool b } default { reject } }',
    ),
    { '/APIx': 'a', '/i.php': 'a', '/i.php?x': '403', '/v1/y/x': 'b', '/': '403' },
  ],
  'a quoted cookie is denied like the bare value': [
    rule('if { [HTTP::cookie c] eq "bad" } { reject }'),
    {
      '/\nCookie: c=bad': '403',
      '/\nCookie: a=1; c="bad"': '403',
      '/\nCookie: c=ok; c="bad"': '400',
      '/\nCookie: c="ok"': 'web',
      '/': 'web',
    },
  ],
  'nested and negated conditions': [
    rule(
      'if { [HTTP::host] eq "h" } { if { not ([HTTP::header exists A] or [HTTP::cookie c] eq "1") } { pool a } } elseif { [HTTP::header B] contains "x.y" } { pool b }',
    ),
    {
      'h/': 'a',
      'h:80/': 'web',
      'h/\nA:': 'web',
      'h/\nCookie: c=1\nB: x.y': 'web',
      '/\nB: -x.y-': 'b',
      '/\nB: x-y': 'web',
    },
  ],
  'the last pool wins, by priority, and return ends only its own rule': [
    rule('if { [HTTP::query] ne "" } { pool b }') +
      rule('if { [HTTP::path] eq "/r" } { return }\npool a', 'HTTP_REQUEST priority 100', 's'),
    { '/': 'a', '/?q': 'b', '/r': 'web', '/r?q': 'b' },
  ],
  'a drop after a response applies': [
    rule('HTTP::respond 200 content ok\nif { [HTTP::path] eq "/x" } { drop }'),
    { '/': '200', '/x': '403' },
  ],
  'a guard finds what normalization removes': [
    rule('if { [HTTP::path] contains "//" || [HTTP::path] contains "%41" } { drop }'),
    { '/a//b': '403', '/%41': '403', '/A?//': 'web' },
  ],
  'a guard finds the final dot of a host': [
    policy('first-match', 'http-host,host,values { h.example. }=>forward,reset'),
    { 'h.example./': '403', 'H.example.:81/': '403', 'h.example/': 'web' },
  ],
  'a guard covers repeated headers': [rule('if { [HTTP::header A] eq "no" } { drop }'), { '/\nA: yes\nA: no': '400' }],
  'an earlier header does not admit a request whose last header is refused': [
    rule('if { [HTTP::header A] starts_with "10." } { pool a } else { drop }'),
    { '/\nA: 10.1': 'a', '/\nA: 10.1\nA: 11.1': '403' },
  ],
  rewrites: [
    rule('switch [HTTP::path] { /a { HTTP::uri /x } /b { HTTP::path /x } /c { HTTP::uri "/x[HTTP::uri]" } }'),
    { '/a?q': 'web /x', '/b?q': 'web /x?q', '/c?q': 'web /x/c?q' },
  ],
  'a string data group': [
    group('string', '/a', '/B') +
      rule('if { [class match -- [string tolower [HTTP::path]] starts_with g] } { pool a }'),
    { '/Ax': 'a', '/B': 'web' },
  ],
  'an address data group': [
    group('ip', '10.99.0.0/16') +
      rule('if { [HTTP::path] starts_with "/admin" && ![class match [IP::client_addr] equals g] } { drop }'),
    { '/admin': '403', '/%61dmin': '403', '/admin/../x': '400', '/': 'web' },
  ],
  'an empty allow list admits nobody': [
    group('ip') + rule('if { ![class match [IP::client_addr] equals g] } { drop }'),
    { '/': '403' },
  ],
  'first-match goes by ordinal and ignores case': [
    policy('first-match', `${path('/a/skip')}=>`, `${path('/a')}=>${toA}`, `${path('/a/b /B')},case-sensitive=>${toB}`),
    { '/A': 'a', '/a/b': 'a', '/a/skip': 'web', '/B': 'b', '/b': 'web' },
  ],
  'all-match runs every rule': [
    policy('all-match', `${path('/a')}=>${toA}`, `${path('/a/b')}=>${toB}`),
    { '/a': 'a', '/a/b': 'b' },
  ],
  'best-match prefers the longer value': [
    policy('best-match', '=>forward,reset', `${path('/a')}=>${toA}`, `${path('/a/b')}=>${toB}`),
    { '/a': 'a', '/a/b': 'b', '/': '403' },
  ],
  'the operands of a policy': [
    policy(
      'first-match',
      `http-host,host,values { H.example };http-uri,path-segment,index 2,values { s }=>${toA}`,
      `http-uri,extension,values { jpg png }=>${toB}`,
      'http-uri,query-parameter,name go,values { 1 }=>http-reply,redirect,location "tcl:https://[getfield [HTTP::host] \\":\\" 1][HTTP::uri]"',
      'http-uri path values { /one }=>forward reset',
    ),
    {
      'h.example:81/x/S/y': 'a',
      'h.example/s': 'web',
      '/i.PNG?x': 'b',
      '/?i.png': 'web',
      'h:81/?a&go=1': '302 https://h/?a&go=1',
      '/?ago=1': 'web',
      '/one': '403',
    },
  ],
  'an iRule overrides the pool of a policy, but not its reset': [
    policy(
      'first-match',
      `${path('/x')};tcp,address,not,matches,values { 10.99.0.0/16 }=>shutdown,connection`,
      `=>${toA}`,
    ) + rule('if { [HTTP::query] eq "b" } { pool b }'),
    { '/': 'a', '/?b': 'b', '/x?b': '403' },
  ],
}
for (const [title, [text, expected]] of Object.entries(routed)) {
  test(title, (t) => {
    const { fields, locks, draft } = imported(text)
    t.deepEqual([locks, fields['scripts']], ['', undefined])
    const proxy = new FakeProxy(draft.document())
    t.deepEqual(
      Object.fromEntries(Object.keys(expected).map((request) => [request, send(proxy, request).result])),
      expected,
    )
  })
}

test('the built-in redirect drops the port, and other built-in rules lock', (t) => {
  const { draft } = imported('', 'http', noFiles, '/Common/_sys_https_redirect')
  t.is(send(new FakeProxy(draft.document()), 'h:8080/a?b').result, '302 https://h/a?b')
  t.regex(imported('', 'http', noFiles, '_sys_auth_ldap').locks, /built-in iRule _sys_auth_ldap/)
})

test('header edits combine in their order', (t) => {
  const { draft } = imported(
    rule('HTTP::header remove A\nHTTP::header insert A [HTTP::method]\nHTTP::header insert B {$2}') +
      rule('HTTP::header remove Server\nHTTP::header replace C 2', 'HTTP_RESPONSE', 's'),
  )
  const { client, member } = send(new FakeProxy(draft.document()), '/\nA: 1\nB: 1')
  t.deepEqual(member!.sent.match(/^[AB]: .*/gm)!.toSorted(), ['A: GET', 'B: $2', 'B: 1'])
  member!.receives('HTTP/1.1 204 No Content\r\nServer: s\r\nC: 1\r\n\r\n')
  t.deepEqual(client.sent.match(/^(Server|C): .*/gm), ['C: 2'])
})

function admitted({ draft }: ReturnType<typeof imported>, ...addresses: string[]): string[] {
  const denied = (draft.accessLists[0]!['prefixes'] as string[]).map(readNetwork)
  return addresses.filter(
    (address) => !denied.some((read) => read.ok && contains(read.network, addressBytes(address)!)),
  )
}

test('address checks of a TCP virtual server become a deny list', (t) => {
  const body =
    'if { [IP::addr [IP::client_addr]/24 equals 10.1.1.0] } { reject } elseif { [class match [IP::client_addr] equals g] } { pool a } else { drop }'
  const result = imported(group('ip', '10.0.0.0%0/255.0.0.0', '2001:db8::/32') + rule(body, 'CLIENT_ACCEPTED'), 'tcp')
  t.like(result, { locks: '', fields: { pool: 'a', deny: ['r-denied'] } })
  t.deepEqual(admitted(result, '10.1.1.9', '10.1.2.0', '11.0.0.0', '9.255.255.255', '2001:db8::1', '::1'), [
    '10.1.2.0',
    '2001:db8::1',
  ])
})

test('an external data group locks unless its whole file is readable', (t) => {
  const text =
    block('ltm data-group external /Common/g', 'external-file-name /Common/g.txt', 'type ip') +
    rule('if { [class match [IP::client_addr] equals g] } { drop }', 'CLIENT_ACCEPTED')
  const withFile = (content: string) =>
    imported(text, 'tcp', { read: (name) => (name === 'g.txt' ? [{ path: name, text: content }] : 'missing') })
  const result = withFile(
    '\ufeffhost 10.0.0.1 := "a, b",\r\n\r\nnetwork 10.1.0.0 mask 255.255.0.0,\r\nnetwork 10.2.0.0 prefixlen 16',
  )
  t.deepEqual(admitted(result, '10.0.0.1', '10.0.0.2', '10.1.9.9', '10.2.9.9'), ['10.0.0.2'])
  const stored = 'config/filestore/files_d/Common_d/data_group_d/:Common:g.txt_1_1'
  const { dataGroups } = new FileStore(new Map([[stored, Buffer.from('host 10.0.0.2,')]]), [])
  const archived = imported(
    text + block('sys file data-group /Common/g.txt', `cache-path /${stored}`),
    'tcp',
    dataGroups,
  )
  t.deepEqual(admitted(archived, '10.0.0.1', '10.0.0.2'), ['10.0.0.1'])
  t.regex(withFile('host 10.0.0.1,\nhost nowhere,').locks, /record 2 of/)
  t.regex(imported(text, 'tcp').locks, /is missing.*g\.txt/)
})

test('an unsupported command or condition locks the virtual server', (t) => {
  for (const [text, expected] of [
    [policy('first-match', '=>asm,enable,policy /Common/w'), /asm cannot/],
    [policy('first-match', `geoip,country-code,values { KR }=>${toA}`), /geoip cannot/],
    [policy('first-match', `${path('/a')},normalized=>${toA}`), /normalized cannot/],
    [policy('first-match', 'http-uri,path,datagroup /Common/gone=>forward,reset'), /gone is not in the file/],
    [policy('best-match', `${path('/a')}=>forward,reset`, `${path('/b')}=>${toA}`), /best-match/],
    [
      policy('first-match', `${path('/a')}=>${toA}`) + rule('HTTP::uri [string tolower [HTTP::uri]]'),
      /order cannot be kept/,
    ],
    [rule('if { [class match [HTTP::uri] equals gone] } { drop }'), /^3: /],
  ] as const)
    t.regex(imported(text).locks, expected)
  t.regex(imported(rule('TCP::collect', 'CLIENT_ACCEPTED'), 'tcp').locks, /^3: TCP::collect/)
  t.regex(
    imported(rule('if { [IP::client_addr] starts_with "10." } { pool a }', 'CLIENT_ACCEPTED'), 'udp').locks,
    /pool needs an HTTP/,
  )
})

test('a rule that reads its own edit, or has too many combinations, becomes a script', (t) => {
  const independent = Array.from(
    { length: 30 },
    (_, i) => `if { [HTTP::header exists A${i}] } { HTTP::header insert B${i} 1 }`,
  )
  for (const body of ['HTTP::header remove A\nif { [HTTP::header A] eq "x" } { pool a }', independent.join('\n')])
    t.like(imported(rule(body)), { locks: '', fields: { scripts: ['r'], routes: undefined } })
})

test('a credential locks the virtual server, and is in neither the document nor the report', (t) => {
  for (const text of [
    rule('if { [HTTP::header X-Api-Key] ne "hunter2" } { reject }'),
    rule('if { "hunter2" ne [string tolower [HTTP::cookie token]] } { reject }'),
    rule('set p [HTTP::password]\nif { $p ne {hunter2} } { reject }'),
    rule('set static::a hunter2', 'RULE_INIT', 's') + rule('if { [HTTP::password] ne $static::a } { reject }'),
    rule('set salt hunter2\nHTTP::header insert X-Sum [b64encode [md5 $salt]]'),
    rule('HTTP::header insert Authorization "Token hunter2"'),
    rule('HTTP::redirect "https://a.example/?token=hunter2"'),
    rule('switch [HTTP::header X-Token] {\nhunter2 { pool a }\n}'),
    group('string', 'hunter2') + rule('if { ![class match [HTTP::header X-Token] equals g] } { reject }'),
    group('string', 'hunter2').replace('/g', '/api_keys') +
      rule('if { ![class match [HTTP::query] equals api_keys] } { reject }'),
    policy('first-match', `http-header,name X-Secret,values { hunter2 }=>${toA}`),
  ]) {
    const { locks, draft } = imported(text)
    t.regex(locks, /password or key/, text)
    t.notRegex(JSON.stringify([draft.document(), draft.notes]), /hunter2/, text)
  }
})

test('a rule that only mentions or forwards credentials is translated', (t) => {
  for (const body of [
    'if { [HTTP::path] eq "/password-reset" } { pool a }',
    'if { [HTTP::header Authorization] starts_with "Bearer " } { pool a }',
    'if { [HTTP::password] eq "" } { HTTP::respond 401 WWW-Authenticate "Basic realm=staff" }',
    'HTTP::header insert Authorization "Bearer [HTTP::cookie token]"',
  ])
    t.is(imported(rule(body)).locks, '', body)
})
