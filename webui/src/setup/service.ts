/** The service that the setup puts together in the draft: a VIP, a pool and a listener. Functions from document to document. Pure. */
import type { ConfigurationDocument, Listener, Pool } from '../../../node/api/contract/types.ts'
import { isAddress } from '../draft/model/checks.ts'
import {
  changeListener,
  changeVip,
  editPool,
  freeName,
  newListener,
  newMember,
  newPool,
  newVip,
  putListener,
  putPool,
  putVip,
  removeVip,
  renameListener,
  renamePool,
  withOptional,
} from '../draft/model/operations.ts'

type Change = (document: ConfigurationDocument) => ConfigurationDocument

export interface Service {
  /** Of its pool and its listener. */
  readonly name: string
  /** Name of its VIP; empty: the nodes' own addresses. */
  readonly vip: string
}

/** What its servers speak. */
export type Speech = 'http' | 'tcp'

export const poolOf = (document: ConfigurationDocument, { name }: Service): Pool | undefined =>
  document.pools.find((pool) => pool.name === name)
export const listenerOf = (document: ConfigurationDocument, { name }: Service): Listener | undefined =>
  document.listeners.find((listener) => listener.name === name)
export const speechOf = (pool: Pool | undefined): Speech =>
  pool === undefined || pool.healthCheck.type === 'http' ? 'http' : 'tcp'

/** A name that neither a pool nor a listener has. */
export const freeServiceName = ({ pools, listeners }: ConfigurationDocument): string =>
  freeName('web', [...pools, ...listeners])

export interface Place {
  readonly address: string
  readonly port: number
}

/** `10.0.0.21:8080`, `10.0.0.21`, `[2001:db8::1]:80` or a URL of one; undefined: it is none. */
export function readPlace(text: string, usualPort: number): Place | undefined {
  const bare = text.replace(/^[a-z]+:\/\//i, '').replace(/\/.*$/, '')
  const found =
    /^\[([^\]]+)\](?::(\d{1,5}))?$/.exec(bare) ??
    (bare.split(':').length > 2 ? [bare, bare] : /^([^:]+)(?::(\d{1,5}))?$/.exec(bare))
  const address = found?.[1] ?? ''
  const port = found?.[2] === undefined ? usualPort : Number(found[2])
  return isAddress(address) && port >= 1 && port <= 65_535 ? { address, port } : undefined
}

/** Several places; one without a port has that of the one before. `wrong`: the first that is none. */
export function readPlaces(
  text: string,
  usualPort: number,
): { readonly places: readonly Place[] } | { readonly wrong: string } {
  const places: Place[] = []
  for (const part of text.split(/[\s,;]+/).filter((one) => one !== '')) {
    const place = readPlace(part, places.at(-1)?.port ?? usualPort)
    if (place === undefined) return { wrong: part }
    places.push(place)
  }
  return { places }
}

/** An address with or without the length of its prefix, as operators write it: `10.0.0.100/24`; undefined: it is none. */
export function readVipAddress(text: string): { readonly address: string; readonly prefixLength?: number } | undefined {
  const [address = '', prefix, more] = text.trim().split('/')
  if (!isAddress(address) || more !== undefined) return undefined
  if (prefix === undefined) return { address }
  const prefixLength = /^\d{1,3}$/.test(prefix) ? Number(prefix) : 0
  return prefixLength >= 8 && prefixLength <= (address.includes(':') ? 128 : 32) ? { address, prefixLength } : undefined
}

/** The VIP with this name gets the address; it is added where there is none. */
export const putAddress =
  (name: string, { address, prefixLength }: { readonly address: string; readonly prefixLength?: number }): Change =>
  (document) => {
    const there = document.vips.some((vip) => vip.name === name)
    return changeVip(name, (vip) => withOptional({ ...vip, address }, 'prefixLength', prefixLength))(
      there ? document : putVip(newVip(name))(document),
    )
  }

/** The service moves to another VIP, or to the nodes' own addresses. `abandoned`: a VIP that was only drafted for it. */
export const moveTo =
  (service: Service, abandoned: string): Change =>
  (document) => {
    const moved = changeListener(service.name, (listener) => at(service, listener))(document)
    return abandoned === '' ? moved : removeVip(abandoned)(moved)
  }

const at = ({ vip }: Service, listener: Listener): Listener =>
  withOptional(
    withOptional(listener, 'vip', vip === '' ? undefined : vip),
    'address',
    vip === '' ? '0.0.0.0' : undefined,
  )

/** Those that the pool has already stay one. */
export const addServers = (service: Service, places: readonly Place[]): Change =>
  changePoolOf(service, (pool) =>
    places.reduce((grown, { address, port }) => {
      if (grown.members.some((member) => member.address === address && member.port === port)) return grown
      const name = freeName(`${service.name}-${grown.members.length + 1}`, grown.members)
      return { ...grown, members: [...grown.members, { ...newMember(name), address, port }] }
    }, pool),
  )

export const removeServer = (service: Service, name: string): Change =>
  editPool(service.name, (pool) => ({ ...pool, members: pool.members.filter((member) => member.name !== name) }))

/** Changes its pool, which is made where there is none. */
const changePoolOf =
  (service: Service, change: (pool: Pool) => Pool): Change =>
  (document) => {
    const pool = newPool(service.name)
    const there = poolOf(document, service) !== undefined
    return editPool(
      service.name,
      change,
    )(there ? document : putPool({ ...pool, healthCheck: { ...pool.healthCheck, type: 'http' } })(document))
  }

/** How a server shows that it is well: by an answer to a request for `path`, or by taking a connection. */
export const speak =
  (service: Service, speech: Speech, path: string): Change =>
  (document) => {
    const checked = changePoolOf(service, (pool) => ({
      ...pool,
      healthCheck: { ...pool.healthCheck, type: speech, path: speech === 'http' ? path : '/' },
    }))(document)
    return changeListener(service.name, (listener) => ({ ...listener, protocol: speech }))(checked)
  }

export const listenOn =
  (service: Service, port: number): Change =>
  (document) => {
    const there = listenerOf(document, service) !== undefined
    const protocol = speechOf(poolOf(document, service))
    return changeListener(service.name, (listener) => at(service, { ...listener, port, protocol, pool: service.name }))(
      there ? document : putListener(newListener(service.name))(document),
    )
  }

/** Servers that were named after it follow. */
export const renameService =
  (name: string, next: string): Change =>
  (document) =>
    editPool(next, (pool) => ({
      ...pool,
      members: pool.members.map((member) => ({
        ...member,
        name: member.name.startsWith(`${name}-`)
          ? `${next}${member.name.slice(name.length)}`.slice(0, 63)
          : member.name,
      })),
    }))(renameListener(name, next)(renamePool(name, next)(document)))

/** Whether another listener has the port at that place. A listener on all addresses has it everywhere. */
export function isTaken({ listeners }: ConfigurationDocument, service: Service, port: number): boolean {
  return listeners.some(
    ({ name, vip, address, port: from, portEnd = from, protocol }) =>
      name !== service.name &&
      protocol !== 'udp' &&
      port >= from &&
      port <= portEnd &&
      (service.vip === '' || vip === service.vip || address === '0.0.0.0' || address === '::'),
  )
}

/** `usual`, or the first one after it that is free. */
export function freePort(document: ConfigurationDocument, service: Service, usual: number): number {
  let port = usual
  while (port < 65_535 && isTaken(document, service, port)) port++
  return port
}
