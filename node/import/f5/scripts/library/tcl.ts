/** Tcl's values, strings and lists, as source text for scripts. A blank line separates declarations. */
export const tclLibrary = String.raw`
/** An error that a BIG-IP raises too. Only these can be caught by a rule. */
class TclError extends Error {}

/** Reading a variable that is not set is an error, as in Tcl. */
function newVariables(): Record<string, string> {
  return new Proxy(Object.create(null), {
    get(values, name: string) {
      if (name in values) return values[name]
      throw new TclError('a variable is not set')
    },
  })
}

function catches(body: () => void, onError?: (message: string) => void): boolean {
  try {
    body()
    return false
  } catch (error) {
    if (!(error instanceof TclError)) throw error
    onError?.(error.message)
    return true
  }
}

function parseNumber(text: string): number {
  const match = /^[ \t-\r]*([+-]?)(0x[\da-f]+|(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?)[ \t-\r]*$/i.exec(text)
  if (match === null) return NaN
  return (match[1] === '-' ? -1 : 1) * Number(match[2].replace(/^0(?=\d+$)/, '0o'))
}

function exactInteger(value: number): number {
  if (!Number.isSafeInteger(value)) throw new RangeError('only integers of up to 53 bits are supported')
  return value
}

function toInteger(text: string): number {
  const value = parseNumber(text)
  if (Number.isNaN(value)) throw new TclError('expected a number')
  return exactInteger(/^[^x]*[.e]/i.test(text) ? NaN : value)
}

function isIntegerText(text: string, isStrict: boolean): boolean {
  if (text === '') return !isStrict
  return !/^[^x]*[.e]/i.test(text) && Math.abs(parseNumber(text)) < 2 ** 32
}

function hexDigits(bytes: string): string {
  return bytes.replace(/./gs, (byte) => (byte.charCodeAt(0) & 255).toString(16).padStart(2, '0'))
}

/** Each offset is a time and the minutes from UTC that apply from then on. */
function clockFormat(seconds: number, format: string, offsets = [[-Infinity, 0]]): string {
  const offset = offsets.findLast(([from]) => from <= seconds)?.[1] ?? NaN
  const date = new Date((seconds + offset * 60) * 1000)
  const [Y, m, d, H, M, S] = date.toISOString().split(/\D/)
  const w = date.getUTCDay()
  const A = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ')[w]
  const B = 'January February March April May June July August September October November December'.split(' ')[Number(m) - 1]
  const pad = (value: number, width = 2) => String(Math.floor(value)).padStart(width, '0')
  const I = pad(Number(H) % 12 || 12)
  const [e, k, l] = [d, H, I].map((digits) => digits.replace(/^0/, ' '))
  const fields: Record<string, string | number> = {
    Y, m, d, H, M, S, w, A, B, I, e, k, l, a: A.slice(0, 3), b: B.slice(0, 3), y: Y.slice(2), u: w || 7, s: seconds,
    p: Number(H) < 12 ? 'AM' : 'PM', R: H + ':' + M, T: H + ':' + M + ':' + S, '%': '%',
    j: pad((date.getTime() - Date.UTC(Number(Y), 0, 0)) / 86400000, 3),
    z: (offset < 0 ? '-' : '+') + pad(Math.abs(offset) / 60) + pad(Math.abs(offset) % 60),
  }
  return format.replace(/%(.)/g, (_, letter) => String(fields[letter]))
}

function isTrue(text: string): boolean {
  if (/^(t|tr|tru|true|y|ye|yes|on)$/i.test(text)) return true
  if (/^(f|fa|fal|fals|false|n|no|of|off)$/i.test(text)) return false
  if (Number.isNaN(parseNumber(text))) throw new TclError('expected a boolean')
  return parseNumber(text) !== 0
}

/** As numbers if both are numbers, and otherwise as text. */
function compareValues(a: string, b: string): number {
  const difference = parseNumber(a) - parseNumber(b)
  if (difference === 0 && a !== b) exactInteger(Math.trunc(parseNumber(a)))
  return Number.isNaN(difference) ? stringCompare(a, b) : difference
}

function floorDivide(a: number, b: number): number {
  if (b === 0) throw new TclError('divide by zero')
  return Math.floor(a / b)
}

function floorModulo(a: number, b: number): number {
  return a - b * floorDivide(a, b)
}

function toIndex(index: string, length: number): number {
  return index.startsWith('end') ? length - 1 + toInteger(index.slice(3) || '0') : toInteger(index)
}

function stringCompare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b)
}

function stringUpper(text: string): string {
  return text.replace(/[^\xdf]+/g, (part) => part.toUpperCase())
}

function stringRange(text: string, first: string, last = first): string {
  return text.slice(Math.max(0, toIndex(first, text.length)), Math.max(0, toIndex(last, text.length) + 1))
}

function stringReplace(text: string, first: string, last: string, replacement = ''): string {
  const start = Math.max(0, toIndex(first, text.length))
  const { length } = stringRange(text, first, last)
  return length === 0 ? text : text.slice(0, start) + replacement + text.slice(start + length)
}

function stringFirst(needle: string, text: string, start = '0'): number {
  return needle === '' ? -1 : text.indexOf(needle, toIndex(start, text.length))
}

function stringLast(needle: string, text: string, last = 'end'): number {
  return needle === '' ? -1 : stringRange(text, '0', last).lastIndexOf(needle)
}

function stringTrimLeft(text: string, characters = ' \t\n\r'): string {
  let start = 0
  while (start < text.length && characters.includes(text[start])) start++
  return text.slice(start)
}

function stringTrimRight(text: string, characters = ' \t\n\r'): string {
  let end = text.length
  while (end > 0 && characters.includes(text[end - 1])) end--
  return text.slice(0, end)
}

function stringTrim(text: string, characters?: string): string {
  return stringTrimLeft(stringTrimRight(text, characters), characters)
}

function escapePattern(text: string): string {
  return text.replace(/[^\w ]/g, '\\$&')
}

function stringMap(pairs: string[], text: string, ignoreCase = false): string {
  if (pairs.length % 2 === 1) throw new TclError('char map list unbalanced')
  const fold = (key: string) => (ignoreCase ? key.toLowerCase() : key)
  const keys = pairs.filter((key, i) => i % 2 === 0 && key !== '')
  if (keys.length === 0) return text
  const pattern = new RegExp(keys.map(escapePattern).join('|'), ignoreCase ? 'gi' : 'g')
  return text.replace(pattern, (found) => pairs[pairs.findIndex((key, i) => i % 2 === 0 && fold(key) === fold(found)) + 1])
}

/** The inside of a character class, whose ranges may be in either order. */
function characterSet(set: string): string {
  return set.replace(/(.)(?:-(.))?/gs, (_, from, to = from) => [from, to].sort().map(escapePattern).join('-'))
}

/** Searches for the parts between the stars in turn, so that it never backtracks. */
function globMatch(pattern: string, text: string): boolean {
  const parts = ['^']
  for (const [token, set] of pattern.matchAll(/\\.?|\[((?:[^\]]-.|[^\]])*)\]?|./gs)) {
    if (token === '\\') return false
    if (token === '*') parts.push('')
    else if (set !== undefined) parts[parts.length - 1] += '[' + characterSet(set) + ']'
    else parts[parts.length - 1] += token === '?' ? '.' : escapePattern(token.slice(-1))
  }
  parts[parts.length - 1] += '$'
  return parts.every((part) => {
    const match = new RegExp(part, 's').exec(text)
    if (match !== null) text = text.slice(match.index + match[0].length)
    return match !== null
  })
}

function splitText(text: string, separators = ' \t\n\r'): string[] {
  return text === '' ? [] : text.split(separators && new RegExp('[' + escapePattern(separators) + ']'))
}

function unescapeElement(text: string): string {
  return text.replace(/\\(x[\da-fA-F]+|u[\da-fA-F]{1,4}|[0-7]{1,3}|\n[ \t]*|.)/gs, (_, code: string) => {
    if (/^[xu]./.test(code)) return String.fromCharCode(parseInt(code.slice(1).slice(code[0] === 'x' ? -2 : 0), 16))
    if (/^[0-7]/.test(code)) return String.fromCharCode(parseInt(code, 8) & 255)
    return '\x07\b\f\n\r\t\v '['abfnrtv\n'.indexOf(code[0])] ?? code
  })
}

function parseList(text: string): string[] {
  const elements: string[] = []
  while ((text = text.replace(/^[ \t-\r]+/, '')) !== '') {
    let end = 1
    if (text[0] === '{') {
      for (let open = 1; open > 0; end++) {
        if (end >= text.length) throw new TclError('unmatched open brace in list')
        if (text[end] === '\\') end++
        else open += Number(text[end] === '{') - Number(text[end] === '}')
      }
      elements.push(text.slice(1, end - 1))
    } else {
      const match = /^(?:"((?:\\.|[^"\\])*)"|(?!")(?:\\.|[^ \t-\r])+)/s.exec(text)
      if (match === null) throw new TclError('unmatched open quote in list')
      elements.push(unescapeElement(match[1] ?? match[0]))
      end = match[0].length
    }
    text = text.slice(end)
    if (/^[^ \t-\r]/.test(text)) throw new TclError('extra characters after a list element')
  }
  return elements
}

function formatElement(text: string): string {
  let open = 0
  for (const [token] of text.matchAll(/\\.?|[{}]/gs)) {
    open += Number(token === '{') - Number(token === '}')
    if (open < 0 || token === '\\' || token === '\\\n') open = NaN
  }
  if (open === 0) return /^$|^[{"]|[ \t-\r[$;\\]/.test(text) ? '{' + text + '}' : text.replace(/["\]]/g, '\\$&')
  return text.replace(/[ \t-\r[\]{}$;"\\]/g, (found) => '\\' + ('tnvfr'[found.charCodeAt(0) - 9] ?? found))
}

function formatList(elements: string[]): string {
  return elements.map(formatElement).join(' ')
}

function listIndex(list: string[], index: string): string {
  return list[toIndex(index, list.length)] ?? ''
}

function listRange(list: string[], first: string, last: string): string[] {
  return list.slice(Math.max(0, toIndex(first, list.length)), Math.max(0, toIndex(last, list.length) + 1))
}

function listReplace(list: string[], first: string, last: string, ...elements: string[]): string[] {
  const start = Math.max(0, toIndex(first, list.length))
  if (start >= list.length && list.length > 0) throw new TclError('the list has no such element')
  return list.toSpliced(start, listRange(list, first, last).length, ...elements)
}

function inGroups(list: string[], size: number): string[][] {
  const group = (_: unknown, i: number) => Array.from({ length: size }, (_, k) => list[i * size + k] ?? '')
  return Array.from({ length: Math.ceil(list.length / size) }, group)
}

/** Null if the text ends before the first conversion. */
function scanValues(text: string, format: string): string[] | null {
  const values: string[] = []
  let hasConverted = false
  for (const [token, skips, width, type] of format.matchAll(/%(\*?)(\d*)([sdc]|\[\^?.[^\]]*\])|%%|./gs)) {
    if (token.trim() === '' || type === 's' || type === 'd') text = text.trimStart()
    if (token.trim() === '') continue
    if (text === '') return hasConverted ? values : null
    let pattern = type === undefined ? escapePattern(token[0]) : { s: '\\S+', d: '[+-]?\\d+', c: '.' }[type]
    pattern ??= type.replace(/^(\[\^?)(.+)\]$/s, (_, open, set) => open + characterSet(set) + ']+')
    const found = new RegExp('^' + pattern, 's').exec(text.slice(0, Number(width) || undefined))?.[0]
    if (found === undefined) break
    text = text.slice(found.length)
    hasConverted ||= type !== undefined
    if (skips === '') values.push(String(type === 'd' ? exactInteger(Number(found)) : type === 'c' ? found.charCodeAt(0) : found))
  }
  return values
}

function scanInto(variables: Record<string, string>, names: string[], text: string, format: string): number {
  const values = scanValues(text, format)
  values?.forEach((value, i) => (variables[names[i]] = value))
  return values?.length ?? -1
}

function scanList(count: number, text: string, format: string): string[] {
  const values = scanValues(text, format)
  return values === null ? [] : Array.from({ length: count }, (_, i) => values[i] ?? '')
}

function matchInto(variables: Record<string, string>, names: string[], pattern: RegExp, text: string): boolean {
  const match = pattern.exec(text)
  if (match !== null) names.forEach((name, i) => (variables[name] = match[i] ?? ''))
  return match !== null
}

function substituteMatches(pattern: RegExp, text: string, replacement: string): string {
  return text.replace(pattern, (...match) =>
    replacement.replace(/&|\\([\d&\\])/g, (_, group = '0') => (/\d/.test(group) ? (match.slice(0, -2)[group] ?? '') : group)),
  )
}
`
