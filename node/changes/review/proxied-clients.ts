/** Finds the listeners that begin to ban or locate clients by an address which, by their requests, is a proxy's. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { isDisabled } from '../../config/schema/effective.ts'
import { listenersUsing, usesOf } from '../../config/schema/filter-settings.ts'
import { isListed } from '../../traffic/proxy/guards/address-lists.ts'
import type { Hazard } from './model/hazard.ts'
import { hasName, type Sample } from './model/request.ts'
import { weightOf } from './sample/reservoir.ts'

interface AddressGuard {
  readonly listener: Listener
  readonly filter: 'ban' | 'geo'
}

const minSamples = 20

/** The guards that judge the address of the connection. */
function addressGuardsOf(document: EffectiveDocument): AddressGuard[] {
  const bans = usesOf(document, 'ban').filter(({ settings }) => (settings.requests ?? settings.errors) !== undefined)
  return [
    ...listenersUsing(document, bans).map((listener) => ({ listener, filter: 'ban' as const })),
    ...listenersUsing(document, usesOf(document, 'geo')).map((listener) => ({ listener, filter: 'geo' as const })),
  ].filter(
    ({ listener }) =>
      !isDisabled(listener) && listener.clientAddress === undefined && listener.proxyProtocol !== 'accept',
  )
}

function newAddressGuards(active: EffectiveDocument, draft: EffectiveDocument): AddressGuard[] {
  const keyOf = ({ listener, filter }: AddressGuard): string => `${listener.name} ${filter}`
  const known = new Set(addressGuardsOf(active).map(keyOf))
  return addressGuardsOf(draft).filter((guard) => !known.has(keyOf(guard)))
}

export function proxiedClients(active: EffectiveDocument, draft: EffectiveDocument, sample: Sample): Hazard[] {
  const guards = newAddressGuards(active, draft)
  if (guards.length === 0) return []
  const byListener = Map.groupBy(sample.requests, ({ listener }) => listener)
  return guards.flatMap(({ listener: { name, ban }, filter }): Hazard | [] => {
    const requests = byListener.get(name) ?? []
    const isExempt = (client: string): boolean => filter === 'ban' && isListed(ban?.exempt, client)
    const proxied = requests.filter((one) => hasName(one, 'headers', 'x-forwarded-for') && !isExempt(one.client))
    if (proxied.length < minSamples || weightOf(proxied) < weightOf(requests) / 2) return []
    const describe = filter === 'ban' ? reviewMessages.bansProxy : reviewMessages.locatesProxy
    return { kind: 'risky-setting', object: name, isHard: false, message: describe({ listener: name }) }
  })
}
