/** Counts each member's open flows. The program cannot, because flows end by timeout. Pure. */
import type { DirectProgram } from './program/types.ts'

/** At 100 turns a second, a pass over the default table takes 2.6 seconds. */
const entriesPerTurn = 8192
/** A step of a full table costs more than one of an empty table, so a turn also ends after this many flows. */
const flowsPerTurn = 512
const entriesPerStep = 1024

export class Census {
  readonly #table: Pick<DirectProgram, 'scanFlows'>
  #counts = new Map<number, number>()
  #counting = new Map<number, number>()
  #cursor = 0

  constructor(table: Pick<DirectProgram, 'scanFlows'>) {
    this.#table = table
  }

  /** As of the last complete pass. */
  flowsOf(slot: number): number {
    return this.#counts.get(slot) ?? 0
  }

  turn(): void {
    for (let entries = 0, found = 0; entries < entriesPerTurn && found < flowsPerTurn; entries += entriesPerStep) {
      const { flows, next } = this.#table.scanFlows(this.#cursor, entriesPerStep)
      for (const { slot } of flows) this.#counting.set(slot, (this.#counting.get(slot) ?? 0) + 1)
      found += flows.length
      this.#cursor = next
      if (next !== 0) continue
      this.#counts = this.#counting
      this.#counting = new Map()
      return
    }
  }
}
