import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { parseYaml } from '../../../config/yaml/yaml.ts'
import { siteUcs, virtualServer } from '../../../import/f5/archive/testing.ts'
import { runCli } from '../../program.ts'
import type { Terminal } from '../../core/terminal.ts'

const haproxy = 'listen db\n  bind 127.0.0.1:5432\n  server a 127.0.0.1:5433 check\n  source 192.0.2.9:999\n'

async function run(
  t: ExecutionContext,
  argv: readonly string[],
  files: Readonly<Record<string, string | Buffer>> = {},
  input = '',
): Promise<{ code: number; out: string; err: string; cwd: string }> {
  const cwd = mkdtempSync(join(tmpdir(), 'haechi-import-'))
  t.teardown(() => rmSync(cwd, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text)
  let out = ''
  let err = ''
  const nobody = (): Promise<never> => Promise.reject(new Error('nobody is there'))
  const terminal: Terminal = {
    out: (text) => void (out += text),
    err: (text) => void (err += text),
    env: {},
    interactive: false,
    colour: false,
    cwd,
    readInput: () => Promise.resolve(input),
    askPassword: nobody,
    askText: nobody,
    askConfirm: nobody,
  }
  return { code: await runCli(['import', ...argv], terminal), out, err, cwd }
}

test('the document goes to standard output, the notes to standard error', async (t) => {
  const { code, out, err } = await run(t, ['a.cfg'], { 'a.cfg': haproxy })
  t.is(code, 0)
  t.true(parseYaml(out).ok)
  t.regex(err, /^a\.cfg:4: not imported: source 192\.0\.2\.9:999: .+\n/m)
  t.regex(err, /^1 to review\b/m)
})

test('strict parsing and the forwarding headers are stated once, and on no line of the file', async (t) => {
  const { err } = await run(t, ['a.cfg'], { 'a.cfg': 'listen a\n bind :80\n mode http\n server a 10.0.0.1:80\n' })
  t.regex(err, /^In every HTTP import: requests are parsed strictly.*X-Forwarded-For.*\n0 to review/)
})

test('minor notes are counted, and listed only with --verbose', async (t) => {
  const files = { 'a.cfg': `${haproxy}  option tcplog\n` }
  const { err } = await run(t, ['a.cfg'], files)
  t.regex(err, /^a\.cfg:4: .*\n1 to review, 1 minor \(--verbose lists them\)\.\n\nBefore the cut-over /)
  const verbose = await run(t, ['a.cfg', '--verbose'], files)
  t.regex(verbose.err, /^a\.cfg:5: behaves differently: option tcplog: /m)
  t.regex(verbose.err, /^1 not imported, 1 with different behavior, 0 not needed\.$/m)
})

test('--output overwrites an existing file only with --force', async (t) => {
  const first = await run(t, ['a.cfg', '--output', 'b.yaml'], { 'a.cfg': haproxy })
  t.is(first.code, 0)
  t.is(first.out, '')
  t.true(parseYaml(readFileSync(join(first.cwd, 'b.yaml'), 'utf8')).ok)
  const second = await run(t, ['a.cfg', '--output', 'b.yaml'], { 'a.cfg': haproxy, 'b.yaml': 'mine' })
  t.not(second.code, 0)
  t.is(readFileSync(join(second.cwd, 'b.yaml'), 'utf8'), 'mine')
  const third = await run(t, ['a.cfg', '--output', 'b.yaml', '--force'], { 'a.cfg': haproxy, 'b.yaml': 'mine' })
  t.is(third.code, 0)
  t.not(readFileSync(join(third.cwd, 'b.yaml'), 'utf8'), 'mine')
})

test('import reads standard input, and --json prints the document with its notes', async (t) => {
  const { code, out, err } = await run(
    t,
    ['-', '--json'],
    {},
    'server { listen 443 ssl; ssl_certificate /x/site.pem; location / { proxy_pass http://127.0.0.1:81; } }',
  )
  t.is(code, 0, err)
  t.like(JSON.parse(out), {
    format: 'nginx',
    valid: true,
    problems: [],
    certificates: [{ name: 'site', file: '/x/site.pem', authority: false }],
    document: { haechi: 1 },
  })
})

test('an invalid result exits with 1 and lists the problems', async (t) => {
  const { code, out, err } = await run(t, ['a.cfg'], { 'a.cfg': `${haproxy}${haproxy.replace('db', 'other')}` })
  t.is(code, 1)
  t.is(out, '')
  t.regex(err, /port 5432 of 127\.0\.0\.1 is taken already, by listener db/)
})

test('an unusable main service ends with 1, and the document is written for editing', async (t) => {
  const a = 'server { location = /ping { return 204; } location / { proxy_pass http://unix:app.sock; } }'
  const { code, out, err } = await run(t, ['a'], { a })
  t.deepEqual([code, parseYaml(out).ok], [1, true])
  t.regex(err, /the main service has no members/)
})

test('unrecognized, malformed and oversized files are rejected', async (t) => {
  t.regex((await run(t, ['none.cfg'])).err, /none\.cfg cannot be read/)
  t.regex((await run(t, ['a'], { a: 'hello' })).err, /not recognized as a haproxy\.cfg, nginx\.conf/)
  t.regex((await run(t, ['a'], { a: 'http {' })).err, /the block http has no closing brace/)
  t.regex((await run(t, ['a'], { a: '#'.repeat(4 * 1024 * 1024 + 1) })).err, /more than 4194304 bytes/)
  t.is((await run(t, ['a', '--format', 'apache'], { a: haproxy })).code, 2)
})

const vrrp = 'vrrp_instance one {\n  virtual_ipaddress {\n    127.0.0.1\n  }\n}\n'

test('a proxy configuration and its keepalived.conf merge in either order, with any line ends', async (t) => {
  const files = { 'a.cfg': `\ufeff${haproxy.replaceAll('\n', '\r')}`, 'k.conf': vrrp.replaceAll('\n', '\r\n') }
  for (const argv of [
    ['a.cfg', 'k.conf'],
    ['k.conf', 'a.cfg'],
  ]) {
    const { code, out, err } = await run(t, argv, files)
    t.is(code, 0, err)
    t.regex(out, /^ +vip: one$/m)
  }
  t.is((await run(t, ['k.conf'], files)).code, 0)
  t.is((await run(t, ['a.cfg', 'a.cfg'], files)).code, 2)
})

test('the report says to stop keepalived only if VIPs were imported from it', async (t) => {
  const files = { 'a.cfg': haproxy, 'k.conf': vrrp }
  for (const argv of [['k.conf'], ['a.cfg', 'k.conf']]) t.regex((await run(t, argv, files)).err, /^Stop keepalived/m)
  t.notRegex((await run(t, ['a.cfg'], files)).err, /keepalived/)
})

test('blocking notes come first in the report, the YAML and JSON, and name the included file', async (t) => {
  const files = {
    'k.conf': 'novel\nvirtual_server 192.0.2.1 80 {\n  include db*.conf\n}\n',
    'db.conf': 'real_server 192.0.2.2 80 {\n  MISC_CHECK {\n    misc_path /opt/primary\n  }\n}\n',
  }
  const { code, out, err } = await run(t, ['k.conf'], files)
  t.is(code, 1, err)
  t.regex(err, /^BLOCKED: .*\ndb\.conf:3: refuses traffic: misc_path /)
  t.regex(out, /^# BLOCKED: .*\n# +db\.conf:3: misc_path /)
  t.true(parseYaml(out).ok)
  t.like(JSON.parse((await run(t, ['k.conf', '--json'], files)).out), {
    blocked: 1,
    notes: [{ blocks: true, file: 'db.conf', line: 3 }],
  })
})

test('bug: an import that blocks a route exits with 1, and still writes the document', async (t) => {
  const site = (rule: string) =>
    `server { location / { proxy_pass http://192.0.2.2; } location /admin { ${rule} proxy_pass http://192.0.2.2; } }`
  const blocked = await run(t, ['a', '--output', 'a.yaml'], { a: site('some_rule on;') })
  t.is(blocked.code, 1)
  t.regex(blocked.err, /BLOCKED: traffic is refused because of 1 .*\n$/)
  t.true(parseYaml(readFileSync(join(blocked.cwd, 'a.yaml'), 'utf8')).ok)
  t.is((await run(t, ['a', '--json'], { a: site('some_rule on;') })).code, 1)
  t.is((await run(t, ['a'], { a: site('deny all;') })).code, 0, 'a translated guard is no blocked route')
})

test('a result with nothing to serve ends with 1, says why and is not written', async (t) => {
  const files = { 'a.cfg': 'backend b\n  server a 127.0.0.1:81\n', 'k.conf': 'virtual_server 192.0.2.1 80 {\n}\n' }
  for (const [file, why] of [
    ['a.cfg', /no listener was imported/],
    ['k.conf', /no listener leads to a member or a response/],
  ] as const) {
    const { code, out, err } = await run(t, [file], files)
    t.deepEqual([code, out], [1, ''])
    t.regex(err, why)
    const json = await run(t, [file, '--json'], files)
    t.like({ code: json.code, ...JSON.parse(json.out) }, { code: 1, valid: false, problems: [{ field: '/listeners' }] })
  }
})

test('a UCS archive gives a row for each virtual server, --virtual selects, and no key is printed', async (t) => {
  const shop = virtualServer('/Shop/cart', '127.48.0.2:80', 'fw-enforced-policy /Common/firewall')
  const files = {
    'a.ucs': await siteUcs('certificate', 'secret-key', shop + virtualServer('/Shop/web', '127.48.0.3:80')),
  }
  const all = await run(t, ['a.ucs'], files)
  t.is(all.code, 1, all.err)
  t.regex(all.err, /\/Shop\/cart .* locked .*config\/partitions\/Shop\/bigip.conf:\d+/)
  t.regex(all.err, /--upload-certificates adds \/Common\/site.crt/)
  t.notRegex(all.out + all.err + (await run(t, ['a.ucs', '--json'], files)).out, /secret-key/)
  const some = await run(t, ['a.ucs', '--virtual', '/Shop/*'], files)
  t.regex(some.err, /1 locked, 1 not selected/)
  t.notRegex(some.out + some.err, /secure|site\.crt/)
  t.like(await run(t, ['a.ucs', '--virtual', 'absent'], files), { code: 1, out: '' })
})

test('an ns.conf is refused by name, and F5 options need an F5 file', async (t) => {
  t.regex((await run(t, ['a'], { a: 'add lb vserver web HTTP 192.0.2.1 80\n' })).err, /NetScaler/)
  for (const option of ['--virtual=a', '--upload-certificates'])
    t.is((await run(t, ['a', option], { a: haproxy })).code, 2)
})
