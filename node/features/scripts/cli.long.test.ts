/** `haechi script`, and scripts in `haechi route-test`, without a cluster. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { processTerminal } from '../../cli/core/process-terminal.ts'
import { runCli } from '../../cli/program.ts'
import { scriptDeclarations } from './declarations.ts'

const docs = join(import.meta.dirname, '../../../docs')
const page = readFileSync(join(docs, 'filters/scripts.md'), 'utf8')
const tenants = /```ts\n([^`]*)/.exec(readFileSync(join(docs, 'reference/scripts.md'), 'utf8'))![1]!
const terminal = processTerminal()

async function haechi(args: string[], files: Record<string, string> = {}): Promise<{ code: number; text: string }> {
  const cwd = mkdtempSync(join(tmpdir(), 'haechi-script-'))
  for (const [name, content] of Object.entries(files)) writeFileSync(join(cwd, name), content)
  let text = ''
  const out = (more: string): void => void (text += more)
  const code = await runCli(args, { ...terminal, cwd, out, err: out, colour: false })
  rmSync(cwd, { recursive: true })
  return { code, text }
}

const scriptTest = (source: string, samples: string) =>
  haechi(['script', 'test', 'a.ts', 's.yaml'], { 'a.ts': source, 's.yaml': samples })

test('script types prints the declarations', async (t) => {
  t.deepEqual(await haechi(['script', 'types']), { code: 0, text: scriptDeclarations })
})

test("the manual's samples pass, also with a BOM and CRLF", async (t) => {
  const [source, samples] = [tenants, /```yaml other\n(pools:[^`]*)/.exec(page)![1]!].map(
    (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`,
  )
  t.deepEqual(await scriptTest(source, samples), { code: 0, text: 'ok   a European tenant\nok   no tenant\n' })
})

test('every kind of expectation can pass and fail, and a stopped script does not affect the next test', async (t) => {
  const source = `export async function onRequest(request) {
    if (request.path === '/throw') throw new Error('broken')
    if (request.path === '/long') Array.prototype.indexOf.call({ length: 2 ** 40 }, 1)
    request.headers.set('x-all', haechi.lookup('m', await request.text()) + (await request.fetch('other', '/')).status)
    console.log(request.url, request.clientAddress)
    haechi.count('seen', 2)
  }
  export function onResponse(response) { response.transformText((text) => text.slice(1)) }`
  const { code, text } = await scriptTest(
    source,
    `
pools: [web/a, web/b, other]
maps: [{name: m, entries: [{exact: k, value: v}]}]
tests:
  - {url: /long, expect: {status: 500, error: CPU}}
  - {url: /throw}
  - name: wrong
    expect: {status: 201, body: x, pool: x, member: x, target: x, headers: {x: x}, requestHeaders: {x-all: null}, counters: {seen: 1}, log: none, error: x}
  - name: right
    url: https://a.example/b
    from: 198.51.100.7
    method: POST
    body: k
    down: [web/a]
    subrequests: {other: {status: 202}}
    response: {status: 201, headers: {X: y}, body: 해치}
    expect: {status: 201, body: 치, pool: web, member: b, target: /b, headers: {x: y, z: null}, requestHeaders: {x-all: v202}, counters: {seen: 2}, log: 'https://a.example/b 198.51.100.7'}
`,
  )
  t.is(code, 1)
  t.deepEqual(text.match(/^(ok|FAIL).*/gm), ['ok   GET /long', 'FAIL GET /throw', 'FAIL wrong', 'ok   right'], text)
  t.regex(text, /failed at line 2: .*broken/)
  t.is(text.match(/: expected /g)?.length, 10)
})

test('invalid input is rejected with its location', async (t) => {
  for (const [source, samples, cause] of [
    ['\nlet = = 1', 'tests: [{}]', /a\.ts: line 2, column/],
    [tenants, 'tests:\n  - expect: {staus: 200}', /s\.yaml:2:\d+: \/tests\/0\/expect\/staus: unknown field/],
    [tenants, '# nothing', /s\.yaml is empty/],
    [tenants, 'tests: []', /s\.yaml:1:\d+: \/tests/],
    [tenants, 'tests: [{down: [x]}]', /\/tests\/0\/down: there is no pool/],
    [tenants, 'tests: [{headers: {a b: c}}]', /HTTP does not allow/],
  ]) {
    const { code, text } = await scriptTest(source, samples)
    t.is(code, 1)
    t.regex(text, cause)
  }
})

test('route-test runs a draft in place of a script', async (t) => {
  const { text } = await haechi(
    [
      'route-test',
      '-f',
      join(docs, 'examples/scripts.yaml'),
      '-H',
      'X-Tenant: de-1',
      'shop.example/api',
      '--script',
      'tenants=a.ts',
      '--json',
    ],
    { 'a.ts': tenants.replace('eu-', 'de-') },
  )
  t.like(JSON.parse(text), { route: 'api', scripts: { forwarded: { pool: 'europe' }, error: '' } })
})
