/** The cases of the `grey` drill: faults in the reference datacenter, and how the cluster must react. Pure. */
import type { LabPath } from '../lab/links.ts'
import type { DatacenterFaultKind } from './datacenter-faults.ts'

export const sets = ['holder', 'standby', 'both', 'site', 'flapping', 'steady'] as const

export interface GreyCase {
  /** `SET/FAULT`. */
  readonly name: string
  readonly set: (typeof sets)[number]
  readonly kind: DatacenterFaultKind
  readonly path?: LabPath
  /** A fault that is there before the measured one begins. */
  readonly besides?: DatacenterFaultKind
  /** The holder is made the preferred node, so that the VIPs have a reason to return to it. */
  readonly isPreferred?: boolean
  /** Matches the title of the alarm that must be raised for the node. */
  readonly cause?: RegExp
  /** The VIPs must move, and clients must be served again within this time. */
  readonly recoveryMs?: number
  /** The status must show lost redundancy within this time. */
  readonly redundancyMs?: number
  readonly maxMoves: number
  /** No request may fail. */
  readonly isHarmless?: boolean
  /** The least time that the fault lasts. */
  readonly lengthMs?: number
}

const noLink = /eth0|gateway/i

const nodeFaults = {
  gateway: { kind: 'lost-gateway', cause: /gateway/i, withinMs: 3000 },
  gateway6: { kind: 'lost-gateway6', cause: /fd77::1\b/, withinMs: 3000 },
  port: { kind: 'dead-port', cause: noLink, withinMs: 3000 },
  cable: { kind: 'pulled-cable', besides: 'unplaceable-vip', cause: noLink, withinMs: 3000 },
  loss: { kind: 'lossy-port', cause: /\blos[set]/i, withinMs: 15_000 },
  'server-lan': { kind: 'dead-port', path: 'server-b', cause: /\bshop\b/, withinMs: 15_000 },
  worker: { kind: 'stuck-worker', cause: /worker/i, withinMs: 15_000 },
} as const

/** The slowest move is due after this time. */
const lengthMs = 15_000
const management = { kind: 'dead-port', path: 'management', isHarmless: true } as const
const flapping = { kind: 'flapping-port', maxMoves: 2, lengthMs: 300_000 } as const

const named = (set: GreyCase['set'], fault: string, fields: Partial<GreyCase> & Pick<GreyCase, 'kind'>): GreyCase => ({
  name: `${set}/${fault}`,
  set,
  maxMoves: 0,
  ...fields,
})

export const greyCases: readonly GreyCase[] = [
  ...Object.entries(nodeFaults).flatMap(([name, { withinMs, cause, ...fault }]) => [
    named('holder', name, { ...fault, cause, recoveryMs: withinMs, maxMoves: 1 }),
    named('standby', name, { ...fault, cause, redundancyMs: 15_000, isHarmless: true }),
    // Stuck workers restart both data planes, and the first to return rightly takes the VIPs.
    ...(name === 'worker' ? [] : [named('both', name, { ...fault, lengthMs })]),
  ]),
  named('standby', 'management', { ...management, cause: /eth1/, redundancyMs: 15_000 }),
  named('both', 'management', { ...management, cause: /eth1/, lengthMs }),
  named('site', 'member', { kind: 'member-death', lengthMs }),
  named('site', 'last-member', { kind: 'member-death', path: 'server-b', lengthMs }),
  named('site', 'gateway-restart', { kind: 'gateway-restart', lengthMs: 8000 }),
  named('site', 'arp-limit', { kind: 'arp-limit', lengthMs }),
  named('site', 'arp-limit-no-ping', { kind: 'arp-limit-no-ping', lengthMs: 2 * lengthMs }),
  named('flapping', 'plain', flapping),
  named('flapping', 'preferred', { ...flapping, isPreferred: true }),
  ...(['full-cpu', 'unsteady-member', 'ending-traffic'] as const).map((kind) =>
    named('steady', kind, { kind, lengthMs: 300_000 }),
  ),
]

/** The cases with this name, set or fault. */
export function casesNamed(word: string): GreyCase[] {
  return greyCases.filter(({ name }) => name === word || name.split('/').includes(word))
}
