/** A site in a document that is being changed. Pure. */
import type { Message } from '../../../../messages/message.ts'
import type { Expansion } from '../../../config/expansion/expand.ts'
import { hasRouting } from '../../../config/expansion/site-routes.ts'
import { routeNameIn } from '../../../config/expansion/path-routes.ts'
import { withExpandedEdits } from '../../../config/expansion/write-back.ts'
import type { ConfigurationDocument, ExpandedDocument, Listener, Pool, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { aliasesOf, type HttpListener, listenersOf, reachedRoutes } from '../../../config/sites/reach.ts'
import { isUnconditional, listsAny } from '../../../config/sites/route-hosts.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { without } from '../../../config/values/fields.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { siteMessages } from '../messages/en.ts'
import type { CertificateStore } from './certificate-choice.ts'
import { Findings } from './findings.ts'
import type { Revision } from '../../../config/revision/revision.ts'

export interface PlacedRoute {
  readonly listener: HttpListener
  /** One of `routesWithDefault`. */
  readonly route: Route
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

export class SiteDraft {
  readonly out = new Findings()
  readonly store: CertificateStore
  /** Before the change. */
  readonly original: Pick<SiteDraft, 'revision' | 'stored' | 'document' | 'hosts'>
  /** What holds after the change. */
  readonly results: Message[] = []
  /** The clients that the edit allows, and where. The empty path is the whole site. */
  allowed: { readonly path: string; readonly clients: readonly string[] } | undefined
  /** The routes whose guards the user has agreed to bypass, and those for which `skipGuard` has asked. */
  readonly bypass = { confirmed: [] as readonly string[], needed: new Set<string>() }
  /** The pools of the document that the site moves away from. */
  readonly leftPools: string[] = []
  hasNewHealthPath = false
  readonly trials: Trial[] = []
  /** The change is applied even if a trial fails. */
  isForced = false
  /** With the changes so far. New parts may lack their defaults until the caller validates it. */
  revision: Revision
  /** The name by which the site is addressed. */
  host: string
  /** All its names, in lower case. */
  hosts: readonly string[]

  /** Undefined: the host is no site. */
  static of(revision: Revision, name: string, store: CertificateStore): SiteDraft | undefined {
    const host = name.toLowerCase()
    return listenersOf(revision.expanded, host).length === 0 ? undefined : new SiteDraft(revision, host, store)
  }

  constructor(revision: Revision, host: string, store: CertificateStore) {
    this.revision = revision
    this.host = host
    this.hosts = this.redirector === undefined ? [...new Set([...aliasesOf(this.document, host), host])] : [host]
    this.original = { revision, stored: revision.stored, document: this.document, hosts: this.hosts }
    this.store = store
  }

  get stored(): ConfigurationDocument {
    return this.revision.stored
  }

  set stored(document: ConfigurationDocument) {
    this.revision = this.revision.next(document)
  }

  get document(): ExpandedDocument {
    return this.revision.expanded
  }

  get expansion(): Expansion {
    return this.revision.expansion
  }

  /** The entry that says where the site's requests go. Undefined: routes of listeners do, or `redirector`. */
  get entry(): SiteEntry | undefined {
    return siteIndexOf(this.stored.sites).byHost.get(this.host)?.find(hasRouting)
  }

  /** The site that has this name in `redirectFrom`. */
  get redirector(): SiteEntry | undefined {
    return this.stored.sites?.find(({ redirectFrom }) => redirectFrom?.includes(this.host))
  }

  get listeners(): HttpListener[] {
    const homes = this.entry && this.expansion.sites.get(this.entry.name)!.homes
    const { document } = this
    if (homes === undefined) return [...new Set(this.hosts.flatMap((host) => listenersOf(document, host)))]
    return document.listeners.filter(({ name }) => homes.some((home) => home.listener.name === name)) as HttpListener[]
  }

  /** The routes that the site's requests reach. */
  get routes(): PlacedRoute[] {
    return this.listeners.flatMap((listener) =>
      [...new Set(this.hosts.flatMap((host) => reachedRoutes(listener, host)))].map((route) => ({ listener, route })),
    )
  }

  /** The route that stands for the site: if possible, one that serves all its paths over HTTPS. */
  get main(): PlacedRoute | undefined {
    const rank = ({ listener, route }: PlacedRoute): number =>
      [
        isServing(route),
        isUnconditional(route),
        listsAny(route, this.hosts),
        isEnabled(listener),
        listener.protocol === 'https',
      ].reduce((sum, isMet) => 2 * sum + Number(isMet), 0)
    return this.routes.sort((a, b) => rank(b) - rank(a))[0]
  }

  poolNamed(name: string | undefined): Pool | undefined {
    return this.document.pools.find((pool) => pool.name === name)
  }

  /** Replaces sections of the stored document. */
  set(sections: Partial<ConfigurationDocument>): void {
    this.stored = { ...this.stored, ...sections }
  }

  /** Changes those of these listeners that the document declares. */
  editListeners(chosen: readonly Listener[], change: (listener: Listener) => Listener): void {
    const names = new Set(chosen.map(({ name }) => name))
    this.set({ listeners: this.stored.listeners.map((one) => (names.has(one.name) ? change(one) : one)) })
  }

  /** Replaces sections of the expanded document, and stores the result. */
  setExpanded(sections: Partial<ExpandedDocument>): void {
    const result = withExpandedEdits(this.expansion, { ...this.document, ...sections })
    if (result.ok) this.stored = result.document
    else this.out.problems.push(...result.problems)
  }

  /** Replaces an entry of `sites`. Without `old`, it adds one, and without `next`, it removes one. */
  replaceEntry(old: SiteEntry | undefined, next: SiteEntry | undefined): void {
    const { sites = [] } = this.stored
    const result = sites.toSpliced(
      old === undefined ? sites.length : sites.indexOf(old),
      1,
      ...(next === undefined ? [] : [next]),
    )
    this.stored = result.length === 0 ? without(this.stored, 'sites') : { ...this.stored, sites: result }
  }

  /** Call after `requireEntry`. @param field of the request, which is blamed for the entry's problems */
  edit(change: (entry: SiteEntry) => SiteEntry, field?: string): void {
    const entry = this.entry!
    if (field !== undefined) this.out.trace(`/sites/${this.stored.sites!.indexOf(entry)}`, field)
    this.replaceEntry(entry, change(entry))
  }

  /** Whether the site has an entry. If not, the change is refused: only `site adopt` makes one of routes. */
  requireEntry(field: string): boolean {
    if (this.entry !== undefined) return true
    const { redirector, host } = this
    this.out.refuse(
      field,
      redirector === undefined
        ? siteMessages.notAnEntry({ host })
        : siteMessages.redirectedName({ host, site: redirector.hosts[0]! }),
    )
    return false
  }

  /** Refuses the change, unless the user has confirmed that it skips this route. Only for harm that no hard effect reports. */
  skipGuard(route: string, listener: string): void {
    // A route of the entry may be named as it is written there.
    const site = this.entry?.name ?? ''
    const confirmed = this.bypass.confirmed.find((name) => name === route || routeNameIn(site, name) === route)
    this.bypass.needed.add(confirmed ?? route)
    if (confirmed === undefined) this.out.refuse('/bypass', siteMessages.wouldBypass({ route, listener }))
  }
}
