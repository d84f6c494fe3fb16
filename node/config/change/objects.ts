/**
 * The objects of a document, which are the units of conflicts and of ownership. An object is a section (`failover`), a
 * named entry of a list (`pools/web`, `acme/certificates/shop`), a route or a member (`pools/web/members/a`). The state
 * machine uses these paths, so a change to them needs a command level. Pure.
 */
import { isNamedList, sameValue } from '../values/compare.ts'
import { isFields, type Fields } from '../values/fields.ts'

/** Bounds a list of paths and prefixes that selects objects. */
export const selectionLimits = { patterns: 100, patternLength: 300 } as const

export interface ObjectChange {
  readonly path: string
  /** Undefined: the object is added. */
  readonly before: unknown
  /** Undefined: the object is removed. */
  readonly after: unknown
}

/** The objects that differ, parents first. A parent differs only in its own fields, or in the order of its entries. */
export function changedObjects(before: object, after: object): ObjectChange[] {
  const changes: ObjectChange[] = []
  for (const [key, old, next] of differingFields(before, after)) {
    if (key === 'operationalState') continue
    if (isList(old) && isList(next)) visitList(key, old, next, changes)
    else visit({ path: key, before: old, after: next }, () => true, changes)
  }
  return changes
}

export const objectPaths = (document: object): string[] => changedObjects({}, document).map(({ path }) => path)

type List = readonly (Fields & { readonly name: string })[] | undefined

const isList = (value: unknown): value is List => value === undefined || isNamedList(value)
const childLists: ReadonlyMap<string, string> = new Map([
  ['pools', 'members'],
  ['listeners', 'routes'],
])

function differingFields(before: unknown, after: unknown): (readonly [string, unknown, unknown])[] {
  const [old, next] = [isFields(before) ? before : {}, isFields(after) ? after : {}]
  return Object.keys({ ...old, ...next })
    .filter((key) => !sameValue(old[key], next[key]))
    .map((key) => [key, old[key], next[key]])
}

function visit(change: ObjectChange, holdsObjects: (key: string) => boolean, changes: ObjectChange[]): void {
  const { path, before, after } = change
  const lists: (readonly [string, List, List])[] = []
  let differs = !isFields(before) || !isFields(after)
  for (const [key, old, next] of differingFields(before, after)) {
    if (holdsObjects(key) && isList(old) && isList(next)) lists.push([key, old, next])
    else differs = true
  }
  if (differs || lists.some(([, old, next]) => isReordered(old, next))) changes.push(change)
  for (const [key, old, next] of lists) visitList(`${path}/${key}`, old, next, changes)
}

function visitList(list: string, old: List, next: List, changes: ObjectChange[]): void {
  const [was, now] = [byName(old), byName(next)]
  const children = childLists.get(list)
  for (const name of new Set([...was.keys(), ...now.keys()])) {
    const [before, after] = [was.get(name), now.get(name)]
    if (sameValue(before, after)) continue
    const change = { path: `${list}/${name}`, before, after }
    if (children === undefined) changes.push(change)
    else visit(change, (key) => key === children, changes)
  }
}

const byName = (list: List = []): Map<string, Fields> => new Map(list.map((one) => [one.name, one]))

function isReordered(old: List, next: List): boolean {
  const [was, now] = [byName(old), byName(next)]
  return !sameValue(
    [...was.keys()].filter((name) => now.has(name)),
    [...now.keys()].filter((name) => was.has(name)),
  )
}

/** Translates a JSON pointer into one for another document. An object that `to` lacks is named instead of numbered. */
export function pointerIn(to: unknown, from: unknown, pointer: string): string {
  return pointer.replaceAll(/(?<=\/)[^/]+/g, (step) => {
    const isEntry = Array.isArray(from)
    from = (from as Fields | undefined)?.[step]
    const name = isEntry && isFields(from) ? from['name'] : undefined
    if (typeof name === 'string' && (to as List)?.[Number(step)]?.name !== name) {
      const index = (to as List)?.findIndex((one) => one.name === name) ?? -1
      step = index < 0 ? name : String(index)
    }
    to = (to as Fields | undefined)?.[step]
    return step
  })
}
