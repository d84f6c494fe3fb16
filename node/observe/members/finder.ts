/**
 * Finds members in a list by name. Reports, health checks and the document mostly list members in the same order, so the
 * item after the last one found is tried first, and an index is built only when that fails. Pure.
 */
import { MemberMap } from './map.ts'

export class MemberFinder<Item extends { readonly pool: string; readonly member: string }> {
  readonly #items: readonly Item[]
  #next = 0
  #positions: MemberMap<number> | undefined

  constructor(items: readonly Item[]) {
    this.#items = items
  }

  find(pool: string, member: string): Item | undefined {
    const next = this.#items[this.#next]
    const position = next?.member === member && next.pool === pool ? this.#next : this.#index().get(pool, member)
    if (position === undefined) return undefined
    this.#next = position + 1
    return this.#items[position]
  }

  #index(): MemberMap<number> {
    if (this.#positions !== undefined) return this.#positions
    const positions = new MemberMap<number>()
    this.#items.forEach(({ pool, member }, position) => positions.set(pool, member, position))
    this.#positions = positions
    return positions
  }
}
