/**
 * Merges parts into a document: several files into one, or a part over the active document. Pure.
 *
 * An object in a part (a VIP, pool, listener, access list, map or site, by name) replaces the whole object: omitted fields get
 * their defaults. So does a named entry of a section. Everything else is merged field by field (`sections.ts`).
 * What no part names is kept, unless it is pruned or a part's `clear` names it.
 */
import { withPoolsDeclared } from './declared-pools.ts'
import { changesMessages } from '../../../messages/en/changes.ts'
import { coded, messageAt } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { withoutReplacedCarriers } from '../operational/replaced-carriers.ts'
import { pointerToken, ProblemList } from '../schema/complete.ts'
import { additionKey, nameOf } from './addition.ts'
import { objectLists } from './plan.ts'
import { pathInPart, pruned, sectionsOfAdditions, sectionsOfParts, statementsOf } from './sections.ts'
import { cleared, merged as mergedValue } from '../inheritance/inherit.ts'
import { pathsIn } from '../rules/clear.ts'
import { nearest, withSuggestion } from '../values/suggest.ts'
import type { Problem } from '../schema/document.ts'
import { inputSteps, isExtensionKey, type InputOptions } from '../typed.ts'
import type { ValidationResult } from '../validate.ts'
import { isFields } from '../values/fields.ts'
import { readValue } from '../yaml/yaml.ts'
import type { Revision } from '../revision/revision.ts'

/** A field of a part. */
export interface Place {
  /** Index of the part. */
  readonly part: number
  /** JSON pointer from the root of the part. */
  readonly field: string
}

export interface Merged {
  /** Not validated. */
  readonly value: Record<string, unknown>
  /** Every part adds. */
  readonly isAddition: boolean
  /** Conflicts between the parts. */
  readonly problems: readonly (Place & {
    readonly message: string
    /** The index of another part that defines the same object. */ readonly other?: number
  })[]
  /** The part that a field of `value` comes from; undefined: it comes from the base document. */
  origin(field: string): Place | undefined
}

interface Item {
  readonly value: unknown
  readonly from: Place | undefined
}

interface Section {
  readonly value: unknown
  /** What each part has given it. */
  readonly given: readonly { readonly part: number; readonly value: unknown }[]
}

/**
 * @param base a complete document, or `{}` when the parts are to be all of it
 * @param parts as they were read
 * @param prune names that the parts own: such objects are removed if no part has them. `shop-*` matches a prefix.
 */
export function mergeParts(base: object, parts: readonly unknown[], prune: readonly string[] = []): Merged {
  const problems: (Place & { message: string; other?: number })[] = []
  const sections = new Map<string, Section>()
  const lists = new Map<string, ObjectList>()
  for (const [key, value] of Object.entries(withPoolsDeclared(withoutReplacedCarriers(base, parts), parts))) {
    if (isObjectList(key, value)) lists.set(key, new ObjectList(value))
    else sections.set(key, { value, given: [] })
  }
  for (const [part, content] of parts.entries()) problems.push(...clearSections(sections, content, part))
  for (const [part, content] of parts.entries()) {
    if (typeof content !== 'object' || content === null || Array.isArray(content)) {
      problems.push({ part, field: '', ...coded('message', changesMessages.partNotObject()) })
      continue
    }
    const mode = (content as Record<string, unknown>)[additionKey]
    if (mode !== undefined && mode !== 'add')
      problems.push({ part, field: `/${additionKey}`, ...coded('message', changesMessages.partMode()) })
    for (const [key, value] of Object.entries(content)) {
      if (isExtensionKey(key) || key === clearKey) continue
      const field = `/${pointerToken(key)}`
      if (isObjectList(key, value)) {
        const list = lists.get(key) ?? new ObjectList([])
        lists.set(key, list)
        for (const [index, item] of value.entries()) {
          const other = list.put(item, { part, field: `${field}/${index}` })
          if (other !== undefined)
            problems.push({ part, field: `${field}/${index}/name`, message: `${nameOf(item)} is in two parts`, other })
        }
        continue
      }
      const { value: present, given = [] } = sections.get(key) ?? {}
      if (key !== 'haechi') problems.push(...repeatedStatements(key, part, value, given))
      const rule = (mode === undefined ? sectionsOfParts : sectionsOfAdditions).get(key) ?? {}
      sections.set(key, { value: mergedValue(rule, present, value), given: [...given, { part, value }] })
    }
  }
  for (const list of lists.values()) list.prune(prune)
  for (const [key, { value, given }] of sections) {
    if (prune.length === 0 || given.length === 0) continue
    const parts = given.map((one) => one.value)
    sections.set(key, {
      value: pruned(sectionsOfParts.get(key) ?? {}, value, parts, (name) => isPruned(name, prune)),
      given,
    })
  }
  return {
    // `fromEntries` makes every key an own property, even `__proto__`.
    value: Object.fromEntries([
      ...[...lists].map(([key, { items }]) => [key, items.map(({ value }) => value)]),
      ...[...sections].map(([key, { value }]) => [key, value]),
    ]),
    isAddition: parts.every((part) => isFields(part) && additionKey in part),
    problems,
    origin(field) {
      const [, key = '', index = '', ...rest] = field.split('/')
      const item = lists.get(key)?.items[Number(index)]
      if (item?.from !== undefined) return { part: item.from.part, field: [item.from.field, ...rest].join('/') }
      const section = sections.get(key.replaceAll('~1', '/').replaceAll('~0', '~'))
      for (const { part, value } of section?.given.toReversed() ?? []) {
        const path = pathInPart(section!.value, value, field.split('/').slice(2))
        if (path !== undefined) return { part, field: ['', key, ...path].join('/') }
      }
      return undefined
    },
  }
}

/** The settings and entries of a section that an earlier part has too. */
function repeatedStatements(
  section: string,
  part: number,
  value: unknown,
  earlier: Section['given'],
): Merged['problems'] {
  const rule = sectionsOfParts.get(section) ?? {}
  const parts = new Map(earlier.flatMap((one) => statementsOf(rule, one.value).map(({ key }) => [key, one.part])))
  return statementsOf(rule, value).flatMap(({ key, field, name }) => {
    const other = parts.get(key)
    const message = name === undefined ? 'is in two parts' : `${name} is in two parts`
    return other === undefined ? [] : { part, field: `/${pointerToken(section)}${field}`, message, other }
  })
}

/** At the top of a part: the sections and settings that it does not inherit from the active document. */
export const clearKey = 'clear'

function clearSections(sections: Map<string, Section>, content: unknown, part: number): Merged['problems'] {
  const given = isFields(content) ? content[clearKey] : undefined
  if (given === undefined) return []
  const known = pathsIn(Object.fromEntries(sectionsOfParts))
  return [given].flat().flatMap((path: unknown, at) => {
    const name = typeof path === 'string' ? path.slice(0, 100) : JSON.stringify(path).slice(0, 100)
    if (!known.includes(name)) {
      const message = withSuggestion(changesMessages.partClear({ name }), nearest(name, known))
      return { part, field: Array.isArray(given) ? `/${clearKey}/${at}` : `/${clearKey}`, ...coded('message', message) }
    }
    const [key = '', ...rest] = name.split('.')
    const value = cleared(sectionsOfParts.get(key)!, sections.get(key)?.value, rest)
    if (value === undefined) sections.delete(key)
    else sections.set(key, { value, given: [] })
    return []
  })
}

/**
 * Lays one part over the active document. Problems name fields of the whole document.
 * @param known see `InputOptions`
 */
export function validatePart(
  base: object,
  part: unknown,
  prune: readonly string[],
  known?: Revision,
): Steps<ValidationResult> {
  return validateMerged(mergeParts(base, [part], prune), { known })
}

/** The same for a part as YAML: its problems have line and column. */
export function* parsePart(
  text: string,
  base: object,
  prune: readonly string[],
  known?: Revision,
): Steps<ValidationResult> {
  const read = readValue(text)
  if (!read.ok) return read
  const merged = mergeParts(base, [read.value], prune)
  const spelling = (field: string): string | undefined => read.spelling(merged.origin(field)?.field ?? '')
  const result = yield* validateMerged(merged, { spelling, known })
  if (result.ok) return result
  const located = result.problems.map((problem) => {
    const place = merged.problems.length > 0 ? problem : merged.origin(problem.field)
    return place === undefined ? problem : { ...problem, ...read.locate({ ...problem, field: place.field }) }
  })
  return { ok: false, problems: located }
}

function* validateMerged({ value, problems }: Merged, options: InputOptions): Steps<ValidationResult> {
  if (problems.length === 0) return yield* inputSteps(value, options)
  return {
    ok: false,
    problems: problems
      .slice(0, ProblemList.limit)
      .map((problem): Problem => ({ field: problem.field, ...coded('message', messageAt(problem, 'message')) })),
  }
}

class ObjectList {
  items: Item[] = []
  readonly #places = new Map<string, number>()

  constructor(items: readonly unknown[]) {
    for (const value of items) this.#add({ value, from: undefined })
  }

  /**
   * Replaces the object of the same name, or appends. Returns the index of another part that also defines this name.
   */
  put(value: unknown, from: Place): number | undefined {
    const at = this.#places.get(nameOf(value) ?? '')
    const known = at === undefined ? undefined : this.items[at]!
    // Duplicate names within one part are left to validation, which has a better message.
    if (known === undefined || known.from?.part === from.part) this.#add({ value, from })
    else if (known.from !== undefined) return known.from.part
    else this.items[at!] = { value, from }
    return undefined
  }

  prune(patterns: readonly string[]): void {
    if (patterns.length === 0) return
    this.items = this.items.filter(({ value, from }) => from !== undefined || !isPruned(nameOf(value) ?? '', patterns))
  }

  #add(item: Item): void {
    const name = nameOf(item.value)
    if (name !== undefined && !this.#places.has(name)) this.#places.set(name, this.items.length)
    this.items.push(item)
  }
}

function isObjectList(key: string, value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && objectLists.some((list) => list === key)
}

function isPruned(name: string, patterns: readonly string[]): boolean {
  return patterns.some((pattern) => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern))
}
