/** Parses scripts and lists by the rules of Tcl(n), with the brace placements that a BIG-IP also accepts. */
import { literal, TclError, type Command, type Part, type Word } from './tree.ts'

const maxDepth = 64
const escapes: Record<string, string> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }
const blanks = /(?:[ \t\r\v\f]|\\\n)+/y
/** After a line break, these continue a command: `{` on its own line, and `else` below the closing brace. */
const continuation = /\s*(?:#.*\n\s*)*(?=\{|else(?:if)?[\s{])/y
const takesBlocks = new Set(['when', 'if', 'switch', 'foreach', 'for', 'while', 'proc'])

/** A position in Tcl text. All methods throw `TclError`. */
export class Scanner {
  line: number
  readonly #text: string
  #depth: number
  #at = 0

  constructor(text: string, line: number, depth: number) {
    this.#text = text
    this.line = line
    this.#depth = depth
  }

  /** Reads the inside of a word. */
  static of(word: Word): Scanner {
    const text = word.raw ?? literal(word)
    if (text === undefined) throw new TclError('code is computed at run time', word.line)
    return new Scanner(text, word.line, word.depth ?? 0)
  }

  /** The next character; empty at the end. */
  peek(): string {
    return this.#text.charAt(this.#at)
  }

  /** Consumes the match of a sticky pattern. */
  take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at
    const match = pattern.exec(this.#text)?.[0]
    return match === undefined ? undefined : this.#advance(match.length)
  }

  #advance(count = 1): string {
    const text = this.#text.slice(this.#at, (this.#at += count))
    for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) this.line++
    return text
  }

  fail(message: string, line = this.line): never {
    throw new TclError(message, line)
  }

  nested<T>(read: () => T): T {
    if (++this.#depth > maxDepth) this.fail(`more than ${maxDepth} levels of nesting`)
    const result = read()
    this.#depth--
    return result
  }

  script(end: '' | ']'): Command[] {
    const { line } = this
    return this.nested(() => {
      const commands: Command[] = []
      for (;;) {
        while (this.take(/[\s;]+|\\\n|#(?:[^\\\n]+|\\[^]?)*/y) !== undefined) continue
        if (this.peek() === end) return commands
        if (this.peek() === '') this.fail('missing close-bracket', line)
        commands.push(this.#command(end))
      }
    })
  }

  #command(end: string): Command {
    const { line } = this
    const words: Word[] = []
    const stops = ` \t\r\v\f\n;${end}`
    for (;;) {
      const isBeforeBlock =
        literal(words[0]) === 'if' && /^(else|elseif|then)\{/.test(this.#text.slice(this.#at, this.#at + 7))
      const word = this.word(isBeforeBlock ? '{' : stops)
      words.push(word)
      const hasBlocks = takesBlocks.has(literal(words[0]) ?? '')
      if (this.take(blanks) === undefined && !stops.includes(this.peek()) && !hasBlocks)
        this.fail('extra characters after a word')
      if (hasBlocks && this.peek() === '\n') this.take(continuation)
      if (stops.includes(this.peek())) return { line, words }
    }
  }

  /** @param stops the characters that end a bare word */
  word(stops: string, substitutes = true): Word {
    const { line } = this
    const depth = this.#depth
    if (this.peek() === '{') {
      const raw = this.#braced()
      const text = raw.replaceAll(/\\(?:\n[ \t]*|[^])/g, (found) => (found[1] === '\n' ? ' ' : found))
      return { line, depth, raw, parts: [{ kind: 'text', text }] }
    }
    if (this.take(/"/y) === undefined) return { line, depth, parts: this.#parts(stops, substitutes) }
    const parts = this.#parts('"', substitutes)
    if (this.#advance() !== '"') this.fail('missing close-quote', line)
    return { line, depth, parts }
  }

  #braced(): string {
    let open = 0
    for (let at = this.#at; at < this.#text.length; at++) {
      const character = this.#text[at]
      if (character === '\\') at++
      else if (character === '{') open++
      else if (character === '}' && --open === 0) return this.#advance(at + 1 - this.#at).slice(1, -1)
    }
    return this.fail('missing close-brace')
  }

  #parts(stops: string, substitutes: boolean): Part[] {
    const parts: Part[] = []
    let text = ''
    while (!stops.includes(this.peek())) {
      if (stops.includes(' ') && this.#text.startsWith('\\\n', this.#at)) break
      const part = substitutes ? this.substitution() : undefined
      if (part === undefined) text += this.peek() === '\\' ? this.#escape() : this.#advance()
      else {
        if (text !== '') parts.push({ kind: 'text', text })
        parts.push(part)
        text = ''
      }
    }
    return text === '' ? parts : [...parts, { kind: 'text', text }]
  }

  /** Reads `[command]` or `$variable`, if one begins here. */
  substitution(): Part | undefined {
    if (this.peek() === '[') {
      this.#advance()
      const commands = this.script(']')
      this.#advance()
      return { kind: 'command', commands }
    }
    if (this.peek() !== '$') return undefined
    if (this.take(/\$\{/y) !== undefined)
      return { kind: 'variable', name: (this.take(/[^}]*\}/y) ?? this.fail('missing close-brace')).slice(0, -1) }
    const name = this.take(/\$(?:\w|::+)+/y)?.slice(1)
    if (name === undefined) return undefined
    if (this.take(/\(/y) === undefined) return { kind: 'variable', name }
    const index = { line: this.line, parts: this.nested(() => this.#parts(')', true)) }
    if (this.#advance() !== ')') this.fail('missing )', index.line)
    return { kind: 'variable', name, index }
  }

  #escape(): string {
    this.#advance()
    if (this.take(/\n[ \t]*/y) !== undefined) return ' '
    // In Tcl 8.4, which iRules use, \x takes every hexadecimal digit and keeps the last two.
    const hex =
      this.take(/x[\da-fA-F]+/y)
        ?.slice(1)
        .slice(-2) ?? this.take(/u[\da-fA-F]{1,4}/y)?.slice(1)
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16))
    const octal = this.take(/[0-7]{1,3}/y)
    if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8) & 0xff)
    const character = this.#advance()
    return escapes[character] ?? (character || '\\')
  }
}

/** @param line the number of the first line */
export function parseScript(text: string, line = 1): Command[] {
  return new Scanner(text.replaceAll('\r\n', '\n'), line, 0).script('')
}

/** The commands in the body of `when`, `if` or the like. */
export function parseBody(word: Word): Command[] {
  return Scanner.of(word).script('')
}

/** @param hasComments a BIG-IP allows comment lines between the cases of a `switch` */
export function parseList(word: Word, hasComments = false): Word[] {
  const scanner = Scanner.of(word)
  const words: Word[] = []
  for (;;) {
    scanner.take(/(?:\s|\\\n)+/y)
    if (scanner.peek() === '') return words
    if (hasComments && words.length % 2 === 0 && scanner.take(/#.*/y) !== undefined) continue
    words.push(scanner.word(' \t\r\v\f\n', false))
  }
}
