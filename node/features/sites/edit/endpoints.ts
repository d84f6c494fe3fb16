/** Changes the addresses, ports and protocols of a site: its `listen` and `redirectToHttps`, and never a listener. Pure. */
import { hasOnlyDefaults } from '../../../config/adoption/front.ts'
import { hasBudget } from '../../../config/adoption/site-tables.ts'
import { Homes } from '../../../config/expansion/homes.ts'
import { routeNameIn } from '../../../config/expansion/path-routes.ts'
import type { Listener } from '../../../config/schema/document.ts'
import type { EntryRoute, Listen } from '../../../config/schema/site-routing.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { isHttp, reachedRoutes } from '../../../config/sites/reach.ts'
import { referencesIn } from '../../../config/sites/references.ts'
import { isUpgrade } from '../../../config/sites/route-hosts.ts'
import { isWildcard } from '../../../config/values/address.ts'
import { sameValue } from '../../../config/values/compare.ts'
import { without } from '../../../config/values/fields.ts'
import { isGuard } from '../../../config/values/guards.ts'
import { addressesOf, coversAddress, placesOf, type ListenerPlace } from '../../../config/values/listener-address.ts'
import { defaultPorts, type Scheme } from '../../../config/values/server-url.ts'
import { siteAddressesOn } from '../../../config/values/site-addresses.ts'
import type { EditBody, SiteSettings } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { certificateFinder, withChosenCertificate } from './certificate-choice.ts'
import { placeOf } from './place.ts'
import { hasHttps } from './certificates.ts'
import type { SiteDraft } from './draft.ts'
import { warnOfFallThrough } from './left-names.ts'

/** The port to which a listener redirects all requests for the host. */
function upgradePort(listener: Listener, host: string): number | undefined {
  const last = reachedRoutes(listener, host).at(-1)
  return listener.redirectToHttps ?? (last && isUpgrade(last) ? (last.redirect!.port ?? defaultPorts.https) : undefined)
}

/** The places of a listener on which the site is served. */
function placesOn(draft: SiteDraft, listener: Listener): ListenerPlace[] {
  const { vips } = draft.document
  const placeAt = (address: string): ListenerPlace => {
    const vip = vips.find((one) => one.address === address)?.name
    return vip === undefined ? { address } : { vip }
  }
  return siteAddressesOn(listener, draft.host)?.map(placeAt) ?? placesOf(listener)
}

function sharesAddress({ document }: SiteDraft, a: Listener, b: Listener): boolean {
  const [own, other] = [addressesOf(a, document), addressesOf(b, document)]
  return own.some((address) => other.includes(address)) || [...own, ...other].some((address) => isWildcard(address))
}

/** The listeners that serve or redirect the site, also those that redirect all hosts to it. */
function endpointsOf(draft: SiteDraft): Listener[] {
  const { document, listeners } = draft
  const leadsHere = (listener: Listener): boolean =>
    listeners.some(
      (one) =>
        one.protocol === 'https' &&
        sharesAddress(draft, one, listener) &&
        upgradePort(listener, draft.host) === one.port,
    )
  return [...new Set([...listeners, ...document.listeners.filter((one) => one.protocol === 'http' && leadsHere(one))])]
}

export const endpointViews = (draft: SiteDraft): NonNullable<SiteSettings['addresses']> =>
  endpointsOf(draft)
    .filter(isHttp)
    .flatMap((listener) =>
      (siteAddressesOn(listener, draft.host) ?? addressesOf(listener, draft.document)).map((address) => ({
        address,
        port: listener.port,
        protocol: listener.protocol,
        redirectsToHttps: upgradePort(listener, draft.host) !== undefined,
      })),
    )

/** A monitor would pass on a redirect without asking the servers, or fail where the site has left. */
export function warnOfMonitors({ document, hosts, out }: SiteDraft, listeners: readonly Listener[]): void {
  for (const { name, url, listener } of document.monitors ?? []) {
    const isHere = listeners.some((one) => (listener ?? one.name) === one.name && url.startsWith(`${one.protocol}:`))
    if (isHere && hosts.includes(URL.parse(url)?.hostname ?? ''))
      out.warnings.push(siteMessages.monitorMissesSite({ name, url }))
  }
}

/** The entry's `listen`, by listener: its name, or one item for each of the site's places on it. */
function listenItems(draft: SiteDraft): Map<Listener, Listen[]> {
  const { listen = [], listeners } = draft.entry!
  return new Map(
    endpointsOf(draft).flatMap((listener): (readonly [Listener, Listen[]])[] => {
      const named = listen.find((item) => item.listener === listener.name) ?? (listeners && { listener: listener.name })
      if (named === undefined && !draft.listeners.includes(listener as never) && listen.some((item) => item.listener))
        return []
      return [[listener, named === undefined ? itemsAt(placesOn(draft, listener), listener) : [named]]]
    }),
  )
}

const itemAt = (place: ListenerPlace, protocol: Scheme, port: number): Listen => ({
  ...place,
  httpsPort: 0,
  httpPort: 0,
  [`${protocol}Port`]: port,
})

const itemsAt = (places: readonly ListenerPlace[], { protocol, port }: Listener): Listen[] =>
  places.map((place) => itemAt(place, protocol as Scheme, port))

/** Whether two entries are served by the same listeners, on the same addresses. */
function haveSameHomes(stored: SiteDraft['stored'], a: SiteEntry, b: SiteEntry): boolean {
  const homes = new Homes(stored)
  const keysOf = (entry: SiteEntry): string[] =>
    homes
      .of(entry)
      .homes.map(({ listener, addresses, before }) => JSON.stringify([listener.name, addresses, before]))
      .toSorted()
  return sameValue(keysOf(a), keysOf(b))
}

/** The entry with the shortest `listen` for these items, which may each have only one of their ports. */
export function withListen(
  { stored }: Pick<SiteDraft, 'stored'>,
  entry: SiteEntry,
  items: readonly Listen[],
): SiteEntry {
  if (entry.listeners !== undefined && items.every((item) => item.listener !== undefined))
    return { ...entry, listeners: items.map((item) => item.listener!) }
  const merged: Listen[] = []
  for (const item of items) {
    const at = merged.findIndex(
      (one) =>
        one.listener === undefined &&
        item.listener === undefined &&
        one.vip === item.vip &&
        one.address === item.address &&
        !(one.httpsPort && item.httpsPort) &&
        !(one.httpPort && item.httpPort),
    )
    if (at < 0) merged.push(item)
    else
      merged[at] = {
        ...item,
        httpsPort: merged[at]!.httpsPort || item.httpsPort!,
        httpPort: merged[at]!.httpPort || item.httpPort!,
      }
  }
  const isUsual = (item: Listen, protocol: Scheme): boolean =>
    item[`${protocol}Port`] === defaultPorts[protocol] || (protocol === 'https' && entry.certificate === undefined)
  const listen = merged.map((item) =>
    without(item, ...(['https', 'http'] as const).filter((one) => isUsual(item, one)).map((one) => `${one}Port`)),
  )
  const rest = without(entry, 'listen', 'listeners')
  const hasDefault = listen.some((item) => sameValue(item, {}) || sameValue(item, { vip: stored.vips[0]?.name }))
  return hasDefault && haveSameHomes(stored, rest, { ...rest, listen }) ? rest : { ...rest, listen }
}

/** The item that serves the site at a place and port, as `model` does elsewhere. Undefined: it is served there already. */
function addEndpoint(
  draft: SiteDraft,
  model: Listener,
  place: ListenerPlace,
  protocol: Scheme,
  port: number,
): Listen | undefined {
  const { stored, out, host } = draft
  const homes = new Homes(draft.document)
  const [address, existing] = [homes.addressOf(place), homes.listenerAt(place, port)]
  const isOnListener = existing !== undefined && endpointsOf(draft).includes(existing)
  if (isOnListener && siteAddressesOn(existing, host)?.some((one) => coversAddress(one, address)) !== false)
    return undefined
  draft.results.push(siteMessages.resultServedAt({ protocol: protocol.toUpperCase(), address, port: String(port) }))
  const declared = stored.listeners.find(({ name }) => name === model.name)
  const hasOwnRoutes = declared !== undefined && reachedRoutes(declared, host).length > 0
  if (!isOnListener && declared !== undefined && (hasOwnRoutes || !hasOnlyDefaults(declared)))
    out.warnings.push(siteMessages.listenerSettingsStay({ name: declared.name, address, port: String(port) }))
  return itemAt(place, protocol, port)
}

/** An entry gets HTTPS on an address only with a certificate of its own. So far, one of these listeners may have had it. */
function nameCertificate(draft: SiteDraft, listeners: readonly Listener[]): void {
  const secure = listeners.find(({ protocol }) => protocol === 'https')
  if (secure === undefined || draft.entry!.certificate !== undefined) return
  const certificate = certificateFinder(draft.document, draft.store)(secure, draft.host) ?? secure.tls?.certificates[0]
  if (certificate !== undefined) draft.edit((entry) => ({ ...entry, certificate }))
}

/** Sets `listen`, and takes the listeners that the site has left out of its other fields. */
function setItems(draft: SiteDraft, items: readonly Listen[], field: string): void {
  draft.edit((entry) => withListen(draft, entry, items), field)
  const names = new Set(draft.listeners.map(({ name }) => name))
  const kept = (listed: readonly string[]): string[] => listed.filter((name) => names.has(name))
  draft.edit(({ defaultOn = [], routes, ...entry }) => {
    const left = routes?.flatMap((route) =>
      route.listeners === undefined
        ? route
        : kept(route.listeners).length === 0
          ? []
          : { ...route, listeners: kept(route.listeners) },
    )
    return {
      ...entry,
      ...(kept(defaultOn).length > 0 && { defaultOn: kept(defaultOn) }),
      ...(left?.length && { routes: left }),
    }
  })
}

/** The routes that the entry has only on `model` also apply on the listeners that it has gained for the same job. */
function shareRoutes(draft: SiteDraft, model: Listener, before: readonly Listener[], protocol: Scheme): void {
  const gained = draft.listeners
    .filter((one) => one.protocol === protocol && !before.some(({ name }) => name === one.name))
    .map(({ name }) => name)
  const shared = (route: EntryRoute) =>
    route.listeners?.includes(model.name) ? { ...route, listeners: [...route.listeners, ...gained] } : route
  draft.edit((entry) => (entry.routes === undefined ? entry : { ...entry, routes: entry.routes.map(shared) }))
}

export function addAddress(draft: SiteDraft, wanted: NonNullable<EditBody['addAddress']>): void {
  const { out, listeners: before } = draft
  const field = '/addAddress'
  const main = draft.main!.listener
  const near = [main, ...endpointsOf(draft).filter((one) => sharesAddress(draft, one, main))]
  const items = [...listenItems(draft).values()].flat()
  const isNamed = (wanted.vip ?? wanted.address ?? wanted.newVip) !== undefined
  const place = isNamed ? placeOf(draft, wanted) : placesOn(draft, main)[0]
  const models = (['https', 'http'] as const).map(
    (protocol) => [protocol, near.find((one) => one.protocol === protocol)] as const,
  )
  if (models[0]![1] === undefined && wanted.httpsPort !== undefined)
    out.refuse(`${field}/httpsPort`, siteMessages.needsTls())
  if (place === undefined || out.problems.length > 0) return
  for (const [protocol, model] of models) {
    const port = wanted[`${protocol}Port`] ?? model?.port
    const item =
      port === undefined
        ? undefined
        : model === undefined
          ? itemAt(place, protocol, port)
          : addEndpoint(draft, model, place, protocol, port)
    if (item !== undefined) items.push(item)
  }
  if (draft.results.length === 0)
    return out.refuse(field, siteMessages.hasAddress({ address: new Homes(draft.document).addressOf(place) }))
  nameCertificate(draft, near)
  setItems(draft, items, field)
  for (const [protocol, model] of models) if (model !== undefined) shareRoutes(draft, model, before, protocol)
  if (draft.listeners.length > before.length) draft.edit(withLimitGroups)
}

/** Without a group, a route counts its limits on each listener. */
function withLimitGroups(entry: SiteEntry): SiteEntry {
  const grouped = (route: EntryRoute): EntryRoute => {
    const access = { limitGroup: routeNameIn(entry.name, route.name), ...route.access }
    return hasBudget(without(route, 'ban')) ? ({ ...route, access } as EntryRoute) : route
  }
  return { ...entry, ...(entry.routes && { routes: entry.routes.map(grouped) }) }
}

export function removeAddress(draft: SiteDraft, text: string): void {
  const { document, host, hosts, out } = draft
  const field = '/removeAddress'
  const homes = new Homes(document)
  const isNamed = (place: ListenerPlace, { port }: Listener): boolean =>
    [homes.addressOf(place), place.vip].some(
      (one) => one !== undefined && [one, `${one}:${port}`, `[${one}]:${port}`].includes(text),
    )
  const items = listenItems(draft)
  const places = new Map([...items.keys()].map((listener) => [listener, placesOn(draft, listener)]))
  const touched = [...items.keys()].filter((listener) =>
    places.get(listener)!.some((place) => isNamed(place, listener)),
  )
  const gone = touched.filter((listener) => places.get(listener)!.length === 1)
  const kept = [...items.keys()].filter((listener) => !gone.includes(listener))
  if (touched.length === 0) return out.refuse(field, siteMessages.noAddress({ address: text }))
  if (kept.every((one) => upgradePort(one, host) !== undefined)) return out.refuse(field, siteMessages.lastAddress())
  const upgrading = kept.find((one) =>
    gone.some((other) => sharesAddress(draft, one, other) && other.port === upgradePort(one, host)),
  )
  if (upgrading !== undefined) return out.refuse(field, siteMessages.redirectNeedsPort({ name: upgrading.name }))
  // `before` needs the listener's name, which serves the site on all its addresses.
  const anchored = kept.find((listener) => touched.includes(listener) && items.get(listener)![0]!.before !== undefined)
  if (anchored !== undefined) return out.refuse(field, siteMessages.listenerShared({ name: anchored.name }))
  warnOfMonitors(draft, gone)
  const remaining = (listener: Listener): Listen[] => {
    const others = places.get(listener)!.filter((place) => !isNamed(place, listener))
    return touched.includes(listener) ? itemsAt(others, listener) : items.get(listener)!
  }
  if (kept.some((listener) => touched.includes(listener))) nameCertificate(draft, kept)
  setItems(draft, kept.flatMap(remaining), field)
  warnOfFallThrough(draft, hosts, gone)
  for (const name of new Set(
    touched.flatMap((listener) =>
      places
        .get(listener)!
        .filter((place) => isNamed(place, listener))
        .flatMap(({ vip }) => vip ?? []),
    ),
  ))
    removeUnusedVip(draft, name)
  draft.results.push(siteMessages.resultNotServedAt({ address: text }))
}

function removeUnusedVip(draft: SiteDraft, name: string): void {
  const { document, out } = draft
  if (referencesIn(document, 'vip').has(name)) return
  if (document.listeners.some((listener) => addressesOf(listener, document).some((address) => isWildcard(address))))
    return void out.warnings.push(siteMessages.vipStays({ name }))
  draft.set({ vips: document.vips.filter((vip) => vip.name !== name) })
  out.steps.push(siteMessages.removesVip({ name }))
}

export function setHttps(draft: SiteDraft, wanted: NonNullable<EditBody['https']>): void {
  const { host, hosts, out, listeners: before } = draft
  const { redirect, certificate, acme, httpPort, httpsPort = defaultPorts.https } = wanted
  const field = '/https'
  const endpoints = endpointsOf(draft)
  const lacking = (protocol: Scheme): Listener[] =>
    endpoints.filter(
      (one) =>
        one.protocol !== protocol &&
        !endpoints.some((other) => other.protocol === protocol && sharesAddress(draft, one, other)),
    )
  const [plain, bare] = [lacking('https'), redirect ? lacking('http') : []]
  if (plain.length === 0 && (certificate ?? acme ?? wanted.httpsPort) !== undefined)
    return out.refuse(field, siteMessages.hasHttps())
  if (httpPort !== undefined && bare.length === 0)
    return out.refuse('/https/httpPort', redirect ? siteMessages.hasHttp() : siteMessages.needsRedirect())
  const proxied = endpoints.find(
    (one) => one.protocol === 'http' && one.clientAddress !== undefined && one.redirectToHttps === undefined,
  )
  if (redirect && proxied !== undefined) return out.refuse(field, siteMessages.proxyInFront({ name: proxied.name }))
  const present = listenItems(draft)
  // A listener that redirects all hosts to HTTPS does not have the site yet.
  const redirecting = redirect ? [] : endpoints.filter((listener) => !present.has(listener))
  const plainItems = (listener: Listener): Listen[] => {
    const secure = endpoints.find((one) => one.protocol === 'https' && sharesAddress(draft, one, listener))
    const isLimited = secure !== undefined && siteAddressesOn(secure, host) !== undefined
    return isLimited ? itemsAt(placesOn(draft, secure), listener) : [{ listener: listener.name }]
  }
  const items = [...[...present.values()].flat(), ...redirecting.flatMap(plainItems)]
  const isSecured = redirect || (certificate ?? acme) !== undefined
  if (isSecured && plain.length > 0) {
    const target = new Homes(draft.document).listenerAt(placesOn(draft, plain[0]!)[0]!, httpsPort)
    const known =
      draft.entry!.certificate ?? (target?.tls && certificateFinder(draft.document, draft.store)(target, host))
    if ((certificate ?? acme ?? known) === undefined)
      return out.refuse('/https/certificate', siteMessages.needsCertificate({ hosts }))
    if ((certificate ?? acme) !== undefined || draft.entry!.certificate === undefined) {
      const next = withChosenCertificate(
        draft,
        draft.entry!,
        acme === undefined ? { certificate: certificate ?? known! } : { acme },
        field,
      )
      draft.edit(() => next, field)
    }
    // The entry has no HTTPS listener until it has these items.
    draft.edit((entry) => withListen(draft, entry, items))
    for (const model of plain)
      for (const place of placesOn(draft, model))
        items.push(...[addEndpoint(draft, model, place, 'https', httpsPort) ?? []].flat())
  }
  for (const listener of bare)
    for (const place of placesOn(draft, listener)) items.push(itemAt(place, 'http', httpPort ?? defaultPorts.http))
  if (out.problems.length > 0) return
  const http = new Set(endpoints.filter(({ protocol }) => protocol === 'http').map(({ name }) => name))
  setItems(draft, items, field)
  if (isSecured && plain.length > 0) shareRoutes(draft, plain[0]!, before, 'https')
  const issued = certificateFinder({}, draft.store)
  const isIssued = draft.listeners.every(
    (one) => one.protocol !== 'https' || hosts.every((name) => issued(one, name) !== undefined),
  )
  const wasRedirected = endpoints.every((one) => one.protocol !== 'http' || upgradePort(one, host) !== undefined)
  // Until then, the redirect would take a working site away from its visitors.
  if (redirect && !isIssued && !wasRedirected && plain.length === 0)
    return out.refuse(field, siteMessages.notIssued({ hosts }))
  const redirects = redirect && (isIssued || wasRedirected)
  if (redirects !== redirect) out.warnings.push(siteMessages.redirectWaits({ host }))
  if (redirects && wasRedirected && bare.length === 0) return
  const secure = draft.listeners.filter(({ protocol }) => protocol === 'https').map(({ name }) => name)
  // HTTP gets the routes of HTTPS, or none.
  const onBoth = (route: EntryRoute) =>
    route.listeners === undefined
      ? route
      : route.listeners.some((name) => secure.includes(name))
        ? without(route, 'listeners')
        : []
  const { routes } = draft.entry!
  const kept = http.size > 0 && redirects !== wasRedirected ? routes?.flatMap(onBoth) : routes
  if (kept !== routes)
    confirmDropped(
      draft,
      routes!.filter((route) => [onBoth(route)].flat().length === 0),
    )
  const changed = {
    ...(kept?.length && { routes: kept }),
    ...(!redirects && hasHttps(draft) && { redirectToHttps: false }),
  }
  draft.edit((entry) => ({ ...without(entry, 'routes', 'redirectToHttps'), ...changed }), field)
  if (redirects) {
    warnOfMonitors(
      draft,
      draft.listeners.filter(({ name }) => http.has(name)),
    )
    draft.results.push(siteMessages.resultUpgraded({ hosts }))
  } else if (!redirect && http.size > 0) draft.results.push(siteMessages.resultPlain({ hosts }))
}

/** A guard that only HTTP has goes with its route. HTTPS is open already, so no effect reports that. */
function confirmDropped(draft: SiteDraft, routes: readonly EntryRoute[]): void {
  for (const route of routes.filter((one) => isGuard({ hosts: [], ...without(one, 'maxRequestBodyBytes') })))
    draft.skipGuard(routeNameIn(draft.entry!.name, route.name), route.listeners![0]!)
}
