/**
 * Replaces the values of free-text fields before the screen and the library see a request, so that no variable has a
 * copy of them. Text that a member could read as another field stays. The member gets the request unchanged.
 */
import { boundaryOfType } from '../../filter/upload-form.ts'
import type { Transaction } from '../library/library.ts'

/** @param target a field such as `arg:content`. @param value as it was sent */
type IsFreeText = (target: string, value: string) => boolean

/** The placeholder is not empty, because some rules look for empty values. */
export const placeholder = 'x'
const maxNameLength = 512
/** The library refuses a deeper document. */
const maxJsonDepth = 512

const charset = String.raw`(?: ?; ?charset="?(?:utf-8|us-ascii|iso-8859-15?|windows-1252)"?)?`
const formType = new RegExp(`^(?:application/x-www-form-urlencoded${charset})?$`, 'i')
const jsonType = new RegExp(`^application/(?!x-www|xml)(?:[a-z0-9.-]+[+])?json${charset}$`, 'i')
const otherLines = String.raw`(?:content-(?:type: (?:text/plain|application/json)${charset}|length: \d+|transfer-encoding: (?:binary|[78]bit))\r\n){0,3}`
const fieldHeaders = new RegExp(
  String.raw`^\r\n${otherLines}content-disposition: form-data; ?name=("?)([\w.:$[\]-]+)\1\r\n${otherLines}\r\n`,
  'i',
)

export function withoutFreeText(transaction: Transaction, isFree: IsFreeText): Transaction {
  const { target, headers, body } = transaction
  const queryAt = target.indexOf('?') + 1
  const [type = '', secondType] = headers.filter(([name]) => name === 'content-type').map(([, value]) => value)
  const isReadable = body.length > 0 && secondType === undefined
  return {
    ...transaction,
    target: queryAt === 0 ? target : target.slice(0, queryAt) + maskForm(target.slice(queryAt), isFree),
    headers: headers.map(([name, value]) => [name, maskHeader(name, value, isFree)]),
    body: isReadable ? Buffer.from(maskBody(body.toString('latin1'), type, isFree), 'latin1') : body,
  }
}

function maskHeader(name: string, value: string, isFree: IsFreeText): string {
  if (name === 'cookie')
    return maskPairs(value, ';', /[,\t ]/, (key, text) => isFree(`cookie:${key.replace(/^ +/, '')}`, text))
  return isFree(`header:${name}`, value) ? placeholder : value
}

export function maskBody(body: string, type: string, isFree: IsFreeText): string {
  if (jsonType.test(type)) return maskJson(body, isFree)
  // Some members read JSON or XML whatever the type says, and `&name=` can be within one of its strings.
  if (formType.test(type)) return /^[\w%$&]/.test(body) ? maskForm(body, isFree) : body
  const boundary = boundaryOfType(type)
  return boundary === undefined ? body : maskMultipart(body, `--${boundary}`, isFree)
}

export const percentDecoded = (text: string): string =>
  text.replace(/%([\da-f]{2})/gi, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 16)))

const maskForm = (text: string, isFree: IsFreeText): string =>
  maskPairs(text, '&', /;/, (name, value) => isFree(`arg:${percentDecoded(name)}`, value))

/** @param otherSeparator starts another pair for some members */
function maskPairs(text: string, separator: string, otherSeparator: RegExp, isFree: IsFreeText): string {
  const pairs = text.split(separator).map((pair) => {
    const equals = pair.indexOf('=')
    const value = pair.slice(equals + 1)
    if (equals < 0 || equals > maxNameLength || !isFree(pair.slice(0, equals), value)) return pair
    const end = value.search(otherSeparator)
    return pair.slice(0, equals + 1) + placeholder + (end >= 0 && value.includes('=', end) ? value.slice(end) : '')
  })
  return pairs.join(separator)
}

/** Stops at the first part whose end members could disagree on. */
function maskMultipart(body: string, dashBoundary: string, isFree: IsFreeText): string {
  const parts = body.split(dashBoundary)
  if (parts[0] !== '' && parts[0] !== '\r\n') return body
  for (let i = 1; i < parts.length - 1; i++) {
    const part = parts[i]!
    if (!part.startsWith('\r\n') || !part.endsWith('\r\n') || !part.slice(0, -2).includes('\r\n\r\n')) break
    const [headers, , name] = fieldHeaders.exec(part) ?? []
    if (name !== undefined && isFree(`arg:${name}`, part.slice(headers!.length, -2)))
      parts[i] = `${headers}${placeholder}\r\n`
  }
  return parts.join(dashBoundary)
}

interface Container {
  readonly name: string
  /** The index of the current element, or -1 in an object. */
  index: number
  /** The key of the current member, or undefined before it has been read. */
  key: string | undefined
}

/** The library's name for the current value, such as `json.items.array_0.id`. */
function currentName(parent: Container | undefined): string {
  if (parent === undefined) return 'json'
  return `${parent.name}.${parent.index < 0 ? parent.key : `array_${parent.index}`}`
}

/** Changes only the contents of strings, so the library still judges the syntax. The text may be cut off. */
function maskJson(text: string, isFree: IsFreeText): string {
  const open: Container[] = []
  let output = ''
  let copied = 0
  for (let at = 0; at < text.length && open.length <= maxJsonDepth; at++) {
    const character = text[at]!
    const parent = open.at(-1)
    if (character === '"') {
      const start = at + 1
      at = stringEnd(text, start)
      const name = currentName(parent)
      if (parent?.index === -1 && parent.key === undefined) parent.key = text.slice(start, at)
      else if (name.length <= maxNameLength && isFree(`arg:${name}`, text.slice(start, at))) {
        output += text.slice(copied, start) + placeholder
        copied = at
      }
    } else if (character === '{' || character === '[')
      open.push({ name: currentName(parent), index: character === '[' ? 0 : -1, key: undefined })
    else if (character === '}' || character === ']') open.pop()
    else if (character === ',' && parent !== undefined) {
      if (parent.index < 0) parent.key = undefined
      else parent.index++
    } else if (!/[\w\t\n\r :.+-]/.test(character)) break
  }
  return output + text.slice(copied)
}

function stringEnd(text: string, start: number): number {
  let at = start
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1
  return at
}
