/** Reads and checks a published address list: plain text, JSON of any shape, or JSON Lines. */
import { addressMessages } from '../../../../messages/en/address.ts'
import { MessageError } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { AccessListReader, type Action } from '../../../config/access-list-file.ts'
import { prefixPattern } from '../../../config/schema/base/parts.ts'
import { contains, readNetwork, type Network } from '../../../config/values/cidr.ts'
import { listsMessages } from '../messages/en.ts'

interface Published {
  readonly networks: readonly string[]
  /** Grows with each publication; 0: the format has none. */
  readonly version: number
}

const prefixSyntax = new RegExp(prefixPattern)
const linePattern = /[^\r\n]*\r?\n?/g
/** Keys whose value looks like an address, but describes the request, the list or another entry. */
const notAnEntry = /^(client|caller|remote|your|request(er|or)?)[_-]?(ip|addr)|version|mask/i
const maxDepth = 16
/** Without its comment. A line is read in one step, so a longer one would block the main thread. */
const maxLineLength = 4096
/** With duplicates. A response of plain addresses holds no more, but ranges could give far more. */
const maxPrefixes = 2 ** 20
/** Other problems quote the response, which findings must not show: viewers can read them. */
const explainedCodes: ReadonlySet<string> = new Set(
  [
    addressMessages.mixedRules(),
    addressMessages.ruleAfterAll(),
    addressMessages.ruleForAll({ action: '' }),
    addressMessages.oppositeRules({ action: '', usedTo: '' }),
    addressMessages.tooManyPrefixes({ limit: 0 }),
  ].map(({ code }) => code),
)
/** The largest share of all addresses that a list may cover. Lists of unrouted IPv4 networks cover a seventh. */
const maxShare = { 4: 1 / 4, 16: 1 / 32 }
const mappedIpv4 = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 0, 0, 0, 0]

function networkOf(text: string): Network | undefined {
  const read = prefixSyntax.test(text) ? readNetwork(text) : undefined
  return read?.ok === true ? read.network : undefined
}

/** @param usedTo what the document does with the list's clients; nginx's rules must do the same */
export function* readAddresses(body: string, select: string | undefined, usedTo?: Action): Steps<Published> {
  const text = body.trim()
  const isJson = /^[[{]/.test(text)
  if (!isJson && select !== undefined) throw new MessageError(listsMessages.selectNeedsJson())
  const published = isJson ? yield* readJson(text, select) : { networks: yield* readLines(body, usedTo), version: 0 }
  if (published.networks.length === 0) throw new MessageError(listsMessages.empty())
  return published
}

function* readLines(text: string, usedTo: Action | undefined): Steps<string[]> {
  const reader = new AccessListReader({ maxPrefixes, usedTo })
  const { prefixes, problems } = reader
  let line = 0
  for (const [content] of text.matchAll(linePattern)) {
    const before = prefixes.length
    const entry = content.split('#', 1)[0]!
    line++
    if (entry.length <= maxLineLength) reader.read(entry)
    const cause = problems[0]?.messageCoded
    if (cause !== undefined && explainedCodes.has(cause.code))
      throw new MessageError(listsMessages.refusedLine({ line, cause }))
    if (entry.length > maxLineLength || problems.length > 0 || !prefixes.slice(before).every(networkOf))
      throw new MessageError(listsMessages.badLine({ line }))
    if (line % 256 === 0 || entry.length > 256 || prefixes.length - before > 1) yield
  }
  return prefixes
}

/** One JSON value, or an array of the values of JSON Lines. */
function* parseJson(text: string): Steps<object> {
  const parse = (json: string): unknown => {
    try {
      return JSON.parse(json)
    } catch {
      return undefined
    }
  }
  const whole = parse(text)
  if (whole !== undefined) return whole as object
  const values: unknown[] = []
  let line = 0
  for (const [content] of text.matchAll(linePattern)) {
    if (++line % 256 === 0) yield
    if (content.trim() === '') continue
    const value = parse(content)
    if (value === undefined)
      throw new MessageError(line === 1 ? listsMessages.badJson() : listsMessages.badJsonLine({ line }))
    values.push(value)
  }
  return values
}

function* readJson(text: string, select: string | undefined): Steps<Published> {
  const root = yield* parseJson(text)
  const networks: string[] = []
  /** Single addresses that are the value of a key. */
  const singles: { readonly key: string; readonly address: string }[] = []
  const services = new Set<unknown>()
  let visited = 0
  function* visit(parent: object, isSelected: boolean, depth: number): Steps {
    const isList = Array.isArray(parent)
    const isInside = isSelected || (!isList && Object.values(parent).includes(select))
    for (const [key, value] of isList ? parent.entries() : Object.entries(parent)) {
      if (++visited % 256 === 0) yield
      const isWanted = isInside || key === select
      if (key === 'service' || key === 'systemService') services.add(value)
      if (typeof value === 'object' && value !== null && depth < maxDepth) yield* visit(value, isWanted, depth + 1)
      if (!isWanted || typeof value !== 'string') continue
      if (networkOf(value) === undefined) {
        if (prefixSyntax.test(value) && /[.:].*\//.test(value))
          throw new MessageError(listsMessages.badNetwork({ network: value }))
      } else if (typeof key === 'number' || value.includes('/')) networks.push(value)
      else if (key === select || !notAnEntry.test(key)) singles.push({ key, address: value })
    }
  }
  yield* visit(root, select === undefined, 0)
  // The whole list of a cloud includes the machines that anybody can rent.
  if (select === undefined && services.size > 1) throw new MessageError(listsMessages.needsSelect())
  if (networks.length === 0) {
    // Without a network, several keys may be the ends of ranges, and one address the caller's own in an error response.
    const keys = [...new Set(singles.map(({ key }) => key))]
    if (keys.length > 1) throw new MessageError(listsMessages.severalKeys())
    if (singles.length === 1 && keys[0] !== select) singles.pop()
  }
  return { networks: [...networks, ...singles.map(({ address }) => address)], version: versionOf(root) }
}

/** AWS has `syncToken`, Azure `changeNumber`, and Spamhaus a last line with `timestamp` in seconds. */
function versionOf(root: object): number {
  const fields = ((Array.isArray(root) ? root.at(-1) : root) ?? {}) as Record<string, unknown>
  const version =
    fields['type'] === 'metadata'
      ? Number(fields['timestamp']) * 1000
      : Number(fields['syncToken'] ?? fields['changeNumber'])
  return Number.isFinite(version) ? version : 0
}

/** Throws if the valid networks together cover far more than any publisher has. */
export function* checkCoverage(networks: readonly string[]): Steps {
  const shares = { 4: 0, 16: 0 }
  for (const [at, text] of networks.entries()) {
    if (at % 256 === 0) yield
    const network = networkOf(text)!
    const size = network.bytes.length as 4 | 16
    shares[size] += 2 ** -network.bits
    if (shares[size] > maxShare[size] || contains(network, mappedIpv4)) throw new MessageError(listsMessages.tooWide())
  }
}
