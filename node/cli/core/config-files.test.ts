/** Several files and directories as one configuration, and references to variables and files. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { parseYaml, toYaml } from '../../config/yaml/yaml.ts'
import { readConfiguration } from '../run-config.ts'
import { problemLines, readFiles } from './config-files.ts'
import type { Terminal } from './terminal.ts'

function folderWith(t: ExecutionContext, files: Record<string, string | Buffer>) {
  const cwd = mkdtempSync(join(tmpdir(), 'haechi-files-'))
  t.teardown(() => rmSync(cwd, { recursive: true }))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), content)
  }
  const read = async (paths: string[], env = {}, input = '') => {
    const result = await readFiles(paths, { cwd, env, readInput: async () => input } as Terminal)
    return result.ok ? result.document : problemLines(result.problems)
  }
  return { cwd, read }
}

const pool = (name: string, more = ''): string =>
  `haechi: 1\npools:\n  - name: ${name}\n    members: ["192.0.2.1:80"]\n${more}`
const withSecret = (value: string): string =>
  pool('a', `    healthCheck:\n      type: http\n      headers: [{name: Authorization, ${value}}]\n`)
const secretIn = (document) => document.pools?.[0].healthCheck.headers[0].secret ?? document
const namesIn = (document) => document.pools?.map(({ name }) => name) ?? document

test('bug: every named file counts, and so do subdirectories; hidden and other files do not', async (t) => {
  const { cwd, read } = folderWith(t, {
    'repo/a.yaml': pool('a'),
    'repo/sites/deep/b.YML': pool('b'),
    'repo/.github/ci.yaml': 'jobs: {}',
    'repo/README.md': '# text',
    'c.conf': pool('c'),
    'empty/sub/notes.txt': '',
  })
  symlinkSync('..', join(cwd, 'repo/sites/loop'))
  symlinkSync('nowhere', join(cwd, 'repo/broken'))
  t.deepEqual(namesIn(await read(['repo', 'c.conf', '-'], {}, pool('d'))), ['a', 'b', 'c', 'd'])
  t.deepEqual(namesIn(await read(['repo/a.yaml', 'repo', 'repo/sites'])), ['a', 'b'], 'a file counts once')
  await t.throwsAsync(read(['repo', 'empty']), { message: 'empty has no files' })
  await t.throwsAsync(read(['repo', 'nosuch']), { message: /^nosuch cannot be read/ })
  symlinkSync('nowhere', join(cwd, 'repo/guards.yaml'))
  await t.throwsAsync(read(['repo']), { message: /^repo\/guards\.yaml cannot be read/ })
})

test('an object in two files, or a key that JSON repeats, is an error', async (t) => {
  const { read } = folderWith(t, {
    'a.yaml': pool('a'),
    'b/a.yaml': pool('a'),
    c: '{"haechi": 1,\n"pools": [], "pools": []}',
  })
  t.regex(await read(['.']), /^b\/a\.yaml:3:\d+: .* in a\.yaml, too/)
  t.regex(await read(['c']), /^c:2:14: \/pools: /)
})

test('references give numbers, booleans, addresses, lists and text', async (t) => {
  const { read } = folderWith(t, {
    'repo/main.yaml': `haechi: 1
x-unused: !env NOT_SET
x-port: &port !env PORT
vips: [{name: main, address: !env VIP}]
accessLists: [{name: office, prefixes: !file lists/office.txt}]
pools: [{name: a, members: !env SERVERS, description: !env NOTE, closeOnDown: !env CLOSE}]
listeners: [{name: web, vip: main, port: *port, pool: a, routes: [{name: r, hosts: [!env HOST, b.test], pool: a}]}]`,
    'repo/lists/office.txt': '\ufeff10.0.0.0/8\r\n\r\n192.0.2.0/24\r\n',
  })
  const env = {
    PORT: '8080',
    VIP: '192.0.2.100/24',
    SERVERS: '10.0.0.1:80, [2001:db8::1]:81',
    NOTE: '1.10, 2',
    CLOSE: 'true',
    HOST: 'a.test',
  }
  t.like(await read(['repo'], env), {
    vips: [{ address: '192.0.2.100', prefixLength: 24 }],
    accessLists: [{ prefixes: ['10.0.0.0/8', '192.0.2.0/24'] }],
    pools: [
      {
        members: [
          { address: '10.0.0.1', port: 80 },
          { address: '2001:db8::1', port: 81 },
        ],
        description: '1.10, 2',
        closeOnDown: true,
      },
    ],
    listeners: [{ port: 8080, routes: [{ hosts: ['a.test', 'b.test'] }] }],
  })
})

test('a value stays a value, and text that looks like a reference stays text', async (t) => {
  const { read } = folderWith(t, { 'a.yaml': withSecret('secret: !env TOKEN') })
  for (const TOKEN of ['x}], retries: 9 #', '*alias', '!file a.yaml', '{"a": 1}', '007', 'a, b', 'null'])
    t.is(secretIn(await read(['a.yaml'], { TOKEN })), TOKEN)
  const exported = toYaml(await read(['a.yaml'], { TOKEN: '!env HOME' }))
  t.is(secretIn(await read(['-'], { HOME: '/root' }, exported)), '!env HOME')
})

test('a secret file loses only its final line break, in any encoding', async (t) => {
  for (const content of ['a b', 'a b\n', 'a b\r\n', Buffer.from('\ufeffa b\r\n', 'utf16le')]) {
    const { read } = folderWith(t, { 'x/a.yaml': withSecret('secret: !file ../token'), token: content })
    t.is(secretIn(await read(['x'])), 'a b')
  }
})

test('a missing or unusable reference names file, line and variable, and no value', async (t) => {
  const { read } = folderWith(t, { latin1: Buffer.from('g\xe9heim', 'latin1'), large: 'x'.repeat(7 << 20) })
  const errorOf = (text: string, env = {}) => read(['-'], env, text)
  const place = '-:7:\\d+: /pools/0/healthCheck/headers/0/secret: '
  for (const [reference, env, cause] of [
    ['!env TOKEN', {}, 'the environment variable is not set'],
    ['!env constructor', {}, 'the environment variable is not set'],
    ['!env TOKEN', { TOKEN: '' }, 'the value is empty'],
    ['!env A B', {}, 'expected the name of one variable'],
    ['!env TOKEN', { TOKEN: 'geheim\u0001' }, 'expected .*not shown'],
    ['!file nosuch', {}, 'the file cannot be read: ENOENT'],
    ['!file .', {}, '.* is not a regular file'],
    ['!file latin1', {}, 'line 1: the text is not UTF-8'],
  ] as const) {
    const error = await errorOf(withSecret(`secret: ${reference}`), env)
    t.regex(error, new RegExp(`^${place}${reference}: ${cause}`))
    t.notRegex(error, /heim/)
  }
  const misplaced = await errorOf(pool('a', '    healthCheck: {type: http, headers: !env TOKEN}'), { TOKEN: 'geheim' })
  t.regex(misplaced, /^-:5:\d+: \/pools\/0\/healthCheck\/headers\/0: !env TOKEN: expected an object/)
  t.notRegex(misplaced, /heim/)
  t.regex(await errorOf('pools: [{name: a, members: !env S}]', { S: ' , ' }), /!env S: the value is empty/)
  t.regex(await errorOf('pools: [!file large, !file large]'), /\/pools\/1: !file large: .* more than 12 MiB/)
  t.regex(await errorOf('pools: !env [A]'), /take one name/)
})

test('a referenced credential must go into a field that is encrypted; another header need not', async (t) => {
  const { read } = folderWith(t, {})
  const text = withSecret('value: !env TOKEN')
  t.regex(
    await read(['-'], { TOKEN: 'abc' }, text),
    /!env TOKEN: would be stored in clear .* write `secret` instead of `value`/,
  )
  t.deepEqual(namesIn(await read(['-'], { TOKEN: 'abc' }, text.replace('Authorization', 'X-Stage'))), ['a'])
})

test('a node resolves no reference', (t) => {
  t.regex(JSON.stringify(parseYaml(withSecret('secret: !env HOME'))), /only in files that the haechi command/)
})

test('`haechi run` reads directories and references, also in the thread for large files', async (t) => {
  for (const padding of ['', '# comment\n'.repeat(4000)]) {
    const { cwd } = folderWith(t, {
      'a.yaml': padding + withSecret('secret: !file token'),
      'x/b.yaml': pool('b'),
      token: 'abc\n',
    })
    const document = (await readConfiguration([cwd])).revision.stored
    t.deepEqual([namesIn(document), secretIn(document)], [['a', 'b'], 'abc'])
    rmSync(join(cwd, 'token'))
    t.regex((await readConfiguration([cwd])).error, /a\.yaml:\d+:\d+: .*!file token: the file cannot be read/)
  }
})
