/** Logs changes of health, and summarizes them when thousands of members change at once. */
import type { MemberHealth } from '../../observe/counters.ts'

export type HealthLog = (level: 'info' | 'warn' | 'error', message: string, fields?: Record<string, unknown>) => void

/** Lines per window and health, so that members coming up cannot hide one that goes down. */
const maxLines = 1000
const windowMs = 10_000

type State = MemberHealth | 'slow' | 'down (standby)'

const levelOf = (health: State): 'info' | 'warn' => (health === 'down' || health === 'slow' ? 'warn' : 'info')

export class ChangeLog {
  readonly #log: HealthLog | undefined
  readonly #counts = new Map<State, number>()
  #timer: NodeJS.Timeout | undefined

  constructor(log: HealthLog | undefined) {
    this.#log = log
  }

  add(health: State, fields: Readonly<Record<'pool' | 'member' | 'before' | 'detail', string>>): void {
    if (this.#counts.size === 0) this.#timer = setTimeout(() => this.flush(), windowMs).unref()
    const count = (this.#counts.get(health) ?? 0) + 1
    this.#counts.set(health, count)
    if (count <= maxLines) this.#log?.(levelOf(health), `member ${fields.pool}/${fields.member} is ${health}`, fields)
  }

  /** Ends the window, and logs how many lines were left out. */
  flush(): void {
    clearTimeout(this.#timer)
    for (const [health, count] of this.#counts)
      if (count > maxLines) this.#log?.(levelOf(health), `${count - maxLines} more members changed to ${health}`)
    this.#counts.clear()
  }
}
