/** Chooses the names that cookies and session entries have for pools and members. Pure. */

/**
 * Gives each item a name of its own, the inherited one if possible. Otherwise its own, with a number if that is taken.
 * @param reserved names that an item can only inherit
 * @returns those that differ from the item's
 */
export function distinctNames(
  items: readonly { readonly name: string }[],
  inheritedBy: (name: string) => string | undefined,
  reserved: ReadonlySet<string> = new Set(),
): [name: string, persistenceName: string][] {
  const assigned = new Map<string, string>()
  const taken = new Set<string>()
  const claim = (name: string, wanted: string | undefined): void => {
    if (wanted === undefined || assigned.has(name) || taken.has(wanted)) return
    assigned.set(name, wanted)
    taken.add(wanted)
  }
  const claimNew = (name: string, wanted: string): void => claim(name, reserved.has(wanted) ? undefined : wanted)
  for (const { name } of items) if (inheritedBy(name) === name) claim(name, name)
  for (const { name } of items) claim(name, inheritedBy(name))
  for (const { name } of items) claimNew(name, name)
  for (const { name } of items)
    for (let number = 2; !assigned.has(name); number++) claimNew(name, `${name.slice(0, 56)}-${number}`)
  return [...assigned].filter(([name, persistenceName]) => name !== persistenceName)
}
