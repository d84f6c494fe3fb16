/**
 * Valid settings in the form in which they are stored. An older release drops fields that it does not know, but
 * rejects the whole file for a value that it does not accept. So whatever it would reject is rewritten here, or moved
 * to a field of its own. Pure.
 */
import { familyOf, kindOf } from '../../node/config/values/address.ts'
import { bondUsesDhcp } from './interfaces.ts'
import { defaultRoute, isNeighbour, isRouterChecked, withoutFinalDot } from './rules.ts'
import type { Addressing, OnLinkRouteSettings, Settings } from './schema.ts'

export function canonicalSettings(settings: Settings): Settings {
  const {
    network: { bonds = [], vlans = [], ...network },
    time,
  } = settings
  const search = network.search.map(withoutFinalDot).filter((domain) => domain !== '')
  return {
    ...settings,
    network: {
      ...network,
      cards: network.cards.map(canonicalAddressing),
      search,
      ...(bonds.length === 0
        ? {}
        : { bonds: bonds.map((bond) => canonicalAddressing({ ...bond, dhcp: bondUsesDhcp(bond, vlans) })) }),
      ...(vlans.length === 0 ? {} : { vlans: vlans.map(canonicalAddressing) }),
    },
    time: { ...time, servers: time.servers.map(withoutFinalDot) },
  }
}

function canonicalAddressing<T extends Addressing>(given: T): T {
  const { onLinkRoutes = [], ...card }: Addressing = { ...given, dhcp: given.dhcp ?? given.addresses.length === 0 }
  const onLink: OnLinkRouteSettings[] = [...onLinkRoutes]
  for (const field of ['gateway', 'gateway6'] as const) {
    const via = card[field]
    if (via === undefined || isNeighbour(card.addresses, via)) continue
    onLink.push({ to: defaultRoute[familyOf(via)], via })
    delete card[field]
  }
  const moved = isRouterChecked(card) ? card.routes.filter(({ via }) => !isNeighbour(card.addresses, via)) : []
  onLink.push(...moved.map(({ to, via }) => (kindOf(via) === 'unspecified' ? { to } : { to, via })))
  const routes = card.routes.filter((route) => !moved.includes(route))
  return { ...card, routes, ...(onLink.length === 0 ? {} : { onLinkRoutes: onLink }) } as T
}
