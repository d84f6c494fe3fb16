/**
 * One randomized cluster run, determined by its seed. A safety phase injects faults of every kind. A liveness phase
 * then heals them, and the cluster must recover. `Cluster` checks the invariants.
 */
import { find } from '../core/membership.ts'
import { diskStallMs } from '../core/timing.ts'
import { balancedTiming } from '../core/types.ts'
import type { NodeId } from '../core/types.ts'
import { randomFrom } from './events.ts'
import { Cluster, members, peer } from './harness.ts'

/** Each simulated host's clock runs at a speed between 1 - `drift` and 1 + `drift`. */
const drift = 0.05

const shapes = [
  ['a', 'b', 'w!'],
  ['a', 'b', 'w!'],
  ['a', 'b', 'c'],
  ['a', 'b', 'c'],
  ['a', 'b', 'c', 'd', 'e'],
  ['a', 'b'],
  ['a'],
  ['a', 'b', 'c', 'w!'],
] as const

/**
 * Fault profiles. `plain` has a good network and `rough` a lossy one. In a `storm` few messages arrive in time, so
 * votes split, stale messages reach new terms and logs diverge. `shuffle` changes the membership constantly.
 */
const moods = ['plain', 'rough', 'rough', 'storm', 'storm', 'storm', 'shuffle'] as const

export interface Outcome {
  readonly cluster: Cluster
  readonly proposals: number
}

/** Runs the simulation for `seed`. Throws with a transcript if an invariant breaks. */
export function simulate(seed: number): Outcome {
  const random = randomFrom(seed ^ 0x5bd1e995)
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!
  const between = (low: number, high: number) => low + random() * (high - low)
  const mood = pick(moods)
  const cluster = new Cluster({
    membership: members(...pick(shapes)),
    seed,
    stopped: true,
    timing: balancedTiming,
    network:
      mood === 'plain'
        ? {}
        : mood === 'storm'
          ? { delayMs: [0.1, 30], loss: pick([0, 0.1, 0.2]), duplicate: 0.3, straggle: pick([0.1, 0.2, 0.3]) }
          : { delayMs: [0.1, pick([1, 5, 30])], loss: pick([0, 0.02, 0.2]), duplicate: 0.1, straggle: pick([0, 0.02]) },
    diskMs: [0.1, pick([1, 5, 30])],
  })
  cluster.preference = pick([
    undefined,
    undefined,
    { preferred: 'a', preempt: false, preemptDelayMs: 0 },
    { preferred: 'a', preempt: true, preemptDelayMs: 0 },
    { preferred: 'a', preempt: true, preemptDelayMs: pick([200, 1000]) },
  ])
  for (const host of cluster.hosts.values()) {
    host.rate = pick([1 - drift, 1, 1 + drift, between(1 - drift, 1 + drift)])
    host.offsetMs = between(0, 1e6)
    host.diskFactor = pick([1, 1, 3, 10])
    cluster.start(host.id)
  }
  const fastDisk = cluster.diskMs
  const spare = ['x', 'y']
  let proposals = 0
  let heldOut: NodeId[] = []

  const repairing = () => [...cluster.hosts.values()].some((host) => host.repair !== undefined)

  const actions: readonly [weight: number, run: (id: NodeId) => void][] = [
    [
      10,
      (id) => {
        for (let i = 0; i < 3; i += 1) {
          proposals += 1
          cluster.propose(id, `p${proposals}`)
        }
      },
    ],
    [3, (id) => cluster.crash(id)],
    [
      mood === 'storm' ? 4 : 2,
      (id) => {
        cluster.crash(id)
        cluster.start(id)
      },
    ],
    [
      3,
      (id) => {
        cluster.pause(id)
        cluster.at(between(10, 700), () => cluster.resume(id))
      },
    ],
    [2, (id) => cluster.isolate(id)],
    [2, (id) => cluster.cut(id, pick([...cluster.hosts.keys()]))],
    [3, (id) => cluster.cutOneWay(id, pick([...cluster.hosts.keys()]))],
    [4, () => cluster.heal()],
    [2, (id) => cluster.compact(id, Math.floor(between(0, 4)))],
    [2, (id) => void cluster.transfer(id)],
    [1, (id) => void cluster.transfer(id, pick([...cluster.hosts.keys()]))],
    [
      1,
      () => {
        cluster.diskMs = [1, pick([50, 400])]
        cluster.at(between(100, 800), () => {
          cluster.diskMs = fastDisk
        })
      },
    ],
    [
      6,
      (id) => {
        for (let i = 0; i < 2; i += 1) cluster.read(id)
      },
    ],
    [
      2,
      (id) => {
        // Wipe one disk at a time, and only if the other voters remain a majority. Otherwise the cluster cannot
        // recover.
        const leader = cluster.leader === undefined ? undefined : cluster.raft(cluster.leader)
        if (leader === undefined || repairing() || leader.termAt(leader.commitIndex) !== leader.term) return
        if (leader.membershipIndex > leader.commitIndex || leader.membership.voters.length < 3) return
        if (find(leader.membership, id) !== undefined) cluster.wipe(id)
      },
    ],
    [
      1,
      (id) => {
        const { raft, offsetMs, rate } = cluster.host(id)
        if (raft?.requestSnapshot(offsetMs + cluster.now * rate) === true) cluster.tickNow(id)
      },
    ],
    [
      mood === 'shuffle' ? 8 : 1,
      (id) => {
        const name = spare.find((name) => !cluster.hosts.has(name))
        if (name !== undefined && cluster.change(id, { type: 'add-learner', peer: peer(name) }) === undefined) {
          const host = cluster.add(name)
          host.rate = between(1 - drift, 1 + drift)
          cluster.start(name)
        }
      },
    ],
    [
      mood === 'shuffle' ? 8 : 1,
      (id) => {
        const { raft } = cluster.host(id)
        if (raft === undefined) return
        // A removed host may be added again with its old disk.
        const known = [...cluster.hosts.keys()]
        const gone = known.filter((name) => find(raft.membership, name) === undefined)
        if (gone.length > 0 && random() < 0.6) cluster.change(id, { type: 'add-learner', peer: peer(pick(gone)) })
        else if (!repairing()) cluster.change(id, { type: 'remove', id: pick(known) })
      },
    ],
  ]
  const total = actions.reduce((sum, [weight]) => sum + weight, 0)

  const endMs = cluster.now + 5000
  while (cluster.now < endMs) {
    cluster.run(between(1, 120))
    // Faults on the leader find the most bugs, so choose it half of the time.
    const { leader } = cluster
    const id = leader !== undefined && random() < 0.5 ? leader : pick([...cluster.hosts.keys()])
    let choice = random() * total
    for (const [weight, run] of actions) {
      choice -= weight
      if (choice >= 0) continue
      run(id)
      break
    }
    heldOut = [...cluster.hosts.values()].filter((host) => host.raft === undefined).map((host) => host.id)
    // Restart a crashed host now and then, so that the cluster can make progress.
    if (heldOut.length > 0 && random() < 0.25) cluster.start(pick(heldOut))
  }

  cluster.heal()
  cluster.diskMs = fastDisk
  // Speed up disks that are too slow for a leader, unless a majority of the original voters has fast ones.
  const slow = [...cluster.hosts.values()].filter(
    (host) => fastDisk[1] * host.diskFactor >= balancedTiming.minElectionMs,
  )
  const original = [...cluster.hosts.values()].every(
    ({ raft, disk }) => raft !== undefined && raft.membershipIndex === 0 && disk.snapshot === undefined,
  )
  if (!original || slow.length * 2 >= cluster.hosts.size) for (const host of slow) host.diskFactor = 3
  Object.assign(cluster.network, { loss: 0, straggle: 0, duplicate: 0, delayMs: [0.2, 1] })
  for (const id of cluster.hosts.keys()) {
    cluster.resume(id)
    cluster.start(id)
  }
  cluster.run(1500)
  // If only witnesses remain, no host can hold a lease.
  const mayHold = () => {
    const { leader } = cluster
    return leader === undefined || cluster.raft(leader).membership.voters.some((voter) => voter.role === 'node')
  }
  // A wiped host stays down until there is a leader, and a candidate cannot tell it from a voter that is still writing.
  // After a stalled write of its own, the candidate waits for that vote for up to twice the stall limit.
  const isCampaigning = () => [...cluster.hosts.values()].some(({ raft }) => raft?.role === 'candidate')
  if (repairing()) cluster.until(() => !isCampaigning(), 3 * diskStallMs, 'the wait for a wiped voter ends')
  cluster.until(() => cluster.leader !== undefined, 3000, 'a leader after healing')
  if (mayHold()) cluster.settle(5000)
  cluster.until(
    () => {
      const { leader } = cluster
      return leader !== undefined && cluster.propose(leader, `last${seed}`) === undefined
    },
    3000,
    'a proposal is accepted',
  )
  cluster.until(() => [...cluster.hosts.values()].every((host) => host.reads.size === 0), 1000, 'reads are answered')
  cluster.converge(5000)
  cluster.until(
    () => cluster.leader !== undefined && cluster.raft(cluster.leader).membership.learners.length === 0,
    3000,
    'learners are promoted',
  )
  const { preferred, preempt } = cluster.preference ?? {}
  const isAble = () => {
    const { leader } = cluster
    const voter = cluster.raft(leader!).membership.voters.find(({ id }) => id === preferred)
    return voter?.role === 'node' && fastDisk[1] * cluster.host(voter.id).diskFactor < balancedTiming.minElectionMs / 2
  }
  if (preempt === true && isAble()) {
    cluster.until(() => cluster.leader === preferred, balancedTiming.maxElectionMs * 30, 'the preferred node leads')
  }
  return { cluster, proposals }
}
