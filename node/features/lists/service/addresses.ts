/** Reads and checks a published address list: plain text, or JSON of any shape. */
import { MessageError } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { prefixPattern } from '../../../config/schema/base/parts.ts'
import { contains, readNetwork, type Network } from '../../../config/values/cidr.ts'
import { listsMessages } from '../messages/en.ts'

interface Published {
  readonly networks: readonly string[]
  /** Grows with each publication; 0: the format has none. */
  readonly version: number
}

const prefixSyntax = new RegExp(prefixPattern)
const maxDepth = 16
/** The largest share of all addresses that a list may cover. Lists of unrouted IPv4 networks cover a seventh. */
const maxShare = { 4: 1 / 4, 16: 1 / 32 }
const mappedIpv4 = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 0, 0, 0, 0]

function networkOf(text: string): Network | undefined {
  const read = prefixSyntax.test(text) ? readNetwork(text) : undefined
  return read?.ok === true ? read.network : undefined
}

export function* readAddresses(body: string, select: string | undefined): Steps<Published> {
  const text = body.trim()
  const isJson = /^[[{]/.test(text)
  if (!isJson && select !== undefined) throw new MessageError(listsMessages.selectNeedsJson())
  const published = isJson ? yield* readJson(text, select) : { networks: yield* readLines(body), version: 0 }
  if (published.networks.length === 0) throw new MessageError(listsMessages.empty())
  return published
}

function* readLines(text: string): Steps<string[]> {
  const networks: string[] = []
  let line = 0
  for (const [content] of text.matchAll(/[^\r\n]*\r?\n?/g)) {
    if (++line % 256 === 0) yield
    const entry = content.split(/[#;]/, 1)[0]!.trim()
    if (entry === '') continue
    if (networkOf(entry) === undefined) throw new MessageError(listsMessages.badLine({ line }))
    networks.push(entry)
  }
  return networks
}

function* readJson(text: string, select: string | undefined): Steps<Published> {
  let root: Record<string, unknown>
  try {
    root = JSON.parse(text) as Record<string, unknown>
  } catch {
    throw new MessageError(listsMessages.badJson())
  }
  const networks: string[] = []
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
      // A single address outside an array is more likely the caller's own, in an error response.
      if (!isWanted || typeof value !== 'string' || !(isList || value.includes('/'))) continue
      if (networkOf(value) !== undefined) networks.push(value)
      else if (prefixSyntax.test(value) && /[.:].*\//.test(value))
        throw new MessageError(listsMessages.badNetwork({ network: value }))
    }
  }
  yield* visit(root, select === undefined, 0)
  // The whole list of a cloud includes the machines that anybody can rent.
  if (select === undefined && services.size > 1) throw new MessageError(listsMessages.needsSelect())
  const version = Number(root['syncToken'] ?? root['changeNumber'])
  return { networks, version: Number.isFinite(version) ? version : 0 }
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
