/** The state of each VIP as users see it. Logs the changes. */
import { textOf } from '../messages/message.ts'
import type { Reason } from '../messages/reason.ts'
import type { Desired, VipLog, VipState } from './kernel/types.ts'

/** If more VIPs than this enter one state together, the rest share a log line. */
const maxLogged = 16

interface ReportedState {
  state: VipState
  error: Reason
  obstructed: boolean
  sinceEpochMs: number
  wasHeld?: boolean
  announcements: number
}

export class ReportedStates {
  readonly #log: VipLog
  #byName = new Map<string, ReportedState>()
  #states: Desired['states'] = []
  /** Increases with every change. */
  version = 0

  constructor(log: VipLog) {
    this.#log = log
  }

  of(name: string): ReportedState {
    return (
      this.#byName.get(name) ?? {
        state: 'released',
        error: '',
        obstructed: false,
        sinceEpochMs: Date.now(),
        announcements: 0,
      }
    )
  }

  announced(name: string): void {
    this.of(name).announcements++
    this.version++
  }

  /** Returns whether the state or error of a VIP has changed, or a VIP was removed. */
  update(states: Desired['states']): boolean {
    if (states === this.#states) return false
    const hasShrunk = states.length < this.#states.length
    this.#states = states
    this.version++
    const byName = new Map<string, ReportedState>()
    const changed = states.filter(({ spec, state, error, obstructed }) => {
      const shown = this.of(spec.name)
      byName.set(spec.name, shown)
      shown.obstructed = obstructed
      if (shown.state === state && textOf(shown.error) === textOf(error)) return false
      if (shown.state !== state) {
        shown.sinceEpochMs = Date.now()
        shown.wasHeld = shown.state === 'held'
      }
      shown.state = state
      shown.error = error
      return true
    })
    this.#byName = byName
    for (const alike of Map.groupBy(changed, ({ state, error }) => (error === '' ? state : `${state}!`)).values())
      this.#logChanges(alike)
    return changed.length > 0 || hasShrunk
  }

  #logChanges(alike: Desired['states']): void {
    const { state, error: firstError } = alike[0]!
    const level = state === 'failed' ? 'error' : firstError === '' ? 'info' : 'warn'
    for (const { spec, error } of alike.slice(0, maxLogged))
      this.#log(level, `VIP ${spec.name} (${spec.address}): ${state}${error === '' ? '' : `: ${textOf(error)}`}`)
    if (alike.length > maxLogged) this.#log(level, `${alike.length - maxLogged} more VIPs: ${state}`)
  }
}
