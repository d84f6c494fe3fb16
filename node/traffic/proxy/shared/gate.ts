/**
 * The gate of a pool with `balance: single-active`: shared memory that says which server the workers may use, and until
 * when. `node/features/writer` opens and closes it.
 */
import { sharedClockMs } from './clock.ts'

export const GateCell = {
  /** Identifies one opening of the gate, and is the mark of its sockets. 0: the gate is closed. */
  grant: 0,
  /** One of `GatePlan.servers`. Written only while the gate is closed. */
  server: 1,
  /** 1: the kernel fence is in place, so sockets get their mark. */
  isFenced: 2,
  /** 1: the pool may still have connections from before it had a gate. */
  isConverting: 3,
  /** From here on, each worker's open member connections. */
  connections: 4,
} as const

export interface GatePlan {
  readonly cells: Int32Array
  /** The end of the node's lease: on the monotonic clock that all threads share, and on the wall clock. */
  readonly untilMs: Float64Array
  /** For each member, a number that identifies its address and port. */
  readonly servers: readonly number[]
}

/** The grant under which a member may be used now; 0: none. It reads the clock, as the thread may have been frozen. */
export function grantFor({ cells, untilMs, servers }: GatePlan, member: number): number {
  const grant = Atomics.load(cells, GateCell.grant)
  const isActive = Atomics.load(cells, GateCell.server) === servers[member]
  return isActive && sharedClockMs(performance.now()) < untilMs[0]! && Date.now() < untilMs[1]! ? grant : 0
}

/** The index of the member that may be used now, or -1. */
export function activeMember(gate: GatePlan): number {
  const member = gate.servers.indexOf(Atomics.load(gate.cells, GateCell.server))
  return member >= 0 && grantFor(gate, member) !== 0 ? member : -1
}
