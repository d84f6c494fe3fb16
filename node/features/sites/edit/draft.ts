/** A site in a document that is being changed. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../../../config/schema/document.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { CertificateStore } from '../publish/certificate.ts'
import { Findings } from '../publish/findings.ts'
import { isUnconditional } from '../publish/placement.ts'
import { type HttpListener, isHttp } from '../site.ts'

export interface PlacedRoute {
  readonly listener: HttpListener
  readonly route: Route
}

export const namesOf = ({ hosts }: Route): string[] => hosts.map((host) => host.toLowerCase())

export const listsAny = (route: Route, hosts: readonly string[]): boolean =>
  route.hosts.some((host) => hosts.includes(host.toLowerCase()))

export const listsOnly = (route: Route, hosts: readonly string[]): boolean =>
  route.hosts.length > 0 && route.match?.hostRegex === undefined && namesOf(route).every((host) => hosts.includes(host))

/** Whether a route is enabled, and takes every request for its hosts. */
export const isCatchAll = (route: Route): boolean => isEnabled(route) && isUnconditional(route)

export function without<Value extends object>(value: Value, ...fields: readonly string[]): Value {
  return Object.fromEntries(Object.entries(value).filter(([field]) => !fields.includes(field))) as Value
}

export const routesListing = (document: ConfigurationDocument, hosts: readonly string[]): PlacedRoute[] =>
  document.listeners
    .filter(isHttp)
    .flatMap((listener) =>
      listener.routes.filter((route) => listsAny(route, hosts)).map((route) => ({ listener, route })),
    )

/** The route that stands for a host's site: if possible, one that serves all its requests over HTTPS. */
function mainRouteOf(document: ConfigurationDocument, host: string): PlacedRoute | undefined {
  const rank = ({ listener, route }: PlacedRoute): number =>
    (isEnabled(listener) && isEnabled(route) ? 0 : 8) +
    (isServing(route) ? 0 : 4) +
    (isUnconditional(route) ? 0 : 2) +
    (listener.protocol === 'https' ? 0 : 1)
  return routesListing(document, [host]).sort((a, b) => rank(a) - rank(b))[0]
}

export class SiteDraft {
  readonly out = new Findings()
  readonly store: CertificateStore
  /** New parts lack their defaults until the caller validates it. */
  document: ConfigurationDocument
  /** The name by which the site is addressed. */
  host: string
  /** All its names, in lower case. */
  hosts: readonly string[]
  /** The cluster's command level; undefined: the newest. */
  readonly level: number | undefined

  /** Undefined: no route lists the host. */
  static of(
    document: ConfigurationDocument,
    name: string,
    store: CertificateStore,
    level?: number,
  ): SiteDraft | undefined {
    const host = name.toLowerCase()
    const main = mainRouteOf(document, host)
    if (main === undefined) return undefined
    // A route for one path may be shared by unrelated sites.
    return new SiteDraft(
      document,
      host,
      isUnconditional(main.route) ? [...new Set(namesOf(main.route))] : [host],
      store,
      level,
    )
  }

  private constructor(
    document: ConfigurationDocument,
    host: string,
    hosts: string[],
    store: CertificateStore,
    level: number | undefined,
  ) {
    this.document = document
    this.host = host
    this.hosts = hosts
    this.store = store
    this.level = level
  }

  get main(): PlacedRoute {
    return mainRouteOf(this.document, this.host)!
  }

  get routes(): PlacedRoute[] {
    return routesListing(this.document, this.hosts)
  }

  get listeners(): HttpListener[] {
    return [...new Set(this.routes.map(({ listener }) => listener))]
  }

  set(sections: Partial<ConfigurationDocument>): void {
    this.document = { ...this.document, ...sections }
  }

  setListener(name: string, fields: Partial<Listener>): void {
    this.set({ listeners: this.document.listeners.map((one) => (one.name === name ? { ...one, ...fields } : one)) })
  }

  changeRoutes(placed: readonly PlacedRoute[], change: (route: Route, listener: Listener) => Route): void {
    for (const [listener, own] of Map.groupBy(placed, (one) => one.listener)) {
      const chosen = new Set(own.map(({ route }) => route))
      const routes = listener.routes.map((route) => (chosen.has(route) ? change(route, listener) : route))
      this.setListener(listener.name, { routes })
    }
  }
}
