/** Validates a listener's ports, UDP and PROXY protocol settings, and which fields its protocol allows. */
import { http3Messages } from '../../../messages/en/http3.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Message } from '../../../messages/message.ts'
import { familyOf, isWildcard } from '../values/address.ts'
import { checkNetwork } from '../values/cidr.ts'
import type { ProblemList } from '../schema/complete.ts'
import { portLimits } from '../schema/layer4.ts'
import { isGiven, restrictedFields } from '../schema/base/parts.ts'
import { documentLimits, Listener, type ExpandedDocument, type Pool } from '../schema/document.ts'
import { hasHttp3 } from './http3.ts'
import { maySharePort } from './shared-ports.ts'
import { readsRdp } from './persistence.ts'
import { servingPools } from './route.ts'
import { addressesOf, coversAddress } from '../values/listener-address.ts'

export function lastPortOf(listener: Listener): number {
  return listener.portEnd ?? listener.port
}

/** The number of ports in a listener's range; 0 for a single port. */
function rangeSizeOf({ port, portEnd = port }: Listener): number {
  return portEnd > port ? portEnd - port + 1 : 0
}

const isProxied = ({ forward = 'proxy' }: Listener): boolean => forward === 'proxy'

/** The transport whose port a listener uses. A `dns` listener uses the UDP port as well as the TCP port. */
export function transportOf(listener: Listener): 'udp' | 'tcp' {
  return listener.protocol === 'udp' ? 'udp' : 'tcp'
}

/** Fields exempt from the check for unsuitable protocols: they have their own rule, or a release allowed them. */
const exempt: readonly (keyof Listener)[] = [
  'forward',
  'memberPort',
  'proxyProtocol',
  'requestId',
  'tls',
  'trace',
  'trustedSources',
  'tunnelTimeout',
  'udpResponses',
  'udpTimeout',
]
/** Problems in these fields are reported first, as in the first release. Other fields follow in schema order. */
const reportedFirst = ['headers', 'normalizePath', 'redirectToHttps', 'forwardedHeaders']
const rank = (name: string): number =>
  reportedFirst.includes(name) ? reportedFirst.indexOf(name) : reportedFirst.length
const restricted = restrictedFields(Listener)
  .filter(([name]) => !exempt.includes(name))
  .toSorted(([a], [b]) => rank(a) - rank(b))

const isHttp = (protocol: string): boolean => protocol === 'http' || protocol === 'https'

function checkProtocolFields(
  listener: Listener,
  pools: ReadonlyMap<string, Pool>,
  field: string,
  out: ProblemList,
): void {
  const { protocol } = listener
  const refuse = (name: keyof Listener, message: Message): void => {
    if (isGiven(Listener, listener, name)) out.add(`${field}/${name}`, message)
  }
  for (const [name, protocols] of restricted) {
    // `redirectToHttps` stays valid on an https listener, because the first release accepted it there.
    if (protocols.includes(protocol) || (name === 'redirectToHttps' && protocol === 'https')) continue
    refuse(
      name,
      !isHttp(protocol) && protocols.every(isHttp)
        ? rulesMessages.needsHttp({ protocol })
        : rulesMessages.notForProtocol({ protocol }),
    )
  }
  if (isHttp(protocol)) return
  const readsFirst =
    listener.proxyProtocol === 'accept' || servingPools(listener).some((name) => readsRdp(pools.get(name)))
  if (protocol !== 'tls-passthrough' && protocol !== 'dns' && !readsFirst)
    refuse('requestHeadTimeout', rulesMessages.headTimeoutUnused({ protocol }))
  if (protocol === 'udp') refuse('tunnelTimeout', rulesMessages.tunnelTimeoutOnUdp())
}

/** Refuses fields that have no effect with the listener's protocol, so that nobody relies on them. */
export function checkLayer4(
  listener: Listener,
  pools: ReadonlyMap<string, Pool>,
  field: string,
  out: ProblemList,
): void {
  checkProtocolFields(listener, pools, field, out)
  checkNatHelper(listener, `${field}/natHelper`, out)
  const udp = listener.protocol === 'udp'
  const raw = udp || listener.protocol === 'tcp' || listener.protocol === 'tls-passthrough'
  if (listener.portEnd !== undefined) {
    if (listener.portEnd < listener.port)
      out.add(`${field}/portEnd`, rulesMessages.portEnd({ port: listener.port, end: listener.portEnd }))
    const ports = rangeSizeOf(listener)
    if (isProxied(listener) && ports > portLimits.range)
      out.add(`${field}/portEnd`, rulesMessages.portRangeTooLarge({ max: portLimits.range, count: ports }))
  }
  if (!udp && listener.udpTimeout !== undefined)
    out.add(`${field}/udpTimeout`, rulesMessages.needsUdp({ protocol: listener.protocol }))
  if (!udp && listener.udpResponses !== undefined)
    out.add(`${field}/udpResponses`, rulesMessages.needsUdp({ protocol: listener.protocol }))
  if (!raw && listener.memberPort === 'same') {
    out.add(`${field}/memberPort`, rulesMessages.memberPortOnHttp({ protocol: listener.protocol }))
  }
  if (udp && listener.proxyProtocol === 'accept') out.add(`${field}/proxyProtocol`, rulesMessages.proxyProtocolOnUdp())
  if (listener.trustedSources !== undefined && listener.proxyProtocol !== 'accept') {
    out.add(`${field}/trustedSources`, rulesMessages.needsProxyProtocol())
  }
  for (const [index, prefix] of (listener.trustedSources ?? []).entries())
    checkNetwork(prefix, `${field}/trustedSources/${index}`, out)
  if (udp && listener.udpBalance === 'datagram')
    for (const name of servingPools(listener)) checkDatagramPool(pools.get(name), `${field}/udpBalance`, out)
}

function checkNatHelper({ natHelper = 'none', forward, protocol }: Listener, field: string, out: ProblemList): void {
  if (natHelper === 'none') return
  const needed = natHelper === 'ftp' ? 'tcp' : 'udp'
  if (forward !== 'nat') out.add(field, rulesMessages.needsField({ field: 'forward: nat' }))
  else if (protocol !== needed) out.add(field, rulesMessages.needsField({ field: `protocol: ${needed}` }))
}

/** These settings keep a client on one member, or count sessions, which says nothing about datagrams. */
function checkDatagramPool(pool: Pool | undefined, at: string, out: ProblemList): void {
  if (pool === undefined) return
  const refuse = (field: string): void => out.add(at, rulesMessages.datagramPoolField({ pool: pool.name, field }))
  if (pool.balance !== 'round-robin') refuse(`balance: ${pool.balance}`)
  if ((pool.persistence?.type ?? 'none') !== 'none') refuse('persistence')
  if ([pool, ...pool.members].some(({ maxConnections = 0 }) => maxConnections > 0)) refuse('maxConnections')
}

/**
 * Refuses listeners that share an address and port. `0.0.0.0` takes the port on every IPv4 address, and `::` on every
 * address of both families (a dual-stack socket). A wildcard and a specific address can coexist if both `maySharePort`.
 */
export function checkPorts(document: ExpandedDocument, out: ProblemList): void {
  // An unknown VIP, and an address that the same listener already has, are reported in `listener-places.ts`.
  const sockets = document.listeners.flatMap((listener, index) =>
    [...new Set(addressesOf(listener, document))]
      .filter((address, _, all) => address !== '' && !all.some((one) => one !== address && coversAddress(one, address)))
      .map((address) => ({ listener, index, address, port: listener.port })),
  )
  // That has its own error, and the ranges below would take quadratic time.
  if (sockets.length > documentLimits.listenerPlaces) return
  /** By transport and port: the addresses that earlier listeners use, each with the listener's name. */
  const taken = new Map<string, Map<string, string>>()
  const usersOf = (key: string): Map<string, string> => taken.get(key) ?? taken.set(key, new Map()).get(key)!
  /** Records a listener's use of a port. @returns the name of an earlier listener that conflicts with it */
  const take = (portKey: string, address: string, name: string, shares = false): string | undefined => {
    const all = usersOf(portKey)
    const exclusive = usersOf(`${portKey} exclusive`)
    const other = shares ? (all.get(address) ?? overlapping(address, exclusive)) : overlapping(address, all)
    const keys = familyOf(address) === 4 ? [address, 'any', 'any4'] : [address, 'any']
    for (const onPort of shares ? [all] : [all, exclusive])
      for (const key of keys) if (!onPort.has(key)) onPort.set(key, name)
    return other
  }
  const withHttp3 = new Set<string>()
  let inRanges = 0
  // Two ranges overlap only if one contains the first port of the other, so no other port needs a check.
  const firstPorts = sockets.toSorted((a, b) => a.port - b.port)
  const firstPortsIn = (first: number, last: number, own: string): number[] =>
    firstPorts
      .filter(
        ({ port, address }) =>
          port >= first && port <= last && (address === own || isWildcard(address) || isWildcard(own)),
      )
      .map(({ port }) => port)
  const reported = new Set<number>()
  for (const { listener, index, address } of sockets) {
    const first = listener.port
    const last = lastPortOf(listener)
    // A range that is too large has its own error.
    if (isProxied(listener)) inRanges += Math.min(rangeSizeOf(listener), portLimits.range)
    const report = (field: string, message: Message): void => {
      if (!reported.has(index)) out.add(`/listeners/${index}/${field}`, message)
      reported.add(index)
    }
    for (const port of last === first ? [first] : new Set(firstPortsIn(first, last, address))) {
      const onUdp = listener.protocol === 'dns' ? take(`udp ${port}`, address, listener.name) : undefined
      const shares = maySharePort(listener, address)
      const name = take(`${transportOf(listener)} ${port}`, address, listener.name, shares) ?? onUdp
      if (name === undefined) continue
      const isHttp3 = (listener.protocol === 'udp' || name === onUdp) && withHttp3.has(name)
      report('port', (isHttp3 ? http3Messages.portTakenByHttp3 : rulesMessages.portTaken)({ port, address, name }))
      break
    }
    if (!hasHttp3(listener)) continue
    withHttp3.add(listener.name)
    const name = take(`udp ${first}`, address, listener.name)
    if (name !== undefined) report('http3', http3Messages.portTaken({ port: first, address, name }))
  }
  if (inRanges > portLimits.ranges)
    out.add('/listeners', rulesMessages.tooManyPorts({ max: portLimits.ranges, count: inRanges }))
}

function overlapping(address: string, onPort: ReadonlyMap<string, string>): string | undefined {
  if (address === '::') return onPort.get('any')
  if (address === '0.0.0.0') return onPort.get('any4') ?? onPort.get('::')
  return onPort.get(address) ?? (familyOf(address) === 4 ? onPort.get('0.0.0.0') : undefined) ?? onPort.get('::')
}
