/** Which interfaces of an appliance have a gateway, and which one its own connections use. Pure. */
import type { InterfaceRole } from './appliance-network.ts'
import { familyOf } from './address.ts'

interface Gateways {
  readonly role?: InterfaceRole
  readonly preferGateway?: boolean
  readonly dhcp?: boolean
  readonly addresses: readonly string[]
  readonly gateway?: string
  readonly gateway6?: string
  readonly slaac?: boolean
  readonly onLinkRoutes?: readonly { readonly to: string }[]
}

type Family = 4 | 6

export const gatewayOf = (one: Gateways, family: Family): string | undefined =>
  family === 4 ? one.gateway : one.gateway6

export const hasStaticGateway = (one: Gateways, family: Family): boolean =>
  gatewayOf(one, family) !== undefined ||
  (one.onLinkRoutes ?? []).some(({ to }) => familyOf(to) === family && /\/0+$/.test(to))

/** Whether the interface accepts router advertisements. Without them, no other host can pose as its router. */
export const usesSlaac = (one: Gateways): boolean =>
  one.slaac ?? (!hasStaticGateway(one, 6) && (one.dhcp === true || one.addresses.some((text) => text.includes(':'))))

export const hasDynamicGateway = (one: Gateways, family: Family): boolean =>
  family === 4 ? one.dhcp === true : usesSlaac(one)

/** The interfaces whose gateways count, in order of preference. */
export function byGatewayPreference<T extends Gateways>(all: readonly T[], family: Family): T[] {
  // Releases without roles accepted DHCP beside another gateway. An update must not change the routes of such settings.
  const countsDynamic = all.some(({ role, preferGateway }) => role !== undefined || preferGateway === true)
  const order = (one: T): number =>
    one.preferGateway === true
      ? 0
      : { service: 2, none: 4, management: 6 }[one.role ?? 'none'] - Number(hasStaticGateway(one, family))
  return all
    .filter((one) => hasStaticGateway(one, family) || (countsDynamic && hasDynamicGateway(one, family)))
    .sort((a, b) => order(a) - order(b))
}
