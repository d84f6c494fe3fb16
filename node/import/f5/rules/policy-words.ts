/** The words of one condition or action of a policy. A word that is never consumed counts as unsupported. Pure. */
import { listOf, type Entry } from '../file/objects.ts'
import { Untranslatable } from './program.ts'

const takesValue = new Set([
  'name',
  'index',
  'datagroup',
  'pool',
  'location',
  'code',
  'value',
  'message',
  'facility',
  'priority',
  'app-service',
])

export class PolicyWords {
  readonly values: readonly string[]
  readonly #entry: Entry
  readonly #words = new Map<string, string>()

  constructor(entry: Entry, isAction: boolean) {
    this.#entry = entry
    const lines = entry.entries ?? []
    // In the one-line format, the list follows the other words.
    const list = lines.find(({ key, words }) => (words.at(-1) ?? key) === 'values')
    this.values = list === undefined ? [] : listOf({ entries: [list] }, list.key)
    const words = lines.flatMap((line) => [line.key, ...line.words])
    for (let at = 0; at < words.length; at++) {
      const word = words[at]!
      this.#words.set(
        word,
        takesValue.has(word) || (isAction && word === 'path') ? (words[++at] ?? this.refuse(word)) : '',
      )
    }
    this.take('values')
    this.take('app-service')
  }

  /** Takes the first of these words that is present. */
  take<Name extends string>(...names: Name[]): Name | undefined {
    return names.find((name) => this.#words.delete(name))
  }

  value(name: string): string | undefined {
    const value = this.#words.get(name)
    this.#words.delete(name)
    return value
  }

  refuse(what: string = this.#words.keys().next().value ?? this.#entry.entries?.[0]?.key ?? this.#entry.key): never {
    throw new Untranslatable(this.#entry, what)
  }

  finish(): void {
    if (this.#words.size > 0) this.refuse()
  }
}
