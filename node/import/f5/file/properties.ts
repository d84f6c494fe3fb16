/** Reads the properties of an object, and reports those that nothing has read. Pure. */
import { bigipMessages } from '../../../../messages/en/bigip.ts'
import { importsMessages } from '../../../../messages/en/imports.ts'
import { duration, whole, type Source } from '../../draft/draft.ts'
import type { Context } from './context.ts'
import { entryOf, listOf, valueOf, type Entry } from './objects.ts'

type Block = Source & { readonly entries?: readonly Entry[] }

/** A pattern for any of the space-separated keys, in which `*` stands for any text. */
export const keys = (list: string): RegExp =>
  new RegExp(`^(?:${list.trim().split(/\s+/).join('|').replaceAll('*', '.*')})$`)

const metadata = keys('description app-service partition metadata creation-time last-modified-time vs-index')

/** Properties that are not translated, and do not lock. */
interface Harmless {
  /** `key=value`: the default, which Haechi shares. */
  readonly defaults?: RegExp
  /** Clients notice no difference. */
  readonly tuning?: RegExp
  /** Clients may notice a difference, but gain no access. */
  readonly skipped?: RegExp
}

function isOff({ key, words, entries }: Entry): boolean {
  if (entries !== undefined) return entries.length === 0
  return !key.startsWith('allow') && /^(?:none|disabled|false|no|0)$/.test(words.join(' '))
}

export class Properties {
  readonly #block: Block
  readonly #context: Context
  readonly #read = new Set<string>()

  constructor(block: Block, context: Context) {
    this.#block = block
    this.#context = context
  }

  entry(key: string): Entry | undefined {
    this.#read.add(key)
    return entryOf(this.#block, key)
  }

  /** The line of a property, or else of the object. */
  at(key: string): Source {
    return entryOf(this.#block, key) ?? this.#block
  }

  /** undefined: it is absent or `none`. */
  value(key: string): string | undefined {
    const entry = this.entry(key)
    if (entry !== undefined && entry.words.length !== 1) this.invalid(key)
    return valueOf(this.#block, key) || undefined
  }

  /** The first of `values` is the default. Any other value locks. */
  choice(key: string, ...values: readonly [string, ...string[]]): string {
    const value = this.value(key) ?? values[0]
    if (!values.includes(value)) this.invalid(key)
    return value
  }

  list(key: string): string[] {
    this.#read.add(key)
    return listOf(this.#block, key)
  }

  nested(key: string): Properties {
    return new Properties(this.entry(key) ?? { ...this.#block, entries: [] }, this.#context)
  }

  number(key: string, minimum: number, maximum: number): number | undefined {
    const text = this.value(key)
    if (text === undefined || text === 'disabled') return undefined
    const value = text === 'indefinite' ? maximum : text === 'immediate' ? minimum : whole(text, minimum, maximum)
    if (value === undefined) this.invalid(key)
    else if (value !== Number(text)) this.#context.note('differs', this.at(key), bigipMessages.clamped({ value }))
    return value
  }

  /** A number of seconds as a duration. */
  seconds(key: string, defaultSeconds: number, maximumSeconds: number): string {
    return duration(1000 * (this.number(key, 1, maximumSeconds) ?? defaultSeconds))
  }

  invalid(key: string): void {
    this.#context.lock(this.at(key), bigipMessages.badValue({ what: key }))
  }

  /** Reports the properties that were not read. An unknown one locks. */
  finish({ defaults, tuning, skipped }: Harmless): void {
    const tuned: string[] = []
    const seen = new Set<string>()
    for (const entry of this.#block.entries ?? []) {
      const { key, words } = entry
      const source = { ...entry, text: key }
      if (seen.has(key)) this.#context.lock(source, bigipMessages.definedTwice({ name: key }))
      seen.add(key)
      if (this.#read.has(key) || metadata.test(key) || isOff(entry) || defaults?.test(`${key}=${words.join(' ')}`))
        continue
      if (skipped?.test(key)) this.#context.note('skipped', source, importsMessages.unsupported({ what: key }))
      else if (tuning?.test(key)) tuned.push(key)
      else this.#context.lock(source, bigipMessages.mayRefuse({ what: key }))
    }
    if (tuned.length > 0) this.#context.note('needless', this.#block, bigipMessages.tuning({ what: tuned.join(', ') }))
  }
}
