/** The service that the setup builds in the draft: a VIP, a pool and a listener. Pure functions of the document. */
import type { AnyDocument, ExpandedDocument, HealthCheck, Listener, Pool } from '../../../node/api/contract/types.ts'
import { derivedName, listenersOf } from '../../../node/config/templates/build.ts'
import { templates, type Template, type TemplateId } from '../../../node/config/templates/catalog.ts'
import { withDefaults } from '../draft/model/metadata.ts'
import { isAddress } from '../draft/model/checks.ts'
import type { Place } from '../draft/model/typed-servers.ts'
import {
  changeVip,
  editPool,
  freeName,
  newListener,
  newListenerTls,
  newMember,
  newPool,
  newVip,
  putPool,
  putVip,
  removePool,
  removeVip,
  renameListener,
  renamePool,
  withOptional,
} from '../draft/model/operations.ts'
import { vipNamesOf, wildcardOf, withPlaces } from '../../../node/config/values/listener-address.ts'

type Change = (document: AnyDocument) => AnyDocument

export interface Service {
  /** The name of its pool and its listener. */
  readonly name: string
  /** Name of its VIP; empty: the nodes' own addresses. */
  readonly vip: string
  /** Left out: a web application. */
  readonly template?: TemplateId
  /** For a template that terminates TLS. */
  readonly certificate?: string
}

export const templateOf = ({ template = 'web' }: Service): Template => templates[template]

export const poolOf = (document: AnyDocument, { name }: Service): Pool | undefined =>
  document.pools.find((pool) => pool.name === name)
export const listenerOf = (document: ExpandedDocument, { name }: Service): Listener | undefined =>
  document.listeners.find((listener) => listener.name === name)

/** A name that neither a pool nor a listener has. */
export const freeServiceName = ({ pools, listeners }: ExpandedDocument, wanted = 'web'): string =>
  freeName(wanted, [...pools, ...listeners])

/** Parses an address with an optional prefix length, such as `10.0.0.100/24`; undefined if it is invalid. */
export function readVipAddress(text: string): { readonly address: string; readonly prefixLength?: number } | undefined {
  const [address = '', prefix, more] = text.trim().split('/')
  if (!isAddress(address) || more !== undefined) return undefined
  if (prefix === undefined) return { address }
  const prefixLength = /^\d{1,3}$/.test(prefix) ? Number(prefix) : 0
  return prefixLength >= 8 && prefixLength <= (address.includes(':') ? 128 : 32) ? { address, prefixLength } : undefined
}

/** Sets the address of the named VIP, and adds the VIP if it does not exist. */
export const putAddress =
  (name: string, { address, prefixLength }: { readonly address: string; readonly prefixLength?: number }): Change =>
  (document) => {
    const there = document.vips.some((vip) => vip.name === name)
    return changeVip(name, (vip) => withOptional({ ...vip, address }, 'prefixLength', prefixLength))(
      there ? document : putVip(newVip(name))(document),
    )
  }

/** Moves the service to another VIP, or the nodes' own addresses. `abandoned`: a VIP drafted only for it. */
export const moveTo =
  (service: Service, abandoned: string): Change =>
  (document) => {
    const listeners = document.listeners.map((one) => (belongsTo(service, one) ? at(service, one) : one))
    const moved = { ...document, listeners }
    return abandoned === '' ? moved : removeVip(abandoned)(moved)
  }

const suffixes = Object.values(templates).flatMap(({ second }) => second?.suffix ?? [])

/** The suffix in the name of a second listener that any template has added to the service `name`. */
const suffixOf = (name: string, listener: Listener): string | undefined =>
  suffixes.find((suffix) => listener.pool === name && listener.name.startsWith(derivedName(name, suffix)))

const belongsTo = ({ name }: Service, listener: Listener): boolean =>
  listener.name === name || suffixOf(name, listener) !== undefined

const at = ({ vip }: Service, listener: Listener): Listener =>
  withPlaces(listener, [vip === '' ? { address: '0.0.0.0' } : { vip }])

/** Adds servers to the pool, skipping those that it already has. */
export const addServers = (service: Service, places: readonly Place[]): Change =>
  changePoolOf(service, (pool) =>
    places.reduce((grown, { address, port }) => {
      if (grown.members.some((member) => member.address === address && member.port === port)) return grown
      const name = freeName(derivedName(service.name, grown.members.length + 1), grown.members)
      return { ...grown, members: [...grown.members, { ...newMember(name), address, port }] }
    }, pool),
  )

export const removeServer = (service: Service, name: string): Change =>
  editPool(service.name, (pool) => ({ ...pool, members: pool.members.filter((member) => member.name !== name) }))

function poolFromTemplate(service: Service): Pool {
  const pool = newPool(service.name)
  const template = templateOf(service)
  return {
    ...pool,
    ...template.pool,
    ...(template.persistence && { persistence: withDefaults('/pools/[]/persistence', template.persistence) }),
    healthCheck: { ...pool.healthCheck, ...template.healthCheck },
  }
}

/** Changes its pool, which is created from the template if there is none. */
const changePoolOf =
  (service: Service, change: (pool: Pool) => Pool): Change =>
  (document) => {
    const there = poolOf(document, service) !== undefined
    return editPool(service.name, change)(there ? document : putPool(poolFromTemplate(service))(document))
  }

export const changeCheck = (service: Service, change: (check: HealthCheck) => HealthCheck): Change =>
  changePoolOf(service, (pool) => ({ ...pool, healthCheck: change(pool.healthCheck) }))

/** Resets the pool to the service's template, keeping its members. Removes the listeners: the port is chosen again. */
export const switchTemplate =
  (service: Service): Change =>
  (document) => ({
    ...editPool(service.name, ({ members }) => ({ ...poolFromTemplate(service), members }))(document),
    listeners: document.listeners.filter((listener) => !belongsTo(service, listener)),
  })

/** Removes its pool and listeners. `withVip`: also its VIP, unless another listener uses it. */
export const removeService =
  (service: Service, withVip: boolean): Change =>
  (document) => {
    const listeners = document.listeners.filter((listener) => !belongsTo(service, listener))
    const rest = removePool(service.name)({ ...document, listeners })
    return withVip && !listeners.some((one) => vipNamesOf(one).includes(service.vip))
      ? removeVip(service.vip)(rest)
      : rest
  }

/** Sets the port and certificate of its listeners, which are created from the template if there are none. */
export const listenOn =
  (service: Service, port: number): Change =>
  (document) => {
    const { name, certificate } = service
    const template = templateOf(service)
    const listeners = [...document.listeners]
    for (const wanted of listenersOf(template, name, port)) {
      const isMain = wanted.name === name
      const index = listeners.findIndex((one) => belongsTo(service, one) && (one.name === name) === isMain)
      const old: Listener = listeners[index] ?? {
        ...newListener(name),
        ...wanted,
        name: freeName(wanted.name, listeners),
      }
      const followsPort = isMain || template.second?.listener.port === undefined
      const next = followsPort ? withOptional({ ...old, port }, 'portEnd', wanted.portEnd ?? old.portEnd) : old
      const tls = template.terminatesTls &&
        certificate !== undefined && { tls: { ...newListenerTls, ...old.tls, certificates: [certificate] } }
      listeners[index < 0 ? listeners.length : index] = at(service, { ...next, ...tls, pool: name })
    }
    return { ...document, listeners }
  }

/** Renames the service, and the servers and second listener that were named after it. */
export const renameService =
  (name: string, next: string): Change =>
  (document) => {
    const renamed = document.listeners.reduce((changed, listener) => {
      const suffix = suffixOf(name, listener)
      if (suffix === undefined) return changed
      return renameListener(listener.name, freeName(derivedName(next, suffix), changed.listeners))(changed)
    }, document)
    return editPool(next, (pool) => ({
      ...pool,
      members: pool.members.map((member) => ({
        ...member,
        name: member.name.startsWith(`${name}-`)
          ? `${next}${member.name.slice(name.length)}`.slice(0, 63)
          : member.name,
      })),
    }))(renameListener(name, next)(renamePool(name, next)(renamed)))
  }

type Ports = Pick<Listener, 'protocol' | 'port' | 'portEnd'>

const overlap = (wanted: Ports, other: Ports): boolean =>
  (other.protocol === 'dns' || (wanted.protocol === 'udp') === (other.protocol === 'udp')) &&
  wanted.port <= (other.portEnd ?? other.port) &&
  other.port <= (wanted.portEnd ?? wanted.port)

/**
 * The other listener that uses the port at this address. A wildcard listener uses it at every address. A conflict of a
 * template's fixed range is left to the review, because no other port would resolve it.
 */
export function portOwner({ listeners }: ExpandedDocument, service: Service, port: number): Listener | undefined {
  const wanted = listenersOf(templateOf(service), service.name, port).filter((one) => one.port === port)
  return listeners
    .filter((listener) => !belongsTo(service, listener) && wanted.some((one) => overlap(one, listener)))
    .find((one) => service.vip === '' || vipNamesOf(one).includes(service.vip) || wildcardOf(one) !== undefined)
}

/** `usual`, or the first one after it that is free. */
export function freePort(document: ExpandedDocument, service: Service, usual: number): number {
  let port = usual
  while (port < 65_535 && portOwner(document, service, port) !== undefined) port++
  return port
}
