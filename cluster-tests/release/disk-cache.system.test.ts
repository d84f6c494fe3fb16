/** The disk cache that release 0.4.0 wrote, which guessed lifetimes from Last-Modified. */
import { join } from 'node:path'
import ava from 'ava'
import { DiskSite } from '../../node/features/cache/testing/disk-site.ts'
import { skipIf } from '../../node/traffic/proxy/testing/prerequisites.ts'
import { demand } from '../../testing/demands.ts'
import { checkOut, unavailableReason } from './checkout.ts'

demand('whole-core', 'host-network')

const release = '0.4.0'
const test = skipIf(ava.serial, unavailableReason(release))
const fromDisk = 'hit; detail=disk'
const pathOf = (name: string, cacheControl: string, bytes = 100): string =>
  `/${bytes}/${name}?${new URLSearchParams({ 'cache-control': cacheControl, 'last-modified': 'Sun, 06 Nov 1994 08:49:37 GMT' })}`

test('entries with a guessed lifetime are not served after the upgrade, and the others are', async (t) => {
  const site = new DiskSite()
  t.timeout(300_000)
  t.teardown(async () => {
    await site.close()
    if (!t.passed) t.log(site.log)
  })
  const [guessed, large, failing] = [pathOf('a', ''), pathOf('b', '', 1_000_000), pathOf('c', 'stale-if-error=600')]
  const revalidated = pathOf('d', 'no-cache')
  const stated = [pathOf('e', 'max-age=600'), pathOf('f', 'public'), pathOf('g', 's-maxage=600', 1_000_000)]
  const ttl = { ttl: [{ freshFor: '1h' }] }
  const { main } = site
  site.main = join(checkOut(release, join(site.folder, 'release')).directory, 'node/cli/main.ts')
  await site.configure({}, ttl)
  await site.start()
  await site.store(guessed)
  await site.configure()
  await site.store(guessed, large, failing, revalidated, ...stated)
  await site.restart()
  for (const path of [guessed, large, failing]) t.is(await site.get(path), fromDisk, 'the release serves it')

  site.main = main
  await site.restart()
  t.is(await site.metric('entries'), 8)
  for (const path of stated) t.is(await site.get(path), fromDisk, path)
  t.like(await site.send(large, { range: 'bytes=0-9' }), { status: 206, source: 'fwd=miss' })
  for (const path of [guessed, large, revalidated]) t.is(await site.get(path), 'fwd=miss', path)
  site.isFailing = true
  t.is((await site.send(failing)).status, 503)
  site.isFailing = false
  await site.reaches('entries', 4)
  await site.configure({}, ttl)
  t.is(await site.get(guessed), fromDisk, 'its lifetime is from a ttl rule')

  await site.configure({}, { heuristicFreshness: true })
  await site.store(guessed)
  await site.restart()
  t.is(await site.get(guessed), fromDisk)
  await site.configure()
  t.is(await site.get(guessed), 'fwd=miss')
  await site.restart()
  t.is(await site.get(guessed), 'fwd=miss')
  t.is(await site.metric('errors_total'), 0)
})
