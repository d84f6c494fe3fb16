/** The overview of a large cluster comes in pieces. Pure. */

/** What changed in its place among what did not; both are of one revision. */
export function withChanges<T extends { readonly name: string }>(
  before: readonly T[],
  changed: readonly T[],
): readonly T[] {
  const news = new Map(changed.map((item) => [item.name, item]))
  return before.map((item) => news.get(item.name) ?? item)
}
