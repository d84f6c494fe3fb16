/** Uses of authentication that may not protect, for the effects of a change. Pure. */
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import type { Hazard } from '../../changes/review/model/hazard.ts'
import type { ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { isDisabled } from '../../config/schema/effective.ts'
import { usesOf, type FilterUse } from '../../config/schema/filter-settings.ts'
import { isCatchAll, namesOf } from '../../config/sites/route-hosts.ts'
import { holdsOn } from '../../config/sites/site-index.ts'
import { isLoopback } from '../../config/values/address.ts'
import { authMessages } from './messages/en.ts'
import { providersOf, type ProviderEntry } from './schema-providers.ts'
import { placeNamesOf, placesOf } from '../../config/values/listener-address.ts'

interface GuardedPlace {
  readonly listener: Listener
  readonly use: FilterUse<'auth'>
  readonly identity: string
}

const endpointOf = (listener: Listener): string => `${placeNamesOf(listener).sort().join()} ${listener.port}`

const servesHttp = (listener: Listener): boolean =>
  listener.protocol.startsWith('http') && !isDisabled(listener) && listener.redirectToHttps === undefined

/** The enabled routes that do not redirect. The default pool counts as a route. */
function servingRoutes({ name, pool, routes }: Listener): Route[] {
  const found = [...routes]
  if (pool !== undefined && !routes.some((route) => route.hosts.length === 0 && takesAll(route)))
    found.push({ name, pool, hosts: [], paths: [] })
  return found.filter((route) => !isDisabled(route) && route.redirect === undefined)
}

const takesAll = (route: Route): boolean => isCatchAll(route) && route.match?.hostRegex === undefined

/** A controller's providers are left out, because the author of the change cannot edit them. */
const ownProviders = (document: ExpandedDocument): Map<string | undefined, ProviderEntry> =>
  new Map(
    providersOf(document)
      .filter(({ provider }) => !('managedBy' in provider))
      .map((entry) => [entry.name, entry]),
  )

/** Where providers of these types guard the requests that a listener serves. */
function* guardedPlaces(
  document: ExpandedDocument,
  types: readonly string[],
  isWanted: (listener: Listener) => boolean,
): Steps<GuardedPlace[]> {
  const providers = ownProviders(document)
  const uses = usesOf(document, 'auth').filter(({ settings }) =>
    types.includes(providers.get(settings.provider)?.type ?? ''),
  )
  if (uses.length === 0) return []
  const byListener = Map.groupBy(uses, ({ listener }) => listener)
  const isOnlyWay = document.listeners.filter(servesHttp).length === 1
  const places: GuardedPlace[] = []
  for (const listener of document.listeners) {
    if (!servesHttp(listener) || !isWanted(listener)) continue
    yield
    const routes = new Set(servingRoutes(listener))
    const hosts = new Set([...routes].filter(takesAll).flatMap(namesOf))
    const hasDefault = isOnlyWay && [...routes].some((route) => route.hosts.length === 0)
    const inherits = [...routes].some(({ auth }) => auth === undefined)
    const isServed = ({ route, site }: FilterUse<'auth'>): boolean => {
      if (site !== undefined)
        return holdsOn(site, listener.name) && (hasDefault || namesOf(site).some((host) => hosts.has(host)))
      return route === undefined ? inherits : routes.has(route)
    }
    for (const use of [...(byListener.get(listener) ?? []), ...(byListener.get(undefined) ?? [])].filter(isServed))
      places.push({ listener, use, identity: `${endpointOf(listener)} ${(use.site ?? use.route)?.hosts[0] ?? ''}` })
  }
  return places
}

/** Behind a proxy, the client's own connection may be encrypted. */
const isCleartext = ({ protocol, clientAddress, proxyProtocol, rules = [], ...places }: Listener): boolean =>
  protocol === 'http' &&
  !placesOf(places).every(({ address = '' }) => isLoopback(address)) &&
  clientAddress === undefined &&
  proxyProtocol !== 'accept' &&
  !rules.some(({ redirect }) => redirect !== undefined)

export function* cleartextPasswords(document: ExpandedDocument): Steps<Hazard[]> {
  const places = yield* guardedPlaces(document, ['basic', 'ldap'], isCleartext)
  return yield* mapSteps(places, ({ listener: { name }, use: { field, settings }, identity }): Hazard => {
    const message = authMessages.cleartextPasswords({ listener: name, provider: settings.provider! })
    return { object: name, field, kind: 'risky-setting', isHard: false, identity, message }
  })
}
