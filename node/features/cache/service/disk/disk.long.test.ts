/** The disk tier in `haechi run`, with real files and restarts. */
import { execFileSync } from 'node:child_process'
import { chownSync, mkdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import ava, { type ExecutionContext } from 'ava'
import { skipIf } from '../../../../traffic/proxy/testing/prerequisites.ts'
import { chooseTransport } from '../../../../traffic/proxy/transport/choose.ts'
import { contentOf, DiskSite, until } from '../../testing/disk-site.ts'

const test = ava.serial
const asRoot = process.getuid!() === 0 ? test : test.skip
const onRing = skipIf(test, chooseTransport('auto').reason)
const [fromDisk, stored] = ['hit; detail=disk', 'fwd=miss; stored']

async function siteOf(t: ExecutionContext, disk: object = {}, prepare?: (site: DiskSite) => void): Promise<DiskSite> {
  const site = new DiskSite()
  t.timeout(180_000)
  t.teardown(async () => {
    await site.close()
    if (!t.passed) t.log(site.log)
  })
  prepare?.(site)
  await site.configure(disk)
  await site.start()
  return site
}

function flipByte(file: string, at: number): void {
  const bytes = readFileSync(file)
  bytes[at]! ^= 1
  writeFileSync(file, bytes)
}

test('bodies, ranges and variants are served after a restart, also from a cold page cache', async (t) => {
  const site = await siteOf(t)
  const video = '/30000000/video'
  const paths = ['/0', '/20000', '/131072', '/131073', '/524288', '/100/chunked', '/3000000/chunked', video]
  const varied = '/100?vary=accept-language'
  await t.throwsAsync(site.get('/2000000/truncated'))
  await site.get('/500000?cache-control=private')
  await site.send(varied, { 'accept-language': 'ko' })
  await site.reaches('entries', 1)
  await site.store(varied, ...paths)
  await site.restart()
  for (const file of site.files()) execFileSync('dd', [`if=${file}`, 'iflag=nocache', 'count=0', 'status=none'])
  site.seen.length = 0
  for (const path of [varied, ...paths]) t.is(await site.get(path), fromDisk, path)
  t.is(await site.get('/20000'), 'hit')
  t.deepEqual((await site.send(varied, { 'accept-language': 'ko' })).body, contentOf(`${varied}ko`))
  const whole = contentOf(video)
  const ranges = { '131071-131072': [131_071, 131_073], '29999990-': [-10], '-300000': [-300_000], '-99999999': [0] }
  for (const [range, part] of Object.entries(ranges)) {
    const { status, body } = await site.send(video, { range: `bytes=${range}` })
    t.true(status === 206 && body.equals(whole.subarray(...part)), range)
  }
  t.like(await site.send(video, { range: 'bytes=30000000-' }), { status: 416 })
  t.like(await site.send('/0', { range: 'bytes=0--1' }), { status: 200 })
  t.like(await site.send(video, { 'if-none-match': '"1"' }), { status: 304 })
  t.like(await site.send(video, {}, 'HEAD'), { status: 200, source: fromDisk })
  t.is(site.seen.length, 0)
  t.is(await site.metric('entries'), paths.length + 2)
})

test('a large body is fetched once for a crowd or for ranges, and is revalidated in place', async (t) => {
  const site = await siteOf(t)
  const sources = await Promise.all(Array.from({ length: 10 }, () => site.get('/3000000/crowd')))
  t.deepEqual(sources.sort(), [stored, ...Array(9).fill(fromDisk)])
  for (let i = 0; i < 5; i++) await site.send('/40000000/video', { range: 'bytes=5-9' })
  await site.reaches('entries', 2)
  t.is(site.seen.filter(({ headers }) => headers.range === undefined).length, 2)
  t.is(await site.get('/40000000/video'), fromDisk)

  const [old, small, replaced] = ['/1000000?age=610', '/100?age=610', '/1000001?age=610']
  const refreshed = '/1000000?age=20&cache-control=max-age=10,stale-while-revalidate=600'
  await site.store(old, small, replaced, refreshed)
  t.is(await site.get(refreshed), fromDisk)
  await until('it is refreshed', () => site.seen.at(-1)!.headers['if-none-match'] === '"1"')
  site.isFailing = true
  t.is(await site.get(old), 'fwd=stale; detail=stale-if-error')
  site.isFailing = false
  for (const path of [old, small]) t.is(await site.get(path), 'fwd=stale; fwd-status=304')
  await site.restart()
  for (const path of [old, small]) t.is(await site.get(path), fromDisk)
  site.version++
  t.is(await site.get(replaced), 'fwd=stale; stored')
  await site.reaches('entries', 6)
})

test('invalidations, purges and changed routes hold after a restart', async (t) => {
  const site = await siteOf(t)
  await site.store('/100/posted', '/100/folder/file', '/500000/kept')
  await site.send('/100/posted', {}, 'POST')
  await site.send('/100/folder', {}, 'DELETE')
  await site.restart()
  t.is(await site.metric('entries'), 1)
  t.is(await site.get('/500000/kept'), fromDisk)
  await site.configure({}, { key: { headers: ['x-store'] } })
  await site.store('/500000/kept')
  await site.signal('SIGUSR2', 'cache emptied')
  await site.restart('SIGKILL')
  t.is(await site.metric('entries'), 0)
  await site.store('/500000/kept')
  writeFileSync(join(site.directory, 'foreign'), '')
  await site.configure(null)
  await until('only the foreign file is left', () => site.files().length === 1)
  t.is(await site.get('/500000/kept'), 'fwd=miss')
})

test('another configuration file does not get the stored responses', async (t) => {
  const site = await siteOf(t)
  await site.store('/500000')
  await site.stop()
  site.configurationName = 'other.json'
  site.version++
  await site.configure()
  await site.start()
  t.is(await site.get('/500000'), stored)
})

test('the files and the clients share a low limit of descriptors', async (t) => {
  const site = await siteOf(t, { maxBytes: 2 ** 24 })
  await site.store(...Array.from({ length: 80 }, (_, i) => `/140000/${i}`))
  site.descriptorLimit = 512
  await site.restart()
  t.is(site.files('.bodies').length, 64)
  t.is(await site.get('/140000/79'), fromDisk)
  // Without the cache's reserve, the limit would admit all of them.
  const clients = Array.from({ length: 300 }, () => site.connect())
  t.teardown(() => clients.forEach((client) => client.destroy()))
  await until('clients are refused', () => clients.filter(({ closed }) => closed).length >= 100)
  t.is(await site.metric('errors_total'), 0)
})

test('a corrupt file gives a miss, or the rest from a member, and never a wrong body', async (t) => {
  const site = await siteOf(t)
  const corrupt = async (path: string, at: number): Promise<void> => {
    await site.signal('SIGUSR2', 'cache emptied')
    await until('the files are gone', () => site.files('.bodies').length === 0)
    await site.store(path)
    flipByte(site.files('.bodies')[0]!, at)
  }
  await corrupt('/3000000', 5)
  t.is(await site.get('/3000000'), stored)
  for (const path of ['/3000000', '/3000000/chunked']) {
    await corrupt(path, 1_000_000)
    t.is(await site.get(path), fromDisk)
    t.is(site.seen.at(-1)!.headers.range, 'bytes=917504-2999999')
  }
  await corrupt('/3000000', 1_000_000)
  site.version++
  await t.throwsAsync(site.get('/3000000'))
  t.is(await site.metric('errors_total'), 4)

  await until('the files are gone', () => site.files('.bodies').length === 0)
  const paths = ['a', 'b', 'c', 'd'].map((name) => `/3000000/${name}`)
  for (const path of paths) await site.store(path)
  await site.stop()
  flipByte(site.files('.catalog')[0]!, 200)
  truncateSync(site.files('.bodies')[1]!, 2_000_000)
  rmSync(site.files('.bodies')[2]!)
  await site.start()
  t.deepEqual(await Promise.all(paths.map((path) => site.get(path))), [stored, stored, stored, fromDisk])
})

onRing(
  'a body in demand is verified once, and neither damage nor the reuse of its copy reaches a client',
  async (t) => {
    const site = await siteOf(t, {}, (site) => (site.memoryBytes = 2 ** 26))
    // The second has only whole extents, so it does not matter which of them get the slots.
    const [first, second] = ['/10000000/first', '/20971520/second']
    // One of the two workers gets a second request.
    const requestUntil = (path: string, bytes: number): Promise<unknown> =>
      until('the extents are copied', async () => t.is(await site.get(path), fromDisk) && site.extentBytes >= bytes)
    await site.store(first)
    await requestUntil(first, 10_000_000)
    const stalled = await site.open(first)
    for (const at of [5, 1_000_000, 9_000_000]) flipByte(site.files('.bodies')[0]!, at)
    for (let i = 0; i < 4; i++) t.is(await site.get(first), fromDisk)
    for (const [start, end] of [
      [2_097_151, 2_097_153],
      [300_001, 9_500_000],
      [9_999_999, 10_000_000],
    ] as const) {
      const { body } = await site.send(first, { range: `bytes=${start}-${end - 1}` })
      t.true(body.equals(contentOf(first).subarray(start, end)))
    }
    const abandoned = await site.open(first)
    abandoned.destroy()
    t.is(site.seen.length, 1)

    await site.store(second)
    await until('unused extents are freed', () => site.extentBytes === 0)
    await requestUntil(second, 14 * 2 ** 20)
    t.true(site.extentBytes <= site.memoryBytes / 4)
    t.true(Buffer.concat(await stalled.toArray()).equals(contentOf(first)))
    t.is(await site.metric('errors_total'), 1)
  },
)

onRing('an extent with a damaged chunk is not copied', async (t) => {
  const site = await siteOf(t, {}, (site) => (site.memoryBytes = 2 ** 26))
  const path = '/2000000'
  await site.store(path)
  flipByte(site.files('.bodies')[0]!, 1_900_000)
  for (let i = 0; i < 4; i++) t.is((await site.send(path, { range: 'bytes=0-999999' })).source, fromDisk)
  t.is(site.extentBytes, 0)
  t.is(await site.get(path), fromDisk)
  t.is(await site.metric('errors_total'), 1)
})

test('the files and the index stay within their limits, and a slow download survives eviction', async (t) => {
  const maxBytes = 2 ** 26
  const site = await siteOf(t, { maxBytes, indexBytes: 2 ** 22 })
  await site.store('/16000000/slow')
  const slow = await site.open('/16000000/slow')
  t.is(await site.get('/17000000/too-large'), 'fwd=miss')
  t.not(await site.get('/17000000/chunked'), 'wrong body')
  for (let i = 0; i < 40; i++) {
    await until('it is on disk', async () => (await site.get(`/3000000/${i}`)) === fromDisk)
    t.true(site.files().reduce((sum, file) => sum + statSync(file).size, 0) <= maxBytes + 64)
  }
  site.isFailing = true
  t.true(Buffer.concat(await slow.toArray()).equals(contentOf('/16000000/slow')))
  site.isFailing = false
  const padding = `?x-padding=${'x'.repeat(6000)}`
  for (let i = 0; i < 600; i++) await site.get(`/10/${i}${padding}`)
  await until('new bodies are stored', async () => (await site.get('/500000/last')) === fromDisk)
  t.true((await site.metric('entries')) < 350)
  t.is(await site.metric('errors_total'), 0)
})

asRoot('a full or frozen file system stops only the writes (needs root)', async (t) => {
  const site = await siteOf(t, {}, (own) => {
    const image = join(own.folder, 'image')
    mkdirSync(own.directory)
    execFileSync('mkfs.ext4', ['-q', '-m0', image, '400M'])
    execFileSync('mount', ['-o', 'loop', image, own.directory])
    t.teardown(() => void execFileSync('umount', ['--lazy', own.directory]))
  })
  await site.store('/3000000/a')
  execFileSync('fsfreeze', ['--freeze', site.directory])
  try {
    t.not(await site.get('/30000000/b'), 'wrong body')
    await site.reaches('state{state="stalled"}', 1)
    t.deepEqual(
      [await site.get('/3000000/a'), await site.get('/100'), await site.get('/100')],
      [fromDisk, stored, 'hit'],
    )
    await site.signal('SIGUSR2', 'cache emptied')
    t.is(await site.get('/3000000/a'), 'fwd=miss')
  } finally {
    execFileSync('fsfreeze', ['--unfreeze', site.directory])
  }
  await until('it stores again', async () => (await site.get('/3000000/c')) === fromDisk)
  const filler = join(site.directory, 'filler')
  t.throws(() => execFileSync('fallocate', ['-l', '1G', filler], { stdio: 'ignore' }))
  t.not(await site.get('/3000000/d'), 'wrong body')
  await site.reaches('state{state="full"}', 1)
  t.deepEqual(site.files('.bodies'), [])
  rmSync(filler)
  await until('it stores again', async () => (await site.get('/3000000/e')) === fromDisk)
})

asRoot('a file of another user is refused, and the failed writer leaves no files (needs root)', async (t) => {
  const site = await siteOf(t)
  await site.store('/500000')
  await site.stop()
  chownSync(site.files('.catalog')[0]!, 65_534, 65_534)
  await site.start('unavailable')
  await until('the files are gone', () => site.files('.bodies').length === 0)
  t.regex(await site.get('/500000'), /^fwd=miss/)
})

test('twenty kills during writes give no wrong body', async (t) => {
  const site = await siteOf(t, { maxBytes: 2 ** 26 })
  const sizes = [20_000, 200_000, 700_000, 2_000_000]
  const sources: string[] = []
  for (let round = 0; round < 20; round++) {
    const paths: string[] = []
    const killAt = 12 + round
    const write = async (): Promise<void> => {
      for (;;) {
        const path = `/${sizes[paths.length % 4]}/${round}/${paths.length}${paths.length % 3 === 0 ? 'chunked' : ''}`
        if (paths.push(path) === killAt) return site.stop('SIGKILL')
        sources.push(await site.get(path))
      }
    }
    await Promise.allSettled([write(), write(), write(), write()])
    await site.start()
    for (const path of paths) sources.push(await site.get(path))
    t.false(sources.includes('wrong body'), `round ${round}`)
  }
  const hits = sources.filter((source) => source === fromDisk).length
  t.log(`${sources.length} bodies compared, ${hits} of them from disk`)
  t.true(hits >= 20)
})
