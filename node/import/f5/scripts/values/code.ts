/** TypeScript expressions, and Tcl's conversions between their types. A rule's text enters code only through `quote`. */
import { parseList } from '../../tcl/parse.ts'
import { literal } from '../../tcl/tree.ts'

export interface Code {
  readonly text: string
  /** `void` is a statement, without a value. */
  readonly type: 'string' | 'integer' | 'float' | 'boolean' | 'list' | 'void'
  /** It needs parentheses as an operand. */
  readonly isCompound?: boolean
  readonly constant?: string
  /** The constant text with which it begins. */
  readonly prefix?: string | undefined
  /** What it is concatenated from. */
  readonly parts?: readonly Code[]
  /** The cookie whose value it is. */
  readonly cookie?: string | undefined
  /** Where its value comes from, if that is known: a variable, or one of some texts. */
  readonly origin?: { readonly variable: string } | { readonly values: readonly string[] }
}

/** A command, or a form of it, that has no translation. */
export class Unsupported extends Error {}

export function unsupported(): never {
  throw new Unsupported()
}

const escapes: Record<string, string> = { '\\': '\\\\', "'": "\\'", '\n': '\\n', '\r': '\\r', '\t': '\\t' }

/** A string literal of printable ASCII. */
export function quote(text: string): string {
  return `'${text.replaceAll(/[^ -~]|['\\]/g, (found) => escapes[found] ?? `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`)}'`
}

export const simple = (type: Code['type'], text: string): Code => ({ type, text })
export const compound = (type: Code['type'], text: string): Code => ({ type, text, isCompound: true })
export const statement = (text: string): Code => simple('void', text)
export const constant = (text: string): Code => ({
  type: 'string',
  text: quote(text),
  constant: text,
  origin: { values: [text] },
})
export const operand = (code: Code): string => (code.isCompound === true ? `(${code.text})` : code.text)
export const constantOf = (code: Code | undefined): string => code?.constant ?? unsupported()
export const isInteger = (code: Code): boolean =>
  code.type === 'integer' || /^(0|[1-9]\d{0,14})$/.test(code.constant ?? '')

export function asString(code: Code = unsupported()): string {
  if (code.type === 'string') return code.text
  if (code.type === 'integer') return `String(${code.text})`
  if (code.type === 'boolean') return `(${operand(code)} ? '1' : '0')`
  return code.type === 'list' ? `formatList(${code.text})` : unsupported()
}

/** A string that can stand before a dot or beside an operator. */
export function stringOperand(code: Code = unsupported()): string {
  return code.type === 'string' ? operand(code) : asString(code)
}

export function asInteger(code: Code = unsupported()): string {
  if (isInteger(code)) return code.constant ?? operand(code)
  if (code.constant !== undefined && !/^-?(\d{1,15}|0x[\da-f]{1,12})$/i.test(code.constant)) unsupported()
  return `toInteger(${asString(code)})`
}

export function asBoolean(code: Code): Code {
  if (code.type === 'boolean') return code
  return code.type === 'integer'
    ? compound('boolean', `${operand(code)} !== 0`)
    : simple('boolean', `isTrue(${asString(code)})`)
}

export function elementsOf(text: string): string[] {
  return parseList({ line: 0, parts: [{ kind: 'text', text }] }).map((word) => literal(word)!)
}

export function asList(code: Code = unsupported()): string {
  if (code.type === 'list') return operand(code)
  return code.constant === undefined
    ? `parseList(${asString(code)})`
    : `[${elementsOf(code.constant).map(quote).join(', ')}]`
}

export function concatenate(parts: readonly Code[]): Code {
  if (parts.every((part) => part.constant !== undefined)) return constant(parts.map(constantOf).join(''))
  return parts.length === 1
    ? parts[0]!
    : { ...compound('string', parts.map(stringOperand).join(' + ')), prefix: parts[0]!.constant, parts }
}

export function lowerCase(code: Code = unsupported()): Code {
  return code.constant === undefined
    ? simple('string', `${stringOperand(code)}.toLowerCase()`)
    : constant(code.constant.toLowerCase())
}

export function block(body: string): string {
  return body === '' ? '{}' : `{\n${body.replaceAll(/^/gm, '  ')}\n}`
}
