/** Lists of addresses for predictions, compiled in steps because a list can have 150,000 prefixes. */
import { atOnce, type Steps } from '../../../base/slices/steps.ts'
import { buildAddressSet, inAddressSet, type AddressSetData } from '../shared/address-set.ts'
import { parseAddress } from '../shared/address.ts'

const prefixesPerStep = 4000
const words = new Uint32Array(4)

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
export function isListed(prefixes: readonly string[] | undefined, address: string): boolean {
  if (prefixes === undefined || prefixes.length === 0) return false
  const sets = compiled.get(prefixes) ?? atOnce(setsOf(prefixes))
  const family = parseAddress(address, words)
  return family !== 0 && sets.some((set) => inAddressSet(set, family, words))
}
