/** A map by pool and member name. It builds no combined key, which would cost several times the lookup. Pure. */
export class MemberMap<Value> {
  readonly #pools = new Map<string, Map<string, Value>>()

  get(pool: string, member: string): Value | undefined {
    return this.#pools.get(pool)?.get(member)
  }

  set(pool: string, member: string, value: Value): void {
    const members = this.#pools.get(pool)
    if (members === undefined) this.#pools.set(pool, new Map([[member, value]]))
    else members.set(member, value)
  }

  delete(pool: string, member: string): void {
    const members = this.#pools.get(pool)
    if (members?.delete(member) === true && members.size === 0) this.#pools.delete(pool)
  }

  namesIn(pool: string): Iterable<string> {
    return this.#pools.get(pool)?.keys() ?? []
  }

  pools(): Iterable<string> {
    return this.#pools.keys()
  }
}
