/** Validates what the schema cannot, such as unique names, references and port conflicts. Defaults are already set. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { familyOf, kindOf } from '../values/address.ts'
import type { ProblemList } from '../schema/complete.ts'
import { documentLimits, type ExpandedDocument, type Listener } from '../schema/document.ts'
import { checkAlarms } from './alarm.ts'
import { checkBgp } from './bgp.ts'
import { checkHashedInput, checkPoolBalance } from './balance.ts'
import { checkConnectionRoutes } from './connection-routes.ts'
import { checkDiscovery } from './discovery.ts'
import { checkDns } from './dns.ts'
import { checkTransparent } from './transparent.ts'
import { isHostName, isServiceName } from '../values/host-name.ts'
import { checkFieldTraffic } from './field-traffic.ts'
import { checkForwarding } from './forward.ts'
import { checkDirect } from './direct.ts'
import { checkGroups } from './group.ts'
import { checkVipAnnouncements } from './failover.ts'
import { checkPair } from './pair.ts'
import { checkTrack } from './track.ts'
import { checkPoolHealth } from './health.ts'
import { checkLogFields } from './log-fields.ts'
import { checkHttp } from './http.ts'
import { checkListenerHttp2, checkPoolHttp2 } from './http2.ts'
import { checkListenerHttp3 } from './http3.ts'
import { checkLayer4, checkPorts, lastPortOf, transportOf } from './layer4.ts'
import { poolsOfRoutes } from './pool-maps.ts'
import { countPatterns, prepareCount } from './pattern-count.ts'
import { checkHeaderEdits, checkRoute, maxPatterns, poolsOfRoute } from './route.ts'
import { checkAccessLists, checkLimits } from './limits.ts'
import { checkPersistence } from './persistence.ts'
import { checkRedirects } from './redirect.ts'
import { checkListenerTls, checkMemberProtocols, checkPoolTls } from './tls.ts'
import { addressKinds, unknownName } from './wording.ts'
import { isUnixAddress } from '../values/unix-address.ts'
import { checkListenersOfUnixMembers, checkUnixMember } from './unix-members.ts'
import { checkCombinedChecks, checkHealthReferences } from './combined-checks.ts'
import { checkSites } from './sites.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { checkUnique } from './unique-names.ts'
import { checkRuleVariables } from './rule-variables.ts'
import { checkRouteFields } from './route-fields.ts'
import { configMessages } from '../../../messages/en/config.ts'
import { addressesOf, placeFieldsOf, placesOf } from '../values/listener-address.ts'
import { checkPlaces } from './listener-places.ts'

/** A validation rule. A slow one is a generator, so that a large document does not block the event loop. */
type Rule = (document: ExpandedDocument, out: ProblemList) => Steps | void

/** Adds a problem for every rule that the document breaks. `text` is its canonical text. */
export function* checkSemantics(document: ExpandedDocument, text: string, out: ProblemList): Steps {
  const rules: readonly Rule[] = [
    uniqueNames,
    prepareCount,
    () => limits(document, text, out),
    checkVips,
    checkGroups,
    checkVipAnnouncements,
    checkPair,
    checkTrack,
    checkPools,
    checkListeners,
    checkRouteFields,
    checkSites,
    checkRuleVariables,
    checkMemberProtocols,
    checkHashedInput,
    () => checkPorts(document, out),
    checkLoops,
    checkPersistence,
    checkFieldTraffic,
    checkForwarding,
    checkDirect,
    checkAccessLists,
    checkLimits,
    checkTransparent,
    checkListenersOfUnixMembers,
    checkBgp,
    checkDiscovery,
    checkDns,
    checkAlarms,
    () => checkUnique(document.secretDates ?? [], '/secretDates', 'path', out),
  ]
  for (const rule of rules) {
    yield* rule(document, out) ?? []
    yield
  }
}

/** Reports each object whose name an earlier one already has. */
function unique(items: readonly { readonly name: string }[], field: string, kind: Message, out: ProblemList): void {
  const seen = new Map<string, number>()
  for (const [index, { name }] of items.entries()) {
    const first = seen.get(name)
    if (first === undefined) seen.set(name, index)
    else out.add(`${field}/${index}/name`, rulesMessages.kindNameTaken({ kind, name, field: `${field}/${first}` }))
  }
}

function uniqueNames(document: ExpandedDocument, out: ProblemList): void {
  unique(document.vips, '/vips', rulesMessages.vip(), out)
  if (!out.hasSameRouting) unique(document.pools, '/pools', rulesMessages.pool(), out)
  if (!out.hasSameSiteHosts) unique(document.sites ?? [], '/sites', siteRuleMessages.kind(), out)
  unique(document.listeners, '/listeners', rulesMessages.listener(), out)
  for (const [index, pool] of document.pools.entries())
    if (!out.unchanged.has(pool)) unique(pool.members, `/pools/${index}/members`, rulesMessages.member(), out)
  for (const [index, listener] of document.listeners.entries())
    if (!out.unchanged.has(listener)) unique(listener.routes, `/listeners/${index}/routes`, rulesMessages.route(), out)
}

function limits(document: ExpandedDocument, text: string, out: ProblemList): void {
  if (document.pools.length > documentLimits.pools)
    out.add('/pools', configMessages.tooManyEntries({ max: documentLimits.pools, length: document.pools.length }))
  const members = document.pools.reduce((sum, pool) => sum + pool.members.length, 0)
  if (members > documentLimits.members) {
    out.add('/pools', rulesMessages.tooManyMembers({ max: documentLimits.members, count: members }))
  }
  const routes = document.listeners.reduce((sum, listener) => sum + listener.routes.length, 0)
  if (routes > documentLimits.routes) {
    out.add('/listeners', rulesMessages.tooManyRoutes({ max: documentLimits.routes, count: routes }))
  }
  const patterns = countPatterns(document)
  if (patterns > maxPatterns)
    out.add('/listeners', rulesMessages.tooManyPatterns({ max: maxPatterns, count: patterns }))
  const bytes = Buffer.byteLength(text)
  if (bytes > documentLimits.bytes) {
    out.add('', rulesMessages.documentTooLarge({ max: documentLimits.bytes, count: bytes }))
  }
}

/** Refuses addresses that cannot belong to a single host. `wildcard` allows `0.0.0.0` and `::`. */
function checkAddress(address: string, field: string, wildcard: boolean, out: ProblemList): void {
  const kind = kindOf(address)
  switch (kind) {
    case 'unicast':
    case 'loopback':
      return
    case 'unspecified':
      if (wildcard && (address === '0.0.0.0' || address === '::')) return
      break
    case 'link-local':
      out.add(field, rulesMessages.linkLocalAddress({ address }))
      return
    case 'multicast':
    case 'broadcast':
      break
    default:
      throw new Error(`unknown kind ${String(kind)}`)
  }
  out.add(field, rulesMessages.notOneHost({ address, kind: addressKinds[kind] }))
}

function checkVips(document: ExpandedDocument, out: ProblemList): void {
  const byAddress = new Map<string, string>()
  for (const [index, vip] of document.vips.entries()) {
    const field = `/vips/${index}`
    checkAddress(vip.address, `${field}/address`, false, out)
    const other = byAddress.get(vip.address)
    if (other === undefined) byAddress.set(vip.address, vip.name)
    else out.add(`${field}/address`, rulesMessages.vipAddressTaken({ address: vip.address, name: other }))
    const { prefixLength = 32 } = vip
    if (familyOf(vip.address) === 4 && prefixLength > 32) {
      out.add(`${field}/prefixLength`, rulesMessages.ipv4PrefixLength({ length: prefixLength }))
    }
  }
}

function* checkPools(document: ExpandedDocument, out: ProblemList): Steps {
  yield* checkHealthReferences(document, out)
  for (const [index, pool] of document.pools.entries()) {
    if (out.unchanged.has(pool)) continue
    yield
    const byTarget = new Map<string, string>()
    for (const [position, member] of pool.members.entries()) {
      const field = `/pools/${index}/members/${position}`
      const isUnix = isUnixAddress(member.address)
      if (isUnix) checkUnixMember(pool, member, field, out)
      else if (!isHostName(member.address)) checkAddress(member.address, `${field}/address`, false, out)
      if (
        member.port === 0 &&
        !isUnix &&
        !isServiceName(member.address) &&
        pool.healthCheck.type !== 'none' &&
        (member.checkPort ?? pool.healthCheck.port) === undefined
      ) {
        out.add(`${field}/port`, rulesMessages.memberPortMissing())
      }
      const target = `${member.address} port ${member.port}`
      const other = byTarget.get(target)
      if (other === undefined) byTarget.set(target, member.name)
      else
        out.add(
          `${field}/address`,
          rulesMessages.memberTwice({ address: member.address, port: member.port, name: other }),
        )
    }
    for (const key of ['healthCheck', 'agentCheck'] as const) {
      const address = pool[key]?.address
      if (address !== undefined) checkAddress(address, `/pools/${index}/${key}/address`, false, out)
    }
    for (const [at, { address }] of pool.additionalChecks?.entries() ?? [])
      if (address !== undefined) checkAddress(address, `/pools/${index}/additionalChecks/${at}/address`, false, out)
    checkPoolHealth(pool, `/pools/${index}`, out)
    checkCombinedChecks(pool, `/pools/${index}`, out)
    checkPoolBalance(pool, `/pools/${index}`, out)
    checkPoolTls(pool, `/pools/${index}`, out)
    checkPoolHttp2(pool, `/pools/${index}`, out)
  }
}

function* checkListeners(document: ExpandedDocument, out: ProblemList): Steps {
  const vips = {
    addressByName: new Map(document.vips.map(({ name, address }) => [name, address])),
    nameByAddress: new Map(document.vips.map(({ name, address }) => [address, name])),
  }
  const pools = new Map(document.pools.map((pool) => [pool.name, pool]))
  const [count, max] = [document.listeners.flatMap(placesOf).length, documentLimits.listenerPlaces]
  if (count > max) out.add('/listeners', rulesMessages.tooManyPlaces({ max, count }))
  for (const [index, listener] of document.listeners.entries()) {
    yield
    const field = `/listeners/${index}`
    const placeFields = placeFieldsOf(listener)
    for (const [at, { address }] of placesOf(listener).entries())
      if (address !== undefined) checkAddress(address, `${field}/${placeFields[at]}`, true, out)
    checkPlaces(listener, vips, field, out)
    if (listener.pool !== undefined) refer(listener.pool, `${field}/pool`, rulesMessages.pool(), pools, out)
    checkConnectionRoutes(listener, field, out)
    checkListenerTls(listener, pools, field, out)
    checkLayer4(listener, pools, field, out)
    if (listener.headers !== undefined) checkHeaderEdits(listener.headers, `${field}/headers`, out)
    checkRedirects(listener, field, out)
    yield* checkHttp(listener, field, out)
    checkLogFields(listener, field, out)
    checkListenerHttp2(listener, field, out)
    checkListenerHttp3(listener, field, out)
    if (out.hasSameRouting) continue
    for (const [position, route] of listener.routes.entries()) {
      const isUnchanged = out.unchanged.has(listener) || out.unchanged.has(route)
      if (isUnchanged && poolsOfRoute(route).every((name) => pools.has(name))) continue
      yield
      checkRoute(
        route,
        `${field}/routes/${position}`,
        (name, at) => refer(name, at, rulesMessages.pool(), pools, out),
        out,
      )
    }
  }
}

interface Names {
  has(name: string): boolean
  keys(): IterableIterator<string>
}

function refer(name: string, field: string, kind: Message, names: Names, out: ProblemList): void {
  if (!names.has(name) && !out.full) out.add(field, unknownName(kind, name, names.keys()))
}

interface Hop {
  readonly listener: number
  /** The JSON pointer of the member that points to this listener. */
  readonly field: string
}

/**
 * Refuses members that lead back to their own listener, directly or through other listeners: each connection would loop
 * until the ports ran out. A wildcard listener matches the loopback addresses and VIPs of its family. Loops through a
 * node's own address cannot be detected, because those addresses are not in the document.
 */
function checkLoops(document: ExpandedDocument, out: ProblemList): void {
  const local = new Set(document.vips.map(({ address }) => address))
  const own = new Set(document.listeners.flatMap((listener) => addressesOf(listener, document)))
  const hasWildcard = own.has('0.0.0.0') || own.has('::')
  const mayBeListener = ({ address }: { readonly address: string }): boolean =>
    own.has(address) || (hasWildcard && (local.has(address) || address.startsWith('127.') || address === '::1'))
  // Every loop of an otherwise unchanged, valid document passes through a changed pool.
  const suspects = out.hasSameRouting ? document.pools.filter((pool) => !out.unchanged.has(pool)) : document.pools
  if (!suspects.some(({ members }) => members.some(mayBeListener))) return
  const listening = Map.groupBy(
    document.listeners.flatMap((listener, index) =>
      addressesOf(listener, document).map((address) => ({
        key: `${transportOf(listener)} ${address}`,
        index,
        first: listener.port,
        last: lastPortOf(listener),
      })),
    ),
    ({ key }) => key,
  )
  /** The listeners that get connections to these ports of an address. */
  const targets = (transport: string, address: string, from: number, to: number): number[] => {
    // Skip DNS names: their addresses are checked for loops once they are resolved (`../../traffic/discovery/loops.ts`).
    if (!mayBeListener({ address }) || isHostName(address)) return []
    const isLocal = local.has(address) || kindOf(address) === 'loopback'
    const wildcards = !isLocal ? [] : familyOf(address) === 4 ? ['0.0.0.0', '::'] : ['::']
    const ranges = [address, ...wildcards].flatMap(
      (bound) => listening.get(`${transport} ${bound}`)?.filter(({ first, last }) => first <= to && last >= from) ?? [],
    )
    // The listener can change only where a range begins or ends.
    return ranges
      .flatMap(({ first, last }) => [Math.max(first, from), Math.min(last + 1, to)])
      .flatMap((port) => ranges.find(({ first, last }) => first <= port && port <= last)?.index ?? [])
  }
  const poolIndex = new Map<string, number>()
  for (const [index, pool] of document.pools.entries()) if (!poolIndex.has(pool.name)) poolIndex.set(pool.name, index)
  /** Finds the listeners that a pool's members point to. Members without a port (all, if `samePort`) use those of `from`. */
  const find = (name: string, transport: string, from: Listener, samePort: boolean): Hop[] => {
    const index = poolIndex.get(name)
    if (index === undefined) return []
    const hops = new Map<number, Hop>()
    for (const [position, member] of document.pools[index]!.members.entries()) {
      const [first, last] = samePort || member.port === 0 ? [from.port, lastPortOf(from)] : [member.port, member.port]
      for (const listener of targets(transport, member.address, first, last)) {
        if (!hops.has(listener)) hops.set(listener, { listener, field: `/pools/${index}/members/${position}/address` })
      }
    }
    return [...hops.values()]
  }
  const hopsOfPool = new Map<string, Hop[]>()
  const withoutPorts = new Set(
    document.pools.filter(({ members }) => members.some(({ port }) => port === 0)).map(({ name }) => name),
  )
  const hopsOf = (listener: Listener): Hop[] => {
    const transport = transportOf(listener)
    const samePort = listener.memberPort === 'same'
    const pools = new Set(poolsOfRoutes(listener.routes, document))
    if (listener.pool !== undefined) pools.add(listener.pool)
    return [...pools].flatMap((pool) => {
      if (samePort || withoutPorts.has(pool)) return find(pool, transport, listener, samePort)
      const key = `${transport} ${pool}`
      const known = hopsOfPool.get(key) ?? find(pool, transport, listener, false)
      hopsOfPool.set(key, known)
      return known
    })
  }
  /** Depth-first search: a listener is on the current path, or finished. */
  const state = new Map<number, 'visiting' | 'done'>()
  const reported = new Set<string>()
  const visit = (index: number): void => {
    state.set(index, 'visiting')
    for (const hop of hopsOf(document.listeners[index]!)) {
      const seen = state.get(hop.listener)
      if (seen === undefined) visit(hop.listener)
      else if (seen === 'visiting' && !reported.has(hop.field)) {
        reported.add(hop.field)
        const back = document.listeners[hop.listener]!.name
        const from = document.listeners[index]!.name
        out.add(
          hop.field,
          hop.listener === index
            ? rulesMessages.memberIsListener({ name: back })
            : rulesMessages.memberLeadsBack({ name: back, other: from }),
        )
      }
    }
    state.set(index, 'done')
  }
  for (const index of document.listeners.keys()) if (!state.has(index)) visit(index)
}
