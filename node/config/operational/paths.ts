/** Reads and replaces one value of a document, by its position or by its name. Pure. */
import { without, type Fields } from '../values/fields.ts'
import { pathKey, type PathSelector } from '../values/site-path.ts'

/** Keys and list indexes, from the root of a document. */
export type Path = readonly (string | number)[]

export const valueAt = (root: unknown, path: Path): unknown =>
  path.reduce((value, step) => (value as Fields | undefined)?.[step], root)

export const listAt = (root: unknown, path: Path): readonly Fields[] => (valueAt(root, path) ?? []) as Fields[]

/** What identifies an entry in its list. */
export const keyOf = (entry: Fields): string =>
  String(entry['name'] ?? entry['address'] ?? pathKey(entry as Fields & PathSelector))

/** Such as `pools/shop/members/web1`. */
export function nameAt(root: unknown, path: Path): string {
  const escaped = (key: string): string => key.replaceAll(/[%/]/g, encodeURIComponent)
  return path
    .map((step, at) =>
      typeof step === 'string' ? step : escaped(keyOf(valueAt(root, path.slice(0, at + 1)) as Fields)),
    )
    .join('/')
}

/** The reverse of `nameAt`. Undefined if the document has no such object. */
export function pathOf(root: unknown, name: string): Path | undefined {
  const path: Path[number][] = []
  let value = root
  for (const part of name.split('/')) {
    const key = part.replaceAll(/%2[5F]/g, decodeURIComponent)
    const step = Array.isArray(value) ? value.findIndex((entry: Fields) => keyOf(entry) === key) : key
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, step)) return undefined
    value = (value as Fields)[step]
    path.push(step)
  }
  return path
}

/** A copy of `root` with another value at `path`. Undefined removes the field. */
export function withValue<Root>(root: Root, [step, ...rest]: Path, value: unknown): Root {
  if (step === undefined) return value as Root
  const child = withValue((root as Fields)[step], rest, value)
  if (typeof step === 'number') return (root as unknown[]).with(step, child) as Root
  return child === undefined ? without(root as Root & object, step) : { ...root, [step]: child }
}
