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

  clear(): void {
    this.#pools.clear()
  }

  /** Returns whether anything was deleted. */
  deleteIf(test: (value: Value) => boolean): boolean {
    let hasDeleted = false
    for (const [pool, members] of this.#pools) {
      for (const [member, value] of members) if (test(value)) hasDeleted = members.delete(member)
      if (members.size === 0) this.#pools.delete(pool)
    }
    return hasDeleted
  }
}
