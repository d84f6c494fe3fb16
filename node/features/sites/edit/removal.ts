/**
 * Removes a site's entry, and offers each part of the document that nothing else uses. A part that serves only this
 * site's names goes by default. One that the next site could use stays: a declared listener, a VIP or an account. Pure.
 */
import { coded, type Message } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { separateRedirect } from './separate-redirect.ts'
import { hasRouting } from '../../../config/expansion/site-routes.ts'
import type { ConfigurationDocument, ExpandedDocument, Listener } from '../../../config/schema/document.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { namesOn, routesWithDefault, siteNames } from '../../../config/sites/reach.ts'
import { referencesIn } from '../../../config/sites/references.ts'
import { poolsOf } from '../../../config/sites/route-hosts.ts'
import { sameValue } from '../../../config/values/compare.ts'
import { without } from '../../../config/values/fields.ts'
import { certificateCovers, routeHostCovers } from '../../../config/values/host-patterns.ts'
import { placesOf, vipNamesOf } from '../../../config/values/listener-address.ts'
import type { RemovalPart, RemovalQuery } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { namesInCertificate } from './certificate-choice.ts'
import {
  certificatesOf,
  isCertificateUsed,
  keepSharedCertificates,
  orderOf,
  putOrder,
  updateOrder,
} from './certificates.ts'
import type { SiteDraft } from './draft.ts'
import { updateExclusions } from './exclusion-hosts.ts'
import { updateChecks } from './health-checks.ts'
import { retarget, warnOfFallThrough } from './left-names.ts'

interface Options extends RemovalQuery {
  readonly isAdministrator: boolean
}

const named = (name: string) => (one: { readonly name: string }) => one.name === name

/** Returns the parts in the order of their dependencies: keeping one can take later ones off the list. */
export function* removeSite(draft: SiteDraft, options: Options): Steps<RemovalPart[]> {
  separateRedirect(draft)
  return draft.requireEntry('') ? yield* new Removal(draft, options).run() : []
}

class Removal {
  readonly #draft: SiteDraft
  readonly #options: Options
  readonly #chosen: Readonly<Record<'keep' | 'remove', readonly string[]>>
  readonly #parts: RemovalPart[] = []
  readonly #entry: SiteEntry
  /** The expanded document with the site, and its listeners there. */
  readonly #before: ExpandedDocument
  readonly #listeners: readonly Listener[]

  constructor(draft: SiteDraft, options: Options) {
    this.#draft = draft
    this.#options = options
    this.#chosen = { keep: options.keep?.match(/[^\s,]+/g) ?? [], remove: options.remove?.match(/[^\s,]+/g) ?? [] }
    this.#entry = draft.entry!
    this.#before = draft.document
    this.#listeners = draft.listeners
  }

  *run(): Steps<RemovalPart[]> {
    const draft = this.#draft
    const entry = this.#entry
    const kept = entry.hosts.filter(
      (host) => host !== draft.host && !this.#offer(`name/${host}`, siteMessages.removesAlias({ host }), true),
    )
    const hosts = entry.hosts.filter((host) => !kept.includes(host))
    const certificates = certificatesOf(draft.revision, entry)
    const pools = [
      ...draft.routes.flatMap(({ route }) => poolsOf(route)),
      ...referencesIn(entry, 'pool'),
      ...(entry.formerPools ?? []),
    ]
    draft.replaceEntry(entry, kept.length === 0 ? undefined : { ...entry, hosts: kept })
    draft.out.steps.push(
      kept.length === 0 ? siteMessages.removesSite({ name: entry.name }) : siteMessages.resultNames({ hosts: kept }),
    )
    draft.results.push(siteMessages.resultRemoved({ hosts }))
    yield* draft.revision.expand()
    if (kept.length > 0) {
      Object.assign(draft, { host: kept[0], hosts: kept })
      retarget(draft, hosts)
      updateOrder(draft, [], hosts)
    } else {
      this.#removeRedirects(hosts)
      this.#removeMonitors(hosts)
    }
    yield
    updateExclusions(draft, this.#listeners, '', [], hosts)
    warnOfFallThrough(draft, hosts, this.#listeners)
    if (kept.length === 0) {
      const steps = [
        () => this.#removePools(pools),
        () => keepSharedCertificates(draft),
        ...certificates.map((name) => () => this.#detachCertificate(name, hosts)),
        ...this.#listeners.map((listener) => () => this.#removeListener(listener)),
        ...certificates.map((name) => () => this.#removeOrder(name, hosts)),
        () => this.#removeAccounts(),
        () => this.#removeProviders(),
        () => this.#removeVips(),
      ]
      // Each reads the whole expanded document.
      for (const step of steps) {
        yield* draft.revision.expand()
        yield step()
      }
    }
    updateChecks(draft, kept)
    const ids = this.#parts.map(({ id }) => id)
    for (const [field, list] of Object.entries(this.#chosen))
      for (const id of list) if (!ids.includes(id)) draft.out.refuse(`/${field}`, siteMessages.noPart({ id, ids }))
    return this.#parts
  }

  /** Lists a part, and returns whether it is to be removed. */
  #offer(id: string, text: Message, byDefault: boolean): boolean {
    const isRemoved = !this.#chosen.keep.includes(id) && (byDefault || this.#chosen.remove.includes(id))
    this.#parts.push({ id, ...coded('text', text), isRemoved })
    return isRemoved
  }

  /** Sets an optional section, which goes with its last content. */
  #setSection<Key extends 'monitors' | 'authProviders' | 'acme'>(
    key: Key,
    value: ConfigurationDocument[Key],
    isEmpty: boolean,
  ): void {
    if (isEmpty) this.#draft.stored = without(this.#draft.stored, key)
    else this.#draft.set({ [key]: value })
  }

  /** The sites that do nothing but redirect to this one. */
  #removeRedirects(hosts: readonly string[]): void {
    for (const site of this.#draft.stored.sites ?? [])
      if (
        hosts.includes(site.redirect?.host ?? '') &&
        !hasRouting(without(site, 'redirect')) &&
        this.#offer(`redirect/${site.name}`, siteMessages.removesRedirect({ hosts: site.hosts }), true)
      )
        this.#draft.replaceEntry(site, undefined)
  }

  #removeMonitors(hosts: readonly string[]): void {
    const { stored, document, out } = this.#draft
    const others = new Set(siteNames(document))
    const monitors = stored.monitors?.filter(({ name, url, listener, secrets }) => {
      const host = URL.parse(url)?.hostname ?? ''
      if (others.has(host) || !hosts.some((one) => routeHostCovers(one, host))) return true
      const mayRemove = this.#options.isAdministrator || (listener !== undefined && secrets.length === 0)
      if (this.#offer(`monitor/${name}`, siteMessages.removesMonitor({ name }), mayRemove)) return false
      out.warnings.push(siteMessages.monitorStays({ name }))
      return true
    })
    if (monitors !== undefined && monitors.length < stored.monitors!.length)
      this.#setSection('monitors', monitors, monitors.length === 0)
  }

  /** A pool of the entry that stays becomes a pool of the document. */
  #removePools(reached: readonly string[]): void {
    const draft = this.#draft
    const remaining = new Set(draft.document.pools.map(({ name }) => name))
    const declared = new Set(draft.stored.pools.map(({ name }) => name))
    const used = referencesIn(draft.document, 'pool')
    const isOwn = ({ name }: { readonly name: string }): boolean =>
      !remaining.has(name) || (declared.has(name) && reached.includes(name))
    for (const pool of this.#before.pools.filter(isOwn)) {
      const { name } = pool
      const isRemoved = !used.has(name) && this.#offer(`pool/${name}`, siteMessages.removesPool({ name }), true)
      if (isRemoved === declared.has(name))
        draft.set({
          pools: isRemoved ? draft.stored.pools.filter((one) => one.name !== name) : [...draft.stored.pools, pool],
        })
    }
  }

  /** A listener of the document may list the site's certificate itself. */
  #detachCertificate(name: string, hosts: readonly string[]): void {
    const draft = this.#draft
    const names = namesInCertificate({ ...draft, document: this.#before }, name) ?? new Set<string>()
    for (const listener of draft.stored.listeners.filter((one) => this.#listeners.some(named(one.name)))) {
      const { tls } = listener
      const expanded = draft.document.listeners.find(named(listener.name))!
      if (!tls?.certificates.includes(name) || namesOn(expanded).some((host) => certificateCovers(names, host)))
        continue
      if (tls.certificates.length === 1 && routesWithDefault(listener).length > 0) continue
      const isOnlyForSite = [...names].every((host) => hosts.includes(host))
      const text = siteMessages.detachesCertificate({ name, listener: listener.name })
      const certificates = tls.certificates.filter((one) => one !== name)
      if (this.#offer(`certificate/${listener.name}/${name}`, text, isOnlyForSite))
        draft.editListeners([listener], (one) => ({ ...one, tls: { ...tls, certificates } }))
    }
  }

  /** An implicit listener that stays becomes a listener of the document, and so does one that would get another name. */
  #removeListener(old: Listener): void {
    const draft = this.#draft
    const { name, port } = old
    const { stored, document } = draft
    const declared = stored.listeners.find(named(name))
    const now = document.listeners.find((one) => one.port === port && sameValue(placesOf(one), placesOf(old)))
    // A listener on all addresses would get its connections.
    const hasFallback =
      declared !== undefined &&
      document.listeners.some(
        (one) =>
          one !== now &&
          one.port === port &&
          placesOf(one).some(({ address }) => address === '0.0.0.0' || address === '::'),
      )
    if (now !== undefined && (routesWithDefault(now).length > 0 || now.redirectToHttps !== undefined || hasFallback))
      return
    const byDefault = declared === undefined
    const isNamed = referencesIn(stored, 'listener').has(name)
    const isRemoved = !isNamed && this.#offer(`listener/${name}`, siteMessages.removesListener({ name }), byDefault)
    if (isRemoved) draft.set({ listeners: stored.listeners.filter((one) => one !== declared) })
    else if (declared === undefined)
      draft.set({ listeners: [...stored.listeners, { ...without(old, 'tls'), routes: [] }] })
    // The other implicit listeners keep their names, if something refers to them.
    const names = referencesIn(draft.stored, 'listener')
    const lost = this.#before.listeners.filter(
      (one) => names.has(one.name) && !draft.document.listeners.some(named(one.name)),
    )
    draft.set({
      listeners: [...draft.stored.listeners, ...lost.map((one) => ({ ...without(one, 'tls'), routes: [] }))],
    })
  }

  #removeOrder(name: string, hosts: readonly string[]): void {
    const draft = this.#draft
    const order = orderOf(this.#before, name)
    if (
      order === undefined ||
      (orderOf(draft.document, name) !== undefined && orderOf(draft.stored, name) === undefined)
    )
      return
    const others = new Set(siteNames(draft.document))
    const own = order.hosts.filter((host) => hosts.includes(host) && !others.has(host))
    if (!isCertificateUsed(draft, name)) {
      const isRemoved = this.#offer(`renewal/${name}`, siteMessages.endsRenewal({ name }), true)
      putOrder(draft, isRemoved ? { ...order, hosts: [] } : order)
      if (isRemoved && draft.store.certificates.some(named(name)))
        draft.out.warnings.push(siteMessages.certificateStays({ name }))
    } else {
      const shrinks =
        own.length > 0 &&
        own.length < order.hosts.length &&
        this.#offer(`renewal/${name}`, siteMessages.shrinksOrder({ name, hosts: own }), true)
      putOrder(draft, shrinks ? { ...order, hosts: order.hosts.filter((host) => !own.includes(host)) } : order)
    }
  }

  #removeAccounts(): void {
    const { stored, document } = this.#draft
    const { acme } = stored
    if (acme === undefined) return
    const accounts = acme.accounts.filter(
      ({ name }) =>
        document.acme!.certificates.some(({ account = name }) => account === name) ||
        !this.#before.acme!.certificates.some(({ account = name }) => account === name) ||
        !this.#offer(`account/${name}`, siteMessages.removesAccount({ name }), false),
    )
    if (accounts.length < acme.accounts.length)
      this.#setSection(
        'acme',
        { ...acme, accounts },
        accounts.length + acme.certificates.length + acme.dnsProviders.length === 0,
      )
  }

  /** The passwords that only this site asks for. */
  #removeProviders(): void {
    const { stored } = this.#draft
    const { authProviders } = stored
    const own = referencesIn(this.#entry, 'provider')
    if (authProviders?.basic === undefined || own.size === 0) return
    const used = referencesIn(stored, 'provider')
    const basic = authProviders.basic.filter(
      ({ name }) =>
        !own.has(name) ||
        used.has(name) ||
        !this.#offer(`provider/${name}`, siteMessages.removesProvider({ name }), this.#options.isAdministrator),
    )
    const next = { ...authProviders, basic }
    if (basic.length < authProviders.basic.length)
      this.#setSection('authProviders', next, Object.values(next).flat().length === 0)
  }

  #removeVips(): void {
    const draft = this.#draft
    const vipsOf = (listeners: readonly Listener[]): Set<string> => new Set(listeners.flatMap(vipNamesOf))
    const unused = vipsOf(this.#listeners).difference(vipsOf(draft.document.listeners))
    if (unused.size === 0) return
    const used = referencesIn(draft.document, 'vip')
    for (const name of unused)
      if (!used.has(name) && this.#offer(`vip/${name}`, siteMessages.removesVip({ name }), false))
        draft.set({ vips: draft.stored.vips.filter((vip) => vip.name !== name) })
  }
}
