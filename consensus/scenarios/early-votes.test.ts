/** A vote request leaves before the candidate's own vote is durable, and a lease can start before the first entry. */
import test from 'ava'
import { balancedTiming as timing } from '../core/types.ts'
import { Cluster, members } from './harness.ts'

const seeds: readonly number[] = [1, 2, 3, 4, 5, 6]
const writeMs: number = 2000

for (const voters of [
  ['a', 'b', 'w!'],
  ['a', 'b', 'c', 'd', 'e'],
]) {
  test(`of ${voters.length} voters, a candidate that crashes between its request and its write loses no entry`, (t) => {
    for (const seed of seeds) {
      const cluster = new Cluster({ membership: members(...voters), seed })
      const holder = cluster.settle()
      cluster.propose(holder, 'before')
      cluster.converge()
      const others = [...cluster.hosts.keys()].filter((id) => id !== holder)
      cluster.diskMs = [1, 1]
      for (const id of others) cluster.host(id).diskFactor = writeMs
      cluster.pause(holder)
      cluster.until(() => others.some((id) => cluster.raft(id).role === 'candidate'), 2000, 'a campaign')
      const candidate = others.find((id) => cluster.raft(id).role === 'candidate')!
      cluster.run(timing.heartbeatMs)
      t.true(others.some((id) => id !== candidate && cluster.raft(id).vote === candidate))
      cluster.crash(candidate)
      cluster.host(candidate).diskFactor = 1
      cluster.start(candidate)
      cluster.resume(holder)
      // The harness checks for overlapping leases, two leaders of a term and lost entries after each event.
      cluster.run(3 * writeMs)
      for (const id of others) cluster.host(id).diskFactor = 1
      cluster.propose(cluster.settle(5 * writeMs), 'after')
      cluster.converge(3 * writeMs)
      t.deepEqual(cluster.commands(candidate), ['before', 'after'], `seed ${seed}`)
    }
  })
}

test('a lease without a first entry excludes an old leader whose uncommitted removal shrinks its majority', (t) => {
  for (const seed of seeds) {
    const cluster = new Cluster({ membership: members('a', 'b', 'c', 'd'), seed })
    const old = cluster.settle()
    cluster.run(500)
    cluster.isolate(old)
    t.is(cluster.change(old, { type: 'remove', id: old === 'a' ? 'b' : 'a' }), undefined)
    cluster.diskMs = [writeMs, writeMs]
    const holder = cluster.settleWithout(old, 5 * writeMs)
    const raft = cluster.raft(holder)
    t.not(raft.termAt(raft.commitIndex), raft.term)
    cluster.heal()
    cluster.cut(old, holder)
    cluster.run(3 * writeMs)
    t.is(cluster.holder, holder, `seed ${seed}`)
  }
})
