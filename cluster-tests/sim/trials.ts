/**
 * One more fault for a cluster that has healed, with what must follow from it: another machine leads and commits, or
 * the holder keeps its lease without a gap.
 */
import type { ServeAlone } from '../../consensus/contract/consensus.ts'
import { majority } from '../../consensus/core/quorum.ts'
import { atLeastBalanced, diskStallMs } from '../../consensus/core/timing.ts'
import type { NodeId } from '../../consensus/core/types.ts'
import type { Clients } from './clients.ts'
import type { SimulatedCluster } from './cluster.ts'
import { onlyNodeRemains, roomsSplit } from './witness-trials.ts'

const leaderFaults = ['deaf', 'disk', 'cut', 'frozen', 'dead'] as const
const stalledMs = [8000, 8000] as const

/** For clusters of two or more whose voters are all running. */
export function trial(cluster: SimulatedCluster, clients: Clients, members: readonly NodeId[]): void {
  const { random } = cluster
  const voters = (): readonly NodeId[] =>
    cluster.core(cluster.leader ?? '')?.membership.voters.map(({ id }) => id) ?? []
  // An interrupted removal marks a node of a pair for 5 s, in which it must refuse to serve alone.
  cluster.until(
    () => cluster.core(cluster.leader ?? '')?.membership.leaving === undefined,
    6000,
    'the mark of an interrupted removal expires',
  )
  if (voters().length < 2 || voters().some((id) => !members.includes(id))) return
  cluster.until(
    () => members.every((id) => cluster.core(id)?.membership.anchor === undefined),
    3000,
    'the normal quorum returns',
  )
  const { leader } = cluster
  const choice = random()
  if (leader === undefined) return
  if (choice < 0.2 || voters().length === 2) {
    // A restart reopens the log, which may bring damage to light.
    if (members.some((id) => cluster.checks.mayBeDamaged(cluster.host(id)))) return
    const nodes = voters().filter((id) => cluster.host(id).role === 'node')
    if (choice < 0.2 && nodes.length > 0) powerCut(cluster, nodes[Math.floor(random() * nodes.length)]!, voters())
    else if (nodes.length === 2) pairIsPatched(cluster, nodes)
    return
  }
  const others = voters().filter((id) => id !== leader)
  const witness = others.find((id) => cluster.host(id).role === 'witness')
  const standby = others.find((id) => id !== witness)!
  const hasWitnessTrial = choice < 0.35 && others.length === 2 && witness !== undefined
  if (choice < 0.75 && !hasWitnessTrial)
    return leaderFails(
      cluster,
      clients,
      leader,
      members.filter((id) => id !== leader),
    )
  // A failed write reopens the log, which may bring damage to light.
  if (cluster.host(leader).role !== 'node' || members.some((id) => cluster.checks.mayBeDamaged(cluster.host(id))))
    return
  // No preference may move the lease meanwhile.
  for (const id of members) cluster.awake(id)?.prefer({ preferred: '', preempt: false, preemptDelayMs: 0 })
  cluster.run(300)
  if (cluster.leader !== leader || !cluster.names.holds(leader, 'x')) return
  if (hasWitnessTrial) {
    const run = choice < 0.275 ? roomsSplit : onlyNodeRemains
    return run(cluster, { holder: leader, standby, witness }, (done, what) => keeps(cluster, leader, done, what))
  }
  if (choice < 0.79) sharedPause(cluster, leader, others)
  else if (choice < 0.87 || cluster.anchorAfterMs === undefined) disksStall(cluster, clients, leader, others)
  else votersFail(cluster, leader, others)
}

/** On slow disks, the holder keeps its lease through writes and shared pauses, and a paused or dead one is replaced. */
export function slowDiskTrial(
  cluster: SimulatedCluster,
  clients: Clients,
  members: readonly NodeId[],
  writeMs: number,
): void {
  if (!members.some((id) => cluster.host(id).role === 'node')) return
  for (const id of members) cluster.awake(id)?.prefer({ preferred: '', preempt: false, preemptDelayMs: 0 })
  const isSettled = (): boolean => {
    const core = cluster.core(cluster.leader ?? '')
    if (core?.lease(cluster.host(core.id).life!.now()) === undefined) return false
    return members.every(
      (id) => cluster.core(id)?.leader === core.id && cluster.core(id)!.stableIndex === core.lastIndex,
    )
  }
  // A hand-over that has been requested may still begin.
  cluster.run(1000)
  cluster.until(isSettled, 5000, 'all members follow a holder')
  const leader = cluster.leader!
  const { voters, anchor } = cluster.core(leader)!.membership
  const others = voters.map(({ id }) => id).filter((id) => id !== leader)
  if (anchor !== undefined || others.some((id) => !members.includes(id)) || !cluster.names.holds(leader, 'x')) return
  cluster.note(leader, 'trial: slow disks')
  clients.once(leader, 'write')
  keepsFor(cluster, leader, 2 * writeMs + 300, 'the disks are slow')
  if (others.length < 2) return
  if (cluster.random() < 0.3) return sharedPause(cluster, leader, others)
  const nodes = others.filter((id) => cluster.host(id).role === 'node')
  if (nodes.length === 0) return
  if (cluster.random() < 0.5) return holderIsPaused(cluster, leader, members, writeMs)
  cluster.note(leader, 'trial: dead')
  cluster.crash(leader)
  cluster.until(() => nodes.some((id) => cluster.names.holds(id, 'x')), 4000, 'another node holds the lease')
}

/** The holder returns at any point of the election that its pause has started. */
function holderIsPaused(cluster: SimulatedCluster, leader: NodeId, members: readonly NodeId[], writeMs: number): void {
  const { timing } = cluster.core(leader)!
  cluster.note(leader, 'trial: a pause on slow disks')
  boundAnchorDelay(cluster, leader)
  cluster.freeze(leader)
  cluster.run(timing.minElectionMs + cluster.random() * 2 * writeMs)
  cluster.thaw(leader)
  cluster.run(2 * writeMs + timing.maxElectionMs)
  cluster.until(() => members.some((id) => cluster.names.holds(id, 'x')), 4000, 'a holder after the pause')
}

/** The network is silent, or the other voters or all are frozen. The holder must then serve again without a write. */
function sharedPause(cluster: SimulatedCluster, leader: NodeId, others: readonly NodeId[]): void {
  const { random, wires } = cluster
  const all = [leader, ...others]
  const frozen = [[], others, all][Math.floor(random() * 3)]!
  const { term, timing } = cluster.core(leader)!
  cluster.note(leader, `trial: a shared pause of ${frozen.join(', ') || 'the network'}`)
  boundAnchorDelay(cluster, leader)
  for (const id of frozen) cluster.freeze(id)
  if (frozen.length === 0) for (const id of all) for (const other of all) wires.cut(id, other)
  // A silence that ends just as the first election timeout does looks like a dead leader.
  cluster.run(1.5 * timing.maxElectionMs + random() * 1500)
  wires.heal()
  for (const id of frozen) cluster.thaw(id)
  cluster.until(() => all.some((id) => cluster.names.holds(id, 'x')), 1000, 'a holder after a shared pause')
  if (!cluster.names.holds(leader, 'x') || cluster.core(leader)!.term !== term)
    cluster.fail(`${leader} has not continued its term after a shared pause`)
}

/**
 * A leader counts a voter as responding for one election timeout. With an anchor delay near or below that, a leader
 * that loses all voters at once finds one silent and another responding, and proposes itself as the anchor: then nobody
 * else can be elected. Production waits 10 s. Shorter delays are safe, so the earlier phases keep them.
 */
function boundAnchorDelay(cluster: SimulatedCluster, leader: NodeId): void {
  const { role, driver } = cluster.host(leader)
  if (cluster.anchorAfterMs === undefined || role !== 'node' || driver === undefined) return
  driver.setDynamicQuorum(Math.max(cluster.anchorAfterMs, 2 * atLeastBalanced(driver.core.timing).minElectionMs))
}

function leaderFails(cluster: SimulatedCluster, clients: Clients, leader: NodeId, others: readonly NodeId[]): void {
  const { random, wires } = cluster
  const kind = leaderFaults[Math.floor(random() * leaderFaults.length)]!
  // A holder with a bad disk stays unless another node could hold the lease.
  if (kind === 'disk' && others.every((id) => cluster.host(id).role !== 'node')) return
  cluster.note(leader, `trial: ${kind}`)
  boundAnchorDelay(cluster, leader)
  if (kind === 'deaf') for (const other of others) wires.cutOneWay(other, leader)
  else if (kind === 'cut') for (const other of others) wires.cut(other, leader)
  else if (kind === 'frozen') cluster.freeze(leader)
  else if (kind === 'dead') cluster.crash(leader)
  else {
    cluster.host(leader).disk.faults.writeMs = stalledMs
    clients.once(leader, 'write')
  }
  let wrote = false
  let asked = -Infinity
  cluster.until(
    () => {
      const next = others.find((id) => cluster.core(id)?.role === 'leader')
      if (!wrote && next !== undefined && cluster.time.now - asked > 300) {
        asked = cluster.time.now
        clients.once(next, 'write', (ok) => {
          wrote ||= ok
        })
      }
      return wrote
    },
    4000,
    `another leader commits (${kind})`,
  )
}

/** Runs until `done`, and fails as soon as `holder` does not hold `x`. */
function keeps(cluster: SimulatedCluster, holder: NodeId, done: () => boolean, what: string): void {
  cluster.until(
    () => {
      if (!cluster.names.holds(holder, 'x')) cluster.fail(`${holder} has lost its lease: ${what}`)
      return done()
    },
    5000,
    what,
  )
}

function keepsFor(cluster: SimulatedCluster, holder: NodeId, ms: number, what: string): void {
  const endMs = cluster.time.now + ms
  keeps(cluster, holder, () => cluster.time.now >= endMs, what)
}

/** Rule 9: the holder's disk is stalled or full, and so many others that nobody could be elected. */
function disksStall(cluster: SimulatedCluster, clients: Clients, leader: NodeId, others: readonly NodeId[]): void {
  const { random } = cluster
  const working = Math.floor(random() * majority(others.length + 1))
  const isFull = random() < 0.3
  const stall = (id: NodeId): void => {
    const { faults } = cluster.host(id).disk
    if (isFull) faults.full = true
    else faults.writeMs = stalledMs
  }
  cluster.note(leader, `trial: all disks but ${working} are ${isFull ? 'full' : 'stalled'}`)
  stall(leader)
  clients.once(leader, 'write')
  // The others may still store that write.
  if (!isFull && random() < 0.5) cluster.run(20)
  for (const id of others.toSorted(() => random() - 0.5).slice(working)) stall(id)
  if (random() < 0.5) void cluster.awake(leader)?.transfer()
  keepsFor(cluster, leader, diskStallMs + 1200, 'the disks stall')
}

/** Rule 11: the voters fail one after the other, and the last one keeps serving. */
function votersFail(cluster: SimulatedCluster, leader: NodeId, others: readonly NodeId[]): void {
  const { random, names } = cluster
  const isDivided = random() < 0.4
  const left = others.toSorted(() => random() - 0.5)
  const spare = left.splice(majority(others.length + 1) - 1)
  const standby = left.find((id) => cluster.host(id).role === 'node')
  cluster.note(leader, `trial: the voters fail one by one${isDivided ? ', with a divided lease' : ''}`)
  if (isDivided) {
    for (const id of [leader, ...others])
      cluster.awake(id)?.hold(true, id === leader ? ['x'] : id === standby ? ['y'] : [])
    keeps(cluster, leader, () => standby === undefined || names.holds(standby, 'y'), 'the lease is divided')
  }
  for (const id of spare) cluster.crash(id)
  keeps(
    cluster,
    leader,
    () => cluster.core(leader)!.committedMembership.anchor === leader,
    'the holder becomes the anchor',
  )
  keepsFor(cluster, leader, 700, 'the holder is the anchor')
  let last = leader
  if (standby !== undefined && !isDivided && random() < 0.5) {
    cluster.end(leader)
    const successor = (): NodeId | undefined =>
      left.find((id) => cluster.core(id)!.committedMembership.anchor === id && names.holds(id, 'x'))
    cluster.until(() => successor() !== undefined, 2000, 'a stop carries the role along')
    last = successor()!
  }
  for (const id of left) if (id !== last) cluster.crash(id)
  if (isDivided) cluster.awake(last)?.hold(true, ['x', 'y'])
  keepsFor(cluster, last, 1200, 'the majority is lost')
  if (!names.holds(last, 'y')) cluster.fail(`the anchor ${last} has not taken over what the others held`)
}

/** Each node of a pair stops cleanly and starts again, and the other one serves meanwhile. */
function pairIsPatched(cluster: SimulatedCluster, pair: readonly NodeId[]): void {
  const { random, names } = cluster
  const isDivided = random() < 0.4
  cluster.anchorAfterMs = 10_000
  for (const stopped of random() < 0.5 ? pair : pair.toReversed()) {
    const other = pair.find((id) => id !== stopped)!
    cluster.note(stopped, `trial: a clean stop${isDivided ? ', with a divided lease' : ''}`)
    for (const id of pair) {
      const driver = cluster.awake(id)!
      driver.setDynamicQuorum(cluster.anchorAfterMs)
      driver.prefer({ preferred: '', preempt: false, preemptDelayMs: 0 })
      driver.hold(isDivided, isDivided ? [id === other ? 'x' : 'y'] : ['x', 'y'])
    }
    cluster.run(1000)
    let hasStopped = false
    const wasHolder = names.holds(other, 'x')
    void cluster
      .awake(stopped)!
      .stop()
      .then(() => (hasStopped = true))
    cluster.awake(other)!.hold(isDivided, ['x', 'y'])
    if (!wasHolder) cluster.until(() => names.holds(other, 'x'), 2000, 'the other node takes over')
    keeps(cluster, other, () => hasStopped, 'its peer stops')
    cluster.crash(stopped)
    keepsFor(cluster, other, 1200, 'its peer is stopped')
    if (!names.holds(other, 'y')) cluster.fail(`${other} has not taken over what its peer held`)
    cluster.start(stopped)
    const isNormal = (): boolean => cluster.core(other)!.committedMembership.anchor === undefined
    keeps(cluster, other, isNormal, 'its peer returns')
    cluster.counts.pairStops += 1
  }
}

/** All machines lose power. One returns and is told to serve alone; the others return at any time after that. */
function powerCut(cluster: SimulatedCluster, first: NodeId, voters: readonly NodeId[]): void {
  const { random, time, names } = cluster
  cluster.note(first, 'trial: returns alone after a power cut')
  cluster.servesAlone = first
  const { commitIndex } = cluster.core(first)!
  cluster.run(2200)
  // An operator's request to remove it was still on its way.
  if (cluster.core(first)?.membership.voters.some(({ id }) => id === first) !== true) return
  for (const id of cluster.hosts.keys()) cluster.crash(id)
  cluster.start(first)
  cluster.run(300)
  const { driver, life, registers } = cluster.host(first)
  if (registers.applied < commitIndex) cluster.fail(`${first} has forgotten that entry ${commitIndex} is committed`)
  let state: ReturnType<ServeAlone['step']> = driver!.serveAlone.begin() ?? 'waiting'
  const step = (): void => {
    state = driver!.serveAlone.step(life!.now() + 300)
    if (typeof state === 'string') life!.after(50, step)
  }
  step()
  cluster.until(() => state === 'serving', 2000, 'the override gives a lease')
  keepsFor(cluster, first, 400, 'it serves alone')
  const spreadMs = random() < 0.5 ? 0 : 1500
  for (const id of voters) time.after(random() * spreadMs, () => cluster.start(id))
  const isRegular = (): boolean =>
    typeof state === 'object' && voters.some((id) => cluster.awake(id)?.core.role === 'leader' && names.holds(id, 'x'))
  cluster.until(isRegular, 8000, 'the override ends, and a leader serves')
  cluster.run(spreadMs + 300)
  cluster.counts.servedAlone += 1
}
