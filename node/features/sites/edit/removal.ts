/** Removes a site, and offers each part that nothing else uses. Pure. */
import { coded, type Message } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { poolsOfRoute } from '../../../config/rules/route.ts'
import type { ConfigurationDocument, Listener } from '../../../config/schema/document.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'
import { without } from '../../../config/values/fields.ts'
import { challengeOf, challengeProtocols } from '../../acme/exports.ts'
import type { RemovalPart, RemovalQuery } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import {
  certificatesFor,
  dropAssignments,
  isUsedElsewhere,
  listsOthers,
  orderOf,
  servesOthers,
  setOrderedHosts,
} from './certificates.ts'
import { routesListing, type SiteDraft } from './draft.ts'
import { ownEntries } from './entries.ts'
import { updateChecks } from './health-checks.ts'
import type { Origin } from './origin.ts'
import { extendGuards } from './unknown-hosts.ts'
import { isUsed } from './usage.ts'
import { withdrawNames } from './withdrawal.ts'

interface Options extends RemovalQuery {
  readonly origin: Origin | undefined
  readonly isAdministrator: boolean
}

type Has = (document: ConfigurationDocument) => boolean

const named = (name: string) => (one: { readonly name: string }) => one.name === name

/** Returns the parts in the order of their dependencies: keeping one can take later ones off the list. */
export const removeSite = (draft: SiteDraft, options: Options): Steps<RemovalPart[]> =>
  new Removal(draft, options).run()

class Removal {
  readonly #draft: SiteDraft
  readonly #options: Options
  readonly #chosen: Readonly<Record<'keep' | 'remove', readonly string[]>>
  readonly #listenerNames: readonly string[]
  readonly #parts: RemovalPart[] = []

  constructor(draft: SiteDraft, options: Options) {
    this.#draft = draft
    this.#options = options
    this.#chosen = { keep: options.keep?.match(/[^\s,]+/g) ?? [], remove: options.remove?.match(/[^\s,]+/g) ?? [] }
    this.#listenerNames = draft.listeners.map(({ name }) => name)
  }

  *run(): Steps<RemovalPart[]> {
    const draft = this.#draft
    const kept = draft.hosts.filter(
      (host) => host !== draft.host && !this.#offer(`name/${host}`, siteMessages.removesAlias({ host }), true),
    )
    draft.hosts = draft.hosts.filter((host) => !kept.includes(host))
    if (routesListing(draft.document, draft.hosts).length + ownEntries(draft).length === 0)
      draft.out.refuse('', siteMessages.onlySharedRoutes())
    const pools = new Set(draft.routes.flatMap(({ route }) => poolsOfRoute(route)))
    const vips = new Set(draft.listeners.flatMap(({ vip }) => vip ?? []))
    const orders = draft.document.acme?.certificates.length
    yield* withdrawNames(draft, draft.hosts, (listener) =>
      this.#offer(`guard/${listener}`, siteMessages.dropsGuard({ listener }), false),
    )
    this.#removeMonitors()
    for (const name of pools) {
      if (
        !isUsed(draft.document, 'pool', name) &&
        this.#offer(`pool/${name}`, siteMessages.removesPool({ name }), true)
      )
        draft.set({ pools: draft.document.pools.filter((pool) => pool.name !== name) })
      yield
    }
    updateChecks(draft, kept)
    dropAssignments(draft, draft.hosts)
    yield* this.#removeCertificates()
    for (const listener of this.#listeners) this.#removeListener(listener)
    if (orders !== draft.document.acme?.certificates.length) this.#removeAccounts()
    for (const name of vips) this.#removeVip(name)
    this.#restoreAcme()
    extendGuards(draft, { host: kept[0] })
    const ids = this.#parts.map(({ id }) => id)
    for (const [field, list] of Object.entries(this.#chosen))
      for (const id of list) if (!ids.includes(id)) draft.out.refuse(`/${field}`, siteMessages.noPart({ id, ids }))
    return this.#parts
  }

  get #listeners(): Listener[] {
    return this.#draft.document.listeners.filter(({ name }) => this.#listenerNames.includes(name))
  }

  /** Lists a part, and returns whether it is to be removed. */
  #offer(id: string, text: Message, byDefault: boolean): boolean {
    const isRemoved = !this.#chosen.keep.includes(id) && (byDefault || this.#chosen.remove.includes(id))
    this.#parts.push({ id, ...coded('text', text), isRemoved })
    return isRemoved
  }

  #isOlder(has: Has): boolean {
    const { origin } = this.#options
    return origin !== undefined && has(origin.before)
  }

  #cameWithSite(has: Has): boolean {
    const { origin } = this.#options
    return origin !== undefined && !has(origin.before) && has(origin.after)
  }

  #removeMonitors(): void {
    const draft = this.#draft
    const { document, hosts } = draft
    const monitors = document.monitors?.filter(({ name, url, listener, secrets }) => {
      const host = URL.parse(url)?.hostname ?? ''
      const isOwn =
        hosts.includes(host) ||
        (hosts.some((one) => routeHostCovers(one, host)) && routesListing(document, [host]).length === 0)
      const mayRemove = this.#options.isAdministrator || (listener !== undefined && secrets.length === 0)
      if (!isOwn) return true
      if (this.#offer(`monitor/${name}`, siteMessages.removesMonitor({ name }), mayRemove)) return false
      draft.out.warnings.push(siteMessages.monitorStays({ name }))
      return true
    })
    if (monitors === undefined || monitors.length === document.monitors!.length) return
    if (monitors.length > 0 || this.#isOlder((old) => old.monitors !== undefined)) draft.set({ monitors })
    else draft.document = without(document, 'monitors')
  }

  *#removeCertificates(): Steps {
    const draft = this.#draft
    const seen = new Set<string>()
    for (const listener of this.#listeners) {
      for (const certificate of yield* certificatesFor(draft, listener, draft.hosts)) {
        const { name } = certificate
        const isListed: Has = ({ listeners }) =>
          listeners.find(named(listener.name))?.tls?.certificates.includes(name) === true
        const tls = this.#listeners.find(named(listener.name))!.tls!
        seen.add(name)
        yield
        if (listsOthers(listener.routes, certificate.hosts, draft.hosts)) continue
        if (servesOthers(listener, certificate, draft.hosts) && !this.#cameWithSite(isListed)) continue
        if (
          tls.certificates.length === 1 &&
          (!this.#isIdle(listener) || this.#chosen.keep.includes(`listener/${listener.name}`))
        )
          continue
        const text = siteMessages.detachesCertificate({ name, listener: listener.name })
        // Hosts behind a wildcard route or the default pool may rely on it, unless they were there first.
        const servedWithoutIt = this.#options.origin?.before.listeners.some(named(listener.name)) === true
        const byDefault =
          !this.#isOlder(isListed) && (servedWithoutIt || !servesOthers(listener, certificate, draft.hosts))
        if (this.#offer(`certificate/${listener.name}/${name}`, text, byDefault))
          draft.setListener(listener.name, {
            tls: { ...tls, certificates: tls.certificates.filter((one) => one !== name) },
          })
      }
    }
    // Thousands of wildcard certificates may cover the site, and a search for uses reads the whole document.
    const listed = new Set(this.#listeners.flatMap(({ tls }) => tls?.certificates ?? []))
    for (const name of seen) {
      if (!listed.has(name) || orderOf(draft.document, name)?.hosts.some((host) => draft.hosts.includes(host)))
        this.#removeOrder(name)
      yield
    }
  }

  #removeOrder(name: string): void {
    const draft = this.#draft
    const ordered = orderOf(draft.document, name)?.hosts ?? []
    const routes = this.#listeners.flatMap((listener) => listener.routes)
    const hosts = ordered.filter(
      (host) => draft.hosts.includes(host) && !listsOthers(routes, new Set([host]), draft.hosts),
    )
    if (!isUsedElsewhere(draft.document, name, [])) {
      const isNew = !this.#isOlder((old) => orderOf(old, name) !== undefined)
      if (ordered.length > 0 && this.#offer(`renewal/${name}`, siteMessages.endsRenewal({ name }), isNew))
        setOrderedHosts(draft, name, [])
      if (orderOf(draft.document, name) === undefined && draft.store.certificates.some(named(name)))
        draft.out.warnings.push(siteMessages.certificateStays({ name }))
    } else if (
      hosts.length > 0 &&
      hosts.length < ordered.length &&
      !isUsedElsewhere(draft.document, name, this.#listeners)
    ) {
      const isNew = !this.#isOlder((old) => orderOf(old, name)?.hosts.includes(hosts[0]!) === true)
      if (this.#offer(`renewal/${name}`, siteMessages.shrinksOrder({ name, hosts }), isNew))
        setOrderedHosts(
          draft,
          name,
          ordered.filter((host) => !hosts.includes(host)),
        )
    }
  }

  /** Whether a listener serves nothing, and no listener on all addresses would get its connections. */
  #isIdle({ name, routes, pool, redirectToHttps, port }: Listener): boolean {
    const { document } = this.#draft
    return (
      routes.length === 0 &&
      (pool ?? redirectToHttps) === undefined &&
      !document.listeners.some(
        (one) => one.name !== name && one.port === port && ['0.0.0.0', '::'].includes(one.address ?? ''),
      ) &&
      !isUsed(document, 'listener', name)
    )
  }

  #removeListener(listener: Listener): void {
    const { listeners, acme } = this.#draft.document
    const { name, protocol, tls } = listener
    if (!this.#isIdle(listener)) return
    const mayGetChallenges = acme?.certificates.some(
      (order) =>
        challengeProtocols[challengeOf(order, listeners) ?? 'dns-01'] === protocol &&
        !this.#isOlder((old) => orderOf(old, order.name) !== undefined),
    )
    const byDefault =
      tls?.certificates.length === 0 ||
      (mayGetChallenges !== true && this.#cameWithSite((old) => old.listeners.some(named(name))))
    if (this.#offer(`listener/${name}`, siteMessages.removesListener({ name }), byDefault))
      this.#draft.set({ listeners: listeners.filter((one) => one !== listener) })
  }

  #removeAccounts(): void {
    const acme = this.#draft.document.acme!
    const accounts = acme.accounts.filter(
      ({ name }) =>
        acme.certificates.some(({ account = name }) => account === name) ||
        !this.#cameWithSite((old) => old.acme?.accounts.some(named(name)) === true) ||
        !this.#offer(`account/${name}`, siteMessages.removesAccount({ name }), this.#options.isAdministrator),
    )
    this.#draft.set({ acme: { ...acme, accounts } })
  }

  #removeVip(name: string): void {
    const { document } = this.#draft
    if (isUsed(document, 'vip', name)) return
    if (
      this.#offer(
        `vip/${name}`,
        siteMessages.removesVip({ name }),
        this.#cameWithSite(({ vips }) => vips.some(named(name))),
      )
    )
      this.#draft.set({ vips: document.vips.filter((vip) => vip.name !== name) })
  }

  /** Publishing may have written the implied account and challenge into other certificates, or created the section. */
  #restoreAcme(): void {
    const draft = this.#draft
    const { acme, listeners } = draft.document
    if (acme === undefined) return
    const certificates = acme.certificates.map((order) => {
      const old = this.#options.origin && orderOf(this.#options.origin.before, order.name)
      if (old === undefined) return order
      const isImplied = {
        account: acme.accounts.length === 1,
        challenge: challengeOf(old, listeners) === order.challenge,
      }
      const pinned = (['account', 'challenge'] as const).filter(
        (field) => isImplied[field] && old[field] === undefined && order[field] !== undefined,
      )
      return pinned.length === 0 ? order : without(order, ...pinned)
    })
    const isEmpty = certificates.length + acme.accounts.length + acme.dnsProviders.length === 0
    if (isEmpty && this.#cameWithSite((old) => old.acme !== undefined)) draft.document = without(draft.document, 'acme')
    else draft.set({ acme: { ...acme, certificates } })
  }
}
