/** What an attempt stores and deletes, in a bucket on loopback. */
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import anyTest from 'ava'
import { expiredFiles, incompleteNameOf } from '../../../operations/backup/retention.ts'
import { Sealer } from '../../../traffic/certificates/seal.ts'
import { ClusterState } from '../../../state/machine/state.ts'
import { noRun } from './runs.ts'
import { s3Store } from './s3.ts'
import { prefixOf } from './store.ts'
import { transfer } from './transfer.ts'

const test = anyTest.serial
const prefix = prefixOf('', 'daily')
const file = (day) => `${prefix}2026-11-0${day}T020000Z.backup`
const incomplete = (day) => incompleteNameOf(file(day))

async function start(t, ...days) {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-transfer-'))
  const caKey = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })
  writeFileSync(join(directory, 'ca.key'), caKey)
  const bucket = { names: new Set(days.map(file)), uploads: 0, refuses: '', code: '', hides: '' }
  const server = createServer(async (request, response) => {
    const [{ method }, name] = [request, request.url.split('/')[2]]
    await buffer(request)
    if (method === bucket.refuses) return response.writeHead(403).end(`<Code>${bucket.code}</Code>`)
    if (method === 'PUT') bucket.uploads++
    if (method === 'PUT') bucket.names.add(name)
    if (method === 'DELETE') bucket.names.delete(name)
    const keys = [...bucket.names].filter((one) => one !== bucket.hides).map((one) => `<Key>${one}</Key>`)
    response.end(`<ListBucketResult>${keys.join('')}</ListBucketResult>`)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => {
    server.close().closeAllConnections()
    rmSync(directory, { recursive: true })
  })
  const s3 = {
    endpoint: `http://127.0.0.1:${server.address().port}`,
    bucket: 'b',
    accessKeyId: 'a',
    secretAccessKey: 's',
  }
  const attempt = (day, { keep, attempts = 1, isComplete = true }) => {
    const state = ClusterState.empty()
    if (!isComplete) Object.defineProperty(state, 'provider', { value: { settings: '{}', sealedSecret: Buffer.of(1) } })
    const cluster = { directory, state: () => state, submit: async () => ({}) }
    const run = { ...noRun, attempts, startEpochMs: Date.parse(`2026-11-0${day}T02:00Z`) }
    const schedule = { name: 'daily', passphrase: 'a passphrase', keep, s3 }
    return transfer(
      { cluster, sealer: new Sealer(caKey), nodeId: 'n1', services: { call: () => [] } },
      schedule,
      run,
      new AbortController().signal,
    )
  }
  return { bucket, attempt, stored: () => [...bucket.names].toSorted() }
}

test('bug: an incomplete backup displaces no complete one, neither at once nor in a later run', async (t) => {
  const { attempt, stored } = await start(t, 1, 2)
  t.like(await attempt(3, { keep: 2, isComplete: false }), { error: { code: 'backups.incomplete' } })
  t.deepEqual(stored(), [file(1), file(2), incomplete(3)])
  t.like(await attempt(4, { keep: 2 }), { error: '', last: { file: file(4) } })
  t.deepEqual(stored(), [file(2), incomplete(3), file(4)])
})

test("bug: a retry does not take an earlier attempt's incomplete file for its complete one", async (t) => {
  const { bucket, attempt, stored } = await start(t, 1)
  await attempt(2, { keep: 1, isComplete: false })
  await attempt(2, { keep: 1, attempts: 2 })
  t.is(bucket.uploads, 2)
  t.deepEqual(stored(), [file(2), incomplete(2)])
})

test('a retry does not upload its file again, and without keep nothing is deleted', async (t) => {
  const { bucket, attempt, stored } = await start(t, 1, 2)
  t.like(await attempt(2, { attempts: 2 }), { error: '' })
  t.deepEqual([bucket.uploads, stored()], [0, [file(1), file(2)]])
})

test('nothing is deleted unless the server has taken and listed the new file', async (t) => {
  const { bucket, attempt, stored } = await start(t, 1)
  bucket.refuses = 'PUT'
  t.like(await attempt(2, { keep: 1 }), { last: null, error: { code: 'backups.s3Failed' } })
  Object.assign(bucket, { refuses: '', code: '', hides: file(2) })
  t.like(await attempt(2, { keep: 1 }), { error: { code: 'backups.retentionFailed' } })
  t.deepEqual(stored(), [file(1), file(2)])
})

test('retention keeps the newest complete files, and the incomplete ones between and after them', (t) => {
  const partial = `${incomplete(8)}.0a1b2c3d.part`
  const names = [file(5), file(5), file(1), file(3), file(7), ...[2, 4, 6, 8].map(incomplete), partial]
  t.deepEqual(expiredFiles(names, prefix, file(7), 2), [file(1), file(3), incomplete(2), incomplete(4), partial])
  t.deepEqual(expiredFiles(names, prefix, file(7), 3), [file(1), incomplete(2), partial])
  t.deepEqual(expiredFiles(names, prefix, file(7), 9), [partial])
})

test('a bucket in another region is reported with that region or its endpoint', async (t) => {
  const server = createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close())
  const s3 = {
    endpoint: `http://127.0.0.1:${server.address().port}`,
    bucket: 'b',
    accessKeyId: 'a',
    secretAccessKey: 's',
  }
  for (const [status, headers, xml, message] of [
    [301, { 'x-amz-bucket-region': 'eu-west-1' }, '', /is in eu-west-1: set `s3.region`/],
    [400, {}, '<Region>eu-west-2</Region>', /is in eu-west-2/],
    [301, {}, '<Endpoint>b.s3.test</Endpoint>', /redirects to b.s3.test/],
    [403, { 'x-amz-bucket-region': 'eu-west-1' }, '<Code>AccessDenied</Code>', /403 AccessDenied$/],
  ]) {
    server.once('request', (_request, response) => response.writeHead(status, headers).end(xml))
    await t.throwsAsync(s3Store(s3, undefined, new AbortController().signal).list(''), { message })
  }
})

test('a refused key ends a retry after one request, and a missing permission is no refusal', async (t) => {
  const { bucket, attempt } = await start(t)
  bucket.refuses = 'PUT'
  bucket.code = 'AccessDenied'
  t.like(await attempt(1, {}), { error: { code: 'backups.s3Failed' }, refusal: undefined })
  bucket.refuses = 'GET'
  bucket.code = 'SignatureDoesNotMatch'
  t.like(await attempt(1, { attempts: 2 }), { refusal: { code: 'backups.s3Failed' } })
  t.is(bucket.uploads, 0)
})
