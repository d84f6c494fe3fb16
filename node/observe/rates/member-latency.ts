/** The moving mean of each member's time to first byte, over all nodes. Idle members cost nothing. Pure. */
import type { MemberCounters } from '../counters.ts'
import { MemberMap } from '../rows/member-map.ts'

/** The mean of a busy member follows a change within seconds. */
const busyHalfLifeMs = 2000
/** Up to this many responses fade slowly, which keeps the mean steady at a few requests a minute. */
const quietResponses = 9
const quietHalfLifeMs = 60_000
const forgetAfterMs = 300_000

interface Entry {
  readonly pool: string
  readonly member: string
  meanMs: number
  /** The number of responses that the mean stood for at `updatedMs`. */
  weight: number
  updatedMs: number
}

export class MemberLatencies {
  readonly #entries = new MemberMap<Entry>()
  /** The entries, ordered by `updatedMs`. */
  readonly #byAge = new Set<Entry>()
  #changedPools: string[] = []

  /** Adds a member's responses between two reports of one node. `nowMs` is monotonic. */
  add(row: MemberCounters, old: MemberCounters | undefined, nowMs: number): void {
    const { pool, member } = row
    // The member has returned to service, so its earlier responses no longer describe it.
    if (old !== undefined && old.health !== 'up' && row.health === 'up') this.#forget(this.#entries.get(pool, member))
    const responses = (row.timedResponsesTotal ?? 0) - (old?.timedResponsesTotal ?? 0)
    const sumMs = ((row.firstByteUsTotal ?? 0) - (old?.firstByteUsTotal ?? 0)) / 1000
    // A negative difference means that the totals were reset.
    if (responses <= 0 || sumMs < 0) return
    let entry = this.#entries.get(pool, member)
    if (entry === undefined)
      this.#entries.set(pool, member, (entry = { pool, member, meanMs: 0, weight: 0, updatedMs: nowMs }))
    const kept = fadedWeight(entry.weight, Math.max(0, nowMs - entry.updatedMs))
    entry.weight = kept + responses
    entry.meanMs = (entry.meanMs * kept + sumMs) / entry.weight
    entry.updatedMs = nowMs
    this.#byAge.delete(entry)
    this.#byAge.add(entry)
    this.#changedPools.push(pool)
  }

  /** Forgets the members that have become idle. @returns the pools that have changed since the last call */
  finishSample(nowMs: number): string[] {
    for (const entry of this.#byAge) {
      if (nowMs - entry.updatedMs < forgetAfterMs) break
      this.#forget(entry)
    }
    const pools = this.#changedPools
    this.#changedPools = []
    return pools
  }

  /** The mean, rounded to 0.1 ms, or undefined without recent responses. */
  meanMs(pool: string, member: string): number | undefined {
    const entry = this.#entries.get(pool, member)
    return entry && Math.round(entry.meanMs * 10) / 10
  }

  #forget(entry: Entry | undefined): void {
    if (entry === undefined) return
    this.#byAge.delete(entry)
    this.#entries.delete(entry.pool, entry.member)
    this.#changedPools.push(entry.pool)
  }
}

function fadedWeight(weight: number, ageMs: number): number {
  const quietWeight = Math.min(weight, quietResponses) * 0.5 ** (ageMs / quietHalfLifeMs)
  return Math.max(quietWeight, weight * 0.5 ** (ageMs / busyHalfLifeMs))
}
