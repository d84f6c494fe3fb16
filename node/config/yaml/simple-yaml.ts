/**
 * A fast reader for the YAML that programs generate, JSON included: block and flow collections, comments, and scalars
 * on one line. The library needs seconds and hundreds of megabytes for a large site. This reader gives up at anything
 * else, errors too, and the library then reads the text. A test compares the two. Pure.
 */

/** For each collection: the offsets of the key and the value of each entry. */
type Offsets = Map<unknown, Map<string, readonly [key: number, value: number]>>

/**
 * The value of a text whose top level is a map, or undefined if this reader cannot tell. Every number
 * and boolean in the result was written as `String` spells it.
 */
export function readSimpleYaml(text: string): Record<string, unknown> | undefined {
  if (unusualCharacter.test(text)) return undefined
  try {
    return new Reader(text).document()
  } catch (error) {
    if (error instanceof Unsupported) return undefined
    throw error
  }
}

/**
 * For a text that `readSimpleYaml` has read: finds the offset of a JSON pointer. That is the offset of a scalar, of
 * the key of a collection, or of the nearest ancestor of a missing field.
 */
export function simpleLocator(text: string): (field: string, ofKey: boolean) => number {
  const offsets: Offsets = new Map()
  const root = new Reader(text, offsets).document()
  return (field, ofKey) => {
    let value: unknown = root
    let offset = offsets.get(root)?.values().next().value?.[0] ?? 0
    for (const token of field.split('/').slice(1)) {
      const entry = offsets.get(value)?.get(token)
      if (entry === undefined) break
      value = (value as Record<string, unknown>)[token]
      offset = ofKey || typeof value === 'object' ? entry[0] : entry[1]
    }
    return offset
  }
}

class Unsupported extends Error {}

const unusualCharacter = /[^\n\r -~\u00a0-\u2027\u202a-\ufefe\uff00-\ufffd]|\r(?!\n)/
const documentStart = /---(?=\r?\n)/y
const doubleQuoted = /"(?:[^"\\\r\n]|\\["\\/bfnrt]|\\u[0-9A-Fa-f]{4}){0,100000}"/y
const singleQuoted = /'(?:[^'\r\n]|''){0,100000}'/y
/** Without spaces, so that it ends in the same place in a block and in a flow collection. */
const plain = /[\w/][\w./@=+~%?&*:-]*(?<!:)/y
const key = /(?:[A-Za-z][\w-]{0,100}|"[A-Za-z][\w-]{0,100}"|'[A-Za-z][\w-]{0,100}'):/y
const integer = /^(?:0|[1-9]\d{0,14})$/
/** Plain scalars that the core schema may read as something other than text. */
const notText = /^(?:null|true|false|0[xo].*|\d+(?:\.\d*)?(?:e[-+]?\d+)?)$/i
const maxDepth = 16

class Reader {
  readonly #text: string
  readonly #offsets: Offsets | undefined
  #at = 0
  #lineStart = 0
  /** Whether `#at` is at the first token of its line, or at the end of the text. */
  #isFirstInLine = true

  constructor(text: string, offsets?: Offsets) {
    this.#text = text
    this.#offsets = offsets
  }

  document(): Record<string, unknown> {
    this.#skipSpace()
    if (this.#column === 0) this.#take(documentStart)
    const value = this.#text[this.#at] === '{' ? this.#inline(-1, 0) : this.#blockMap(0)
    this.#require(this.#at === this.#text.length)
    return value as Record<string, unknown>
  }

  /** -1 at the end of the text. */
  get #column(): number {
    return this.#at === this.#text.length ? -1 : this.#at - this.#lineStart
  }

  #blockMap(depth: number): Record<string, unknown> {
    this.#require(depth < maxDepth)
    const map: Record<string, unknown> = {}
    const column = this.#column
    do {
      const keyAt = this.#at
      const name = this.#key(map, false)
      this.#note(map, name, keyAt)
      if (!this.#isFirstInLine) map[name] = this.#inline(column, depth + 1)
      else if (this.#column >= column && this.#isAtItem()) map[name] = this.#blockList(depth + 1)
      else if (this.#column > column) map[name] = this.#blockMap(depth + 1)
      else throw new Unsupported()
      this.#require(this.#isFirstInLine && this.#column <= column)
    } while (this.#column === column)
    return map
  }

  #blockList(depth: number): unknown[] {
    const list: unknown[] = []
    const column = this.#column
    do {
      this.#advance(1)
      this.#require(!this.#isFirstInLine)
      this.#note(list, list.length, this.#at)
      key.lastIndex = this.#at
      const isMap = key.test(this.#text) && this.#isSpaceAt(key.lastIndex)
      list.push(isMap ? this.#blockMap(depth + 1) : this.#inline(column, depth + 1))
      this.#require(this.#isFirstInLine && this.#column <= column)
    } while (this.#column === column && this.#isAtItem())
    return list
  }

  /** A scalar or a flow collection. Its further lines must be indented more than `indent`. */
  #inline(indent: number, depth: number): unknown {
    this.#require(this.#column > indent && depth < maxDepth)
    const opening = this.#text[this.#at]
    if (opening !== '[' && opening !== '{') return this.#scalar()
    const collection: unknown[] | Record<string, unknown> = opening === '[' ? [] : {}
    const closing = opening === '[' ? ']' : '}'
    this.#advance(1)
    while (this.#text[this.#at] !== closing) {
      this.#require(this.#column > indent)
      const keyAt = this.#at
      const name = Array.isArray(collection) ? collection.length : this.#key(collection, true)
      this.#note(collection, name, keyAt)
      ;(collection as Record<string, unknown>)[name] = this.#inline(indent, depth + 1)
      if (this.#text[this.#at] === closing) break
      this.#require(this.#text[this.#at] === ',' && this.#column > indent)
      this.#advance(1)
    }
    this.#require(this.#column > indent)
    this.#advance(1)
    return collection
  }

  #key(map: object, isInFlow: boolean): string {
    const start = this.#at
    const token = this.#take(key) ?? ''
    const isQuoted = token[0] === '"' || token[0] === "'"
    const name = isQuoted ? token.slice(1, -2) : token.slice(0, -1)
    this.#require(token !== '' && (this.#isSpaceAt(start + token.length) || (isQuoted && isInFlow)))
    this.#require(!Object.hasOwn(map, name) && !notText.test(name))
    return name
  }

  #scalar(): unknown {
    const first = this.#text[this.#at]
    const token = this.#take(first === '"' ? doubleQuoted : first === "'" ? singleQuoted : plain)
    if (token === undefined) throw new Unsupported()
    if (first === '"') return JSON.parse(token)
    if (first === "'") return token.slice(1, -1).replaceAll("''", "'")
    if (!notText.test(token)) return token
    this.#require(token === 'true' || token === 'false' || integer.test(token))
    return JSON.parse(token)
  }

  #isAtItem(): boolean {
    return this.#text.startsWith('- ', this.#at)
  }

  #isSpaceAt(at: number): boolean {
    const character = this.#text[at]
    return character === ' ' || character === '\n' || character === '\r'
  }

  /** Consumes a token and the space after it. */
  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at
    if (!pattern.test(this.#text)) return undefined
    const token = this.#text.slice(this.#at, pattern.lastIndex)
    this.#advance(token.length)
    return token
  }

  #advance(length: number): void {
    this.#at += length
    this.#isFirstInLine = false
    this.#skipSpace()
  }

  #skipSpace(): void {
    const text = this.#text
    for (let isComment = false; this.#at < text.length; this.#at++) {
      const character = text[this.#at]
      if (character === '\n') {
        isComment = false
        this.#isFirstInLine = true
        this.#lineStart = this.#at + 1
      } else if (character === '#' && (this.#at === 0 || this.#isSpaceAt(this.#at - 1))) isComment = true
      else if (!isComment && character !== ' ' && character !== '\r') return
    }
    this.#isFirstInLine = true
  }

  /** Records an entry whose value comes next. */
  #note(collection: object, name: string | number, keyAt: number): void {
    if (this.#offsets === undefined) return
    this.#offsets.getOrInsertComputed(collection, () => new Map()).set(String(name), [keyAt, this.#at])
  }

  #require(condition: boolean): void {
    if (!condition) throw new Unsupported()
  }
}
