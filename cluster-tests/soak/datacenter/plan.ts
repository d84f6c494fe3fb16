/** The faults of the datacenter soak, with the times that the manual states for them, and their random order. */
import { heartPriority } from '../../../node/cluster/control-process/priority.ts'
import { datacenterFaults } from '../../drills/datacenter-faults.ts'
import { faults, type Fault, type FaultWords } from '../../drills/faults.ts'
import { setSessionPriority } from '../../lab/priority.ts'
import { startMembers, stopMembers } from './surroundings.ts'

export type Role = 'holder' | 'standby' | 'witness'

export interface PlannedFault {
  readonly name: string
  readonly fault: Fault
  readonly words?: FaultWords
  readonly roles: readonly Role[]
  readonly lengthMs: number
  /** When it strikes the holder; see `Episode`. On another node, no request may fail. */
  readonly outageMs: number
  readonly detectionMs?: number
  /** It restarts a process of its target. */
  readonly restarts?: boolean
  readonly lostHost?: string
}

const anyone: readonly Role[] = ['holder', 'holder', 'standby', 'witness']
const nodes: readonly Role[] = ['holder', 'holder', 'standby']
const holder: readonly Role[] = ['holder']

/** The failover, and the reset of the old connections. */
const hard = { lengthMs: 5000, outageMs: 1500 }
const harmless = { lengthMs: 10_000, outageMs: 0 }
const fastGrey = { roles: nodes, lengthMs: 10_000, outageMs: 3000, detectionMs: 2000 }
const slowGrey = { roles: nodes, lengthMs: 20_000, outageMs: 15_000, detectionMs: 6000 }

const memberDeath: Fault = {
  begin: (_node, { lab }) => stopMembers(lab, 'backend1'),
  end: (_node, { lab }) => startMembers(lab, 'backend1'),
}

/**
 * A crashed node restarts its data plane while the other node takes over. Real nodes have their own CPUs, but here they
 * share the cores, so the crashed node runs at a lower priority until the fault ends.
 */
const crash: Fault = {
  begin(node, context, words) {
    setSessionPriority(node.heartPid()!, 0)
    return faults.crash.begin(node, context, words)
  },
  end: async (node) => setSessionPriority(node.heartPid()!, heartPriority),
}

export const plannedFaults: readonly PlannedFault[] = [
  { name: 'power-off', fault: faults['power-off'], roles: anyone, ...hard, restarts: true },
  { name: 'kill', fault: faults.kill, roles: anyone, ...hard, restarts: true },
  { name: 'crash', fault: crash, roles: nodes, ...hard, restarts: true },
  { name: 'freeze', fault: faults.freeze, roles: anyone, ...hard },
  { name: 'partition', fault: faults.partition, roles: anyone, ...hard },
  { name: 'unplug', fault: faults.unplug, roles: anyone, ...hard },
  { name: 'stop', fault: faults.stop, roles: anyone, ...harmless, lengthMs: 1000, restarts: true },
  { name: 'hand-over', fault: faults['hand-over'], roles: holder, ...harmless },
  { name: 'slow-disk', fault: faults['slow-disk'], roles: anyone, ...harmless },
  { name: 'stalled-disk', fault: faults['stalled-disk'], roles: anyone, ...harmless },
  {
    name: 'management',
    fault: datacenterFaults['dead-port'],
    words: { path: 'management' },
    roles: nodes,
    ...harmless,
  },
  // Only the requests that the members were handling may fail.
  { name: 'member-death', fault: memberDeath, roles: holder, ...harmless, outageMs: 200, lostHost: 'backend1' },
  { name: 'lost-gateway', fault: datacenterFaults['lost-gateway'], ...fastGrey },
  { name: 'lost-gateway6', fault: datacenterFaults['lost-gateway6'], ...fastGrey },
  { name: 'dead-port', fault: datacenterFaults['dead-port'], ...fastGrey },
  { name: 'pulled-cable', fault: datacenterFaults['pulled-cable'], ...fastGrey },
  { name: 'lossy-port', fault: datacenterFaults['lossy-port'], ...slowGrey },
  // The status shows it when a default health check of each member of a pool has got no connection.
  {
    name: 'server-lan',
    fault: datacenterFaults['dead-port'],
    words: { path: 'server-b' },
    ...slowGrey,
    detectionMs: 5000,
  },
  { name: 'stuck-worker', fault: datacenterFaults['stuck-worker'], ...slowGrey, detectionMs: 4000, restarts: true },
  // Nothing can be served while the gateway is down.
  {
    name: 'gateway-restart',
    fault: datacenterFaults['gateway-restart'],
    ...fastGrey,
    roles: holder,
    lengthMs: 8000,
    outageMs: 10_000,
  },
]

/** Every fault once in a random order, again and again. In the first pass, each strikes the holder. */
export function* planFaults(
  chosen: readonly PlannedFault[],
  random: () => number,
): Generator<[PlannedFault, Role], never> {
  const pick = (length: number): number => Math.floor(random() * length)
  for (let pass = 0; ; pass++) {
    for (const left = [...chosen]; left.length > 0;) {
      const [planned] = left.splice(pick(left.length), 1) as [PlannedFault]
      yield [planned, pass === 0 ? 'holder' : planned.roles[pick(planned.roles.length)]!]
    }
  }
}
