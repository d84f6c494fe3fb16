/** Configuration as typed and saved, through the API and from files. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readConfiguration } from '../../../cli/run-config.ts'
import { call, putConfig, test } from '../../testing/api.ts'

const text = 'pools:\r  - {name: web, keepAlive: 1m30s, members: [{name: a, address: "192.0.2.11:8080"}]}\r'
const pools = [{ keepAlive: '90s', members: [{ address: '192.0.2.11', port: 8080 }] }]
const utf16 = (content: string): Buffer => Buffer.from(`\ufeff${content}`, 'utf16le')
const latin1 = Buffer.from(`${text}# caf\xe9\r`, 'latin1')
const wildcard = `${text}listeners:
  - {name: l, address: 127.0.0.1, port: 80, routes: [{name: r, pool: web, paths: [/a/*]}]}`

test('bodies are decoded and normalized; refusals name the line', async (t) => {
  const token = await t.context.token('operator')
  const validate = async (body: Buffer, type = 'application/yaml'): Promise<unknown> => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': type }
    const url = `${t.context.api.url}/api/v1/config/validate?document=true`
    return (await fetch(url, { method: 'POST', headers, body: new Uint8Array(body) })).json()
  }
  t.like(await validate(utf16(text)), { valid: true, document: { pools } })
  const json = '{"pools": [{"name": "web", "retries": "3"}]}'
  t.like(await validate(utf16(json), 'application/json'), { document: { pools: [{ retries: 3 }] } })
  t.like(await validate(latin1), { valid: false, problems: [{ line: 3, column: 6 }] })
  t.regex(JSON.stringify(await validate(latin1, 'application/json')), /Line 3: the text is not UTF-8/)
  t.like(await validate(Buffer.from(wildcard)), { problems: [{ field: '/listeners/0/routes/0/paths/0', line: 4 }] })
})

test('documents and single objects are stored canonically', async (t) => {
  const { api, node } = t.context
  const pool = { name: 'web', keepAlive: '1m30s', members: ['192.0.2.11:8080'] }
  t.is((await putConfig(t.context, { pools: [pool] }, '"1"')).status, 200)
  const options = { token: await t.context.token('operator'), headers: { 'if-match': '"2"' } }
  const body = { prefixes: ['10.0.0.0-10.0.0.7'] }
  t.is((await call(api, 'PUT', '/access-lists/a', { ...options, body })).status, 200)
  t.like(node.state().document, { pools, accessLists: [{ prefixes: ['10.0.0.0/29'] }] })
})

test('`haechi run` reads its file by the same rules', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-typed-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const read = (bytes: Buffer): ReturnType<typeof readConfiguration> => {
    writeFileSync(join(directory, 'c.yaml'), bytes)
    return readConfiguration([join(directory, 'c.yaml')])
  }
  t.like(await read(utf16(text)), { revision: { stored: { pools } } })
  t.regex(JSON.stringify(await read(latin1)), /c\.yaml:3:6: the text is not UTF-8/)
  t.regex(JSON.stringify(await read(Buffer.from(wildcard))), /c\.yaml:4:\d+: .*paths are prefixes/)
})
