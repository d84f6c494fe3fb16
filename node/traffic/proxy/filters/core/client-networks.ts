/** Tests whether the client of a request is in a list of networks. */
import type { FilterExchange } from '../../http/filter.ts'
import { buildAddressSet, inAddressSet, type AddressSetData } from '../../shared/address-set.ts'
import { parseAddress } from '../../shared/address.ts'

const words = new Uint32Array(4)

/**
 * Undefined without networks and lists.
 * @param ifUnreadable the result for a client without a valid address
 */
export function clientMatcher(
  networks: readonly string[] = [],
  ifUnreadable = false,
  lists: readonly AddressSetData[] = [],
): ((exchange: FilterExchange) => boolean) | undefined {
  const sets = networks.length === 0 ? lists : [buildAddressSet(networks), ...lists]
  if (sets.length === 0) return undefined
  return ({ client }) => {
    const family = parseAddress(client.addressText, words)
    if (family === 0) return ifUnreadable
    for (let i = 0; i < sets.length; i++) if (inAddressSet(sets[i]!, family, words)) return true
    return false
  }
}
