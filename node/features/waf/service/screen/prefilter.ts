/**
 * Finds the chains of a phase whose first rule matches no value of a request, so that they need not run. It goes by
 * variable, not by rule: an absent header, or a value that is known to match nothing, settles all of its rules at once.
 */
import type { Chain } from './chain.ts'
import type { Context, State } from './state.ts'
import { Undecided } from './undecided.ts'
import type { ValueTest } from './value-test.ts'
import type { Value } from './value.ts'
import type { Reader } from './variables.ts'

/** A longer value is tested only by the rules that its request reaches. */
const maxValueLength = 1024

/** The tests of one variable. */
interface Group {
  readonly slot: number
  readonly read: Reader
  readonly tests: ValueTest[]
  /** The index of each test's chain. */
  readonly chains: number[]
  /** Under it, a value remembers that it matches none of `tests`. It changes when they do. */
  testId: number | undefined
}

export class Prefilter {
  readonly #context: Context
  readonly #groups: Group[] = []
  /** These three have a flag for each chain. */
  readonly #seen: Uint8Array
  readonly #covered: Uint8Array
  readonly #misses: Uint8Array

  constructor(chains: number, context: Context) {
    this.#context = context
    this.#seen = new Uint8Array(chains)
    this.#covered = new Uint8Array(chains)
    this.#misses = new Uint8Array(chains)
  }

  /** Call it for each chain that a request reaches. Those that all requests jump over then cost nothing. */
  include(chain: Chain, index: number): void {
    if (this.#seen[index] === 1) return
    this.#seen[index] = 1
    const condition = chain.requestTest()
    if (condition === undefined) return
    for (const { slot, read } of condition.targets) {
      let group = this.#groups.find((one) => one.slot === slot)
      if (group === undefined) this.#groups.push((group = { slot, read, tests: [], chains: [], testId: undefined }))
      group.tests.push(condition.test)
      group.chains.push(index)
      group.testId = undefined
    }
    this.#covered[index] = 1
  }

  /** @returns 1 for each chain whose first rule cannot match; valid until the next call */
  missesOf(state: State): Uint8Array {
    this.#misses.set(this.#covered)
    for (const group of this.#groups) {
      try {
        const { values } = (state.reads[group.slot] ??= group.read(state))
        for (let i = 0; i < values.length; i++) this.#test(group, values[i]!, state)
      } catch (error) {
        if (!(error instanceof Undecided)) throw error
        this.#leaveToChains(group)
      }
    }
    return this.#misses
  }

  #test(group: Group, value: Value, state: State): void {
    const id = (group.testId ??= this.#context.nextTestId())
    if (value.isKnownMiss(id)) return
    if (value.text.length > maxValueLength) return this.#leaveToChains(group)
    const { tests, chains } = group
    const misses = this.#misses
    let missesAll = true
    for (let i = 0; i < tests.length; i++) {
      if (misses[chains[i]!] === 1 && tests[i]!.run(value, state) === false) continue
      misses[chains[i]!] = 0
      missesAll = false
    }
    if (missesAll) value.rememberMiss(id)
  }

  #leaveToChains({ chains }: Group): void {
    for (const index of chains) this.#misses[index] = 0
  }
}
