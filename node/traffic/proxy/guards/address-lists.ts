/** Tests clients against lists of addresses. Lists are compiled in steps because a list can have 150,000 prefixes. */
import { atOnce, type Steps } from '../../../base/slices/steps.ts'
import { buildAddressSet, inAddressSet, type AddressSetData } from '../shared/address-set.ts'
import { parseAddress } from '../shared/address.ts'

const prefixesPerStep = 4000

/** The address that was read last. All guards of a request test the same one, so it is parsed only once. */
const last = { address: '', family: 0 as 4 | 6 | 0, words: new Uint32Array(4) }

/** A draft shares its unchanged lists with the active document, so each is compiled once. */
const compiled = new WeakMap<readonly string[], readonly AddressSetData[]>()

export function* setsOf(prefixes: readonly string[]): Steps<readonly AddressSetData[]> {
  if (compiled.has(prefixes)) return compiled.get(prefixes)!
  const sets: AddressSetData[] = []
  for (let at = 0; at < prefixes.length; at += prefixesPerStep) {
    sets.push(buildAddressSet(prefixes.slice(at, at + prefixesPerStep)))
    yield
  }
  compiled.set(prefixes, sets)
  return sets
}

/** A long list must go through `setsOf` first, or it is compiled without interruption. */
export const compiledSets = (prefixes: readonly string[] = []): readonly AddressSetData[] =>
  prefixes.length === 0 ? [] : (compiled.get(prefixes) ?? atOnce(setsOf(prefixes)))

/** Reads an address into `into`, without a zone such as `%eth0`. @returns its family; 0: it is no address */
export function readClientAddress(address: string, into: Uint32Array): 4 | 6 | 0 {
  const family = parseAddress(address, into)
  if (family !== 0) return family
  const zone = address.indexOf('%')
  return zone < 0 ? 0 : parseAddress(address.slice(0, zone), into)
}

/** @param ifUnreadable the result for a client without a valid address, such as one that has disconnected */
export function isInSets(sets: readonly AddressSetData[], address: string, ifUnreadable: boolean = false): boolean {
  if (address !== last.address) {
    last.address = address
    last.family = readClientAddress(address, last.words)
  }
  const { family, words } = last
  if (family === 0) return ifUnreadable
  for (let i = 0; i < sets.length; i++) if (inAddressSet(sets[i]!, family, words)) return true
  return false
}

export const isListed = (prefixes: readonly string[] | undefined, address: string): boolean =>
  prefixes !== undefined && prefixes.length > 0 && isInSets(compiledSets(prefixes), address)
