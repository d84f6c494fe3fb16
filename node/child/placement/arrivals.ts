/**
 * Checks that the clients of a failed holder arrive at this node. If they do not, the VIPs are announced again, and then
 * the node reports it. This is no fault of the node, so it moves nothing. Pure.
 */
import type { Subject } from './layout.ts'
import { remainingRate, sum } from './symptoms.ts'
import type { NodeTraffic } from './traffic.ts'

/** The silence after which the VIPs are announced again, and the time that clients then get to retry. */
const announceAfterMs = 2000
const retryMs = 3000
/** After a longer time without a holder, the earlier traffic says too little. */
const maxUnheldMs = 60_000
/**
 * Traffic that ended with the failure looks like an outage, so it is missed only for as long as it had lasted, within
 * these bounds. The upper one is the longest common lifetime of an ARP entry.
 */
const missedMs = { min: 60_000, max: 4 * 3_600_000 }
/** Traffic that has lasted longer is not taken for a load test. */
const loadTestMs = 3_600_000

/** This node holds a scope. `sample` is its last one before that. */
type Hold = { readonly sinceMs: number; readonly sample: number }

interface Awaited extends Subject {
  /** The most clients in a sample before it counted as missing, such as those that need no router. */
  trickle: number
  silentSeconds: number
  isMissing: boolean
}

interface Takeover {
  readonly from: string
  readonly atMs: number
  listeners: readonly Awaited[]
  /** The last sample that was checked. Absent until this node holds the scope. */
  sample?: number
  announcedMs?: number
}

interface ArrivalInput {
  readonly nowMs: number
  readonly own: NodeTraffic
  readonly holds: ReadonlyMap<string, Hold>
  isConfigured(scope: string, key: string): boolean
}

export class ArrivalCheck {
  /** By scope. */
  readonly #takeovers = new Map<string, Takeover>()

  /** The holder of a scope has fallen silent. `subjects` returns what had steady traffic until its last report. */
  expect(scope: string, from: string, nowMs: number, subjects: () => readonly Subject[]): void {
    if (this.#takeovers.get(scope)?.from === from) return
    const listeners = subjects()
      .filter(({ kind }) => kind === 'listener')
      .map((subject) => ({ ...subject, trickle: 0, silentSeconds: 0, isMissing: false }))
    this.#takeovers.set(scope, { from, atMs: nowMs, listeners })
  }

  cancel(scope: string): void {
    this.#takeovers.delete(scope)
  }

  /** Call it once a second. Returns the scopes to announce again. */
  update({ nowMs, own, holds, isConfigured }: ArrivalInput): string[] {
    const due: string[] = []
    for (const [scope, takeover] of this.#takeovers) {
      const hold = holds.get(scope)
      if (hold === undefined) {
        if (takeover.sample !== undefined || nowMs - takeover.atMs > maxUnheldMs) this.cancel(scope)
        continue
      }
      const heldMs = nowMs - hold.sinceMs
      const hasRetried = nowMs - (takeover.announcedMs ?? nowMs) >= retryMs
      takeover.listeners = takeover.listeners.filter((listener) => {
        const { key, baseline } = listener
        const samples = own.samples(key, takeover.sample ?? hold.sample)
        const clients = Math.max(0, ...samples.flatMap(({ requests, connections }) => [requests, connections]))
        if (hasArrived(listener, clients) || !isConfigured(scope, key)) return false
        if (!listener.isMissing) listener.trickle = Math.max(listener.trickle, clients)
        listener.silentSeconds = Math.min(heldMs / 1000, listener.silentSeconds + sum(samples, 'seconds'))
        listener.isMissing ||= hasRetried && listener.silentSeconds >= baseline.neededSeconds
        return heldMs < Math.min(missedMs.max, Math.max(missedMs.min, baseline.runMs))
      })
      takeover.sample = own.number
      if (takeover.listeners.length === 0 || takeover.announcedMs !== undefined || heldMs < announceAfterMs) continue
      takeover.announcedMs = nowMs
      due.push(scope)
    }
    return due
  }

  /** The listeners whose clients have not arrived, each with its previous holder. */
  missing(): { readonly name: string; readonly from: string }[] {
    return [...this.#takeovers.values()].flatMap(({ from, listeners }) =>
      listeners.flatMap(({ name, isMissing }) => (isMissing ? { name, from } : [])),
    )
  }
}

/** After a load test, a single request must be enough to show that the VIP is reachable. */
function hasArrived({ baseline, isMissing, trickle }: Awaited, clients: number): boolean {
  return clients > remainingRate(baseline) || (isMissing && baseline.runMs < loadTestMs && clients > 2 * trickle)
}
