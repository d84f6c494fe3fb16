/** Runs long computations on the main thread in slices, so that timers and sockets are served in between. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Steps } from './steps.ts'

const sliceMs = 10

/** Runs the steps, and lets the event loop turn every 10 ms. The first slice runs before this function returns. */
export async function inSlices<Result>(steps: Steps<Result>): Promise<Result> {
  let untilMs = performance.now() + sliceMs
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
    if (performance.now() < untilMs) continue
    await nextTurn()
    untilMs = performance.now() + sliceMs
  }
}

let lastTurn: Promise<unknown> = Promise.resolve()

/** Runs slow jobs one at a time, and yields between them so that heartbeats reach the heart. */
export function inTurn<T>(work: () => T | Promise<T>): Promise<T> {
  const result = lastTurn.then(() => nextTurn()).then(work)
  lastTurn = result.catch(() => undefined)
  return result
}
