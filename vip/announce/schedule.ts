/** When a held VIP is announced: at growing intervals, which can start again. Pure: times are arguments. */

/** The pause after each announcement. The last one repeats. */
const intervalsMs: readonly number[] = [100, 400, 1500, 2000, 4000, 8000, 16_000, 32_000, 60_000]
/** A restart this soon after another one means that something flaps. */
const flappingWithinMs: number = 60_000
/** The shortest interval that such a restart returns to. */
const flappingIntervalMs: number = 2000

export class AnnouncementSchedule {
  dueMs: number
  #step: number = 0
  #announcedMs: number = -Infinity
  #restartedMs: number = -Infinity

  constructor(nowMs: number) {
    this.dueMs = nowMs
  }

  /** Whether an announcement is due, which then counts as sent. Missed announcements are skipped. */
  takeDue(nowMs: number): boolean {
    if (nowMs < this.dueMs) return false
    this.#announcedMs = nowMs
    while (this.dueMs <= nowMs) this.dueMs += intervalsMs[this.#step++] ?? intervalsMs.at(-1)!
    return true
  }

  /** Starts the intervals again. A repeated restart may be delayed, but is never dropped: it may be the last one. */
  restart(nowMs: number): void {
    const isFlapping = nowMs - this.#restartedMs < flappingWithinMs
    this.#restartedMs = nowMs
    this.#step = isFlapping ? Math.min(this.#step, intervalsMs.indexOf(flappingIntervalMs)) : 0
    this.dueMs = isFlapping ? Math.max(nowMs, Math.min(this.dueMs, this.#announcedMs + flappingIntervalMs)) : nowMs
  }
}
