/** A node is killed at random moments while it converts the data of b4c5c4df to the snapshots of level 8. */
import { mkdtempSync, rmSync, cpSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import { commandLevel } from '../../node/state/level.ts'
import { seededRandom } from '../drills/measure/random.ts'
import { checkOut, currentCheckout, unavailableReason } from './checkout.ts'
import { Machine } from './machine.ts'
import { takeSnapshots } from './snapshots.ts'

const unavailable = unavailableReason('b4c5c4df')
const releaseTest = unavailable === undefined ? test : test.skip
const seed = Number(process.env.HAECHI_SEED ?? Date.now() % 2 ** 31)
const rounds = 4

/** Both ends of a long list change, which the release stores as a whole document. */
function documentOf(number) {
  const prefixes = Array.from({ length: 8000 }, (_, at) => `10.${at >> 8}.${at & 255}.1`)
  const mark = (first) => `${first}.0.${number >> 8}.${number & 255}`
  const pools = [{ name: 'web', members: [{ name: 'a', address: '127.0.0.1', port: number }] }]
  const listed = number % 3 === 0 ? [mark(9), ...prefixes, mark(11)] : prefixes
  return { failover: { timing: 'wan' }, pools, accessLists: [{ name: 'blocked', prefixes: listed }] }
}

async function historyOf(node) {
  const history = []
  for (const { revision, hash, author } of await node.call('GET', '/config/revisions?limit=200')) {
    const { document } = await node.call('GET', `/config/revisions/${revision}`)
    history[revision] = JSON.stringify([hash, author, document])
  }
  return history
}

releaseTest(`kills during the migration from b4c5c4df lose no revision ${unavailable ?? ''}`.trim(), async (t) => {
  t.timeout(600_000)
  t.log(`seed ${seed}; replay with HAECHI_SEED=${seed}`)
  const random = seededRandom(seed)
  const scratch = mkdtempSync(join(tmpdir(), 'haechi-migration-'))
  const node = new Machine(scratch, 'node1', 'node')
  t.teardown(() => node.kill().then(() => rmSync(scratch, { recursive: true, force: true })))
  const change = async (number) => (await node.call('PUT', '/config', documentOf(number), true)).revision

  await node.create(checkOut('b4c5c4df', join(scratch, 'release')))
  for (let number = 1; number <= 80; number++) await change(number)
  await takeSnapshots([node])
  for (let number = 81; number <= 100; number++) await change(number)
  const released = await historyOf(node)
  const audit = await node.call('GET', '/audit?limit=200')
  await node.stop()
  const original = join(scratch, 'original')
  cpSync(node.directory, original, { recursive: true, filter: (path) => !path.endsWith('.sock') })

  for (let round = 0; round < rounds; round++) {
    rmSync(node.directory, { recursive: true })
    cpSync(original, node.directory, { recursive: true })
    const confirmed = new Map()
    const killAfter = async (ms) => {
      await sleep(ms)
      await node.kill()
      node.launch(currentCheckout)
    }
    node.launch(currentCheckout)
    await killAfter(4000 * random())
    confirmed.set(await change(1000), 1000)
    await node.call('POST', '/upgrade/finish')
    // The first snapshot of the new level starts 2 s after the last change.
    await killAfter(round === 0 ? 2000 * random() : 1950 + 300 * random())
    for (const number of [1001, 1002]) confirmed.set(await change(number), number)
    await killAfter(1950 + 300 * random())
    confirmed.set(await change(1003), 1003)

    const history = await historyOf(node)
    t.is((await node.call('GET', '/upgrade')).level, commandLevel)
    t.is(history.length, released.length + confirmed.size)
    t.true(released.every((text, revision) => history[revision] === text))
    for (const [revision, number] of confirmed) t.is(JSON.parse(history[revision])[2].pools[0].members[0].port, number)
    const entries = (await node.call('GET', '/audit?limit=200')).filter(({ index }) => index <= audit[0].index)
    const recorded = (list) => list.map(({ index, action, detail }) => [index, action, detail])
    t.deepEqual(recorded(entries), recorded(audit))
    await node.kill()
  }
})
