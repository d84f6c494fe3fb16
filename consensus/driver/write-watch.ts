/** Detects a write of the log that the disk holds up. Neither a pause of the process nor a wait for a CPU is a stall. */
import type { Timer, World } from '../contract/environment.ts'

/** A single check could find a write that has only just got a CPU, or whose completion waits in the event queue. */
const checksPerLimit: number = 4

/**
 * Calls `onStall` each time the write has been blocked for `limitMs`. A late check counts as one interval.
 * @returns a function that ends the watch
 */
export function watchWrite({ clock, diskWaitsForCpu }: World, limitMs: number, onStall: () => void): () => void {
  const intervalMs = limitMs / checksPerLimit
  let blockedChecks = 0
  const check = (): void => {
    timer = clock.after(intervalMs, check)
    // Once the write has stalled, other work in the thread pool must not hide that.
    if (blockedChecks < checksPerLimit && diskWaitsForCpu?.() === true) return
    if (++blockedChecks % checksPerLimit === 0) onStall()
  }
  let timer: Timer = clock.after(intervalMs, check)
  return () => clock.cancel(timer)
}
