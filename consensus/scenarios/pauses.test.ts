/** Slow disks and pauses that several machines share: the harmless look-alikes of a failed disk and a dead leader. */
import test from 'ava'
import { balancedTiming as timing, type NodeId } from '../core/types.ts'
import { Cluster, members } from './harness.ts'

const seeds: readonly number[] = Array.from({ length: 12 }, (_, at) => at + 1)

/** A settled cluster whose writes take `writeMs` from now on. */
function settled(seed: number, writeMs: number, third = 'w!'): { cluster: Cluster; holder: NodeId; others: NodeId[] } {
  const cluster = new Cluster({ membership: members('a', 'b', third), seed })
  const holder = cluster.settle()
  cluster.run(500 + seed * 7)
  cluster.diskMs = [writeMs, writeMs]
  return { cluster, holder, others: [...cluster.hosts.keys()].filter((id) => id !== holder) }
}

for (const writeMs of [1, 100, 300, 2000, 4000]) {
  test(`with writes of ${writeMs} ms, a power-off costs an election timeout and one write`, (t) => {
    for (const seed of seeds) {
      const { cluster, holder } = settled(seed, writeMs, seed % 2 === 0 ? 'c' : 'w!')
      cluster.crash(holder)
      t.not(cluster.settleWithout(holder, timing.maxElectionMs + writeMs + 20), holder)
    }
  })

  test(`with writes of ${writeMs} ms, a power-off during a change costs at most three writes`, (t) => {
    for (const seed of seeds) {
      const { cluster, holder } = settled(seed, writeMs, seed % 2 === 0 ? 'c' : 'w!')
      cluster.propose(holder, 'uncommitted')
      cluster.run(2)
      cluster.crash(holder)
      t.not(cluster.settleWithout(holder, timing.maxElectionMs + 3 * writeMs + 20), holder)
    }
  })
}

test('a candidate with a fast disk wins with a vote that a slow disk has delayed beyond its timeout', (t) => {
  const { cluster, holder } = settled(1, 1)
  const { term } = cluster.raft(holder)
  cluster.host('w').diskFactor = 2000
  cluster.crash(holder)
  t.is(cluster.raft(cluster.settleWithout(holder, 4500)).term, term + 1)
})

test('a holder whose writes take 2 s keeps its lease, although the other disks are fast', (t) => {
  const { cluster, holder } = settled(1, 1)
  cluster.host(holder).diskFactor = 2000
  for (let step = 0; step < 200; step += 1) {
    if (step % 20 === 0) cluster.propose(holder, `change ${step}`)
    cluster.run(50)
    t.is(cluster.holder, holder)
  }
})

const sharedPauses: Record<string, (cluster: Cluster, holder: NodeId, others: NodeId[], ms: number) => void> = {
  'the switch'(cluster, _holder, _others, ms) {
    for (const id of cluster.hosts.keys()) cluster.isolate(id)
    cluster.run(ms)
    cluster.heal()
  },
  'the standby and the witness'(cluster, _holder, others, ms) {
    for (const id of others) cluster.pause(id)
    cluster.run(ms)
    for (const id of others) cluster.resume(id)
  },
  'all machines, of which the holder returns last'(cluster, holder, others, ms) {
    for (const id of cluster.hosts.keys()) cluster.pause(id)
    cluster.run(ms)
    for (const id of others) cluster.resume(id)
    cluster.run(100)
    cluster.resume(holder)
  },
}

for (const [what, pause] of Object.entries(sharedPauses)) {
  test(`the holder continues its term without a write after a pause of ${what}`, (t) => {
    for (const seed of seeds) {
      for (const ms of [350, 600, 1000, 2500]) {
        const { cluster, holder, others } = settled(seed, seed % 2 === 0 ? 1 : 2000)
        const { term } = cluster.raft(holder)
        pause(cluster, holder, others, ms)
        t.is(cluster.settle(2 * timing.heartbeatMs), holder, `seed ${seed}, ${ms} ms`)
        cluster.run(3000)
        t.deepEqual([cluster.holder, cluster.raft(holder).term], [holder, term], `seed ${seed}, ${ms} ms`)
      }
    }
  })
}

test('a holder that dies during a shared pause is replaced within an election timeout of its end', (t) => {
  for (const pause of Object.values(sharedPauses)) {
    const { cluster, holder, others } = settled(1, 1)
    cluster.at(500, () => cluster.crash(holder))
    pause(cluster, holder, others, 1000)
    t.not(cluster.settleWithout(holder, timing.maxElectionMs + timing.heartbeatMs), holder)
  }
})

/** The longest time without a holder during the next `ms`. */
function longestGapMs(cluster: Cluster, ms: number): number {
  let longestMs = 0
  for (let gapMs = 0, passedMs = 0; passedMs < ms; passedMs += 5) {
    cluster.run(5)
    gapMs = cluster.holder === undefined ? gapMs + 5 : 0
    longestMs = Math.max(longestMs, gapMs)
  }
  return longestMs
}

for (const writeMs of [300, 1200, 2000, 20_000]) {
  test(`with writes of ${writeMs} ms, clients wait for no write once a paused holder is back`, (t) => {
    for (const seed of seeds) {
      for (const ms of [350, 600, 1500, 2500]) {
        const { cluster, holder } = settled(seed, writeMs, seed % 2 === 0 ? 'c' : 'w!')
        cluster.pause(holder)
        cluster.run(ms)
        cluster.resume(holder)
        const gapMs = longestGapMs(cluster, 2 * writeMs + 3000)
        t.true(gapMs <= 3 * timing.heartbeatMs, `seed ${seed}, ${ms} ms: no holder for ${gapMs} ms`)
        cluster.converge(3 * writeMs)
      }
    }
  })
}

for (const writeMs of [2000, 20_000]) {
  test(`with writes of ${writeMs} ms on the nodes only, the witness's early vote does not depose a paused holder`, (t) => {
    for (const seed of seeds.slice(0, 4)) {
      for (const ms of [500, 1500]) {
        const { cluster, holder } = settled(seed, 1)
        for (const id of ['a', 'b']) cluster.host(id).diskFactor = writeMs
        cluster.pause(holder)
        cluster.run(ms)
        cluster.resume(holder)
        const gapMs = longestGapMs(cluster, 2 * writeMs + 3000)
        t.true(gapMs <= 3 * timing.heartbeatMs, `seed ${seed}, ${ms} ms: no holder for ${gapMs} ms`)
      }
    }
  })
}

test('a candidate whose disk never responds does not keep three other voters from replacing a dead holder', (t) => {
  for (const seed of seeds) {
    const cluster = new Cluster({ membership: members('a', 'b', 'c', 'd', 'e'), seed })
    const holder = cluster.settle()
    cluster.run(500)
    cluster.host(holder === 'a' ? 'b' : 'a').diskFactor = 1e6
    cluster.crash(holder)
    t.not(cluster.settleWithout(holder, 4 * timing.maxElectionMs), holder)
  }
})

test('a leader that has given up its lease for a transfer does not resume its term', (t) => {
  const { cluster, holder } = settled(1, 1)
  const { term } = cluster.raft(holder)
  for (const id of cluster.hosts.keys()) cluster.isolate(id)
  cluster.run(150)
  t.truthy(cluster.transfer(holder))
  cluster.run(1000)
  cluster.heal()
  t.true(cluster.raft(cluster.settle()).term > term)
})

test('found by simulation: a leader that resumes its term refills a log that has lost entries meanwhile', (t) => {
  const { cluster, holder } = settled(1, 1)
  cluster.propose(holder, 'kept')
  cluster.converge()
  cluster.isolate(holder)
  cluster.isolate('w')
  cluster.run(1000)
  cluster.loseTail('w', 1)
  cluster.heal()
  t.is(cluster.settle(), holder)
  cluster.converge()
  t.deepEqual([cluster.raft('w').lostEntries, cluster.commands('w')], [false, ['kept']])
})
