/** Runs the chains of a phase in order, except those that the prefilter or a shortcut settles. */
import type { Chain } from './chain.ts'
import { Prefilter } from './prefilter.ts'
import { Shortcut } from './shortcut.ts'
import type { Context, State } from './state.ts'
import { TxLog } from './tx.ts'

/** That start at one chain. */
const maxShortcuts = 8
/** Beyond `maxShortcuts`, only one run in so many is recorded, because its inputs may never repeat. */
const recordingInterval = 31

export class PhaseRunner {
  readonly #chains: readonly Chain[]
  readonly #prefilter: Prefilter
  /** By the index of their first chain, newest first. */
  readonly #shortcuts: (Shortcut[] | undefined)[]
  #overflows = 0

  constructor(chains: readonly Chain[], context: Context) {
    this.#chains = chains
    this.#prefilter = new Prefilter(chains.length, context)
    this.#shortcuts = chains.map(() => undefined)
  }

  /** @throws Undecided */
  run(state: State): void {
    const misses = this.#prefilter.missesOf(state)
    for (let index = 0; index < this.#chains.length;)
      index = this.#dependsOnRequest(index, misses) ? this.#runChain(index, state) : this.#skip(index, state, misses)
  }

  #dependsOnRequest(index: number, misses: Uint8Array): boolean {
    return misses[index] === 0 && !this.#chains[index]!.hasUsedOnlyTx
  }

  /** This and the following return the index of the chain to run next. */
  #runChain(index: number, state: State): number {
    const chain = this.#chains[index]!
    state.rule = chain.id
    this.#prefilter.include(chain, index)
    return chain.run(state)
  }

  #skip(start: number, state: State, misses: Uint8Array): number {
    const shortcuts = (this.#shortcuts[start] ??= [])
    for (const shortcut of shortcuts) if (shortcut.appliesTo(state, misses)) return shortcut.replay(state)
    return this.#record(start, state, misses, shortcuts)
  }

  #record(start: number, state: State, misses: Uint8Array, shortcuts: Shortcut[]): number {
    const { tx, clearCount } = state
    const matchCount = state.matches.length
    const missed: number[] = []
    if (shortcuts.length < maxShortcuts || ++this.#overflows % recordingInterval === 0) tx.log = new TxLog()
    let next = start
    while (next < this.#chains.length && !this.#dependsOnRequest(next, misses)) {
      const chain = this.#chains[next]!
      if (misses[next] === 1) {
        chain.miss(state)
        missed.push(next++)
      } else {
        next = this.#runChain(next, state)
        if (!chain.hasUsedOnlyTx) tx.log = undefined
      }
    }
    if (tx.log === undefined) return next
    const keptMatches = state.clearCount === clearCount ? matchCount : undefined
    if (shortcuts.unshift(new Shortcut({ log: tx.log, missed, keptMatches, next }, state)) > maxShortcuts)
      shortcuts.pop()
    tx.log = undefined
    return next
  }
}
