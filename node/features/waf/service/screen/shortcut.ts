/**
 * The recorded effect of consecutive chains that do not depend on the request: those that use only TX variables, and
 * those that the prefilter has ruled out. It replaces them for a request in which all of their inputs are the same.
 */
import { unknown, type Match, type State } from './state.ts'
import type { TxLog } from './tx.ts'
import type { Value } from './value.ts'

export interface Recording {
  readonly log: TxLog
  /** The chains that the prefilter has ruled out. */
  readonly missed: readonly number[]
  /** How many of the earlier matches are left. Undefined: a rule has cleared them. */
  readonly keptMatches: number | undefined
  readonly next: number
}

export class Shortcut {
  readonly #missed: readonly number[]
  readonly #removedRules: Readonly<State['removedRules']>
  readonly #removedTargets: Readonly<State['removedTargets']>
  readonly #readKeys: readonly string[]
  readonly #readValues: readonly (Value | undefined)[]
  readonly #writtenKeys: readonly string[]
  readonly #writtenValues: readonly (Value | undefined)[]
  readonly #clearsMatches: boolean
  readonly #matches: readonly Match[]
  readonly #lastMatch: Match | undefined
  readonly #next: number

  /** @param state after the chains have run */
  constructor({ log, missed, keptMatches, next }: Recording, state: State) {
    this.#missed = missed
    this.#removedRules = [...state.removedRules]
    this.#removedTargets = [...state.removedTargets]
    this.#readKeys = [...log.reads.keys()]
    this.#readValues = [...log.reads.values()]
    this.#writtenKeys = [...log.writes.keys()]
    this.#writtenValues = [...log.writes.values()]
    this.#clearsMatches = keptMatches === undefined
    this.#matches = state.matches.slice(keptMatches)
    this.#lastMatch = state.lastMatch
    this.#next = next
  }

  /** @param misses from the prefilter */
  appliesTo({ tx, removedRules, removedTargets }: State, misses: Uint8Array): boolean {
    // It would be correct, but would keep a longer one from being recorded.
    if (this.#next < misses.length && misses[this.#next] === 1) return false
    if (!isSameList(removedRules, this.#removedRules) || !isSameList(removedTargets, this.#removedTargets)) return false
    for (let i = 0; i < this.#missed.length; i++) if (misses[this.#missed[i]!] !== 1) return false
    for (let i = 0; i < this.#readKeys.length; i++)
      if (!isSameValue(tx.get(this.#readKeys[i]!), this.#readValues[i])) return false
    return true
  }

  /** @returns the index of the chain to run next */
  replay(state: State): number {
    for (let i = 0; i < this.#writtenKeys.length; i++) state.tx.set(this.#writtenKeys[i]!, this.#writtenValues[i])
    if (this.#clearsMatches) state.clearMatches()
    for (let i = 0; i < this.#matches.length; i++) state.matches.push(this.#matches[i]!)
    if (this.#matches.length > 0) state.lastMatch = this.#lastMatch
    return this.#next
  }
}

function isSameList(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, i) => item === b[i])
}

function isSameValue(a: Value | undefined, b: Value | undefined): boolean {
  return a === b || (a !== unknown && b !== unknown && a?.text === b?.text)
}
