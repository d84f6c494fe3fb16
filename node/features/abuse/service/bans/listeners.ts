/** The listeners that have bans, and whether the kernel can enforce them. Pure. */
import { follow } from '../../../../config/operational/follow.ts'
import { parseHostPort } from '../../../../../consensus/transport/address.ts'
import { abuseMessages } from '../../messages/en.ts'
import type { Message } from '../../../../../messages/message.ts'
import { hasHttp3 } from '../../../../config/rules/http3.ts'
import type { EffectiveDocument } from '../../../../config/schema/document.ts'
import { listenersUsing, usesOf } from '../../../../config/schema/filter-settings.ts'
import { kindOf, readAddress } from '../../../../config/values/address.ts'
import { neverBannedOf } from '../../plan.ts'
import type { KernelListener } from './ruleset.ts'
import { addressMessages } from '../../../../../messages/en/address.ts'
import { reservedPortsOf } from '../../../../config/rules/shared-ports.ts'
import { addressesOf } from '../../../../config/values/listener-address.ts'

export interface BanListener extends KernelListener {
  /** Why the kernel cannot drop its banned clients; undefined: it can. */
  readonly proxyOnly: Message | undefined
}

/** Where the members of the cluster are reached. */
export interface ClusterEndpoints {
  readonly addresses: readonly string[]
  readonly ports: readonly number[]
}

/** @param endpoints each as `host:port`, or empty */
export function clusterEndpointsOf(endpoints: readonly string[]): ClusterEndpoints {
  const parsed = endpoints.flatMap((endpoint) => parseHostPort(endpoint) ?? [])
  const addresses = parsed.flatMap(({ host }) => {
    const read = readAddress(host)
    return read.ok ? [read.address] : []
  })
  return { addresses: [...new Set(addresses)], ports: parsed.map(({ port }) => port) }
}

export function banListenersOf(document: EffectiveDocument, cluster: ClusterEndpoints): BanListener[] {
  return listenersUsing(document, usesOf(document, 'ban')).map((listener) => {
    const { name, port, portEnd = port } = listener
    const addresses = addressesOf(listener, document)
    let proxyOnly: Message | undefined
    if (listener.proxyProtocol === 'accept') proxyOnly = abuseMessages.proxyProtocol()
    else if (listener.clientAddress !== undefined) proxyOnly = addressMessages.bansBehindProxy()
    else if (reservedPortsOf(listener, document).length > 0) proxyOnly = addressMessages.bansOnSharedPort()
    else if (addresses.some((address) => kindOf(address) === 'loopback')) proxyOnly = abuseMessages.loopback()
    // Such a listener may have failed to bind, and its rule would then drop the packets of the port's owner.
    else if (cluster.ports.some((used) => used >= port && used <= portEnd)) proxyOnly = abuseMessages.managementPort()
    const neverBanned = [...neverBannedOf(listener), ...cluster.addresses]
    return { name, addresses, port, portEnd, ...(hasHttp3(listener) ? { http3: true } : {}), neverBanned, proxyOnly }
  })
}

/** The old and the new name of each of the listeners `names` that `after` has under another name. */
export function renamedListeners(
  before: EffectiveDocument,
  after: EffectiveDocument,
  names: readonly string[],
): [from: string, to: string][] {
  const gone = new Set(names).difference(new Set(after.listeners.map(({ name }) => name)))
  return before.listeners.flatMap(({ name }, at): [string, string][] => {
    const index = gone.has(name) ? follow(before, ['listeners', at], after)[1] : undefined
    return typeof index === 'number' ? [[name, after.listeners[index]!.name]] : []
  })
}
