/** Validates transparent listeners, which connect to members from the client's own address. */
import { transparentMessages } from '../../../messages/en/transparent.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Pool } from '../schema/document.ts'
import { familyOf } from '../values/address.ts'
import { isHostName } from '../values/host-name.ts'
import { poolsOfRoutes } from './pool-maps.ts'
import { addressesOf, vipNamesOf } from '../values/listener-address.ts'

export function checkTransparent(document: ExpandedDocument, out: ProblemList): void {
  const { listeners, pools, vips, maps = [] } = document
  for (const [index, listener] of listeners.entries()) {
    if (listener.transparent !== true) continue
    const field = `/listeners/${index}/transparent`
    if (listener.forward === 'direct') out.add(field, transparentMessages.notWithDirect())
    // `forward: nat` has equivalent rules in `forward.ts`.
    if ((listener.forward ?? 'proxy') !== 'proxy') continue
    const routed = vips.find(({ name, mode }) => mode === 'active-active' && vipNamesOf(listener).includes(name))
    if (routed !== undefined) out.add(field, transparentMessages.activeActive({ name: routed.name }))
    // Skip the address family check if clients may be IPv4 or IPv6, as on `::` or behind the PROXY protocol.
    if (listener.proxyProtocol === 'accept') continue
    const addresses = addressesOf(listener, document).filter((address) => address !== '' && address !== '::')
    const used = new Set([
      listener.pool,
      ...poolsOfRoutes(
        listener.routes.map(({ mirror: _mirror, ...route }) => route),
        { maps },
      ),
    ])
    for (const pool of pools) {
      const address = used.has(pool.name) ? addresses.find((one) => lacksFamilyOf(one, pool)) : undefined
      if (address !== undefined) out.add(field, transparentMessages.family({ pool: pool.name, address }))
    }
  }
}

/** Whether no member has the IP version of `address`. False with DNS names or discovery, which may give either. */
function lacksFamilyOf(address: string, { members, discover = [] }: Pool): boolean {
  const isForeign = (member: Pool['members'][number]): boolean =>
    !isHostName(member.address) && familyOf(member.address) !== familyOf(address)
  return discover.length === 0 && members.length > 0 && members.every(isForeign)
}
