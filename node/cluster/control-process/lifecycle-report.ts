/**
 * The lifecycle report that every member, also a witness, gossips twice a second: whether it is starting or stopping,
 * and the pauses that it has noticed. Pure; times are monotonic milliseconds.
 */
import type { NodeId } from '../../../consensus/core/types.ts'

const phases = ['starting', 'running', 'stopping'] as const
/** A member is `starting` until it is first able to take over or, as a witness, to vote. */
export type Phase = (typeof phases)[number]

/** A time in which `node` was not heard. If `node` is the member that reports it, that member was paused. */
export interface Gap {
  readonly node: NodeId
  readonly endMs: number
  readonly forMs: number
}

export interface Lifecycle {
  readonly phase: Phase
  readonly startedMs: number
  readonly gaps: readonly Gap[]
  /** When the report was made or received. */
  readonly atMs: number
}

/** The members share no clock, so times are sent as ages. */
export function encodeLifecycle({ phase, startedMs, gaps, atMs }: Lifecycle): Uint8Array {
  const ages = gaps.map(({ node, endMs, forMs }) => [node, Math.round(atMs - endMs), Math.round(forMs)])
  return Buffer.from(JSON.stringify({ phase, uptimeMs: Math.round(atMs - startedMs), gaps: ages }))
}

/** Undefined if the report is malformed. */
export function parseLifecycle(data: Uint8Array, atMs: number): Lifecycle | undefined {
  try {
    const sent = JSON.parse(Buffer.from(data).toString()) as {
      phase: Phase
      uptimeMs: number
      gaps: [node: NodeId, agoMs: number, forMs: number][]
    }
    const gaps = sent.gaps.map(([node, agoMs, forMs]) => ({ node, endMs: atMs - agoMs, forMs }))
    const numbers = [sent.uptimeMs, ...gaps.flatMap(({ endMs, forMs }) => [endMs, forMs])]
    if (!phases.includes(sent.phase) || !numbers.every(Number.isFinite)) return undefined
    return { phase: sent.phase, startedMs: atMs - sent.uptimeMs, gaps, atMs }
  } catch {
    return undefined
  }
}
