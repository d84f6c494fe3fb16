/**
 * The lease machine. From leases, readiness, configuration, links and time, it computes which VIPs this node may serve
 * and when to announce them. It does no I/O: the caller passes the time (monotonic ms) and applies the result.
 *
 * Safety rules:
 * - Holding a VIP always needs an unexpired lease.
 * - After `close`, nothing opens until a lease of a higher term arrives.
 * - Every step first checks the lease against the current time, so nothing is renewed or announced after a long pause.
 *
 * A VIP that was held when its hand-over was planned keeps its established connections after its release, until a
 * deadline. During this drain it is neither open nor announced. A VIP that was lost without a hand-over, as in a pause
 * of the machine, drains without a deadline once its new holder asks for that.
 */
import type { Reason } from '../messages/reason.ts'
import { AnnouncementSchedule } from './announce/schedule.ts'
import type { VipLease, VipSpec, VipState, Desired } from './kernel/types.ts'

/** A planned hand-over that has not released the VIP within this time has failed, and no drain follows. */
export const handOverWithinMs = 2000

export type VipEvent =
  /** The machine owns the specs from now on. */
  | { readonly type: 'configure'; readonly vips: readonly VipSpec[] }
  | { readonly type: 'lease'; readonly lease: VipLease }
  /** `hasDataPlane`: a node that is not ready still has its connections, as while it catches up after a pause. */
  | { readonly type: 'ready'; readonly ready: boolean; readonly hasDataPlane?: boolean }
  | { readonly type: 'close' }
  /** The state of an interface: empty when it can carry VIPs, else why not. Unknown counts as usable. */
  | { readonly type: 'link'; readonly interface: string; readonly error: Reason }
  /** The VIP is now blocked unless leased, so its address may safely be added. Sent again after each `configure`. */
  | { readonly type: 'guarded'; readonly name: string }
  /** The VIP cannot be held, even with a lease (no permission, no interface). A later `guarded` clears this. */
  | { readonly type: 'refused'; readonly name: string; readonly error: Reason }
  /** The result of address conflict detection. It never releases a held VIP; `refused` does. Initially there is no conflict. */
  | { readonly type: 'conflict'; readonly name: string; readonly mayClaim: boolean; readonly error: Reason }
  /** The fence is open and the address is added. In bind mode: the lock is taken and the listeners run. */
  | { readonly type: 'acquired'; readonly name: string }
  /** Acquiring or renewing the VIP failed. It is released, and tried again after `retryMs`. */
  | { readonly type: 'failed'; readonly name: string; readonly error: Reason; readonly retryMs: number }
  /** The VIP cannot be acquired yet. The sender of this event keeps retrying. */
  | { readonly type: 'blocked'; readonly name: string; readonly error: Reason }
  /**
   * A hand-over is planned: once released, the VIP drains for at most `timeoutMs`. Ignored unless it is held.
   * `mayUndoPause`: if a pause brought the VIP here, there is no deadline, because the pause also caused this move.
   */
  | { readonly type: 'drain'; readonly name: string; readonly timeoutMs: number; readonly mayUndoPause?: boolean }
  /** This node has taken the VIP from a node that was only paused. */
  | { readonly type: 'follows-pause'; readonly name: string }
  /** Another node has taken VIPs. Those that this node has lost without a hand-over begin to drain. */
  | { readonly type: 'keep' }
  /** Every drain ends within `timeoutMs`, and the connections of VIPs that were lost before are given up. */
  | { readonly type: 'limit-drains'; readonly timeoutMs: number }
  /** The VIP's drain has ended: no connection is left, or draining was abandoned. */
  | { readonly type: 'drained'; readonly name: string }
  /** Neighbours may have missed the VIP's announcements, so these start again. Ignored unless it is held. */
  | { readonly type: 'announce'; readonly name: string }
  /** A timer event, which makes the state machine check its deadlines. */
  | { readonly type: 'tick' }

interface Entry {
  readonly spec: VipSpec
  guarded: boolean
  refusal: Reason
  mayClaim: boolean
  conflict: Reason
  /** The time since which this node has held the VIP without interruption. Undefined if it does not hold it. */
  heldSinceMs: number | undefined
  /** It lasts as long as the lease, so that a flapping link does not count as a series of takeovers. */
  schedule: AnnouncementSchedule | undefined
  retryAtMs: number
  failure: Reason
  blocked: Reason
  /** `untilMs` is the deadline of the hand-over, and once `released`, the deadline of the drain. */
  drain: { readonly timeoutMs: number; readonly released: boolean; readonly untilMs: number } | undefined
  /** A release before this time is a planned one, even if it has nothing to drain. */
  plannedUntilMs: number
  /** `lost`: the VIP was closed without a hand-over, and the data plane may still have its connections. */
  tenure: 'none' | 'open' | 'lost'
  followsPause: boolean
}

/** Whether the connections of one can continue with the other. */
function sameEndpoint(a: VipSpec, b: VipSpec): boolean {
  return a.address === b.address && a.interface === b.interface && a.announcer === b.announcer
}

function sameSettings(a: VipSpec, b: VipSpec): boolean {
  return sameEndpoint(a, b) && a.prefixLength === b.prefixLength && a.virtualMac === b.virtualMac
}

function sameItems(a: readonly VipSpec[], b: readonly VipSpec[]): boolean {
  return a === b || (a.length === b.length && a.every((spec, index) => spec === b[index]))
}

export class VipMachine {
  /** By VIP name. */
  #entries = new Map<string, Entry>()
  #lease: VipLease = null
  #ready = false
  #hasDataPlane = false
  /** The lease term during which `close` was last called. Leases of this or an earlier term are ignored. */
  #closedTerm = -1
  #highestTerm = -1
  readonly #linkErrors = new Map<string, Reason>()
  /** The last result with a `wakeMs` that ignores the lease, and whether there was a valid lease. */
  #last: { readonly desired: Desired; readonly isEntitled: boolean } | undefined

  step(event: VipEvent, nowMs: number): Desired {
    return this.stepAll([event], nowMs)
  }

  /** Takes events that happen together. A renewal or tick that changes no VIP's state takes constant time. */
  stepAll(events: readonly VipEvent[], nowMs: number): Desired {
    const only = this.#lease?.only
    for (const event of events) this.#take(event, nowMs)
    const untilMs = this.#entitledUntil(nowMs)
    const isEntitled = untilMs > 0
    const last = this.#last
    const isUnchanged =
      last?.isEntitled === isEntitled &&
      nowMs < last.desired.wakeMs &&
      only === this.#lease?.only &&
      events.every(({ type }) => type === 'lease' || type === 'tick')
    const vips = isUnchanged ? { ...last.desired, announce: [] } : this.#desired(nowMs)
    // Keep the array if its contents are the same, so that the caller can compare by identity.
    const open = last !== undefined && sameItems(last.desired.open, vips.open) ? last.desired.open : vips.open
    const desired = { ...vips, open, untilMs: open.length > 0 ? untilMs : 0 }
    this.#last = { desired, isEntitled }
    return { ...desired, wakeMs: Math.min(vips.wakeMs, isEntitled ? untilMs : Infinity) }
  }

  #take(event: VipEvent, nowMs: number): void {
    switch (event.type) {
      case 'configure':
        return this.#configure(event.vips)
      case 'lease': {
        const { lease } = event
        // Ignore a stale lease from an earlier term.
        if (lease !== null && lease.term < this.#highestTerm) return
        if (lease !== null) this.#highestTerm = lease.term
        this.#lease = lease
        return
      }
      case 'ready':
        this.#ready = event.ready
        this.#hasDataPlane = event.ready || event.hasDataPlane === true
        return
      case 'keep':
        return this.#keep(nowMs)
      case 'limit-drains':
        return this.#limitDrains(event.timeoutMs, nowMs)
      case 'close':
        this.#closedTerm = this.#highestTerm
        this.#lease = null
        return
      case 'link':
        this.#linkErrors.set(event.interface, event.error)
        return
      case 'tick':
        return
    }
    const entry = this.#entries.get(event.name)
    if (entry === undefined) return
    switch (event.type) {
      case 'guarded':
        entry.guarded = true
        entry.refusal = ''
        return
      case 'refused':
        entry.guarded = false
        entry.refusal = event.error
        return
      case 'conflict':
        entry.mayClaim = event.mayClaim
        entry.conflict = event.error
        return
      case 'acquired':
        // Ignore a late report about a VIP that has been released since.
        if (!this.#opens(entry, nowMs)) return
        entry.blocked = ''
        entry.failure = ''
        if (entry.heldSinceMs !== undefined) return
        entry.heldSinceMs = nowMs
        entry.schedule?.restart(nowMs)
        entry.schedule ??= new AnnouncementSchedule(nowMs)
        return
      case 'announce':
        if (entry.heldSinceMs !== undefined) entry.schedule?.restart(nowMs)
        return
      case 'failed':
        entry.failure = event.error
        entry.retryAtMs = nowMs + event.retryMs
        return
      case 'drain':
        if (entry.heldSinceMs === undefined || !this.#opens(entry, nowMs)) return
        entry.plannedUntilMs = nowMs + handOverWithinMs
        entry.drain = {
          timeoutMs: event.mayUndoPause === true && entry.followsPause ? Infinity : event.timeoutMs,
          released: false,
          untilMs: entry.plannedUntilMs,
        }
        return
      case 'follows-pause':
        entry.followsPause = true
        return
      case 'drained':
        entry.drain = undefined
        return
      case 'blocked':
        entry.blocked = event.error
        entry.heldSinceMs = undefined
    }
  }

  #keep(nowMs: number): void {
    for (const entry of this.#entries.values()) {
      this.#updateTenure(entry, nowMs)
      if (entry.tenure !== 'lost' || entry.spec.announcer !== 'kernel') continue
      entry.tenure = 'none'
      entry.drain = { timeoutMs: Infinity, released: true, untilMs: Infinity }
    }
  }

  #limitDrains(timeoutMs: number, nowMs: number): void {
    for (const entry of this.#entries.values()) {
      if (entry.tenure === 'lost') entry.tenure = 'none'
      const { drain } = entry
      if (drain === undefined) continue
      const untilMs = drain.released ? Math.min(drain.untilMs, nowMs + timeoutMs) : drain.untilMs
      entry.drain = { ...drain, timeoutMs: Math.min(drain.timeoutMs, timeoutMs), untilMs }
    }
  }

  #updateTenure(entry: Entry, nowMs: number): void {
    if (this.#opens(entry, nowMs)) entry.tenure = 'open'
    else if (!this.#hasDataPlane || (entry.tenure === 'open' && nowMs < entry.plannedUntilMs)) {
      entry.tenure = 'none'
      entry.plannedUntilMs = -Infinity
      entry.followsPause = false
    } else if (entry.tenure === 'open') entry.tenure = 'lost'
  }

  #configure(vips: readonly VipSpec[]): void {
    const names = new Set(vips.map(({ name }) => name))
    const removed = new Map<string, Entry>()
    for (const [name, entry] of this.#entries) if (!names.has(name)) removed.set(entry.spec.address, entry)
    this.#entries = new Map(
      vips.map((spec) => {
        const known = this.#entries.get(spec.name) ?? removed.get(spec.address)
        removed.delete(spec.address)
        if (known === undefined || !sameEndpoint(known.spec, spec)) return [spec.name, newEntry(spec)]
        const drain = known.drain?.released === true ? known.drain : undefined
        if (!sameSettings(known.spec, spec)) return [spec.name, { ...newEntry(spec), drain }]
        // Callers track a held address by the identity of its spec, so a renamed VIP keeps that object.
        if (known.spec.name !== spec.name) Object.assign(known.spec, { name: spec.name })
        return [spec.name, known]
      }),
    )
  }

  /** The time until which this node may serve VIPs, or 0. */
  #entitledUntil(nowMs: number): number {
    const lease = this.#lease
    return lease !== null && this.#ready && lease.term > this.#closedTerm && nowMs < lease.untilMs ? lease.untilMs : 0
  }

  /** Whether a valid lease covers this VIP. */
  #isEntitled({ spec }: Entry, nowMs: number): boolean {
    return this.#entitledUntil(nowMs) > 0 && this.#lease?.only?.has(spec.address) !== false
  }

  #opens(entry: Entry, nowMs: number): boolean {
    return (
      this.#isEntitled(entry, nowMs) &&
      entry.guarded &&
      this.#linkError(entry) === '' &&
      nowMs >= entry.retryAtMs &&
      (entry.mayClaim || entry.heldSinceMs !== undefined)
    )
  }

  #linkError({ spec }: Entry): Reason {
    return spec.announcer === 'kernel' ? (this.#linkErrors.get(spec.interface) ?? '') : ''
  }

  #nextDrain(entry: Entry, nowMs: number): Entry['drain'] {
    const { drain } = entry
    if (drain === undefined || nowMs >= drain.untilMs) return undefined
    if (!this.#hasDataPlane || entry.refusal !== '') return undefined
    // A live migration can drop the carrier. `Drains` ends such a drain if the link stays down.
    if (this.#linkError(entry) !== '' && drain.untilMs !== Infinity) return undefined
    if (this.#opens(entry, nowMs)) return drain.released ? undefined : drain
    return drain.released ? drain : { ...drain, released: true, untilMs: nowMs + drain.timeoutMs }
  }

  /** Advances every VIP. `wakeMs` is the first deadline of any of them. */
  #desired(nowMs: number): Omit<Desired, 'untilMs'> {
    const open: VipSpec[] = []
    const announce: VipSpec[] = []
    const drains: Desired['drains'][number][] = []
    const states: Desired['states'][number][] = []
    let wakeMs = Infinity
    for (const entry of this.#entries.values()) {
      if (this.#opens(entry, nowMs)) open.push(entry.spec)
      else {
        entry.heldSinceMs = undefined
        entry.blocked = ''
        if (!this.#isEntitled(entry, nowMs)) {
          entry.failure = ''
          entry.retryAtMs = -Infinity
          entry.schedule = undefined
        } else if (nowMs < entry.retryAtMs) wakeMs = Math.min(wakeMs, entry.retryAtMs)
      }
      if (entry.heldSinceMs !== undefined && entry.schedule !== undefined) {
        if (entry.schedule.takeDue(nowMs)) announce.push(entry.spec)
        wakeMs = Math.min(wakeMs, entry.schedule.dueMs)
      }
      this.#updateTenure(entry, nowMs)
      entry.drain = this.#nextDrain(entry, nowMs)
      if (entry.drain !== undefined) {
        drains.push({ spec: entry.spec, deadlineMs: entry.drain.released ? entry.drain.untilMs : undefined })
        wakeMs = Math.min(wakeMs, entry.drain.untilMs)
      }
      states.push(this.#state(entry, nowMs))
    }
    return { open, announce, drains, states, wakeMs }
  }

  #state(entry: Entry, nowMs: number): Desired['states'][number] {
    // A conflict is reported even without a lease, so that other nodes know of it before handing the VIP to this one.
    const conflict = entry.mayClaim || entry.heldSinceMs !== undefined ? '' : entry.conflict
    const obstacle = entry.refusal || (entry.guarded ? this.#linkError(entry) || conflict : '')
    if (obstacle !== '') return { spec: entry.spec, state: 'failed', error: obstacle, obstructed: true }
    const { state, error } = this.#attempt(entry, nowMs)
    return { spec: entry.spec, state, error, obstructed: false }
  }

  #attempt(entry: Entry, nowMs: number): { state: VipState; error: Reason } {
    if (!this.#isEntitled(entry, nowMs) || !entry.guarded) return { state: 'released', error: entry.conflict }
    if (entry.heldSinceMs !== undefined) return { state: 'held', error: entry.conflict }
    // The state stays `failed` during retries, so that it does not flap.
    const error = entry.failure || entry.blocked
    return error === '' ? { state: 'acquiring', error } : { state: 'failed', error }
  }
}

function newEntry(spec: VipSpec): Entry {
  return {
    spec,
    guarded: false,
    refusal: '',
    mayClaim: true,
    conflict: '',
    heldSinceMs: undefined,
    schedule: undefined,
    retryAtMs: -Infinity,
    failure: '',
    blocked: '',
    drain: undefined,
    plannedUntilMs: -Infinity,
    tenure: 'none',
    followsPause: false,
  }
}
