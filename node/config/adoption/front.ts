/** Where a converted site listens, its certificates, and the names that are redirected to it. Pure. */
import { autoCertificate } from '../expansion/expanded-site.ts'
import { Homes, type Home } from '../expansion/homes.ts'
import { completed } from '../expansion/complete.ts'
import { shapes } from '../expansion/shapes.ts'
import { inboundRedirect } from '../expansion/site-routes.ts'
import type { ExpandedDocument, Listener } from '../schema/document.ts'
import type { Listen } from '../schema/site-routing.ts'
import type { SiteEntry } from '../schema/site.ts'
import { accessLogDefaults } from '../values/log-variables.ts'
import { sameValue } from '../values/compare.ts'
import { without } from '../values/fields.ts'
import { placesOf } from '../values/listener-address.ts'
import { defaultPorts } from '../values/server-url.ts'
import { differingRoute } from './same-routing.ts'
import { tablesOf, type Table } from './site-tables.ts'
import type { Expansion } from '../expansion/expand.ts'

/** The name of the certificate that a listener sends for a host. Undefined: none has the host, or it is not known. */
export type CertificateOf = (listener: Listener, host: string) => string | undefined

/** Whether a listener has only the settings of one that a site would get without it. */
export function hasOnlyDefaults(listener: Listener): boolean {
  const { name, protocol, port, tls, accessLog } = listener
  const plain = completed(shapes.listener, { name, protocol, port, ...placesOf(listener)[0] })
  const hasUsualTls =
    tls === undefined ||
    sameValue({ ...without(tls, 'certificateByHost'), certificates: [] }, completed(shapes.listenerTls, {}))
  const hasUsualLog = accessLog === undefined || sameValue(accessLog, accessLogDefaults)
  return hasUsualTls && hasUsualLog && sameValue({ ...without(listener, 'tls', 'accessLog'), routes: [] }, plain)
}

/** The names that have nothing but a redirect to the site, on each of its listeners. */
export function redirectedNames(
  expansion: Expansion,
  site: SiteEntry,
  tables: readonly Table[],
  candidates: readonly string[],
): string[] {
  const main = (tables.find(({ listener }) => listener.protocol === 'https') ?? tables[0]!).listener
  const { route } = inboundRedirect(site, main)
  return candidates.filter((name) => {
    const own = tablesOf(expansion, [name], false)
    if (!Array.isArray(own) || own.length !== tables.length || site.hosts.includes(name)) return false
    return own.every(
      ({ listener, routes, isDefault }) =>
        !isDefault && tables.some((table) => table.listener === listener) && !differingRoute(routes, [route]),
    )
  })
}

/** Undefined: a host has none, or not the same one on all listeners. */
export function certificatesOf(
  hosts: readonly string[],
  tables: readonly Table[],
  certificateOf: CertificateOf,
): Pick<SiteEntry, 'certificate' | 'additionalCertificates'> | undefined {
  const secure = tables.map(({ listener }) => listener).filter(({ protocol }) => protocol === 'https')
  const chosen = hosts.map((host) => [...new Set(secure.map((listener) => certificateOf(listener, host)))])
  if (chosen.some((names) => names.length !== 1 || names[0] === undefined || names[0] === autoCertificate))
    return undefined
  const [certificate, ...others] = new Set(chosen.flat() as string[])
  return { certificate: certificate!, ...(others.length > 0 && { additionalCertificates: others }) }
}

/** An entry for each address, with the ports that the site has there. */
function byAddress(listeners: readonly Listener[], hasCertificate: boolean): Listen[] {
  return [...Map.groupBy(listeners, (listener) => JSON.stringify(placesOf(listener)[0])).values()].flatMap((group) => {
    const ports = (protocol: string): number[] =>
      group.filter((one) => one.protocol === protocol).map(({ port }) => port)
    const [secure, plain] = [ports('https'), ports('http')]
    return Array.from({ length: Math.max(secure.length, plain.length) }, (_, at) => {
      const [httpsPort, httpPort] = [secure[at] ?? 0, plain[at] ?? 0]
      return {
        ...placesOf(group[0]!)[0],
        ...(hasCertificate && httpsPort !== defaultPorts.https && { httpsPort }),
        ...(httpPort !== defaultPorts.http && { httpPort }),
      }
    })
  })
}

const resolvers = new WeakMap<ExpandedDocument, Homes>()

/** One that has made an implicit listener no longer describes the document. */
function resolverOf(document: ExpandedDocument): Homes {
  if (resolvers.get(document)?.implicit.length !== 0) resolvers.set(document, new Homes(document))
  return resolvers.get(document)!
}

/** The site with the shortest `listen` that gives it these listeners. */
export function withListen(
  document: ExpandedDocument,
  given: SiteEntry,
  tables: readonly Table[],
): { readonly site: SiteEntry; readonly homes: readonly Home[] } | undefined {
  const listeners = tables.map(({ listener }) => listener)
  const isPlainToo =
    listeners.some(({ protocol }) => protocol === 'https') &&
    tables.some(
      ({ listener, isUpgraded }) =>
        listener.protocol === 'http' && listener.redirectToHttps === undefined && !isUpgraded,
    )
  const defaultOn = tables.filter(({ isDefault }) => isDefault).map(({ listener }) => listener.name)
  const site = { ...given, ...(isPlainToo && { redirectToHttps: false }), ...(defaultOn.length > 0 && { defaultOn }) }
  const named = tables.map(({ listener, before }) => ({ listener: listener.name, ...(before && { before }) }))
  // An imported listener on all addresses must not give way to one on the cluster's VIP.
  const isOnVips = listeners.every((listener) => placesOf(listener)[0]!.vip !== undefined)
  const lists =
    site.listeners !== undefined
      ? [undefined]
      : named.some((item) => 'before' in item)
        ? [named]
        : [
            ...(isOnVips ? [undefined] : []),
            ...(listeners.every(hasOnlyDefaults) ? [byAddress(listeners, site.certificate !== undefined)] : []),
            named,
          ]
  for (const listen of lists) {
    const candidate = { ...site, ...(listen && { listen }) }
    const { homes, faults } = resolverOf(document).of(candidate)
    const needed = listeners.filter(
      (listener) => listener.redirectToHttps === undefined || listener.clientAddress !== undefined,
    )
    if (
      faults.length === 0 &&
      new Set(homes.map(({ listener }) => listener)).symmetricDifference(new Set(needed)).size === 0
    )
      return { site: candidate, homes }
  }
  return undefined
}
