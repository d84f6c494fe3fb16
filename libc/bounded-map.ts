/** A map that drops its oldest entry when it grows beyond its limit. Pure. */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #limit: number

  constructor(limit: number) {
    super()
    this.#limit = limit
  }

  /** A key that is already present keeps its age, as in a `Map`. */
  override set(key: Key, value: Value): this {
    super.set(key, value)
    if (this.size > this.#limit) this.delete(this.keys().next().value!)
    return this
  }

  /** As `set`, but the entry becomes the newest. */
  setNewest(key: Key, value: Value): void {
    this.delete(key)
    this.set(key, value)
  }
}
