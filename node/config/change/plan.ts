/** Summarizes the changes between two documents for the person who approves them. Pure. */
import { nameOf } from './addition.ts'
import { unifiedDiff } from './diff.ts'
import type { AnyDocument, ConfigurationDocument } from '../schema/document.ts'
import { withoutDefaults } from '../validate.ts'
import { isFields } from '../values/fields.ts'
import { canonicalText } from '../schema/canonical.ts'
import { withoutMarks } from '../operational/states.ts'

export interface Plan {
  /**
   * Each named object counts as one, be it a pool or an authentication provider. The other settings of a section
   * count as one together, but each of them that is removed counts as a removal.
   */
  readonly add: number
  readonly change: number
  readonly remove: number
  /** Unified diff of the two documents as YAML without defaults; empty when they are equal. */
  readonly unified: string
}

/** The lists of the document whose entries are objects of their own, known by their names. */
export const objectLists = ['vips', 'pools', 'listeners', 'accessLists', 'maps', 'sites'] as const

/** Both are complete documents. */
export function planOf(from: ConfigurationDocument, to: ConfigurationDocument, fromName: string, toName: string): Plan {
  const [before, after] = [withoutMarks(from), withoutMarks(to)]
  const [old, now] = [objectsOf(withoutShared(before, after)), objectsOf(withoutShared(after, before))]
  let [add, change, remove] = [0, 0, 0]
  for (const [key, text] of now) {
    const was = old.get(key)
    if (was === undefined) add++
    else if (was !== text) change++
  }
  for (const key of old.keys()) if (!now.has(key)) remove++
  const [oldSections, sections] = [settingsOf(before), settingsOf(after)]
  for (const [key, settings] of sections) {
    const was = oldSections.get(key)
    if (was === undefined) add += Number(settings.size > 0 || !hasEntries(now, key))
    else if ([...settings].some(([path, text]) => was.get(path) !== text)) change++
  }
  for (const [key, was] of oldSections) {
    const lost = [...was.keys()].filter((path) => sections.get(key)?.has(path) !== true).length
    remove += lost || Number(!sections.has(key) && !hasEntries(old, key))
  }
  // The order of objects is a part of the document, too.
  if (add + change + remove === 0 && canonicalText(before) !== canonicalText(after)) change++
  return { add, change, remove, unified: unifiedDiff(before, after, fromName, toName) }
}

/** The document without the very objects that `other` has too. */
export function withoutShared(document: ConfigurationDocument, other: ConfigurationDocument): ConfigurationDocument {
  const lists = objectLists.map((list) => {
    const shared = new Set<object>(other[list])
    return [list, (document[list] ?? []).filter((part) => !shared.has(part))]
  })
  return { ...document, ...(Object.fromEntries(lists) as object) }
}

/** `2 to add, 1 to change, 0 to remove` */
export function planWords({ add, change, remove }: Omit<Plan, 'unified'>): string {
  return `${add} to add, ${change} to change, ${remove} to remove`
}

/** The entries of all lists that have names, as JSON, by a path such as `authProviders/basic/staff`. */
export function objectsOf(document: AnyDocument): ReadonlyMap<string, string> {
  const objects = new Map<string, string>()
  for (const [path, value] of leavesOf(document, '')) {
    if (isNamedList(value)) for (const item of value) objects.set(`${path}/${nameOf(item)}`, JSON.stringify(item))
  }
  return objects
}

function hasEntries(objects: ReadonlyMap<string, string>, section: string): boolean {
  return [...objects.keys()].some((path) => path.startsWith(`${section}/`))
}

/** By section and path, as JSON: the settings outside named objects that differ from their defaults. */
function settingsOf(document: ConfigurationDocument): ReadonlyMap<string, ReadonlyMap<string, string>> {
  const rest = { ...document, ...Object.fromEntries(objectLists.map((list) => [list, []])) }
  const stated = new Map(Object.entries(withoutDefaults(rest)))
  const sections = new Map<string, ReadonlyMap<string, string>>()
  for (const [key, value] of Object.entries(document)) {
    if (value === undefined || isNamedList(value)) continue
    const leaves = [...leavesOf(stated.get(key), key)].filter(([, leaf]) => !isNamedList(leaf))
    sections.set(key, new Map(leaves.map(([path, leaf]) => [path, JSON.stringify(leaf)])))
  }
  return sections
}

/** The scalars and lists of a value, with their paths. */
function* leavesOf(value: unknown, path: string): Generator<readonly [string, unknown]> {
  if (isFields(value)) {
    for (const [key, inner] of Object.entries(value)) yield* leavesOf(inner, path === '' ? key : `${path}/${key}`)
  } else if (value !== undefined) yield [path, value]
}

function isNamedList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.every((item) => nameOf(item) !== undefined)
}
