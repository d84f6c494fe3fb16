/**
 * Reads a list of addresses as block lists, spreadsheets and nginx's `allow` and `deny` lines write it. The CLI, the
 * console and lists from a URL share it. Pure.
 */
import ipaddr from 'ipaddr.js'
import { addressMessages } from '../../messages/en/address.ts'
import { coded, type Message } from '../../messages/message.ts'
import type { ExpandedDocument, Listener, Problem, Sections } from './schema/document.ts'
import { typedNetworks } from './typed-networks.ts'
import { Refusal } from './typed-values.ts'
import { readAddressRange } from './values/address-range.ts'
import { readAddress } from './values/address.ts'
import { addressBytes, checkNetwork, maskAt } from './values/cidr.ts'

export type Action = 'allow' | 'deny'

interface Options {
  readonly maxPrefixes: number
  /** What the document does with the list's clients: `actionOfList`. */
  readonly usedTo?: Action | undefined
}

const maxProblems = 100
const directivePattern = /^(allow|deny)\s+(.*)$/is

/** What the document does with the clients of an access list. Undefined: nothing, or both. */
export function actionOfList(
  { listeners, sites = [] }: Sections<ExpandedDocument, 'listeners' | 'sites'>,
  name: string,
): Action | undefined {
  const owners: Pick<Listener, 'access'>[] = [
    ...listeners.flatMap((listener) => [listener, ...listener.routes]),
    ...sites.flatMap((site) => [site, ...(site.paths ?? [])]),
  ]
  const isUsedTo = (action: Action): boolean =>
    listeners.some((listener) => listener[action]?.includes(name)) ||
    owners.some(({ access }) => access?.[`${action}Lists`]?.includes(name))
  const allows = isUsedTo('allow') || listeners.some(({ clientAddress }) => clientAddress?.trustedLists.includes(name))
  return allows === isUsedTo('deny') ? undefined : allows ? 'allow' : 'deny'
}

/**
 * A list is a set of addresses, while nginx takes the first rule that matches. So only rules whose order cannot matter
 * are read: those of one action, and at most the opposite action for `all` after them.
 */
export class AccessListReader {
  /** Incomplete if there is a problem. */
  readonly prefixes: string[] = []
  /** At most 100, each with its line. */
  readonly problems: Problem[] = []
  /** What nginx's rules do with the addresses; undefined without any. */
  action: Action | undefined
  readonly #options: Options
  #line = 0
  #hasEnded = false

  constructor(options: Options) {
    this.#options = options
  }

  /** Reads the next line. Returns whether further lines are of use. */
  read(line: string): boolean {
    this.#line++
    const text = line.replace(/#.*/s, '').trim()
    if (directivePattern.test(text)) {
      for (const directive of text.split(';')) if (directive.trim() !== '') this.#readDirective(directive.trim())
    } else {
      const entries = entriesOf(text, this)
      if (mayBeRange(entries)) this.add('', addressMessages.rangeOrEntries({ range: entries.join('-') }))
      for (const entry of entries) this.#readEntry(entry)
    }
    const limit = this.#options.maxPrefixes
    if (this.prefixes.length > limit) this.add('', addressMessages.tooManyPrefixes({ limit }))
    return this.prefixes.length <= limit && this.problems.length < maxProblems
  }

  /** Reports a problem in the current line. */
  add(field: string, message: Message): void {
    if (this.problems.length < maxProblems)
      this.problems.push({ field, ...coded('message', message), line: this.#line })
  }

  #readDirective(directive: string): void {
    const [, word, argument = ''] = directivePattern.exec(directive) ?? []
    const subject = argument.replace(/^(["'])(.*)\1$/, '$2')
    if (word === undefined || /[\s,]/.test(subject))
      return this.add('', addressMessages.notNginxRule({ found: quoted(directive) }))
    const action = word.toLowerCase() as Action
    if (/^all$/i.test(subject)) {
      this.#hasEnded = true
      if (this.action === undefined || this.action === action) this.add('', addressMessages.ruleForAll({ action }))
      return
    }
    const { usedTo = action } = this.#options
    if (this.action === undefined && usedTo !== action) this.add('', addressMessages.oppositeRules({ action, usedTo }))
    if ((this.action ??= action) === action) this.#readEntry(withoutHostBits(subject))
    else this.add('', addressMessages.mixedRules())
  }

  #readEntry(entry: string): void {
    if (this.prefixes.length > this.#options.maxPrefixes) return
    if (this.#hasEnded) return this.add('', addressMessages.ruleAfterAll())
    const networks = typedNetworks(entry)
    if (networks instanceof Refusal) return this.add('', networks.message)
    if (/\/(?!(?:0|[1-9][0-9]*)$)/.test(networks[0]!))
      return this.add('', addressMessages.afterSlash({ found: quoted(entry) }))
    for (const network of networks) checkNetwork(network, '', this)
    this.prefixes.push(...networks)
  }
}

/** `text` has LF line ends. */
export function readAccessList(
  text: string,
  options: Options,
): Pick<AccessListReader, 'prefixes' | 'problems' | 'action'> {
  const reader = new AccessListReader(options)
  for (const line of text.split('\n')) if (!reader.read(line)) break
  const { prefixes, problems, action } = reader
  return { prefixes, problems, action }
}

const quoted = (text: string): string => JSON.stringify(text.length > 60 ? `${text.slice(0, 57)}…` : text)

/** nginx reads `10.0.0.1/8` as `10.0.0.0/8`. */
function withoutHostBits(network: string): string {
  const [, address = '', bits] = /^(.*)\/([0-9]{1,3})$/.exec(network) ?? []
  const read = readAddress(address)
  if (!read.ok) return network
  const bytes = addressBytes(read.address)!.map((byte, at) => byte & maskAt(at, Number(bits)))
  return `${ipaddr.fromByteArray(bytes).toString()}/${bits}`
}

/** Whether a line is `start,end`, and reading it as two entries would leave out the addresses between them. */
function mayBeRange(entries: readonly string[]): boolean {
  const range = entries.length === 2 ? readAddressRange(entries.join('-')) : undefined
  return range !== undefined && range.last - range.first > 1n
}

/** A semicolon separates addresses (`a;b`) or starts a comment (`a ; SBL123`); what follows it decides. */
function entriesOf(line: string, out: Pick<AccessListReader, 'add'>): string[] {
  const [first = '', ...rest] = line.split(';')
  const entries = wordsOf(first)
  if (entries.length === 0) return []
  let previous = first
  for (const segment of rest) {
    const words = wordsOf(segment)
    if (words.length === 0) continue
    const isRule = /^(?:allow|deny)$/i.test(words[0]!) && (words[1] === 'all' || looksLikeAddress(words[1] ?? ''))
    if (isRule) out.add('', addressMessages.entryOrComment({ found: quoted(segment.trim()) }))
    if (!looksLikeAddress(words[0]!)) break
    const mayBeMask = /^(?:255|0)\.[0-9.]+$/.test(words[0]!)
    if (mayBeMask) {
      out.add('', addressMessages.entryOrNetmask({ found: quoted(words[0]!) }))
      break
    }
    if (/\s$/.test(previous) || !words.every(looksLikeAddress)) {
      out.add('', addressMessages.entryOrComment({ found: quoted(words[0]!) }))
      break
    }
    for (const word of words) entries.push(word)
    previous = segment
  }
  return entries
}

/** Splits at commas and white space, but keeps a range together, and an address with the mask behind it. */
function wordsOf(text: string): string[] {
  return text
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/ ?([-–/]) ?/g, '$1')
    .replaceAll(/(?<=\.[0-9]{1,3})[ ,]+(?=(?:255|0)\.[0-9.]+(?:[ ,]|$))/g, '/')
    .split(/[ ,]/)
    .map((word) => word.replace(/^"(.*)"$/, '$1'))
    .filter((word) => word !== '')
}

function looksLikeAddress(word: string): boolean {
  return /^(?:[0-9]+(?:\.[0-9*]+){3}|[0-9a-f:]*::|(?:[0-9a-f]+:){7})/i.test(word)
}
