/**
 * A pool's circuit breaker. Consecutive failures open it, and requests then fail at once. After a pause it admits some
 * trials (half-open), which must all succeed to close it. Its state is four shared-memory cells that workers change
 * atomically; only the main thread knows the time. Pure: cells and time are arguments.
 */

/** Cells of a circuit, in this order. */
export const circuitCells = 4
const cell = { state: 0, failures: 1, trialsLeft: 2, trialsSucceeded: 3 } as const
const state = { closed: 0, open: 1, halfOpen: 2 } as const

export type CircuitState = 'closed' | 'open' | 'half-open'
const names: readonly CircuitState[] = ['closed', 'open', 'half-open']

export interface CircuitLimits {
  /** Consecutive failures that open the circuit. */
  readonly failures: number
  /** How long the circuit stays open. */
  readonly openMs: number
  /** Trial requests that a half-open circuit admits. */
  readonly trials: number
}

/** Closes the circuit and resets its counters. */
export function resetCircuit(cells: Int32Array, at: number): void {
  for (let i = 0; i < circuitCells; i++) Atomics.store(cells, at + i, 0)
}

export function circuitState(cells: Int32Array, at: number): CircuitState {
  return names[Atomics.load(cells, at + cell.state)] ?? 'closed'
}

/** One circuit as a worker sees it. */
export class Circuit {
  readonly #cells: Int32Array
  readonly #at: number
  readonly #limits: CircuitLimits

  /** @param at index of its first cell */
  constructor(cells: Int32Array, at: number, limits: CircuitLimits) {
    this.#cells = cells
    this.#at = at
    this.#limits = limits
  }

  /** Whether a request may go to the pool. If so, `succeeded`, `failed` or `returnTrial` normally follows. */
  admits(): boolean {
    switch (Atomics.load(this.#cells, this.#at + cell.state)) {
      case state.closed:
        return true
      case state.halfOpen:
        return (
          Atomics.load(this.#cells, this.#at + cell.trialsLeft) > 0 &&
          Atomics.sub(this.#cells, this.#at + cell.trialsLeft, 1) > 0
        )
      default:
        return false
    }
  }

  get isHalfOpen(): boolean {
    return Atomics.load(this.#cells, this.#at + cell.state) === state.halfOpen
  }

  /** A trial has ended without a verdict, so another request may take its place. */
  returnTrial(): void {
    if (this.isHalfOpen && Atomics.load(this.#cells, this.#at + cell.trialsLeft) < this.#limits.trials)
      Atomics.add(this.#cells, this.#at + cell.trialsLeft, 1)
  }

  /** Costs one or two reads on a healthy pool. Late results from before the circuit opened also count as trials. */
  succeeded(): void {
    const now = Atomics.load(this.#cells, this.#at + cell.state)
    if (now === state.closed) {
      if (Atomics.load(this.#cells, this.#at + cell.failures) !== 0)
        Atomics.store(this.#cells, this.#at + cell.failures, 0)
      return
    }
    if (
      now !== state.halfOpen ||
      Atomics.add(this.#cells, this.#at + cell.trialsSucceeded, 1) + 1 < this.#limits.trials
    )
      return
    Atomics.store(this.#cells, this.#at + cell.failures, 0)
    Atomics.compareExchange(this.#cells, this.#at + cell.state, state.halfOpen, state.closed)
  }

  failed(): void {
    const now = Atomics.load(this.#cells, this.#at + cell.state)
    if (now === state.halfOpen) Atomics.compareExchange(this.#cells, this.#at + cell.state, state.halfOpen, state.open)
    else if (
      now === state.closed &&
      Atomics.add(this.#cells, this.#at + cell.failures, 1) + 1 >= this.#limits.failures
    ) {
      Atomics.compareExchange(this.#cells, this.#at + cell.state, state.closed, state.open)
    }
  }
}

/** The main thread's record of a circuit between two polls. */
export interface CircuitWatch {
  readonly state: CircuitState
  /** When this state was first observed, in monotonic milliseconds. */
  readonly sinceMs: number
}

/** Advances a circuit whose time has come. The pause exceeds `openMs` by at most the interval between calls. */
export function watchCircuit(
  cells: Int32Array,
  at: number,
  limits: CircuitLimits,
  before: CircuitWatch | undefined,
  nowMs: number,
): CircuitWatch {
  const now = circuitState(cells, at)
  // A circuit that reopened since the last poll was recorded as half-open, so its open period starts now.
  const sinceMs = before?.state === now ? before.sinceMs : nowMs
  if (now === 'closed' || nowMs - sinceMs < limits.openMs) return { state: now, sinceMs }
  // The open period is over, or half-open for as long without a verdict (too few requests came): restart trials.
  Atomics.store(cells, at + cell.trialsSucceeded, 0)
  Atomics.store(cells, at + cell.trialsLeft, limits.trials)
  Atomics.compareExchange(cells, at + cell.state, state.open, state.halfOpen)
  return { state: circuitState(cells, at), sinceMs: nowMs }
}
