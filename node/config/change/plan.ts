/** Summarizes the changes between two documents for the person who approves them. Pure. */
import { unifiedDiff } from './diff.ts'
import type { ConfigurationDocument } from '../schema/document.ts'

export interface Plan {
  /** Each VIP, pool, listener, access list, map and site counts as one object, as does every other section. */
  readonly add: number
  readonly change: number
  readonly remove: number
  /** Unified diff of the two documents as YAML without defaults; empty when they are equal. */
  readonly unified: string
}

/** The lists of the document whose entries are objects of their own, known by their names. */
export const objectLists = ['vips', 'pools', 'listeners', 'accessLists', 'maps', 'sites'] as const

/** Both are complete documents. */
export function planOf(
  before: ConfigurationDocument,
  after: ConfigurationDocument,
  fromName: string,
  toName: string,
): Plan {
  const [old, now] = [objectsOf(before), objectsOf(after)]
  let [add, change, remove] = [0, 0, 0]
  for (const [key, text] of now) {
    const was = old.get(key)
    if (was === undefined) add++
    else if (was !== text) change++
  }
  for (const key of old.keys()) if (!now.has(key)) remove++
  // The order of objects is a part of the document, too.
  if (add + change + remove === 0 && JSON.stringify(before) !== JSON.stringify(after)) change++
  return { add, change, remove, unified: unifiedDiff(before, after, fromName, toName) }
}

/** `2 to add, 1 to change, 0 to remove` */
export function planWords({ add, change, remove }: Omit<Plan, 'unified'>): string {
  return `${add} to add, ${change} to change, ${remove} to remove`
}

/** By list and name, or by section, as JSON. */
function objectsOf(document: ConfigurationDocument): ReadonlyMap<string, string> {
  const objects = new Map<string, string>()
  for (const [key, value] of Object.entries(document)) {
    if (objectLists.some((list) => list === key)) {
      for (const item of value as readonly { readonly name: string }[])
        objects.set(`${key}/${item.name}`, JSON.stringify(item))
    } else if (value !== undefined) objects.set(key, JSON.stringify(value))
  }
  return objects
}
