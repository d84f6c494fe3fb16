/** Runs iRules in tclsh, and their translations in the proxy's script filter, on the same requests. */
import { execFileSync, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import ava from 'ava'
import { validateInput } from '../../../config/typed.ts'
import type { ScriptTestView } from '../../../features/scripts/api-schemas.ts'
import { compileAccepted } from '../../../features/scripts/engine/compile.ts'
import { Trial } from '../../../features/scripts/trial/trial.ts'
import { maps, poolNames, translate } from './testing/site.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const test = spawnSync('tclsh', { input: '' }).error === undefined ? ava.serial : ava.serial.skip
const read = (name: string): string => readFileSync(new URL(`testing/${name}`, import.meta.url), 'utf8')
const tclText = (text: string): string => `[unhex {${Buffer.from(text).toString('hex')}}]`

function tclsh(lines: string[]): string[] {
  const output = execFileSync('tclsh', {
    input: [read('stand-ins.tcl'), ...lines, ''].join('\n'),
    encoding: 'utf8',
    env: { ...process.env, TZ: 'America/St_Johns' },
  })
  return output
    .split('\n')
    .slice(0, -1)
    .map((line) => Buffer.from(line, 'hex').toString())
}

function trialOf(rules: string[], tls = false): Trial {
  const { source, problems } = translate(rules, undefined, { tls })
  if (source === undefined) throw new Error(problems[0]?.message.text)
  const result = validateInput({
    haechi: 1,
    maps,
    pools: [...poolNames, 'web-plain', 'api-plain'].map((name) => ({
      name,
      members: [{ name: 'one', address: '192.0.2.3', port: 80 }],
    })),
    scripts: [{ name: 'rule', source }],
    listeners: [{ name: 'www', address: '192.0.2.2', port: 80, pool: 'web', scripts: ['rule'] }],
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return new Trial(revisionOf(result.document), 'www', new Map([['rule', compileAccepted(source)]]))
}

type Headers = readonly { name: string; value: string }[]
const fields = (...lines: string[]): Headers =>
  lines.map((line) => ({ name: line.split(': ')[0]!, value: line.split(': ')[1]! }))
const tclFields = (headers: Headers): string => headers.map(({ name, value }) => `${name} {${value}}`).join(' ')

const targets = [
  '/',
  '/admin',
  '/%61dmin/x',
  '//admin',
  '/x/../admin',
  '/ADMIN;a=1',
  '/api/v2/users?id=7&app=a',
  '/API/v1/x?app=c&id',
  '/a/logo.png',
  '/api?',
]
const otherSpellings: Record<string, string> = { '/%61dmin/x': '/admin/x', '//admin': '/admin', '/ADMIN;a=1': '/ADMIN' }
const samples = targets.flatMap((target, i) =>
  [0, 1, 2].map((k) => ({
    target,
    method: (i + k) % 2 === 0 ? 'GET' : 'POST',
    source: ['10.1.2.3', '10.9.0.1', '192.0.2.77'][k]!,
    host: ['shop.example', 'Shop.Example:8080', 'old.example'][(i + k) % 3]!,
    headers: [
      [],
      fields('X-Tag: a, b', 'X-Tag: c', 'Cookie: id=5; beta=01'),
      fields(`Authorization: Basic ${btoa('kim:a:b')}`, 'Cookie: beta=no'),
    ][k]!,
    response: {
      status: [200, 302, 502][k]!,
      headers: fields('Server: app', 'X-Version: 3', 'Location: http://inner/a', 'Set-Cookie: s=1; path=/'),
    },
    down: ['down'],
  })),
)

const addedByProxy = /^(x-forwarded-.*|x-request-id|x-haechi-reference|date|content-type|cache-control)$/i

/** In the format of `run` in stand-ins.tcl, where a Tcl error is a bare 500. */
function outcome({ forwarded, response, logs, error }: ScriptTestView): string[] {
  const lines = (side: string, headers: Headers): string[] =>
    headers
      .filter(({ name }) => !addedByProxy.test(name))
      .map(({ name, value }) => `${side} ${name.toLowerCase()}: ${value}`)
  const body = response.body === '' ? [] : [{ name: 'content', value: response.body }]
  return [
    ...logs.map((text) => `log ${text}`),
    ...(forwarded === undefined
      ? []
      : [`pool ${forwarded.pool} ${forwarded.target}`, ...lines('request', forwarded.headers)]),
    ...(error === '' ? lines('response', [...response.headers, ...body]) : []),
    `status ${response.status}`,
  ]
}

for (const section of read('rules.tcl').split(/^## /m).slice(1)) {
  const title = section.split('\n')[0]!
  const text = section.slice(title.length)
  test(`as in tclsh: ${title}`, async (t) => {
    const inTclsh = (spellings: Record<string, string>): string[] =>
      tclsh([
        `eval ${tclText(text)}`,
        ...samples.map(
          ({ source, method, target, host, headers, response }) =>
            `run ${source} ${method} {${spellings[target] ?? target}} {host ${host} ${tclFields(headers)}} ${response.status} {${tclFields(response.headers)}}`,
        ),
      ])
    const [expected, respelled] = [inTclsh({}), inTclsh(otherSpellings)]
    const isGuard = /HTTP::(uri|path)/.test(text) && /drop|reject|respond|redirect /.test(text)
    t.is(
      expected.some((lines) => lines.endsWith('status 500')),
      title.endsWith('fails'),
    )
    const trial = trialOf(text.split('# next rule'))
    for (const [i, sample] of samples.entries()) {
      const result = await trial.run(sample)
      if (isGuard && sample.target.includes('..')) {
        t.is(result.response.status, 400)
        continue
      }
      const isRefusedElsewhere = /^pool /m.test(expected[i]!) && !/^pool /m.test(respelled[i]!)
      const lines = (isRefusedElsewhere ? respelled : expected)[i]!.split('\n')
      t.deepEqual(outcome(result).toSorted(), lines.toSorted(), `${sample.target} ${result.error}`)
    }
  })
}

const texts = ['', 'a', 'Ab/ab.AB', ' a  b\t', '{a b} "c d" e\\ f', '{a', 'a]"b', 'a\\', '$&', '12 x', 'aaa']
const indexes = ['0', '1', '-1', '99', 'end', 'end-1', 'end-99', '010', 'x']
const numbers = ['0', '7', '-7', '2', '010', '0x10', ' 8 ', 'abc', '']
const globs = ['*', '', '?', 'a*a', '*[b-a]', '[A-Z]*.??', '*\\]*', 'a\\', '*/*.*', '[^a]', '[a', '[]', '$&']
const functions: [commands: string[], a: string[], b: string[]][] = [
  [
    [
      'string tolower $a',
      'string toupper $a',
      'string length $a',
      'string trim $a',
      'string is alpha $a',
      'string is alnum -strict $a',
      'string repeat $a 2',
      'llength $a',
      'lsort $a',
      'split $a',
      'scan $a {%d %s}',
      'scan $a {%2s%*c%[a-z]}',
      'format %s%% $a',
      'regsub -all {(a)b?} $a {\\1&\\&}',
    ],
    texts,
    [''],
  ],
  [
    [
      'string first $b $a',
      'string last $b $a',
      'string trimleft $a $b',
      'string trimright $a $b',
      'string compare $a $b',
      'string equal -nocase $a $b',
      'string map [list $b X a $b] $a',
      'string map -nocase [list $b X] $a',
      'split $a $b',
      'list $a $b',
      'join $a $b',
    ],
    texts,
    texts,
  ],
  [
    [
      'string index $a $b',
      'string range $a $b end-1',
      'string range $a 1 $b',
      'string replace $a 1 $b X',
      'string first a $a $b',
      'string last a $a $b',
      'lindex $a $b',
      'lrange $a $b end',
    ],
    texts,
    indexes,
  ],
  [
    [
      'clock format $a -format {%a %A %b %B %d %e %H %I %j %k %l %m %M %p %R %s %S %T %u %w %y %Y %z %%}',
      'clock format $a -gmt 1 -format {%d %T %z}',
    ],
    ['1709164800', '1741498199', '1741498200', '1762057799', '1762057800', '1767238200', '1767281400', 'x'],
    [''],
  ],
  [
    ['string is integer $a', 'string is integer -strict $a'],
    [...numbers, '08', '1e1', '1.0', '0xe', '4294967295', '4294967296'],
    [''],
  ],
  [['lsearch -inline -start $b $a a*'], ['a1 b a2', 'a1 b'], indexes],
  [['string match $b $a', 'string match -nocase $b $a', 'lsearch $a $b'], texts, globs],
  [
    ['+', '-', '*', '/', '%', '&', '&&', '||', '+ 2 * -'].map((operator) => `expr {$a ${operator} $b}`),
    numbers,
    numbers,
  ],
  [
    ['==', '!=', '<', '>=', 'eq'].map((operator) => `expr {$a ${operator} $b}`),
    [...numbers, '7.0', '1e1', '08'],
    numbers,
  ],
]

for (const [commands, firsts, seconds] of functions)
  test(`as in tclsh: ${commands[0]} and related commands`, async (t) => {
    const body = `set all {}\n${commands.map((command) => `if {[catch {append all [${command}] \\n}]} {append all error\\n}`).join('\n')}`
    const pairs = firsts.flatMap((a) => seconds.map((b) => [a, b] as const))
    const expected = tclsh(pairs.map(([a, b]) => `set a ${tclText(a)}; set b ${tclText(b)}; ${body}; puts [hex $all]`))
    const trial = trialOf([
      `when HTTP_REQUEST { set a [b64decode [HTTP::header a]]; set b [b64decode [HTTP::header b]]; ${body}; HTTP::respond 200 content $all }`,
    ])
    const labeled = (lines: string): string[] => lines.split('\n').map((line, i) => `${commands[i]}: ${line}`)
    for (const [i, [a, b]] of pairs.entries()) {
      const { response, error } = await trial.run({ host: 'a', headers: fields(`a: ${btoa(a)}`, `b: ${btoa(b)}`) })
      t.deepEqual(labeled(response.body), labeled(expected[i]!), JSON.stringify({ a, b, error }))
    }
  })

ava.serial('no spelling of a path passes a rule that normalizes it', async (t) => {
  const trial = trialOf(['when HTTP_REQUEST { if { [HTTP::path -normalized] starts_with "/admin/" } { reject } }'])
  for (const target of [
    '/admin/',
    '/%61dmin/',
    '//admin/',
    '/x/../admin/',
    '/admin%2f',
    '/admin\\',
    '/x%2f%2e%2e/admin/',
    'http://a/admin/',
  ])
    t.true([400, 403].includes((await trial.run({ host: 'a', target })).response.status), target)
  t.is((await trial.run({ host: 'a', target: '/other' })).response.status, 200)
})

ava.serial('bug: a rule that refuses a path refuses its other spellings', async (t) => {
  for (const [action, status] of Object.entries({ reject: 403, 'HTTP::respond 404': 404, 'HTTP::redirect /in': 302 })) {
    const trial = trialOf([
      `when HTTP_REQUEST { set uri [HTTP::uri]; switch -glob $uri { /admin/* - /a:b - *debug=1 { ${action} } } }`,
    ])
    const statusOf = async (target: string) => (await trial.run({ host: 'a', target })).response.status
    for (const target of ['/admin/', '/%61dmin/', '//admin/', '/admin%2fx', '/admin\\', '/admin;x/', '/;x/admin/'])
      t.is(await statusOf(target), status, target)
    for (const target of ['/a%3Ab', '/?%64ebug=1']) t.is(await statusOf(target), status, target)
    for (const target of ['/x/../admin/', '/x/..;/admin/', '/x%2f%2e%2e/admin/'])
      t.is(await statusOf(target), 400, target)
  }
})

ava.serial('an unusual spelling of an allowed path is forwarded as sent, with each effect once', async (t) => {
  const trial = trialOf([
    `when HTTP_REQUEST {
      log local0. [HTTP::uri]
      while { [HTTP::header exists X-Tag] } { HTTP::header remove X-Tag }
      HTTP::header insert X-Tag [HTTP::path]
      if { [HTTP::header count X-Tag] != 1 or [HTTP::path] starts_with "/admin" } { reject }
      if { [HTTP::path] starts_with "/~kim" } { pool api }
      HTTP::path /app[HTTP::path]
    }`,
  ])
  const target = '/%7Ekim//a%2Fb;id=1'
  const { forwarded, logs } = await trial.run({ host: 'a', target, headers: fields('X-Tag: forged') })
  t.like(forwarded, { pool: 'web', target: `/app${target}` })
  t.deepEqual(
    forwarded?.headers.filter(({ name }) => /x-tag/i.test(name)).map(({ value }) => value),
    [target],
  )
  t.deepEqual(logs, [target])
})

ava.serial('a signature covers the path as sent', async (t) => {
  const trial = trialOf([
    `when HTTP_REQUEST { if { [HTTP::path] starts_with "/paid" } {
      binary scan [md5 [HTTP::path]] H* hex; if { $hex ne [HTTP::query] } { reject } } }`,
  ])
  const path = '/paid//a%2Cb%7E'
  const signed = `${path}?${createHash('md5').update(path).digest('hex')}`
  for (const [target, status] of Object.entries({ [signed]: 200, [`${path}?0`]: 403, '/%70aid/a': 403 }))
    t.is((await trial.run({ host: 'a', target })).response.status, status, target)
})

ava.serial('IP::addr takes IPv6 and netmasks', async (t) => {
  const trial = trialOf([
    'when HTTP_REQUEST { if { [IP::addr [IP::client_addr] equals 2001:db8::/32] or [IP::addr [IP::client_addr]/255.255.0.0 equals 10.1.0.0] } { drop } }',
  ])
  for (const [source, status] of Object.entries({
    '2001:db8::1': 403,
    '2001:db9::': 200,
    '10.1.9.9': 403,
    '10.2.0.0': 200,
  }))
    t.is((await trial.run({ host: 'a', source })).response.status, status, source)
})

ava.serial('md5 and binary scan give the digest at each block boundary', async (t) => {
  const trial = trialOf([
    'when HTTP_REQUEST { binary scan [md5 [URI::decode [HTTP::query]]] H* hex; HTTP::respond 200 content $hex }',
  ])
  for (const length of [0, 1, 55, 56, 64, 130]) {
    const { response } = await trial.run({ host: 'a', target: `/?${'%e9'.repeat(length)}` })
    t.is(response.body, createHash('md5').update(Buffer.alloc(length, 0xe9)).digest('hex'))
  }
})

ava.serial('STREAM replaces in one pass, and only while it is enabled', async (t) => {
  const trial = trialOf([
    'when HTTP_REQUEST { STREAM::disable; set to {b$&} }',
    'when HTTP_RESPONSE { set type [HTTP::header Content-Type]; STREAM::expression "@a+@$to@ @b@c@"; if { $type contains "html" } { STREAM::enable } }',
  ])
  for (const [type, body] of Object.entries({ 'text/html': 'b$& c', 'text/css': 'aa b' })) {
    const response = { status: 200, headers: fields(`Content-Type: ${type}`), body: 'aa b' }
    t.is((await trial.run({ host: 'a', response })).response.body, body)
  }
})

ava.serial('a computed member must be in the pool', async (t) => {
  const trial = trialOf(['when HTTP_REQUEST { pool api member [HTTP::query] }'])
  t.is((await trial.run({ host: 'a', target: '/?192.0.2.3:80' })).forwarded?.pool, 'api')
  t.is((await trial.run({ host: 'a', target: '/?192.0.2.4' })).response.status, 500)
})

ava.serial('CLIENTSSL_HANDSHAKE runs between CLIENT_ACCEPTED and HTTP_REQUEST', async (t) => {
  const rules = [
    'when HTTP_REQUEST { log $a }',
    'when CLIENTSSL_HANDSHAKE { append a 2 }',
    'when CLIENT_ACCEPTED { set a 1 }',
  ]
  t.deepEqual((await trialOf(rules, true).run({ host: 'a' })).logs, ['12'])
})
