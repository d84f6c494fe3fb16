/** A site in a document that is being changed. Pure. */
import type { Message } from '../../../../messages/message.ts'
import type { ConfigurationDocument, Listener, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { withoutExtensions } from '../../../config/stored-copies/format/extensions.ts'
import {
  aliasesOf,
  coveringRoutes,
  type HttpListener,
  isHttp,
  listenersOf,
  reachedRoutes,
  routesWithDefault,
} from '../../../config/sites/reach.ts'
import { isUnconditional, listsAny, matchesAllPaths } from '../../../config/sites/route-hosts.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import type { CertificateStore } from '../publish/certificate.ts'
import { Findings } from '../publish/findings.ts'
import type { Observation } from './probes.ts'

export interface PlacedRoute {
  readonly listener: HttpListener
  /** One of `routesWithDefault`. */
  readonly route: Route
  /** The hosts whose requests reach it. Empty: it lists one, but is disabled or shadowed. */
  readonly hosts: readonly string[]
}

/** What an edit says about the site's requests. The last claim that covers a request counts; others must not change. */
export interface Claim {
  /** The field of the request that is refused if the claim is false. */
  readonly field: string
  readonly text: Message
  covers(seen: Observation): boolean
  holds(seen: Observation): boolean
}

/** Members that are new to the site, and that the API probes before it applies the change. */
interface Trial {
  /** The field of the request that is refused if all of them fail. */
  readonly field: string
  readonly pool: string
  readonly members: readonly string[]
  /** False: they only add to the servers, so that a failure is a warning. */
  readonly isNeeded: boolean
}

export const routesListing = (
  document: ConfigurationDocument,
  hosts: readonly string[],
): Omit<PlacedRoute, 'hosts'>[] =>
  document.listeners
    .filter(isHttp)
    .flatMap((listener) =>
      listener.routes.filter((route) => listsAny(route, hosts)).map((route) => ({ listener, route })),
    )

/** The routes of a listener that list one of the hosts or get its requests, in order. */
export function routesFor(listener: HttpListener, hosts: readonly string[]): PlacedRoute[] {
  const found = new Map<Route, string[]>()
  for (const host of hosts) {
    for (const route of reachedRoutes(listener, host)) (found.get(route) ?? found.set(route, []).get(route)!).push(host)
    for (const route of coveringRoutes(listener, host))
      if (!found.has(route) && listsAny(route, [host])) found.set(route, [])
  }
  return routesWithDefault(listener)
    .filter((route) => found.has(route))
    .map((route) => ({ listener, route, hosts: found.get(route)! }))
}

export class SiteDraft {
  readonly out = new Findings()
  readonly store: CertificateStore
  readonly original: { readonly document: ConfigurationDocument; readonly hosts: readonly string[] }
  readonly claims: Claim[] = []
  /** Results of changes to `sites`, which hold on every route. */
  readonly results: Message[] = []
  /** The paths that get a guard in `sites`. The empty one is the whole site. */
  readonly guardedPaths: string[] = []
  /** The paths that the edit refuses with routes. */
  readonly refusedPaths: string[] = []
  /** The paths that the edit forwards by a rule, each with its field of the request. */
  readonly forwardedPaths = new Map<string, string>()
  /** The clients that the edit allows at `guardedPaths`. */
  allowedClients: readonly string[] = []
  /** Routes whose guards the user has agreed to bypass. */
  bypassed: readonly string[] = []
  /** Other names that the edit redirects to the site. */
  redirectedHosts: readonly string[] = []
  hasNewHealthPath = false
  readonly trials: Trial[] = []
  /** The change is applied even if a trial fails. */
  isForced = false
  /** The certificate that all names must get. */
  certificate: string | undefined
  /** New parts lack their defaults until the caller validates it. It has no extensions until `extendGuards`. */
  document: ConfigurationDocument
  /** The name by which the site is addressed. */
  host: string
  /** All its names, in lower case. */
  hosts: readonly string[]
  readonly #listenerNames: ReadonlySet<string>

  /** Undefined: the host is no site. */
  static of(document: ConfigurationDocument, name: string, store: CertificateStore): SiteDraft | undefined {
    const host = name.toLowerCase()
    return listenersOf(document, host).length === 0 ? undefined : new SiteDraft(document, host, store)
  }

  private constructor(document: ConfigurationDocument, host: string, store: CertificateStore) {
    this.document = withoutExtensions(document)
    this.host = host
    this.hosts = [...new Set([...aliasesOf(document, host), host])]
    this.original = { document, hosts: this.hosts }
    this.store = store
    this.#listenerNames = new Set(this.hosts.flatMap((one) => listenersOf(document, one)).map(({ name }) => name))
  }

  /** The route that stands for the site: if possible, one that serves all its paths over HTTPS. */
  get main(): PlacedRoute {
    const rank = ({ listener, route, hosts }: PlacedRoute): number =>
      [
        hosts.length > 0 || !isEnabled(route),
        isServing(route),
        matchesAllPaths(route),
        isUnconditional(route),
        listsAny(route, [this.host]),
        isEnabled(listener) && isEnabled(route),
        listener.protocol === 'https',
      ].reduce((sum, isMet) => 2 * sum + Number(isMet), 0)
    return this.listeners.flatMap((listener) => routesFor(listener, [this.host])).sort((a, b) => rank(b) - rank(a))[0]!
  }

  get routes(): PlacedRoute[] {
    return this.listeners.flatMap((listener) => routesFor(listener, this.hosts))
  }

  get listeners(): HttpListener[] {
    return this.document.listeners.filter(isHttp).filter((listener) => this.isOn(listener))
  }

  isOn({ name }: Listener): boolean {
    return this.#listenerNames.has(name)
  }

  listener(name: string): HttpListener {
    return this.listeners.find((listener) => listener.name === name)!
  }

  set(sections: Partial<ConfigurationDocument>): void {
    this.document = { ...this.document, ...sections }
  }

  setListener(name: string, fields: Partial<Listener>): void {
    this.set({ listeners: this.document.listeners.map((one) => (one.name === name ? { ...one, ...fields } : one)) })
  }
}
