/** The listeners that serve a site: those of the document that have its addresses and ports, or else implicit ones. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import type { Message } from '../../../messages/message.ts'
import type { AnyDocument, Listener } from '../schema/document.ts'
import type { Listen } from '../schema/site-routing.ts'
import type { SiteEntry } from '../schema/site.ts'
import { isHttp } from '../sites/reach.ts'
import { freeName } from '../sites/route-hosts.ts'
import { coversAddress, placesOf, type ListenerPlace } from '../values/listener-address.ts'
import { nearest, withSuggestion } from '../values/suggest.ts'
import { completed } from './complete.ts'
import { shapes } from './shapes.ts'
import { defaultPorts, type Scheme } from '../values/server-url.ts'

/** What keeps a site from being expanded. Its field is relative to the site. */
export interface Fault {
  readonly field: string
  readonly message: Message
}

export interface Home {
  /** As the document declares it, or an implicit one without routes. */
  readonly listener: Listener
  /** The port to which the site's requests are redirected. Undefined: it is served here. */
  readonly httpsPort: number | undefined
  /** The `before` of its entry in `listen`. */
  readonly before: string | undefined
  /** The addresses that the site names on this listener. Undefined: it is served on all that the listener has. */
  readonly addresses: readonly string[] | undefined
}

export interface SiteHomes {
  readonly homes: readonly Home[]
  readonly faults: readonly Fault[]
}

/** Equal for sites that have the same homes. */
export const homesKey = ({ certificate, listen, listeners, redirectToHttps }: SiteEntry): string =>
  JSON.stringify([certificate === undefined, listen, listeners, redirectToHttps])

export class Homes {
  /** In the order in which sites have needed them. */
  readonly implicit: Listener[] = []
  readonly #document: Pick<AnyDocument, 'vips' | 'listeners'>
  readonly #vipAddresses: ReadonlyMap<string, string>
  readonly #byName: Map<string, Listener>
  /** The listeners that take TCP connections, by address. */
  readonly #byAddress = new Map<string, Listener[]>()

  constructor(document: Pick<AnyDocument, 'vips' | 'listeners'>) {
    this.#document = document
    this.#vipAddresses = new Map(document.vips.map(({ name, address }) => [name, address]))
    this.#byName = new Map(document.listeners.map((listener) => [listener.name, listener]))
    for (const listener of document.listeners.filter(({ protocol }) => protocol !== 'udp'))
      for (const place of placesOf(listener)) this.#byAddress.getOrInsert(this.addressOf(place), []).push(listener)
  }

  addressOf({ vip = '', address }: ListenerPlace): string {
    return address ?? this.#vipAddresses.get(vip) ?? ''
  }

  of(site: SiteEntry): SiteHomes {
    const faults: Fault[] = []
    const list = site.listen === undefined && site.listeners !== undefined ? 'listeners' : 'listen'
    const items: readonly Listen[] = site.listen ?? site.listeners?.map((listener) => ({ listener })) ?? [{}]
    const groups = items.map((item, at) => {
      const field = site[list] === undefined ? '' : `/${list}/${at}`
      const refuse = (message: Message): [] => (faults.push({ field, message }), [])
      return this.#listenersAt(item, site.certificate !== undefined, refuse).flatMap((listener) =>
        listener.managedBy === undefined
          ? listener
          : refuse(siteRuleMessages.listenerManaged({ name: listener.name, owner: listener.managedBy })),
      )
    })
    const secure = (listeners: readonly Listener[]) => listeners.find(({ protocol }) => protocol === 'https')
    const homes = new Map<Listener, Home>()
    for (const [at, group] of groups.entries())
      for (const listener of group.filter((one) => !homes.has(one))) {
        const redirects = listener.protocol === 'http' && site.redirectToHttps !== false
        const httpsPort = redirects ? (secure(group) ?? secure(groups.flat()))?.port : undefined
        const [{ name, redirectToHttps: port }, { before }] = [listener, items[at]!]
        if (before !== undefined && !listener.routes.some((route) => route.name === before))
          faults.push({
            field: `/listen/${at}/before`,
            message: siteRuleMessages.unknown({ kind: rulesMessages.route(), name: before }),
          })
        const addresses = this.#namedAddresses(
          listener,
          items.filter((_, index) => groups[index]!.includes(listener)),
        )
        if (port === undefined) homes.set(listener, { listener, httpsPort, before, addresses })
        // The listener redirects for the site, except for the HTTPS clients of a proxy in front of it.
        else if (listener.clientAddress !== undefined)
          homes.set(listener, { listener, httpsPort: undefined, before, addresses })
        else if (port !== httpsPort)
          faults.push({ field: '', message: siteRuleMessages.listenerRedirects({ name, port: String(port) }) })
      }
    if (homes.size + faults.length === 0) faults.push({ field: `/${list}`, message: siteRuleMessages.noPort() })
    return { homes: [...homes.values()], faults }
  }

  /** `Home.addresses` for the entries of `listen` that lead to a listener. One without a VIP or address takes it whole. */
  #namedAddresses(listener: Listener, items: readonly Listen[]): string[] | undefined {
    if (items.some(({ vip, address }) => (vip ?? address) === undefined)) return undefined
    const named = [...new Set(items.map((item) => this.addressOf(item)))]
    const isNamed = (place: ListenerPlace): boolean => named.some((one) => coversAddress(one, this.addressOf(place)))
    return placesOf(listener).every(isNamed) ? undefined : named
  }

  #listenersAt(item: Listen, hasCertificate: boolean, refuse: (message: Message) => []): Listener[] {
    const { listener: name, vip, httpsPort = defaultPorts.https, httpPort = defaultPorts.http } = item
    const unknown = (kind: Message, given: string, names: Iterable<string>): [] =>
      refuse(withSuggestion(siteRuleMessages.unknown({ kind, name: given }), nearest(given, names)))
    if (name !== undefined) {
      const listener = this.#document.listeners.find((one) => one.name === name)
      if (listener === undefined) return unknown(rulesMessages.listener(), name, this.#byName.keys())
      return isHttp(listener) ? [listener] : refuse(siteRuleMessages.notHttp({ name, protocol: listener.protocol }))
    }
    if (vip !== undefined && !this.#vipAddresses.has(vip))
      return unknown(rulesMessages.vip(), vip, this.#vipAddresses.keys())
    const ports = [['https', hasCertificate ? httpsPort : 0] as const, ['http', httpPort] as const]
    return ports.flatMap(([protocol, port]) => {
      if (port === 0) return []
      const place = this.placeOf(item, port)
      const listener = this.listenerAt(place, port) ?? this.#add(place, protocol, port)
      if (listener.protocol === protocol) return listener
      return refuse(
        siteRuleMessages.portTaken({ name: listener.name, port: String(port), protocol: listener.protocol }),
      )
    })
  }

  /** Without a VIP, a site that names no place is wherever the port is open already. */
  placeOf({ vip, address }: Listen, port: number): ListenerPlace {
    // A controller's objects come and go, and must not move a site.
    const isOwn = ({ managedBy }: { readonly managedBy?: string }): boolean => managedBy === undefined
    const { vips, listeners } = this.#document
    const name = vip ?? (address === undefined ? vips.find(isOwn) : vips.find((one) => one.address === address))?.name
    if (name !== undefined) return { vip: name }
    if (address !== undefined) return { address }
    const open = listeners.find((listener) => isOwn(listener) && isHttp(listener) && listener.port === port)
    return (open && placesOf(open)[0]) ?? { address: '0.0.0.0' }
  }

  /** The listener that gets the TCP connections to a place and port. An implicit one on a wildcard counts only for itself. */
  listenerAt(place: ListenerPlace, port: number): Listener | undefined {
    const address = this.addressOf(place)
    const on = (bound: string): Listener[] =>
      this.#byAddress.get(bound)?.filter((one) => one.port <= port && port <= (one.portEnd ?? one.port)) ?? []
    const wildcards = address.includes(':') ? on('::') : [...on('0.0.0.0'), ...on('::')]
    return on(address)[0] ?? wildcards.find((listener) => !this.implicit.includes(listener))
  }

  /** The first one of a protocol has its name. */
  #add(place: ListenerPlace, protocol: Scheme, port: number): Listener {
    const suffix = port === defaultPorts[protocol] ? '' : `-${port}`
    const wanted = this.#byName.has(protocol) ? `${protocol}-${place.vip ?? place.address}${suffix}` : protocol
    const listener = completed<Listener>(shapes.listener, {
      name: freeName(wanted, this.#byName),
      ...place,
      port,
      protocol,
    })
    this.implicit.push(listener)
    this.#byName.set(listener.name, listener)
    this.#byAddress.getOrInsert(this.addressOf(place), []).push(listener)
    return listener
  }
}
