/**
 * State that one rule passes to another, possibly in another section: request headers, variables and list entries.
 * Pure.
 */
import { conditional, type Line, type Section } from './lines.ts'

export class Marks {
  /** By header name in lower case. */
  readonly #readers = new Map<string, Set<Line>>()
  readonly #changingLists = new Set<string>()
  readonly #hiddenSetters = new Set<string>()
  readonly #settingBackends = new Map<string, Set<Section>>()

  constructor(sections: readonly Section[]) {
    const add = (lines: Map<string, Set<Line>>, name: string, line: Line): void =>
      void lines.set(name.toLowerCase(), (lines.get(name.toLowerCase()) ?? new Set<Line>()).add(line))
    for (const line of sections.flatMap(({ lines }) => lines)) {
      const { action, condition } = conditional(line.words)
      const [keyword] = action
      const list = /\b(?:(?:add|del)-acl|(?:set|del)-map)\(([^)]{1,500})\)/.exec(action.join(' '))?.[1]
      if (list !== undefined) this.#changingLists.add(list)
      // Only a condition, or an ACL or variable for one, can refuse a request.
      const isTest = keyword === 'acl' || keyword === 'use_backend' || action.some((word) => word.startsWith('set-var'))
      const text = (isTest ? line.words : condition).join(' ')
      for (const [, header] of text.matchAll(/(?<!res\.)\bf?hdr\w{0,10}\(([^,)]{1,128})/g))
        add(this.#readers, header!, line)
      if (/\bcook/.test(text)) add(this.#readers, 'cookie', line)
    }
    for (const section of sections) for (const line of section.lines) this.#readSetters(line, section)
  }

  #readSetters({ words }: Line, section: Section): void {
    const actionAt = words[0] === 'http-request' ? 1 : words[0] === 'tcp-request' && words[1] === 'content' ? 2 : -1
    for (const [at, word] of words.entries()) {
      for (const [call, name = ''] of word.matchAll(/(?:un)?set-var(?:-fmt)?\(([\w.]+)\)?/g)) {
        if (at !== actionAt || call !== word || section.kind === 'defaults') this.#hiddenSetters.add(name)
        if (section.kind === 'frontend') continue
        this.#settingBackends.set(name, (this.#settingBackends.get(name) ?? new Set<Section>()).add(section))
      }
    }
  }

  /** Whether something other than a plain request rule sets a variable: a converter or a response rule, for example. */
  hasHiddenSetter(variable: string): boolean {
    return this.#hiddenSetters.has(variable)
  }

  isSetInBackend(variable: string, frontend: Section): boolean {
    return hasOther(this.#settingBackends.get(variable), frontend)
  }

  /** Whether a line other than `own` tests a request header. */
  isTested(name: string, own: Line): boolean {
    return hasOther(this.#readers.get(name), own)
  }

  /** Whether rules change a list or map while HAProxy runs, so that its file is not the whole list. */
  changesAtRunTime(path: string): boolean {
    return this.#changingLists.has(path)
  }
}

function hasOther<Item>(items: ReadonlySet<Item> | undefined, own: Item): boolean {
  return items !== undefined && items.size > Number(items.has(own))
}
