/** Uploaded files through the API and the replicated state, and the lookups that use them. */
import { execFileSync } from 'node:child_process'
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { abandonedAfterSeconds, FileService } from '../../services/file-service.ts'
import { asnDatabase, builtEpochMs, countryDatabase, makeDatabase } from '../../traffic/proxy/testing/mmdb.ts'
import { fileLimits, FileStore, replacedFilesLevel, type StoredFile } from '../../state/files.ts'
import { ClusterState } from '../../state/machine/state.ts'
import type { UserRole } from '../../state/types.ts'
import { call, document, listener, problemOf, putConfig, test, type World } from '../../api/testing/api.ts'

const actor = { name: 'system', from: '', node: 'n1' }

async function upload(world: World, name: string, bytes: Buffer, role: UserRole = 'operator') {
  const response = await fetch(`${world.api.url}/api/v1/files/${name}`, {
    method: 'PUT',
    headers: { 'content-type': 'application/octet-stream', authorization: `Bearer ${await world.token(role)}` },
    body: new Uint8Array(bytes),
  })
  const text = await response.text()
  return { status: response.status, headers: response.headers, text, body: JSON.parse(text) as unknown }
}

/** Its second record is followed by bytes that do not compress. */
const largeDatabase = (bytes: number): Buffer =>
  makeDatabase({
    '192.0.2.0/24': { country_code: 'KR' },
    '198.51.100.0/24': Buffer.concat([Buffer.of(0xe0), randomBytes(bytes)]),
  })

test('databases are uploaded as they are downloaded, used, replaced and removed', async (t) => {
  const world = t.context
  const { api, node, directory } = world
  const token = await world.token('operator')
  const geoDatabases = { country: 'countries', asn: 'networks' }
  const routes = [{ name: 'korea', match: { countries: ['KR'] }, pool: 'web' }]
  const using = { ...document, geoDatabases, listeners: [{ ...listener, routes }] }
  t.regex((await putConfig(world, using, '"1"')).text, /geoDatabases\/country.*no file named/)

  mkdirSync(join(directory, 'Test_20260101'))
  writeFileSync(join(directory, 'Test_20260101/LICENSE.txt'), 'terms')
  writeFileSync(join(directory, 'Test_20260101/Test-Country.mmdb'), countryDatabase())
  const archive = execFileSync('tar', ['-czf', '-', '-C', directory, 'Test_20260101'])
  const countries = { name: 'countries', contents: ['country'], databaseType: 'Test-Country', builtEpochMs }
  t.like(await upload(world, 'countries', archive), { status: 201, body: countries })
  t.is((await upload(world, 'networks', gzipSync(asnDatabase()))).status, 201)
  t.regex((await putConfig(world, { ...document, geoDatabases: { country: 'networks' } }, '"1"')).text, /no countries/)
  t.is((await putConfig(world, using, '"1"')).status, 200)
  t.like((await call(api, 'GET', '/files', { token })).body, {
    files: [{ ...countries, usedBy: ['/geoDatabases/country'] }],
  })

  const lookUp = (address: string) => call(api, 'GET', `/geo/lookup?address=${address}`, { token })
  t.like((await lookUp('::ffff:192.0.2.200')).body, { country: 'KR', continent: 'AS', asn: 64_496, prefixLength: 25 })
  t.like((await lookUp('10.0.0.1')).body, { country: null, asn: null, isPrivate: true })
  problemOf(t, await lookUp('example.com'), 400, 'invalid-request')
  const explain = async (more: object) =>
    (await call(api, 'POST', '/route-test', { token, body: { listener: listener.name, host: 'a', ...more } })).body
  t.like(await explain({ source: '192.0.2.9' }), { route: 'korea' })
  t.like(await explain({ source: '198.51.100.1' }), { route: '', routes: [{ fails: ['countries'] }] })
  t.like(await explain({ source: '198.51.100.1', country: 'kr' }), { route: 'korea' })

  problemOf(t, await call(api, 'DELETE', '/files/countries', { token }), 409, 'in-use')
  problemOf(t, await upload(world, 'countries', asnDatabase()), 409, 'in-use')
  t.is((await upload(world, 'countries', countryDatabase())).status, 200)
  t.is((await upload(world, 'countries', makeDatabase({ '192.0.2.0/24': { country_code: 'SE' } }))).status, 200)
  t.like((await lookUp('192.0.2.1')).body, { country: 'SE' })
  t.is((await putConfig(world, document, '"2"')).status, 200)
  t.is((await call(api, 'DELETE', '/files/countries', { token })).status, 204)
  const audited = node
    .state()
    .audit(undefined, 100)
    .filter(({ action }) => action.startsWith('file.'))
  t.deepEqual(
    audited.map(({ detail }) => detail.split(':')[0]),
    ['file countries removed', 'file countries replaced', 'file networks added', 'file countries added'],
  )

  const whole = countryDatabase()
  const refusals: [Buffer, RegExp][] = [
    [Buffer.alloc(0), /empty/],
    [
      whole.subarray(0, 500),
      /neither a complete MMDB database, a WAF rule set nor a ZIP or tar archive of static files/,
    ],
    [whole.subarray(8), /damaged/],
    [archive.subarray(0, -20), /archive is damaged/],
    [gzipSync(Buffer.alloc(fileLimits.fileBytes + 1), { level: 1 }), /larger than 32 MiB/],
    [makeDatabase({ '192.0.2.0/24': { is_vpn: 'yes' } }), /no countries or ASNs/],
  ]
  for (const [bytes, expected] of refusals)
    t.regex(problemOf(t, await upload(world, 'bad', bytes), 422, 'invalid-file').detail, expected)
  problemOf(t, await upload(world, 'rules', Buffer.from('SecRuleEngine On\n')), 403, 'forbidden')
})

test('files survive snapshots and backups, and unfinished uploads stay invisible and are removed', async (t) => {
  const world = t.context
  const { api, node } = world
  const database = largeDatabase(3 * fileLimits.chunkBytes)
  t.is((await upload(world, 'countries', database)).status, 201)
  t.is(node.commands.filter(({ kind }) => kind === 'file-chunk').length, 4)

  const base = { actor, upload: 'interrupted' }
  await node.submit({ ...base, kind: 'file-chunk', position: 0, data: Uint8Array.of(1) })
  const gap = await node.submit({ ...base, kind: 'file-chunk', position: 2, data: Uint8Array.of(1) })
  const early = await node.submit({ ...base, kind: 'file-put', chunkCount: 2, file: node.state().files.list[0]! })
  for (const result of [gap, early]) t.like(result, { outcome: { code: 'invalid' } })
  const restored = ClusterState.restore(node.state().snapshot())
  t.true(Buffer.concat([...restored.snapshot()]).equals(Buffer.concat([...node.state().snapshot()])))
  t.deepEqual([restored.files.list.length, [...restored.files.uploads.keys()]], [1, ['interrupted']])
  const files = node.services.get(FileService)
  for (let second = 0; second < abandonedAfterSeconds; second++) files.everySecond()
  t.is(node.state().files.uploads.size, 1)
  files.everySecond()
  t.is(node.state().files.uploads.size, 0)

  const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' })
  writeFileSync(join(node.directory, 'ca.key'), key)
  t.is((await putConfig(world, { ...document, geoDatabases: { country: 'countries' } }, '"1"')).status, 200)
  const token = await world.token('administrator')
  const passphrase = 'correct horse battery'
  const made = await fetch(`${api.url}/api/v1/backup`, {
    method: 'POST',
    body: JSON.stringify({ passphrase }),
    headers: { 'content-type': 'application/json', authorization: `Bearer ${token}` },
  })
  const body = { backup: Buffer.from(await made.arrayBuffer()).toString('base64'), passphrase }
  await putConfig(world, document, '"2"')
  t.is((await call(api, 'DELETE', '/files/countries', { token })).status, 204)
  const restore = await call(api, 'POST', '/restore', { token, body, headers: { 'if-match': '"3"' } })
  t.like(restore.body, { applied: true, files: [{ name: 'countries', action: 'added' }] })
  t.true(database.equals(await node.services.get(FileService).get('countries')!.read()))
  t.is(node.state().files.uploads.size, 0)
  const chunks = Array.from(
    { length: fileLimits.storedBytes / fileLimits.chunkBytes },
    () => restored.files.list[0]!.chunks[0]!,
  )
  t.regex(
    node.state().files.refusal([{ ...restored.files.list[0]!, name: 'more', chunks }])?.text ?? '',
    /exceed 24 MiB/,
  )
})

test('bug: a replaced file can be rolled back, also after a snapshot, and a repeated request changes nothing', async (t) => {
  const world = t.context
  const { api, node } = world
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel: replacedFilesLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor, to: replacedFilesLevel, support })
  const token = await world.token('operator')
  const rollBack = (sha256: string, query = '') =>
    call(api, 'POST', `/files/countries/rollback${query}`, { token, body: { sha256 } })
  const stored = () => node.state().files.get('countries')!.sha256
  await upload(world, 'countries', makeDatabase({ '192.0.2.0/24': { country_code: 'SE' } }))
  const first = stored()
  problemOf(t, await rollBack('0'.repeat(64)), 404, 'not-found')
  t.like((await upload(world, 'countries', countryDatabase())).body, { replaced: { sha256: first } })
  const second = stored()
  const restored = ClusterState.restore(node.state().snapshot())
  t.deepEqual([restored.files.replaced('countries')?.sha256, restored.files.uploads.size], [first, 0])
  t.true(Buffer.concat([...restored.snapshot()]).equals(Buffer.concat([...node.state().snapshot()])))

  const listeners = [{ ...listener, geo: { denyCountries: ['KR'] } }]
  await putConfig(world, { ...document, geoDatabases: { country: 'countries' }, listeners }, '"1"')
  problemOf(t, await rollBack(first), 409, 'hard-effects')
  for (const query of ['?accept=all', ''])
    t.like((await rollBack(first, query)).body, { sha256: first, replaced: { sha256: second } })
  await putConfig(world, document, '"2"')
  await call(api, 'DELETE', '/files/countries', { token })
  t.is(node.state().files.replaced('countries'), undefined)
})

test('previous versions are kept only from their command level on, and the oldest are dropped above the limit', (t) => {
  const store = new FileStore()
  const data = new Uint8Array(0.4 * fileLimits.storedBytes)
  const put = (name: string, sha256: string, chunk: Uint8Array, level = replacedFilesLevel): void => {
    store.uploads.set('upload', [chunk])
    store.finish({ upload: 'upload', chunkCount: 1, file: { name, sha256 } as StoredFile }, 0, level)
  }
  for (const sha256 of ['1', '2']) put('old', sha256, Uint8Array.of(1), replacedFilesLevel - 1)
  t.is(store.replaced('old'), undefined)
  for (const name of ['a', 'b', 'c'])
    for (const chunk of [data, Uint8Array.of(1)]) put(name, String(chunk.length), chunk)
  t.deepEqual(
    ['a', 'b', 'c'].filter((name) => store.replaced(name)),
    ['b', 'c'],
  )
})
