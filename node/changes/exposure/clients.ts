/** Lists of client addresses, and one sample client for each way in which the lists can treat an address. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import { maskAt, readNetwork } from '../../config/values/cidr.ts'
import { commonEnds } from '../../config/values/list-edit.ts'
import { isListed, setsOf } from '../../traffic/proxy/guards/address-lists.ts'

export type Prefixes = readonly string[]

export interface Client {
  readonly address: string
  /** It stands for the public: no list singles it out. */
  readonly isPublic: boolean
}

interface Clients {
  /** The first is a public one. */
  readonly clients: readonly Client[]
  /** False: only parts of a long list were tried. */
  readonly isComplete: boolean
}

/** A tree with one level for each list. */
interface Sampled {
  readonly next: WeakMap<Prefixes, Sampled>
  result?: Clients
}

const publicAddresses = [
  ['203.0.113.77', '198.51.100.77', '198.19.77.77', '44.77.77.77'],
  ['2001:db8:77::77', '3fff:77::77'],
]
export const stranger: Client = { address: publicAddresses[0]![0]!, isPublic: true }
/** A longer list is sampled at its start, and where it differs from another long one. */
const maxSampledPrefixes = 1024
const samplesOfLongList = 64
/** The lists of a listener are the same for thousands of names, so they are sampled once. */
const sampled: Sampled = { next: new WeakMap() }

const textOf = (bytes: readonly number[]): string =>
  bytes.length === 4 ? bytes.join('.') : Buffer.from(bytes).toString('hex').match(/..../g)!.join(':')

/** The first address of a network, and the first one after it. */
function edgesOf(prefix: string): string[] {
  const read = readNetwork(prefix)
  if (!read.ok) return []
  const { bytes, bits } = read.network
  const last = bytes.map((byte, at) => byte | (0xff ^ maskAt(at, bits)))
  const carry = last.findLastIndex((byte) => byte < 0xff)
  return [prefix.split('/')[0]!, textOf(last.map((byte, at) => (at < carry ? byte : at === carry ? byte + 1 : 0)))]
}

function samplesOf(list: Prefixes, all: readonly Prefixes[]): Prefixes {
  if (list.length <= maxSampledPrefixes) return list
  const starts = all.map((other) => (other === list ? 0 : commonEnds(other, list).head))
  return [...new Set(starts)].flatMap((start) => list.slice(start, start + samplesOfLongList))
}

/**
 * @param given the lists that guards and routes read
 * @param refused lists whose clients cannot connect at all, and so need no sample
 */
export function* clientsFor(given: readonly Prefixes[], refused: readonly Prefixes[]): Steps<Clients> {
  const lists = [...new Set(given)].filter((list) => list.length > 0)
  for (const list of lists) yield* setsOf(list)
  const others = yield* sampleOnce(lists.filter((list) => !refused.includes(list)))
  const canConnect = ({ address }: Client): boolean => !refused.some((list) => isListed(list, address))
  return others.clients.every(canConnect) ? others : yield* sampleOnce(lists)
}

function* sampleOnce(lists: readonly Prefixes[]): Steps<Clients> {
  let node = sampled
  for (const list of lists) node = node.next.get(list) ?? node.next.set(list, { next: new WeakMap() }).get(list)!
  return (node.result ??= yield* sample(lists))
}

function* sample(lists: readonly Prefixes[]): Steps<Clients> {
  const listsOf = (address: string): number[] => lists.flatMap((list, at) => (isListed(list, address) ? at : []))
  const clients = new Map<string, Client>()
  const add = (address: string, isPublic: boolean): void => {
    const key = listsOf(address).join()
    if (!clients.has(key)) clients.set(key, { address, isPublic })
  }
  for (const family of publicAddresses) add(family.toSorted((a, b) => listsOf(a).length - listsOf(b).length)[0]!, true)
  for (const prefix of new Set(lists.flatMap((list) => samplesOf(list, lists)))) {
    for (const address of edgesOf(prefix)) add(address, false)
    yield
  }
  const hasAllCombinations = clients.size === 2 ** lists.length
  const isComplete = hasAllCombinations || lists.every(({ length }) => length <= maxSampledPrefixes)
  return { clients: [...clients.values()], isComplete }
}
