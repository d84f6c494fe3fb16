/** Parses bigip.conf, a single configuration file (SCF) or the output of `tmsh list`. Pure. */
import { bigipMessages } from '../../../../messages/en/bigip.ts'
import { MessageError, type Message } from '../../../../messages/message.ts'
import type { Source } from '../../draft/draft.ts'
import type { Entry, F5Object } from './objects.ts'

const modules = 'ltm|gtm|sys|net|auth|apm|asm|cli|cm|security|analytics|pem|wam|wom|ilx|vcmp|saas|mgmt|api-protection'
const isModule = new RegExp(`^(?:${modules})$`)
const objectStart = `^[ \\t]*(?:${modules})[ \\t][^\\n{}]{1,600}\\{`
/** Object types whose content is Tcl. */
const scriptTypes =
  /^(?:(?:ltm|gtm) rule|pem irule|cli script|sys icall script|sys application (?:template|apl-script))$/
const unnamedTypes = /^ltm global-settings|^security \S+ global-(?:rules|policy)$/
const secretKeys = /passw|passphrase|secret|token|community|^(?:send|data|value|header-insert|user-defined)$/
/** Properties without a value. */
const flags = /^(?:(?:vlans-)?(?:en|dis)abled|reject|ip-forward|l2-forward|internal|stateless|dhcp-relay|automap)$/
const maxDepth = 32

interface Token {
  readonly kind: 'word' | '{' | '}' | 'newline' | 'end'
  readonly text: string
  readonly line: number
}

/** @param file how notes name the file, if it is not the imported one */
export function parseObjects(text: string, file?: string): F5Object[] | Message {
  try {
    return new Parser(text, file).objects()
  } catch (error) {
    if (error instanceof MessageError) return error.coded
    throw error
  }
}

/** Whether a property ends after `words`, where several share a line. */
function isComplete(words: readonly string[], next: string): boolean {
  // `enabled` is a flag of a virtual server, but has a value in a virtual address.
  if (words.length === 1) return flags.test(words[0]!) && next !== 'yes' && next !== 'no'
  if (words[0] === 'monitor') return words[1] !== 'min' && words.at(-1) !== 'and' && next !== 'and'
  return words.length === (words[0] === 'user-defined' ? 3 : 2)
}

class Parser {
  readonly #text: string
  readonly #file: string | undefined
  readonly #space = /[^\S\n]*(?:#[^\n]*)?/y
  /** Braces without spaces in a word, as in `%{session.id}`, belong to it. */
  readonly #word = /(?:[^\s{}\\]+|\\.?|\{[^\s{}]+\}){1,10000}/y
  readonly #objectStart = new RegExp(objectStart, 'gm')
  #at = 0
  #line = 1
  #hasUnbalancedScript = false

  constructor(text: string, file: string | undefined) {
    this.#text = text
    this.#file = file
  }

  objects(): F5Object[] {
    const objects: F5Object[] = []
    for (let token = this.#next(); token.kind !== 'end'; token = this.#next()) {
      const { line } = token
      const words: string[] = []
      for (; token.kind === 'word'; token = this.#next()) words.push(token.text)
      const isPrompt = /\(tmos[^()]*\)#|^\[\w+@/.test(words.join(' '))
      if ((token.kind === 'newline' || token.kind === 'end') && (words.length === 0 || isPrompt)) continue
      // Skipping stray text could drop the end of an object, with its restrictions.
      if (token.kind !== '{' || words.length < 2 || !isModule.test(words[0]!))
        throw new MessageError(bigipMessages.expectedObject({ line: this.#position(line) }))
      objects.push(this.#object(words, line))
    }
    return objects
  }

  #object(words: readonly string[], line: number): F5Object {
    const source = this.#source(line, words.join(' '))
    const isNamed = words.length > 2 && !unnamedTypes.test(source.text)
    const type = isNamed ? words.slice(0, -1).join(' ') : source.text
    const content = scriptTypes.test(type)
      ? { entries: [], body: this.#script(type, line) }
      : { entries: this.#block(type, line, 0) }
    const name = isNamed ? words.at(-1)! : ''
    const partition = content.entries.find(({ key }) => key === 'partition')?.words[0] ?? 'Common'
    const folder = name.startsWith('/') ? '' : name.startsWith(`${partition}/`) ? '/' : `/${partition}/`
    return { ...source, type, name: folder + name, ...content }
  }

  #block(type: string, start: number, depth: number): Entry[] {
    if (depth > maxDepth) throw new MessageError(bigipMessages.tooDeep({ line: this.#position(start), max: maxDepth }))
    const entries: Entry[] = []
    let words: string[] = []
    let line = start
    const finish = (block?: Entry[]): void => {
      if (words.length === 0 && block === undefined) return
      const [key = '', ...rest] = words
      const text = words.some((word) => secretKeys.test(word)) ? key : words.join(' ')
      entries.push({ ...this.#source(line, text), key, words: rest, ...(block && { entries: block }) })
      words = []
    }
    for (;;) {
      const token = this.#next()
      if (token.kind === 'end') throw this.#unclosed(start)
      // tmsh does not quote a text that is a single brace.
      const expectsText =
        words.length === 1 &&
        line > start &&
        (type.startsWith('ltm data-group') && depth > 0 ? depth === 2 : depth === 0 && words[0] === 'description')
      if (token.kind === 'word' || (expectsText && token.kind !== 'newline')) {
        if (line === start && type !== 'ltm policy' && isComplete(words, token.text)) finish()
        if (words.length === 0) line = token.line
        words.push(token.text)
      } else finish(token.kind === '{' ? this.#block(type, token.line, depth + 1) : undefined)
      if (token.kind === '}' && !expectsText) return entries
    }
  }

  /**
   * A script ends at the last brace before the next object, because tmsh accepts unbalanced braces in comments and
   * strings. Braces are counted only in templates, which may quote whole objects.
   */
  #script(type: string, line: number): string {
    this.#objectStart.lastIndex = type.endsWith('rule') ? this.#at : this.#closingBrace()
    const lines = this.#text.slice(this.#at, this.#objectStart.exec(this.#text)?.index).split('\n')
    const last = lines.findLastIndex((text) => text.includes('}') && !text.trimStart().startsWith('#'))
    if (last < 0) throw this.#unclosed(line)
    const text = lines.slice(0, last + 1).join('\n')
    return this.#advance(this.#at + text.lastIndexOf('}') + 1).slice(0, -1)
  }

  #closingBrace(): number {
    for (let at = this.#at, depth = 1; at < this.#text.length && !this.#hasUnbalancedScript; at++) {
      const character = this.#text[at]
      if (character === '\\') at++
      else if (character === '{') depth++
      else if (character === '}' && --depth === 0) return at
    }
    // Searching the rest of the file again for every script would take quadratic time.
    this.#hasUnbalancedScript = true
    return this.#at
  }

  #next(): Token {
    this.#at = this.#endOf(this.#space)
    const line = this.#line
    const first = this.#text[this.#at]
    if (first === undefined) return { kind: 'end', text: '', line }
    if (first === '\n' || first === '{' || first === '}')
      return { kind: first === '\n' ? 'newline' : first, text: this.#advance(this.#at + 1), line }
    const text = first === '"' ? this.#quoted() : this.#advance(this.#endOf(this.#word))
    return { kind: 'word', text: text.replaceAll(/\\(["\\?*#;{} ])/g, '$1'), line }
  }

  #quoted(): string {
    for (let at = this.#at + 1; at < this.#text.length; at++) {
      if (this.#text[at] === '\\') at++
      else if (this.#text[at] === '"') return this.#advance(at + 1).slice(1, -1)
    }
    throw this.#unclosed(this.#line)
  }

  #endOf(pattern: RegExp): number {
    pattern.lastIndex = this.#at
    return pattern.test(this.#text) ? pattern.lastIndex : this.#at + 1
  }

  #advance(end: number): string {
    const text = this.#text.slice(this.#at, end)
    for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) this.#line++
    this.#at = end
    return text
  }

  #source(line: number, text: string): Source {
    return this.#file === undefined ? { line, text } : { line, text, file: this.#file }
  }

  #position(line: number): string {
    return this.#file === undefined ? String(line) : `${line} (${this.#file})`
  }

  #unclosed(line: number): MessageError {
    return new MessageError(bigipMessages.unclosed({ line: this.#position(line) }))
  }
}
