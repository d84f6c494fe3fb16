/** Which addresses a server may register. */
import { discoveryMessages } from '../../../../messages/en/discovery.ts'
import type { Message } from '../../../../messages/message.ts'
import { responderRule } from '../../../base/http-client/responder-address.ts'
import { kindOf, readAddress } from '../../../config/values/address.ts'
import { addressBytes, contains, readNetwork } from '../../../config/values/cidr.ts'

/** Why a canonical address is outside a source's `networks`, if it is. An empty list leaves that to `foreignAddress`. */
export function outsideNetworks(address: string, networks: readonly string[]): Message | undefined {
  if (networks.length === 0 || isWithin(address, networks)) return undefined
  return discoveryMessages.outsideNetworks({ address })
}

/** Without `networks`, a pool token registers only the host that uses it, so that it opens no way to any other. */
export function foreignAddress(address: string, networks: readonly string[], caller: string): Message | undefined {
  const own = readAddress(caller)
  if (networks.length > 0 || (own.ok && own.address === address)) return undefined
  return discoveryMessages.foreignAddress({ address, caller })
}

/**
 * Why a canonical address may not get traffic, if so. `own`: the nodes' addresses and host names, and the VIPs.
 * For trials on one machine, `networks` can open a part of 127.0.0.0/8, but never 127.0.0.1.
 */
export async function forbiddenAddress(
  address: string,
  networks: readonly string[],
  own: readonly string[],
): Promise<Message | undefined> {
  const loopbackNetworks = networks.filter((network) => network.startsWith('127.'))
  const isAllowed =
    kindOf(address) === 'loopback'
      ? address !== '127.0.0.1' && !own.includes(address) && isWithin(address, loopbackNetworks)
      : (await responderRule(own))(address)
  return isAllowed ? undefined : discoveryMessages.forbiddenAddress({ address })
}

function isWithin(address: string, networks: readonly string[]): boolean {
  const bytes = addressBytes(address)!
  return networks.map(readNetwork).some((read) => read.ok && contains(read.network, bytes))
}
