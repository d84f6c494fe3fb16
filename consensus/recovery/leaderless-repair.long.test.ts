/** Repairs for which the intact members alone cannot elect a leader or commit. */
import { existsSync } from 'node:fs'
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { Cluster, digest, type Member, text, until } from '../testing/cluster.ts'
import { consentToRepair } from './damage.ts'
import { readRepairProgress } from './progress-file.ts'

/** Ends the repairs of a failed test. */
const ending = new AbortController()
test.after.always(() => ending.abort())

async function start(t: ExecutionContext, ids: string): Promise<[Cluster, Member, Member, Member]> {
  const cluster = await Cluster.start(t, ids.split(''), { w: 'witness' })
  await write(t, cluster, 'before')
  return [cluster, cluster.get('a'), cluster.get('b'), cluster.get('w')]
}

async function write(t: ExecutionContext, cluster: Cluster, value: string): Promise<void> {
  const all = [...cluster.members.values()]
  await until('a node serves', () => all.some(({ lease }) => lease !== null))
  t.true((await cluster.get('a').consensus.propose(Buffer.from(value), 'normal')).ok)
  await until(`all have ${value}`, () => all.every(({ entries }) => entries.map(text).includes(value)))
}

async function loseLogs(...members: Member[]): Promise<void> {
  await Promise.all(members.map(({ consensus }) => consensus.abort()))
  for (const { directory } of members) await rm(join(directory, 'log'), { recursive: true })
}

async function assertHealed(t: ExecutionContext, cluster: Cluster): Promise<void> {
  const all = [...cluster.members.values()]
  await write(t, cluster, 'after')
  await until('all vote', () => all.every((one) => one.consensus.status().membership.voters.length === all.length))
  await until('all are equal', () => new Set(all.map(digest)).size === 1)
  t.true(all[0]!.entries.map(text).includes('before'))
  for (const { directory } of all) t.is(readRepairProgress(directory), undefined)
}

async function anchor(a: Member, b: Member, w: Member): Promise<void> {
  a.consensus.setDynamicQuorum(300)
  await w.consensus.abort()
  await until('a is the anchor', () => b.entries.some((entry) => text(entry).includes('"anchor":"a"')))
}

for (const [id, role] of Object.entries({ a: 'leader', b: 'standby' })) {
  test.serial(`the damaged ${role} of a pair repairs itself`, async (t) => {
    const [cluster, a, b] = await start(t, 'ab')
    await loseLogs(cluster.get(id))
    await until('the peer has no leader', () => (id === 'a' ? b : a).consensus.status().leader === '')
    await cluster.get(id).open({}, ending.signal)
    await assertHealed(t, cluster)
  })
}

// The steps of etcd issue 13509, where the second revert leaves the member in a crash loop.
test.serial("a pair's standby that is reverted twice repairs itself, and the anchor keeps its lease", async (t) => {
  const [cluster, a, b] = await start(t, 'ab')
  const saved = join(cluster.directory, 'saved')
  a.consensus.setDynamicQuorum(10_000)
  await b.consensus.stop()
  await cp(b.directory, saved, { recursive: true })
  await b.open({}, ending.signal)
  a.leases = []
  for (const round of [1, 2]) {
    await until('the quorum is normal', () => a.consensus.status().quorum === undefined)
    await write(t, cluster, `round ${round}`)
    await b.consensus.stop()
    await until('a is alone', () => a.consensus.status().quorum?.state === 'alone')
    await rm(b.directory, { recursive: true })
    await cp(saved, b.directory, { recursive: true })
    await b.open({}, ending.signal)
    await until('b ends', () => b.crashed !== undefined)
    await b.open({}, ending.signal)
    await assertHealed(t, cluster)
  }
  t.false(a.leases.includes(null))
})

test.serial('two intact voters elect a leader without their damaged anchor', async (t) => {
  const [cluster, a, b, w] = await start(t, 'abw')
  await anchor(a, b, w)
  await loseLogs(a)
  await w.open({}, ending.signal)
  await until('b is blocked', () => b.consensus.status().quorum?.state === 'blocked')
  await a.open({}, ending.signal)
  await assertHealed(t, cluster)
})

test.serial('two damaged voters repair themselves from a serving anchor, which keeps its lease', async (t) => {
  const [cluster, a, b, w] = await start(t, 'abw')
  await anchor(a, b, w)
  a.leases = []
  await loseLogs(b, w)
  await until('a is alone', () => a.consensus.status().quorum?.state === 'alone')
  await Promise.all([b.open({}, ending.signal), w.open({}, ending.signal)])
  await until('a has a majority', () => a.consensus.status().quorum?.state !== 'alone')
  await assertHealed(t, cluster)
  t.false(a.leases.includes(null))
})

test.serial("two damaged nodes continue with the witness's log after one consent", async (t) => {
  const [cluster, a, b, w] = await start(t, 'abw')
  await loseLogs(a, b)
  const opened = Promise.all([a.open({}, ending.signal), b.open({}, ending.signal)])
  await until('both ask', () => [a, b].every((one) => readRepairProgress(one.directory)?.state === 'needs-consent'))
  t.like(readRepairProgress(b.directory), { source: 'w' })
  t.like(w.consensus.status(), { peers: [{ repairing: true }, { repairing: true }] })
  await consentToRepair(b.directory)
  await opened
  await assertHealed(t, cluster)
})

for (const path of ['log/CURRENT', 'log']) {
  test.serial(`a member of a pair without ${path} takes the log of its reverted peer only with consent`, async (t) => {
    const [cluster, a, b] = await start(t, 'ab')
    const saved = join(cluster.directory, 'saved')
    await a.consensus.abort()
    await cp(a.directory, saved, { recursive: true })
    await a.open()
    for (const value of ['one', 'two', 'three']) await write(t, cluster, value)
    await until('b has linked its last write', () => existsSync(join(b.directory, '0-written')))
    await Promise.all([a.consensus.abort(), b.consensus.abort()])
    await rm(a.directory, { recursive: true })
    await cp(saved, a.directory, { recursive: true })
    await rm(join(b.directory, path), { recursive: true })
    await a.open()
    const opened = b.open({}, ending.signal)
    await until('b asks', () => readRepairProgress(b.directory)?.state === 'needs-consent')
    await consentToRepair(b.directory)
    await opened
    await assertHealed(t, cluster)
  })
}

for (const change of ['removed', 'replaced']) {
  test.serial(`a node that is reverted to before the witness was ${change} catches up`, async (t) => {
    const [cluster, a, b, w] = await start(t, 'abw')
    const saved = join(cluster.directory, 'saved')
    await b.consensus.abort()
    await cp(b.directory, saved, { recursive: true })
    await b.open()
    t.true((await a.consensus.removePeer('w')).ok)
    await w.consensus.abort()
    cluster.members.delete('w')
    if (change === 'replaced') await cluster.join('w', 'witness', join(cluster.directory, 'new'))
    await write(t, cluster, 'later')
    await b.consensus.abort()
    await rm(b.directory, { recursive: true })
    await cp(saved, b.directory, { recursive: true })
    await b.open()
    await until('b ends or catches up', () => b.crashed !== undefined || digest(b) === digest(a))
    if (b.crashed !== undefined) {
      if (change === 'removed') await until('a has stepped down', () => a.consensus.status().leader === '')
      await b.open({}, ending.signal)
    }
    await assertHealed(t, cluster)
  })
}
