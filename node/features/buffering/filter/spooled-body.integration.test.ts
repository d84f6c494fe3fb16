/** Request bodies on a real disk, between fake connections. Holding the disk's lock stands for a stalled disk. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import * as fc from 'fast-check'
import { untilWith } from '../../../../testing/until.ts'
import { randomness } from '../../../config/fixture/documents.ts'
import { bufferDefaults } from '../../../config/values/request-buffering.ts'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import { maxFiles, Result, type BufferingState } from './channel.ts'
import { DiskLedger } from './disk-ledger.ts'
import { fileToEvict } from './disk-shares.ts'
import { WorkerBuffers } from './worker-buffers.ts'
import { blockBytes, WorkerDisk } from './worker-disk.ts'

const until = untilWith({ timeoutMs: 15_000, everyMs: 2 })
const body = randomBytes(2 * blockBytes).toString('hex')
const otherWorker = 1

function siteWith(t: ExecutionContext, limits: Partial<BufferingState> = {}, listener: object = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-bodies-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const proxy = FakeProxy.with(2, { requestBuffering: { maxBytes: body.length }, ...listener }, { passiveHealth: {} })
  const ledger = new DiskLedger()
  const counters = new BigUint64Array(Object.keys(Result).length)
  const state = { ...bufferDefaults, memoryBytesPerBody: 1024, minFreeBytes: 0, directory, counters, ...limits }
  proxy.runtime.channels.setState('buffering', { ...state, ledger: ledger.memory })
  const post = (text = body, { end = '0\r\n\r\n', fields = '' } = {}) => {
    const client = proxy.client()
    client.receives(`POST / HTTP/1.1\r\nHost: a\r\n${fields}Transfer-Encoding: chunked\r\n\r\n`)
    client.receives(`${text.length.toString(16)}\r\n${text}\r\n${end}`)
    return client
  }
  const refusalOf = async (client: { sent: string }): Promise<string> => {
    await until('a response', () => client.sent !== '')
    const lines = [client.sent.slice(9, 12)]
    proxy.runtime.failures.flush(Infinity, ({ text }) => lines.push(text))
    return lines.join(' ')
  }
  const untilFiles = (count: number) => until(`${count} files`, () => ledger.total().files === count)
  const untilStored = () => until('a member is chosen', () => proxy.connections.length > 0)
  const { disk } = WorkerBuffers.of(proxy.runtime)
  disk.threads = () => []
  const otherDisk = () => new WorkerDisk(otherWorker, () => ({ ...state, ledger: ledger.memory }))
  return { proxy, ledger, disk, otherDisk, directory, post, refusalOf, untilFiles, untilStored }
}

test('a body on disk survives a failed connection, and is sent as fast as the member reads', async (t) => {
  for (const [text, isCached] of [body, body.slice(1)].flatMap((one) => [
    [one, true] as const,
    [one, false] as const,
  ])) {
    const { proxy, disk, post, untilStored, untilFiles, directory } = siteWith(t)
    if (!isCached) disk.readCached = () => false
    post(text, { end: '0\r\nX-User: admin\r\n\r\n' })
    await untilStored()
    t.deepEqual(readdirSync(directory), [])
    proxy.last.breaks('ECONNREFUSED')
    proxy.last.stuck = true
    proxy.last.connects()
    await until('the first block', () => proxy.last.sent.length > blockBytes)
    t.true(proxy.last.sent.length < 2 * blockBytes)
    proxy.last.drains()
    await untilFiles(0)
    t.true(proxy.last.taken.endsWith(`ength: ${text.length}\r\n\r\n${text}`))
  }
})

test('bug: requestBuffering without maxBytes takes a body above 1 MiB, and a written limit of 1 MiB holds', async (t) => {
  const large = body.repeat(3)
  const { proxy, post, untilStored, untilFiles } = siteWith(t, {}, { requestBuffering: {} })
  post(large)
  await untilStored()
  proxy.last.connects()
  await untilFiles(0)
  t.true(proxy.last.sent.endsWith(`ength: ${large.length}\r\n\r\n${large}`))
  const limited = siteWith(t, {}, { requestBuffering: { maxBytes: 2 ** 20 } })
  t.is(await limited.refusalOf(limited.post(large)), '413')
})

test('after an early NTLM challenge, the member gets the rest of the file and the next request', async (t) => {
  const { proxy, post, untilStored } = siteWith(t)
  const client = post(body, { fields: 'Authorization: NTLM TlRMTVNTUAAB\r\n' })
  await untilStored()
  proxy.last.connects()
  proxy.last.receives('HTTP/1.1 401 No\r\nWWW-Authenticate: NTLM TlRMTVNTUAAC\r\nContent-Length: 0\r\n\r\n')
  client.receives('GET /next HTTP/1.1\r\nHost: a\r\n\r\n')
  await until('the next request', () => proxy.last.sent.includes(`${body}GET /next`))
  t.is(proxy.connections.length, 1)
})

test('each limit and an unusable directory refuse the body, and name the cause', async (t) => {
  const { post, refusalOf, untilFiles, ledger, directory } = siteWith(t, { maxDiskBytes: body.length })
  t.is(await refusalOf(post(`${body}x`)), '413')
  const unfinished = post(body, { end: '' })
  await untilFiles(1)
  t.regex(await refusalOf(post()), /^503 .*maxDiskBytes/)
  unfinished.breaks('ECONNRESET')
  await untilFiles(0)
  await ledger.lock(otherWorker)
  ledger.record(otherWorker, { bytes: 0, files: maxFiles })
  await ledger.unlock(otherWorker)
  t.regex(await refusalOf(post()), /^503 .*512 bodies/)
  writeFileSync(join(directory, 'file'), '')
  for (const [limits, expected] of [
    [{ maxDiskBytes: 0 }, /^413/],
    [{ minFreeBytes: 2 ** 52 }, /^503 .*minFreeBytes/],
    [{ directory: join(directory, 'file/below') }, /^503 .*below: ENOTDIR/],
  ] as const) {
    const site = siteWith(t, limits)
    t.regex(await site.refusalOf(site.post()), expected)
  }
})

test('a silent upload gives up its disk space to a new one', async (t) => {
  const { disk, post, untilStored, ledger } = siteWith(t, { maxDiskBytes: body.length })
  const silent = { client: '192.0.2.7', silentMs: 5000, fail: (): void => disk.remove(silent) }
  await new Promise<void>((done) => disk.append(silent, [Buffer.alloc(1)], done))
  const client = post()
  await untilStored()
  t.deepEqual(ledger.total(), { bytes: body.length, files: 1 })
  client.breaks('ECONNRESET')
})

for (const limit of ['files', 'bytes'])
  for (const worker of ['the same', 'another'])
    test(`bug: at the limit of ${limit}, the largest user on ${worker} worker loses an upload`, async (t) => {
      const site = siteWith(t, limit === 'bytes' ? { maxDiskBytes: 3 * body.length } : {})
      const disk = worker === 'another' ? site.otherDisk() : site.disk
      // A third worker stands for the other files.
      const holdFiles = (): void => site.ledger.record(2, { bytes: 0, files: limit === 'files' ? maxFiles - 3 : 0 })
      const timer = setInterval(holdFiles, 500)
      t.teardown(() => clearInterval(timer))
      await site.ledger.lock(2)
      holdFiles()
      await site.ledger.unlock(2)
      let refused = 0
      const upload = () =>
        new Promise<void>((done) => {
          const fail = (): void => {
            refused++
            disk.remove(user)
            done()
          }
          const user = { client: '192.0.2.7', silentMs: 0, fail }
          t.teardown(() => disk.remove(user))
          disk.append(user, [Buffer.from(body)], done)
        })
      for (let i = 0; i < 4; i++) await upload()
      t.is(refused, 1)
      const client = site.post()
      await site.untilStored()
      t.is(refused, 2)
      await upload()
      t.deepEqual([refused, client.sent], [3, ''])
      client.breaks('ECONNRESET')
    })

test('a silent upload does not lose its file while another client has more files', (t) => {
  const files = [1, 2, 2, 2].map((client, slot) => ({ worker: 0, slot, client, bytes: 9 - slot }))
  const evictedFor = (client: number) => fileToEvict(files, client, 'file', ({ slot }) => slot === 0)?.slot
  t.deepEqual([2, 3].map(evictedFor), [undefined, 3])
})

test('bug: a disk that serves another worker, or whose threads wait for a CPU, is not stalled', async (t) => {
  const { disk, ledger, post, untilStored, untilFiles } = siteWith(t)
  ledger.record(otherWorker, { bytes: 0, files: 0 })
  await ledger.lock(otherWorker)
  const client = post()
  for (let second = 0; second < 30; second++, ledger.addProgress()) disk.everySecond()
  disk.threads = () => [{ isRunnable: true, cpuMs: 0, queuedMs: 0 }]
  for (let second = 0; second < 30; second++) disk.everySecond()
  await ledger.unlock(otherWorker)
  await untilStored()
  t.is(client.sent, '')
  client.breaks('ECONNRESET')
  await untilFiles(0)
})

test('a stalled disk refuses only large bodies, is not counted against the member, and recovers', async (t) => {
  const { proxy, disk, ledger, post, refusalOf, untilStored, untilFiles } = siteWith(t)
  const client = post()
  await untilStored()
  ledger.record(otherWorker, { bytes: 0, files: 0 })
  await ledger.lock(otherWorker)
  disk.readCached = () => false
  proxy.last.connects()
  for (let second = 0; second < 10; second++) disk.everySecond()
  for (const refused of [client, post()]) t.regex(await refusalOf(refused), /^503/)
  t.true(proxy.shared.failures.every((count) => count === 0))
  post('small')
  await until('a small body is forwarded', () => proxy.connections.length === 2)
  await ledger.unlock(otherWorker)
  await untilFiles(0)
  const later = post()
  await until('a large body is forwarded', () => proxy.connections.length === 3)
  proxy.last.connects()
  proxy.last.breaks('ECONNRESET')
  t.regex(later.sent, /^HTTP\/1.1 502/)
  t.true(proxy.shared.failures.every((count) => count === 0))
  await untilFiles(0)
})

test('the lock of a worker that no longer reports is taken over', async (t) => {
  const { ledger, post, untilStored } = siteWith(t)
  await ledger.lock(otherWorker)
  const client = post()
  await t.notThrowsAsync(untilStored())
  client.breaks('ECONNRESET')
})

test('bodies that share buffers arrive intact, whatever their sizes, their pace and the page cache do', async (t) => {
  const upload = fc.record({
    length: fc.oneof(fc.integer({ min: 1, max: 300_000 }), fc.integer({ min: 300_000, max: 12 * blockBytes })),
    pieceBytes: fc.integer({ min: 5000, max: 70_000 }),
  })
  const steps = fc.array(fc.nat(), { minLength: 50, maxLength: 50 })
  await fc.assert(
    fc.asyncProperty(fc.array(upload, { minLength: 3, maxLength: 6 }), steps, async (uploads, draws) => {
      const { proxy, disk } = siteWith(t, { memoryBytesPerBody: 300_000 }, { requestBuffering: { bodies: 'all' } })
      let drawn = 0
      const draw = (limit: number): number =>
        (draws[drawn++ % draws.length]! + Math.floor(drawn / draws.length)) % limit
      const readCached = disk.readCached.bind(disk)
      disk.readCached = (...parameters) => draw(4) > 0 && readCached(...parameters)
      const clients = uploads.map(({ length, pieceBytes }, i) => {
        const text = randomBytes(length).toString('base64').slice(0, length)
        const request = `POST /${i} HTTP/1.1\r\nHost: a\r\nContent-Length: ${length}\r\n\r\n${text}`
        return { connection: proxy.client(), text, request, pieceBytes, at: 0, startStep: i * draw(20) }
      })
      const started = new Set<object>()
      const bodyAt = (i: number): string => {
        const sent = proxy.connections.find((member) => member.sent.startsWith(`POST /${i} `))?.taken ?? ''
        return sent.slice(sent.indexOf('\r\n\r\n') + 4)
      }
      for (let step = 0; clients.some(({ text }, i) => bodyAt(i).length < text.length); step++) {
        for (const client of clients) {
          if (step < client.startStep || client.at >= client.request.length || client.connection.paused) continue
          client.connection.receives(client.request.slice(client.at, (client.at += client.pieceBytes)))
        }
        for (const member of proxy.connections) {
          if (draw(3) > 0) continue
          const isNew = !started.has(member)
          started.add(member)
          member.stuck = true
          if (isNew) member.connects()
          else member.drains()
        }
        await setImmediate()
      }
      for (const [i, { text, connection }] of clients.entries()) {
        t.true(bodyAt(i) === text, `body ${i} differs`)
        connection.breaks('ECONNRESET')
      }
    }),
    randomness(t, 30),
  )
})
