/**
 * Says finished English sentences in another language, by templates. In a template `{name}` is a word that stays as it is, and `<reason>` is a
 * sentence, a list or whatever else has spaces, and is said anew. Whole sentences first, then the clauses of what is not known as a whole; what is not
 * known at all stays. Pure.
 */
export type Templates = Readonly<Record<string, string>>

interface Template {
  /** The longest text that the sentence must have: most templates are passed over by it, without their pattern. */
  readonly literal: string
  /** Characters that are no values: of two templates that fit, the one with more of them is meant. */
  readonly weight: number
  readonly source: string
  pattern: RegExp | undefined
  readonly holes: readonly string[]
  readonly text: string
}

const hole = /(\{\w+\}|<\w+>)/
/** One word: only in quotation marks and backticks it has spaces. */
const value = '((?:"(?:[^"\\\\]|\\\\.)*"|`[^`]*`|[^\\s"`])+?)(?<![,;])'
/** Before a colon stands who says it, or where. */
const clause = '((?:(?!: )[^])+?)'
const rest = '([^]+?)'
/** Where a sentence is parted, the strongest first. */
const separators = ['. ', '; ', ': '] as const
const isEnded = /[.?!]$/

export class Translator {
  readonly #whole = new Map<string, string>()
  /** By their first word; those that begin with a value by the empty one. */
  readonly #templates = new Map<string, Template[]>()

  constructor(templates: Templates) {
    for (const [english, text] of Object.entries(templates)) {
      const parts = smallFirst(english).split(hole)
      const literals = parts.filter((_, at) => at % 2 === 0)
      if (literals.length === 1) {
        this.#whole.set(parts[0]!, text)
        continue
      }
      const patternOf = (part: string, at: number): string => {
        if (at % 2 === 0) return part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
        return part.startsWith('{') ? value : at === 1 && parts[0] === '' ? clause : rest
      }
      const first = firstWord(literals[0]!)
      const group = this.#templates.get(first) ?? []
      this.#templates.set(first, group)
      group.push({
        literal: literals.reduce((longest, one) => (one.length > longest.length ? one : longest)),
        weight: literals.join('').length,
        source: parts.map(patternOf).join(''),
        pattern: undefined,
        holes: parts.filter((_, at) => at % 2 === 1),
        text,
      })
    }
    // What begins with words says what kind of sentence it is; what begins with a value could be the end of any.
    const rank = ({ source, weight }: Template): number => (source.startsWith('(') ? weight : weight + 1e6)
    for (const group of this.#templates.values()) group.sort((a, b) => rank(b) - rank(a))
  }

  /** @param unknown is told every clause that no template has, and every value: a test wants to know that the one is none, and the other no sentence */
  say(text: string, unknown?: (part: string) => void): string {
    if (text.includes('\n'))
      return text
        .split('\n')
        .map((line) => this.say(line, unknown))
        .join('\n')
    // What somebody has written.
    if (text.startsWith('“')) return text
    const bare = text.endsWith('.') ? text.slice(0, -1) : text
    const said = this.#sentence(bare, unknown) ?? this.#clauses(bare, unknown)
    return bare === text || isEnded.test(said) ? said : `${said}.`
  }

  #sentence(text: string, unknown?: (part: string) => void): string | undefined {
    const small = smallFirst(text)
    const whole = this.#whole.get(small)
    if (whole !== undefined) return whole
    const found =
      (firstWord(small) === '' ? undefined : find(this.#templates.get(firstWord(small)), small)) ??
      find(this.#templates.get(''), text)
    if (found === undefined) return undefined
    const { template, values } = found
    return template.text.replace(new RegExp(hole, 'g'), (name, _, at: number) => {
      const given = values[template.holes.indexOf(name)] ?? name
      if (name.startsWith('{')) {
        unknown?.(given)
        return given
      }
      const said = this.say(given, unknown)
      return at + name.length < template.text.length ? said.replace(/\.$/, '') : said
    })
  }

  #clauses(text: string, unknown?: (part: string) => void): string {
    // A single word is most likely a name.
    const part = (words: string): string =>
      words.includes(' ') ? (this.#sentence(words, unknown) ?? this.#clauses(words, unknown)) : words
    for (const separator of separators) {
      const at = indexOutside(text, separator)
      if (at < 0) continue
      const before = part(text.slice(0, at))
      return `${before}${isEnded.test(before) ? ' ' : separator}${part(text.slice(at + separator.length))}`
    }
    const items = text.split(', ')
    if (items.length > 1) return items.map(part).join(', ')
    unknown?.(text)
    return text
  }
}

function find(
  templates: readonly Template[] | undefined,
  text: string,
): { readonly template: Template; readonly values: readonly string[] } | undefined {
  for (const template of templates ?? []) {
    if (!text.includes(template.literal)) continue
    template.pattern ??= new RegExp(`^${template.source}$`)
    const match = template.pattern.exec(text)
    if (match !== null) return { template, values: match.slice(1) }
  }
  return undefined
}

/** Where the separator first stands outside of quotation marks, backticks and brackets; -1: nowhere. */
function indexOutside(text: string, separator: string): number {
  let quote = ''
  let depth = 0
  for (let at = 0; at < text.length; at++) {
    const character = text[at]!
    if (quote !== '') quote = character === quote ? '' : quote
    else if (character === '"' || character === '`') quote = character
    else if (character === '(') depth++
    else if (character === ')') depth--
    else if (depth <= 0 && at > 0 && text.startsWith(separator, at)) return at
  }
  return -1
}

/** The same sentence stands alone, or behind others. */
function smallFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1)
}

/** With the space behind it. */
function firstWord(text: string): string {
  return text.slice(0, text.indexOf(' ') + 1)
}
