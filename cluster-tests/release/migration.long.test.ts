/** A node is killed at random moments while it takes over the data of a release. */
import { mkdtempSync, rmSync, cpSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import test from 'ava'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { commandLevel } from '../../node/state/level.ts'
import { seededRandom } from '../drills/measure/random.ts'
import { checkOut, currentCheckout, previousRelease, unavailableReason } from './checkout.ts'
import { Machine } from './machine.ts'
import { takeSnapshots } from './snapshots.ts'

const unavailable = unavailableReason('0.4.0')
const releaseTest = unavailable === undefined ? test.serial : test.serial.skip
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

releaseTest(`kills during the migration from 0.4.0 lose no revision ${unavailable ?? ''}`.trim(), async (t) => {
  t.timeout(600_000)
  t.log(`seed ${seed}; replay with HAECHI_SEED=${seed}`)
  const random = seededRandom(seed)
  const scratch = mkdtempSync(join(tmpdir(), 'haechi-migration-'))
  const node = new Machine(scratch, 'node1', 'node')
  t.teardown(() => node.kill().then(() => rmSync(scratch, { recursive: true, force: true })))
  const change = async (number) => (await node.call('PUT', '/config', documentOf(number), true)).revision

  await node.create(checkOut('0.4.0', join(scratch, 'release')))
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

async function storedOf(node) {
  await node.call('GET', '/config?consistency=linearizable')
  const list = async (path, ...keys) => (await node.call('GET', path)).map((item) => keys.map((key) => item[key]))
  return {
    history: await historyOf(node),
    audit: await list('/audit?limit=200', 'index', 'atEpochMs', 'actor', 'action', 'detail'),
    users: await list('/users', 'name', 'role'),
    certificates: await list('/certificates', 'name', 'version', 'state', 'certificates'),
  }
}

releaseTest(
  `20 kills during the first start on the data of ${previousRelease} lose nothing ${unavailable ?? ''}`.trim(),
  async (t) => {
    t.timeout(1_200_000)
    t.log(`seed ${seed}; replay with HAECHI_SEED=${seed}`)
    const random = seededRandom(seed)
    const scratch = mkdtempSync(join(tmpdir(), 'haechi-first-start-'))
    const node = new Machine(scratch, 'node1', 'node')
    t.teardown(() => node.kill().then(() => rmSync(scratch, { recursive: true, force: true })))
    const change = async (number) => (await node.call('PUT', '/config', documentOf(number), true)).revision
    const password = 'correct horse battery staple'
    const authority = await TestAuthority.create('release')

    await node.create(checkOut(previousRelease, join(scratch, 'release')))
    for (const [batch, name] of ['in-snapshot', 'in-log'].entries()) {
      const { chain, key } = await authority.issue(name, [`${name}.example`])
      await node.call('PUT', `/certificates/${name}`, { certificate: chain, key })
      await node.call('PUT', `/users/${name}`, { role: 'operator', password, mustChangePassword: false })
      for (let number = 1; number <= 6; number++) await change(6 * batch + number)
      if (batch === 0) await takeSnapshots([node])
    }
    const released = await storedOf(node)
    t.deepEqual([released.history.length, released.users.length, released.certificates.length], [14, 3, 2])
    await node.stop()
    const original = join(scratch, 'original')
    cpSync(node.directory, original, { recursive: true, filter: (path) => !path.endsWith('.sock') })

    // The first start fills the compile cache. Each later round kills within its own twentieth of the latest start's time.
    await node.start(currentCheckout)
    let startMs = 0
    for (let round = -1; round < 20; round++) {
      await node.kill()
      rmSync(node.directory, { recursive: true })
      cpSync(original, node.directory, { recursive: true })
      if (round >= 0) {
        node.launch(currentCheckout)
        // A quarter more covers the work that follows the first response.
        await sleep((1.25 * startMs * (round + random())) / 20)
        await node.kill()
      }
      const startedMs = performance.now()
      await node.start(currentCheckout)
      await node.call('GET', '/config?consistency=linearizable')
      startMs = performance.now() - startedMs
      const stored = await storedOf(node)
      const audit = stored.audit.filter(([index]) => index <= released.audit[0][0])
      t.true(isDeepStrictEqual(stored.history, released.history), `the revisions in round ${round}`)
      t.deepEqual({ ...stored, audit, history: null }, { ...released, history: null }, `round ${round}`)
      t.is(await node.signIn('in-log', password), 200)
      t.is(await change(1000), released.history.length)
    }
  },
)
