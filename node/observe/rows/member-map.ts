/** A map by pool and member name. It builds no combined key, which would cost several times the lookup. Pure. */
export class MemberMap<Value> {
  readonly #pools = new Map<string, Map<string, Value>>()
  /** The pool of the last call, because callers go through a pool's members in turn. */
  #lastPool: string | undefined
  #lastMembers: Map<string, Value> | undefined

  #membersOf(pool: string): Map<string, Value> | undefined {
    if (pool === this.#lastPool) return this.#lastMembers
    this.#lastPool = pool
    return (this.#lastMembers = this.#pools.get(pool))
  }

  get(pool: string, member: string): Value | undefined {
    return this.#pools.size === 0 ? undefined : this.#membersOf(pool)?.get(member)
  }

  set(pool: string, member: string, value: Value): void {
    let members = this.#membersOf(pool)
    if (members === undefined) this.#pools.set(pool, (members = this.#lastMembers = new Map()))
    members.set(member, value)
  }

  delete(pool: string, member: string): void {
    const members = this.#membersOf(pool)
    if (members?.delete(member) !== true || members.size > 0) return
    this.#pools.delete(pool)
    this.#lastMembers = undefined
  }

  namesIn(pool: string): Iterable<string> {
    return this.#pools.get(pool)?.keys() ?? []
  }

  pools(): Iterable<string> {
    return this.#pools.keys()
  }
}
