/** Lists of client addresses, and one sample client for each way in which the lists can treat an address. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import { maskAt, readNetwork } from '../../config/values/cidr.ts'
import { commonEnds } from '../../config/values/list-edit.ts'
import { buildAddressSet, inAddressSet, type AddressSetData } from '../../traffic/proxy/shared/address-set.ts'
import { parseAddress } from '../../traffic/proxy/shared/address.ts'

export type Prefixes = readonly string[]

export interface Client {
  readonly address: string
  /** It stands for the public: no list singles it out. */
  readonly isPublic: boolean
}

const publicAddresses = [
  ['203.0.113.77', '198.51.100.77', '198.19.77.77', '44.77.77.77'],
  ['2001:db8:77::77', '3fff:77::77'],
]
const prefixesPerStep = 4000
/** A longer list is sampled at its start, and where it differs from another long one. */
const maxSampledPrefixes = 1024
const samplesOfLongList = 64
const compiled = new WeakMap<Prefixes, readonly AddressSetData[]>()
const words = new Uint32Array(4)

function* compile(prefixes: Prefixes): Steps {
  if (compiled.has(prefixes)) return
  const sets: AddressSetData[] = []
  for (let at = 0; at < prefixes.length; at += prefixesPerStep)
    yield void sets.push(buildAddressSet(prefixes.slice(at, at + prefixesPerStep)))
  compiled.set(prefixes, sets)
}

/** @param prefixes one of the lists that `clientsFor` got */
export function isListed(prefixes: Prefixes | undefined, address: string): boolean {
  if (prefixes === undefined || prefixes.length === 0) return false
  const family = parseAddress(address, words)
  return family !== 0 && compiled.get(prefixes)!.some((set) => inAddressSet(set, family, words))
}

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

/** The first client is a public one. */
export function* clientsFor(given: readonly Prefixes[]): Steps<Client[]> {
  const lists = [...new Set(given)].filter((list) => list.length > 0)
  for (const list of lists) yield* compile(list)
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
  return [...clients.values()]
}
