/** The addresses and ports of a site: a further one, one less, and the redirect from HTTP to HTTPS. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument, Listener, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { conditionsOf, type HttpListener, isHttp, reachedRoutes } from '../../../config/sites/reach.ts'
import { isCatchAll, listsAny, withoutNames } from '../../../config/sites/route-hosts.ts'
import { isWildcard } from '../../../config/values/address.ts'
import { without } from '../../../config/values/fields.ts'
import { isDenyRoute, isEnabled, isGuard } from '../../../config/values/guards.ts'
import type { EditBody, SiteSettings } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { checkCertificate, withOrder, withStableChallenges } from '../publish/certificate.ts'
import { freeName } from '../publish/findings.ts'
import { listenerAt, type Place, type Target, withSiteRoute } from '../publish/listeners.ts'
import { placeOf } from '../publish/publish.ts'
import {
  actionFields,
  copiedRoutes,
  entriesWithListener,
  modelsOf,
  withListenerGuards,
} from '../publish/second-address.ts'
import { selectionOf } from '../../../traffic/certificates/selection.ts'
import { addressOf, defaultPorts } from '../site.ts'
import { certificatesFor, servesOthers, tlsListenersOf } from './certificates.ts'
import { domainRedirectsOf } from './domain-redirects.ts'
import type { SiteDraft } from './draft.ts'
import { servesChallenges } from './inherited.ts'
import { isUpgrade, refuseLoops, warnOfMonitors, withRedirectFirst } from './redirect-routes.ts'
import { notFound } from './split.ts'
import { isUsed } from './usage.ts'
import { losesGuard } from './withdrawal.ts'

type Acme = NonNullable<ConfigurationDocument['acme']>
type Https = NonNullable<EditBody['https']>

const placeAt = (document: ConfigurationDocument, listener: Listener): Place => ({
  vip: listener.vip,
  address: addressOf(document, listener),
})

function sharesAddress(document: ConfigurationDocument, ...listeners: [Listener, Listener]): boolean {
  const addresses = listeners.map((one) => addressOf(document, one))
  return addresses[0] === addresses[1] || addresses.some((one) => isWildcard(one))
}

/** The port to which a listener redirects all requests for the host. */
function upgradePort(listener: Listener, host: string): number | undefined {
  const last = reachedRoutes(listener, host).at(-1)
  return listener.redirectToHttps ?? (last && isUpgrade(last) ? (last.redirect!.port ?? defaultPorts.https) : undefined)
}

/** The listeners that serve or redirect the site, also those that redirect all hosts to it. */
function endpointsOf(draft: SiteDraft): HttpListener[] {
  const { document, host } = draft
  const secure = tlsListenersOf(draft)
  return document.listeners
    .filter(isHttp)
    .filter((listener) =>
      draft.isOn(listener)
        ? !isDenyRoute(reachedRoutes(listener, host)[0]) || reachedRoutes(listener, host).length > 1
        : listener.protocol === 'http' &&
          secure.some((one) => sharesAddress(document, one, listener) && upgradePort(listener, host) === one.port),
    )
}

export function addressesOf(draft: SiteDraft): NonNullable<SiteSettings['addresses']> {
  return endpointsOf(draft).map((listener) => ({
    address: addressOf(draft.document, listener),
    port: listener.port,
    protocol: listener.protocol,
    redirectsToHttps: upgradePort(listener, draft.host) !== undefined,
  }))
}

function putListener(draft: SiteDraft, listener: Target): void {
  const { listeners } = draft.document
  const at = listeners.findIndex(({ name }) => name === listener.name)
  const acme = withStableChallenges(draft.document, [listener])
  draft.set({
    listeners: listeners.toSpliced(at < 0 ? listeners.length : at, 1, listener as Listener),
    ...(acme && { acme }),
  })
}

/** What an earlier job has left of the site on a listener. */
const isPlaceholder = (route: Route): boolean =>
  isUpgrade(route) || (isCatchAll(route) && route.respond?.status === 404 && route.name.endsWith('-removed'))

/**
 * Gives a listener copies of the site's routes and guards.
 * @param source the document before the edit, in which all parts have their defaults
 */
function* serveOn(
  draft: SiteDraft,
  source: ConfigurationDocument,
  given: Target,
  field: string,
  certificates: readonly string[] = [],
): Steps {
  const { hosts, bypassed, out } = draft
  const target = {
    ...given,
    routes: given.routes.flatMap((route) => (isPlaceholder(route) ? withoutNames(route, hosts) : route)),
  }
  const models = modelsOf(source, hosts, target)
  if (models.length === 0) return out.refuse(field, siteMessages.noMainRoute())
  const copies = models.flatMap((model) => {
    const { main } = model
    const action = Object.fromEntries(Object.entries(main).filter(([name]) => actionFields.includes(name)))
    // The site keeps the routes that it shares with other hosts, and a main route without a single pool.
    const routes = model.routes.map((route) => (route === main ? route : { ...route, hosts: model.hosts }))
    return copiedRoutes({ ...model, routes }, '', true).map((copy) =>
      copy.pool === '' ? { ...without(copy, 'pool'), ...action } : copy,
    )
  })
  const guarded = withListenerGuards(draft.document, target, models, bypassed, out)
  const confirmed = bypassed.filter((name) => target.routes.some((route) => route.name === name))
  const routes = (yield* withSiteRoute(guarded, { hosts }, copies, confirmed, out)) as Route[]
  if (copies.some(isGuard))
    out.warnings.push(
      siteMessages.copiesSiteGuards({ listeners: models.map(({ listener }) => listener.name), host: hosts[0]! }),
    )
  const tls = { ...guarded.tls, certificates: [...new Set([...(guarded.tls?.certificates ?? []), ...certificates])] }
  draft.set(entriesWithListener(draft.document, hosts, models, guarded))
  putListener(draft, { ...guarded, routes, ...(target.protocol === 'https' && { tls }) } as Target)
  draft.claims.push({
    field,
    text: siteMessages.resultServedAt(endpointText(draft, target)),
    covers: ({ host, listener }) => hosts.includes(host) && listener.name === target.name,
    holds: ({ after: { route } }) => route !== undefined && !isUpgrade(route),
  })
}

const endpointText = ({ document }: SiteDraft, listener: Target) => ({
  protocol: listener.protocol.toUpperCase(),
  address: addressOf(document, listener),
  port: String(listener.port),
})

/** Replaces the site's routes on an HTTP listener with a redirect. */
function upgradeOn(draft: SiteDraft, target: Target, port: number, field: string): void {
  const { hosts, out } = draft
  const listener = target as HttpListener
  const { name, redirectToHttps } = listener
  if (hosts.every((host) => upgradePort(listener, host) === port)) return
  if (redirectToHttps !== undefined)
    return out.refuse(field, siteMessages.listenerRedirects({ name, port: String(redirectToHttps) }))
  // A route's redirect also applies to a client that has come to the proxy in front over HTTPS.
  if (listener.clientAddress !== undefined) return out.refuse(field, siteMessages.proxyInFront({ name }))
  const routes = listener.routes.flatMap((route) => withoutNames(route, hosts))
  const redirect = { status: 308, scheme: 'https', ...(port !== defaultPorts.https && { port }) } as const
  putListener(draft, { ...listener, routes: withRedirectFirst(listener, routes, hosts, redirect) })
  out.steps.push(siteMessages.addsRedirect({ listener: name }))
  if (draft.isOn(listener)) warnOfMonitors(draft, listener)
  draft.claims.push({
    field,
    text: siteMessages.resultUpgraded({ hosts }),
    covers: (seen) => hosts.includes(seen.host) && seen.listener.name === name,
    holds: ({ after: { route } }) => route !== undefined && (isUpgrade(route) || servesChallenges(route)),
  })
}

/** The redirect would send clients past a guard that only HTTP has, and the guard would be deleted with its route. */
function refuseLostGuards({ hosts, bypassed, out }: SiteDraft, plain: HttpListener, secure: Listener): void {
  for (const host of hosts)
    for (const route of reachedRoutes(plain, host).filter((one) => isGuard(one) && !bypassed.includes(one.name))) {
      const isKept = reachedRoutes(secure, host).some(
        (one) =>
          conditionsOf(one) === conditionsOf(route) &&
          (isDenyRoute(route) ? isDenyRoute(one) : !losesGuard(route, one)),
      )
      if (!isKept) out.refuse('/bypass', siteMessages.wouldBypass({ route: route.name, listener: plain.name }))
    }
  if (isGuard(plain) || (plain.allow ?? plain.deny) !== undefined)
    out.warnings.push(siteMessages.guardsStayOnHttp({ listener: plain.name }))
}

function* ownCertificates(draft: SiteDraft, listeners: readonly Listener[]): Steps<string[]> {
  const names: string[] = []
  for (const listener of listeners)
    names.push(...(yield* certificatesFor(draft, listener, draft.hosts)).map(({ name }) => name))
  return names
}

/** The certificate that the request names or orders. */
function chosenCertificate(draft: SiteDraft, { certificate, acme, httpsPort }: Https): string[] {
  const { document, hosts, store, out } = draft
  if (certificate !== undefined && acme !== undefined)
    out.refuse('/https/certificate', siteMessages.exactlyOne({ fields: ['certificate', 'acme'] }))
  if (certificate !== undefined) checkCertificate(document, store, certificate, hosts, out)
  if (acme === undefined) return certificate === undefined ? [] : [certificate]
  const listeners = [...draft.listeners, { protocol: 'https' as const, port: httpsPort ?? defaultPorts.https }]
  const order = withOrder(document.acme, store, acme, { hosts: [...hosts], listeners }, out)
  draft.set({ acme: order.acme as Acme })
  return [order.name]
}

export function* setHttps(draft: SiteDraft, wanted: Https): Steps {
  const { document: source, host, hosts, store, out } = draft
  const { redirect, httpPort, httpsPort = defaultPorts.https } = wanted
  const field = '/https'
  const plain = endpointsOf(draft).filter(({ protocol }) => protocol === 'http')
  const secure = tlsListenersOf(draft).filter((one) => endpointsOf(draft).some(({ name }) => name === one.name))
  const lacking = plain.filter((one) => !secure.some((other) => sharesAddress(source, one, other)))
  const bare = secure.filter((one) => !plain.some((other) => sharesAddress(source, one, other)))
  if (lacking.length === 0 && (wanted.certificate ?? wanted.acme ?? wanted.httpsPort) !== undefined)
    return out.refuse(field, siteMessages.hasHttps())
  if (httpPort !== undefined && (bare.length === 0 || !redirect))
    return out.refuse('/https/httpPort', redirect ? siteMessages.hasHttp() : siteMessages.needsRedirect())

  const chosen = chosenCertificate(draft, wanted)
  const targets = new Map<HttpListener, Listener>()
  for (const listener of redirect || chosen.length > 0 ? lacking : []) {
    const target = listenerAt(draft.document, placeAt(source, listener), 'https', httpsPort, out) as Listener
    if (![...targets.values()].some(({ name }) => name === target.name)) {
      const certificates = chosen.length > 0 ? chosen : yield* ownCertificates(draft, [...secure, target])
      if (certificates.length === 0) return out.refuse('/https/certificate', siteMessages.needsCertificate({ hosts }))
      if (out.problems.length === 0) yield* serveOn(draft, source, target, field, certificates)
    }
    if (out.problems.length > 0) return
    targets.set(
      listener,
      draft.document.listeners.find(({ name }) => name === target.name)!,
    )
  }
  if (!redirect) {
    for (const listener of plain) if (upgradePort(listener, host)) yield* serveOn(draft, source, listener, field)
    return
  }
  for (const one of bare) {
    const target = listenerAt(draft.document, placeAt(source, one), 'http', httpPort ?? defaultPorts.http, out)
    if (out.problems.length === 0 && !endpointsOf(draft).some(({ name }) => name === target.name))
      upgradeOn(draft, target, one.port, field)
  }
  for (const listener of plain.filter((one) => upgradePort(one, host) === undefined)) {
    const near = secure.filter((one) => sharesAddress(source, one, listener))
    const target = targets.get(listener) ?? near.find(({ port }) => port === defaultPorts.https) ?? near[0]!
    const select = yield* selectionOf(target.tls!, store)
    // Until then, the redirect would take a working site away from its visitors.
    if (hosts.some((one) => select(one) === undefined)) {
      if (!targets.has(listener)) return out.refuse(field, siteMessages.notIssued({ hosts }))
      out.warnings.push(siteMessages.redirectWaits({ host }))
      continue
    }
    if (!targets.has(listener)) refuseLostGuards(draft, listener, target)
    upgradeOn(draft, listener, target.port, field)
  }
  refuseLoops(draft, hosts, field)
}

/** The new address gets the protocols and ports of the main one. */
export function* addAddress(draft: SiteDraft, wanted: NonNullable<EditBody['addAddress']>): Steps {
  const { document: source, host, main, out } = draft
  const field = '/addAddress'
  const endpoints = endpointsOf(draft)
  const isNamed = (wanted.vip ?? wanted.address ?? wanted.newVip) !== undefined
  const place = isNamed ? placeOf(source, wanted, out) : { ...placeAt(source, main.listener), newVips: [] }
  if (place === undefined) return
  draft.set({ vips: [...source.vips, ...place.newVips] as ConfigurationDocument['vips'] })
  const near = [main.listener, ...endpoints.filter((one) => sharesAddress(source, one, main.listener))]
  const [secure, plain] = ['https', 'http'].map((protocol) => near.find((one) => one.protocol === protocol))
  if (secure === undefined && wanted.httpsPort !== undefined)
    return out.refuse(`${field}/httpsPort`, siteMessages.needsTls())
  const httpsPort = wanted.httpsPort ?? secure?.port
  let isNew = false
  for (const [protocol, port] of [
    ['https', httpsPort],
    ['http', wanted.httpPort ?? plain?.port],
  ] as const) {
    if (port === undefined || out.problems.length > 0) continue
    const target = listenerAt(draft.document, place, protocol, port, out)
    if (out.problems.length > 0 || endpoints.some(({ name }) => name === target.name)) continue
    isNew = true
    if (protocol === 'https') {
      const own = yield* ownCertificates(draft, [secure!])
      yield* serveOn(draft, source, target, field, own.length > 0 ? own : secure!.tls!.certificates.slice(0, 1))
    } else if (plain !== undefined && upgradePort(plain, host) === undefined)
      yield* serveOn(draft, source, target, field)
    else upgradeOn(draft, target, httpsPort!, field)
    out.trace(`/listeners/${draft.document.listeners.findIndex(({ name }) => name === target.name)}`, field)
  }
  if (!isNew && out.problems.length === 0) out.refuse(field, siteMessages.hasAddress({ address: place.address }))
  const others = domainRedirectsOf(draft)
    .map(({ from }) => from)
    .filter((from) => !draft.hosts.includes(from))
  if (others.length > 0) out.warnings.push(siteMessages.redirectsStay({ hosts: others }))
}

/** A spare VIP would make the next site ask which one it gets. A listener can also use one by its address or a wildcard. */
function removeUnusedVip(draft: SiteDraft, name: string): void {
  const { document, out } = draft
  const vip = document.vips.find((one) => one.name === name)!
  if (isUsed(document, 'vip', name)) return
  if (
    document.listeners.some(({ address }) => address !== undefined && (address === vip.address || isWildcard(address)))
  )
    return void out.warnings.push(siteMessages.vipStays({ name }))
  draft.set({ vips: document.vips.filter((one) => one !== vip) })
  out.steps.push(siteMessages.removesVip({ name }))
}

/** @param text an address or the name of a VIP, with an optional port */
export function* removeAddress(draft: SiteDraft, text: string): Steps {
  const { document, host, hosts, out } = draft
  const field = '/removeAddress'
  const all = endpointsOf(draft)
  const isNamed = (listener: Listener): boolean =>
    [addressOf(document, listener), listener.vip].some(
      (one) => one !== undefined && [one, `${one}:${listener.port}`, `[${one}]:${listener.port}`].includes(text),
    )
  const gone = all.filter((one) => isNamed(one) && draft.isOn(one))
  const kept = all.filter((one) => !isNamed(one))
  if (gone.length === 0) return out.refuse(field, siteMessages.noAddress({ address: text }))
  if (!kept.some((one) => reachedRoutes(one, host).some(isServing)))
    return out.refuse(field, siteMessages.lastAddress())
  for (const one of kept) {
    const target = gone.find((other) => sharesAddress(document, one, other) && other.port === upgradePort(one, host))
    if (target !== undefined) return out.refuse(field, siteMessages.redirectNeedsPort({ name: one.name }))
  }
  for (const listener of gone) {
    const { name, tls, pool, port } = listener
    const routes = listener.routes.flatMap((route) => withoutNames(route, hosts))
    const rest = { ...listener, routes }
    const isOpen = hosts.some((one) => reachedRoutes(rest, one).some(isServing))
    // Another route would serve the names, without the guards of the site.
    if (isOpen) {
      const blocker = { name: freeName(`${hosts[0]}-removed`, routes), hosts: [...hosts], paths: [], respond: notFound }
      out.warnings.push(siteMessages.blocksNames({ hosts, listener: name }))
      draft.setListener(name, { routes: [blocker, ...routes] })
    } else draft.setListener(name, { routes })
    out.steps.push(siteMessages.removesNames({ hosts, listener: name }))
    warnOfMonitors(draft, listener)
    const own = (yield* certificatesFor(draft, rest, hosts)).filter((one) => !servesOthers(rest, one, hosts))
    const certificates = tls?.certificates.filter((one) => !own.some((other) => other.name === one)) ?? []
    if (certificates.length > 0 && tls!.certificateByHost === undefined)
      draft.setListener(name, { tls: { ...tls!, certificates } })
    const hasFallback = document.listeners.some(
      (one) => one.name !== name && one.port === port && isEnabled(one) && isWildcard(addressOf(document, one)),
    )
    if (routes.length > 0 || pool !== undefined || hasFallback || isUsed(document, 'listener', name)) continue
    draft.set({ listeners: draft.document.listeners.filter((one) => one.name !== name) })
    out.steps.push(siteMessages.removesListener({ name }))
  }
  for (const name of new Set(gone.flatMap(({ vip }) => vip ?? []))) removeUnusedVip(draft, name)
  draft.claims.push({
    field,
    text: siteMessages.resultNotServedAt({ address: text }),
    covers: (seen) => hosts.includes(seen.host) && gone.some(({ name }) => name === seen.listener.name),
    holds: ({ after: { route } }) => route === undefined || isDenyRoute(route) || !listsAny(route, hosts),
  })
}
