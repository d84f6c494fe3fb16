/**
 * The syntax of keepalived.conf(5): comments, quotes, blocks, includes, `@id` conditions, `$NAME=` and `~SEQ`. Pure.
 */
import { MessageError, type Message } from '../../../messages/message.ts'
import { keepalivedMessages } from '../../../messages/en/keepalived.ts'
import { about } from '../../../messages/en/common.ts'
import type { Draft, Source } from '../draft/draft.ts'
import type { Files } from '../draft/files.ts'

export interface Statement extends Source {
  readonly name: string
  readonly args: readonly string[]
  /** The statements between its braces. */
  readonly children: Statement[]
}

export interface Parsed {
  readonly statements: readonly Statement[]
  /** The configuration id that `@id` lines were compared with. */
  readonly id: string | undefined
}

type Place = Omit<Source, 'text'>

/** The most lines after expansion. Parameters and includes can grow exponentially. */
const maxLines = 200_000
const maxCharacters = 32 * 1024 * 1024
const maxLineLength = 65_536
const maxDepth = 16

/** Thrown in this file only. */
class Unreadable extends MessageError {}

/**
 * @param file how notes name the text; undefined for the imported file itself
 * @param id what `keepalived --config-id` would be; undefined: the first one that the text names
 * @returns the statements, or why the text cannot be read
 */
export function parseKeepalived(
  text: string,
  draft: Draft,
  files: Files,
  file: string | undefined,
  id: string | undefined,
): Parsed | Message {
  try {
    return new Parser(draft, files, id).parse(text, file)
  } catch (error) {
    if (error instanceof Unreadable) return error.coded
    throw error
  }
}

function fail({ file, line }: Place, why: Message): never {
  throw new Unreadable(file === undefined ? keepalivedMessages.atLine({ line, why }) : about(`${file}:${line}`, why))
}

class Parser {
  readonly #draft: Draft
  readonly #files: Files
  readonly #top: Statement[] = []
  readonly #open: Statement[] = []
  readonly #parameters = new Map<string, string>()
  #id: string | undefined
  #lines = 0
  #characters = 0
  /** The included file that is being read. */
  #including: string | undefined

  constructor(draft: Draft, files: Files, id: string | undefined) {
    this.#draft = draft
    this.#files = files
    this.#id = id
  }

  parse(text: string, file: string | undefined): Parsed {
    this.#readFile(text, file, 0)
    const open = this.#open.at(-1)
    if (open !== undefined) fail(open, keepalivedMessages.blockNotClosed({ name: open.name }))
    return { statements: this.#top, id: this.#id }
  }

  #readFile(text: string, file: string | undefined, depth: number): void {
    const lines = text.split('\n')
    for (let at = 0; at < lines.length; at++) {
      const place = { line: at + 1, ...(file === undefined ? {} : { file }) }
      const parts = [withoutComment(lines[at]!)]
      if (/^(?:@\S+\s+)?\$\w+=/.test(parts[0]!)) {
        while (parts.at(-1)!.endsWith('\\') && at + 1 < lines.length) parts.push(withoutComment(lines[++at]!))
      }
      this.#readLine(parts.join('\n').replaceAll('\\\n', '\n'), place, depth)
    }
  }

  #readLine(line: string, place: Place, depth: number): void {
    this.#characters += line.length
    const isTooLarge = ++this.#lines > maxLines || this.#characters > maxCharacters || line.length > maxLineLength
    if (isTooLarge) fail(place, keepalivedMessages.tooLarge())
    if (depth > maxDepth) fail(place, keepalivedMessages.nestedTooDeeply({ limit: maxDepth }))
    const [condition, not, id] = /^@(\^?)(\S+)\s*/.exec(line) ?? []
    if (condition !== undefined) {
      if (this.#id === undefined) {
        this.#id = id!
        const why = keepalivedMessages.conditionalLines({ id: id! })
        this.#draft.note('differs', { ...place, text: condition }, why)
      }
      if ((id === this.#id) === (not === '')) this.#readLine(line.slice(condition.length), place, depth + 1)
      return
    }
    const [definition, name] = /^\$([A-Za-z_]\w*)=/.exec(line) ?? []
    if (definition !== undefined) return void this.#parameters.set(name!, line.slice(definition.length).trim())
    if (this.#readSequence(line, place, depth)) return
    const expanded = this.#expand(line, place)
    if (expanded !== line) {
      for (const part of expanded.split('\n')) this.#readLine(part.trim(), place, depth + 1)
      return
    }
    const pattern = /^include[rmwba]?\s+(.+)$/.exec(line)?.[1]?.replace(/^(["'])(.*)\1$/, '$2')
    if (pattern === undefined) this.#readWords(line, place)
    else this.#include(pattern, { ...place, text: line }, depth)
  }

  #expand(line: string, place: Place): string {
    let length = line.length
    return line.replaceAll(/\$\{(\w+)\}|\$(\w+)(?=\s|$)/g, (whole, braced?: string, bare?: string) => {
      const name = braced ?? bare!
      const value = (name === '_INSTANCE' ? this.#id : this.#parameters.get(name)) ?? whole
      length += value.length
      if (length > 2 * maxLineLength) fail(place, keepalivedMessages.tooLarge())
      return value
    })
  }

  /** `~SEQ(name, [start, [step,]] end) line`. */
  #readSequence(line: string, place: Place, depth: number): boolean {
    const [head, hexadecimal, name, list] = /^~SEQ(x?)\( *(\w+) *,([-\d, ]+)\)\s*/.exec(line) ?? []
    if (head === undefined) return false
    const numbers = list!.split(',').map(Number)
    const end = numbers.at(-1)!
    const start = numbers.length > 1 ? numbers[0]! : Math.sign(end)
    const step = numbers.length > 2 ? numbers[1]! : Math.sign(end - start) || 1
    if (numbers.length > 3 || !numbers.every(Number.isInteger) || step === 0) return false
    for (let value = start; step > 0 ? value <= end : value >= end; value += step) {
      this.#parameters.set(name!, value.toString(hexadecimal === '' ? 10 : 16))
      this.#readLine(line.slice(head.length), place, depth + 1)
    }
    return true
  }

  #include(pattern: string, source: Source, depth: number): void {
    const from = this.#including
    const found = this.#files.read(pattern.replace(/^\$\{_PWD\}\//, ''), from)
    if (typeof found === 'string')
      return this.#draft.note(
        'skipped',
        source,
        keepalivedMessages.includeUnreadable({ cause: this.#files.failure ?? found }),
      )
    for (const { path, text } of found) {
      this.#including = path
      this.#readFile(text, path, depth + 1)
    }
    this.#including = from
  }

  #readWords(line: string, place: Place): void {
    let words: string[] = []
    const siblings = (): Statement[] => this.#open.at(-1)?.children ?? this.#top
    const finish = (): void => {
      const [name, ...args] = words
      words = []
      if (name === undefined) return
      const shown = name === 'auth_pass' || name === 'password' ? ['…'] : args
      siblings().push({ ...place, text: [name, ...shown].join(' '), name, args, children: [] })
    }
    for (const token of tokensOf(line)) {
      if (token !== '{' && token !== '}') {
        words.push(unquoted(token))
        continue
      }
      finish()
      if (token === '}') {
        if (this.#open.pop() === undefined) fail(place, keepalivedMessages.unexpectedClosingBrace())
        continue
      }
      // The brace may be on the line after its keyword.
      this.#open.push(siblings().at(-1) ?? fail(place, keepalivedMessages.unexpectedOpeningBrace()))
      if (this.#open.length > maxDepth) {
        fail(place, keepalivedMessages.nestedTooDeeply({ limit: maxDepth }))
      }
    }
    finish()
  }
}

function withoutComment(line: string): string {
  let quote = ''
  for (let at = 0; at < line.length; at++) {
    const character = line[at]!
    if (quote !== '' && character === '\\') at++
    else if (quote !== '') quote = character === quote ? '' : quote
    else if (character === '"' || character === "'") quote = character
    else if (character === '#' || character === '!') return line.slice(0, at).trim()
  }
  return line.trim()
}

/** Words with their quotes. A brace that touches a word is a token of its own, unless the word has both (`a{2}`). */
function tokensOf(line: string): string[] {
  return (line.match(/(?:"(?:[^"\\]|\\.)*"|'[^']*'|\S)+/g) ?? []).flatMap((word) => {
    const isWhole = /["']/.test(word) || (/^[^{]/.test(word) && /\{[^{}]+\}/.test(word))
    return isWhole ? [word] : word.split(/([{}])/).filter((part) => part !== '')
  })
}

function unquoted(token: string): string {
  return token
    .replaceAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'/g, (_, double?: string, single?: string) => double ?? single!)
    .replaceAll('${_HASH}', '#')
    .replaceAll('${_BANG}', '!')
}
