/** The objects of a BIG-IP configuration, with lookup by name and `defaults-from`. Pure. */
import type { Source } from '../../draft/draft.ts'

/** `key word word`, or `key word { entries }`. Its `text` has no secrets. */
export interface Entry extends Source {
  readonly key: string
  /** Without quotes. `\"`, `\\`, `\?` and tmsh’s other escapes are resolved; `\r` and `\n` stay two characters. */
  readonly words: readonly string[]
  /** undefined: there are no braces. */
  readonly entries?: readonly Entry[]
}

export interface F5Object extends Source {
  /** Such as `ltm pool`, `ltm monitor http` or `ltm data-group internal`. */
  readonly type: string
  /** The full path, such as `/Common/web`. */
  readonly name: string
  readonly entries: readonly Entry[]
  /** The Tcl between the outer braces of an iRule. It begins on `line`. */
  readonly body?: string
}

type Block = { readonly entries?: readonly Entry[] } | undefined

export function entryOf(block: Block, key: string): Entry | undefined {
  return block?.entries?.findLast((entry) => entry.key === key)
}

/** The words of a property, joined by spaces. undefined: it is absent or `none`. */
export function valueOf(block: Block, key: string): string | undefined {
  const value = entryOf(block, key)?.words.join(' ')
  return value === 'none' ? undefined : value
}

/** The items of a list such as `rules { a b }`, on one line or several. */
export function listOf(block: Block, key: string): string[] {
  const entry = entryOf(block, key)
  return (
    entry?.entries?.flatMap((item) => [item.key, ...item.words]) ?? entry?.words.filter((word) => word !== 'none') ?? []
  )
}

export const partitionOf = (name: string): string => (name.startsWith('/') ? name.split('/')[1]! : 'Common')

/** The name without `/Common/`, as built-in objects are known. */
export const shortName = (name: string): string => name.replace(/^\/Common\//, '')

/** An object with the properties of its ancestors. */
export interface Inherited extends F5Object {
  /** The short name of the first ancestor that the file does not define: a built-in, a missing one, or one in a cycle. */
  readonly parent: string | undefined
}

const maxAncestors = 64

const hasType = (object: F5Object, type: string): boolean => `${object.type} `.startsWith(`${type} `)

/** Groups of properties, which are inherited one by one. Any other block is a list, which replaces the parent's. */
const groups = new Set(['enforcement', 'hsts'])

function overlay(own: Entry | undefined, inherited: Entry): Entry {
  if (own?.entries === undefined || !groups.has(own.key)) return own ?? inherited
  const ownKeys = new Set(own.entries.map(({ key }) => key))
  return { ...own, entries: [...own.entries, ...(inherited.entries ?? []).filter(({ key }) => !ownKeys.has(key))] }
}

export class F5Config {
  readonly objects: readonly F5Object[]
  readonly #byName: Map<string, F5Object[]>
  readonly #byType = new Map<string, F5Object[]>()

  constructor(objects: readonly F5Object[]) {
    this.objects = objects
    this.#byName = Map.groupBy(objects, ({ name }) => name)
  }

  /** @param type a type or its first words, such as `ltm monitor` */
  all(type: string): readonly F5Object[] {
    if (!this.#byType.has(type))
      this.#byType.set(
        type,
        this.objects.filter((object) => hasType(object, type)),
      )
    return this.#byType.get(type)!
  }

  /** A relative name is looked up in the folder of `from`, then in its partition, then in /Common. */
  find(type: string, name: string, from?: F5Object): F5Object | undefined {
    const path = from?.name ?? '/Common/'
    const folders = name.startsWith('/')
      ? ['']
      : [path.slice(0, path.lastIndexOf('/') + 1), `/${partitionOf(path)}/`, '/Common/', '/']
    for (const folder of folders) {
      const object = this.#byName.get(folder + name)?.findLast((candidate) => hasType(candidate, type))
      if (object !== undefined) return object
    }
    return undefined
  }

  /** Follows `defaults-from`. The result has each property once, and no `defaults-from`. */
  inherit(object: F5Object): Inherited {
    const entries = new Map<string, Entry>()
    let current: F5Object | undefined = object
    let parent: string | undefined
    for (let depth = 0; current !== undefined && depth < maxAncestors; depth++) {
      for (const entry of current.entries.toReversed()) entries.set(entry.key, overlay(entries.get(entry.key), entry))
      parent = valueOf(current, 'defaults-from')
      current = parent === undefined ? undefined : this.find(object.type, parent, current)
    }
    entries.delete('defaults-from')
    return { ...object, entries: [...entries.values()].toReversed(), parent: parent && shortName(parent) }
  }
}
