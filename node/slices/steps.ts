/** Long computations that can be interrupted. `slices.ts` runs them without blocking the event loop. Pure. */

/** A computation that yields wherever it may be interrupted. */
export type Steps<Result = void> = Generator<void, Result, void>

/** Runs all steps without interruption. */
export function atOnce<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}
