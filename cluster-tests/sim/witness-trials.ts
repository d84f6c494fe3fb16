/** Trials for two nodes and a witness: the nodes lose each other, or one is removed and the witness fails. */
import type { NodeId } from '../../consensus/core/types.ts'
import { electionWaitMs } from '../../consensus/driver/only-node.ts'
import type { SimulatedCluster } from './cluster.ts'

export interface Trio {
  readonly holder: NodeId
  readonly standby: NodeId
  readonly witness: NodeId
}

/** Runs until `done`, and fails as soon as the holder does not hold `x`. */
type Keeps = (done: () => boolean, what: string) => void

function after(cluster: SimulatedCluster, ms: number): () => boolean {
  const endMs = cluster.time.now + ms
  return () => cluster.time.now >= endMs
}

/** The holder, which may have become the anchor, hands over through the witness to a node that it does not reach. */
export function roomsSplit(cluster: SimulatedCluster, { holder, standby, witness }: Trio, keeps: Keeps): void {
  cluster.note(holder, `trial: loses ${standby}, and hands over through ${witness}`)
  cluster.wires.cut(holder, standby)
  keeps(after(cluster, cluster.random() * 2000), 'the standby is cut off')
  void cluster.awake(holder)!.transfer(witness)
  cluster.until(() => cluster.names.holds(standby, 'x'), 3000, 'the standby takes over')
  for (const done = after(cluster, 1500); !done(); cluster.run(10))
    if (!cluster.names.holds(standby, 'x')) cluster.fail(`${standby} has lost the lease again`)
}

/** The only node serves without its witness, also after a restart. Then a second node joins and is cut off with it. */
export function onlyNodeRemains(cluster: SimulatedCluster, { holder, standby, witness }: Trio, keeps: Keeps): void {
  const { random, wires, names } = cluster
  const core = () => cluster.core(holder)!
  cluster.note(holder, `trial: ${standby} is removed, and ${witness} fails`)
  cluster.crash(standby)
  void cluster.awake(holder)!.removePeer(standby)
  keeps(() => core().committedMembership.voters.length === 2, 'the standby is removed')
  keeps(after(cluster, 700), 'it is the only node')
  if (random() < 0.5) cluster.crash(witness)
  wires.cut(holder, witness)
  keeps(after(cluster, 1200), 'the witness is away')
  if (random() < 0.5) {
    cluster.crash(holder)
    cluster.start(holder)
    // The lease of the earlier process expires first.
    cluster.run(700)
    cluster.until(() => names.holds(holder, 'x'), 1.1 * electionWaitMs + 1000, 'the only node serves after a restart')
  }
  wires.heal()
  cluster.start(witness)
  const isSettled = (): boolean =>
    cluster.core(holder)?.role === 'leader' && cluster.core(witness)?.commitIndex === core().lastIndex
  keeps(isSettled, 'the witness returns')
  keeps(after(cluster, 700), 'the witness is back')
  // With slow responses, the holder renews its lease by itself until the promotion. They stay within what the
  // timing profile is for: the promotion has to wait for a majority that can renew the lease.
  wires.faults.delayMs = [1, 1 + Math.min(60, 0.3 * core().timing.leaseMs) * random()]
  cluster.readmit(standby, cluster.awake(holder)!, false)
  cluster.until(() => core().membership.voters.length === 3, 8000, 'the second node is promoted')
  cluster.run(100 * random())
  wires.faults.delayMs = [0.2, 1]
  for (const id of [standby, witness]) wires.cut(holder, id)
  cluster.run(1200)
  wires.heal()
  cluster.run(1500)
}
