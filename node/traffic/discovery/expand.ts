/**
 * Gives each pool one member per endpoint of its DNS names and `discover` sources. The proxy, the health checks and the
 * views see only the result. The same input gives the same names and order on every node. Pure.
 */
import { discoveryMessages } from '../../../messages/en/discovery.ts'
import { coded, messageAt, type Message } from '../../../messages/message.ts'
import type { DiscoveryView } from '../../observe/schemas.ts'
import { resultKey, sourceTitle } from '../../config/rules/discovery.ts'
import { dnsKey, hasNamedMembers } from '../../config/rules/dns.ts'
import { isHostName } from '../../config/values/host-name.ts'
import { sourceLimits } from '../../config/schema/discovery.ts'
import {
  documentLimits,
  type EffectiveDocument,
  type ExpandedMember,
  type Member,
  type Pool,
} from '../../config/schema/document.ts'
import {
  endpointId,
  endpointsOnPort,
  type DiscoveryResult,
  type DiscoveryResults,
  type Endpoint,
} from '../../state/discovery.ts'
import { loopingMembers } from './loops.ts'
import { identityOf, membersOfName, membersOfSource } from './members.ts'

export interface Expansion {
  /** Every member has an IP address. Without DNS names and sources it is the configured document itself. */
  readonly document: EffectiveDocument
  /** By pool: the state of each member with a DNS name, then of each source. */
  readonly sources: ReadonlyMap<string, readonly DiscoveryView[]>
}

/** The members of one configured member or source. */
interface Group {
  readonly members: readonly ExpandedMember[]
  /** Absent for a member with an IP address. */
  readonly origin?: Pick<DiscoveryView, 'member' | 'name' | 'type'>
  /** The key under which `result` is stored. */
  readonly key?: string
  readonly result?: DiscoveryResult | undefined
}

interface ExpandedPool {
  readonly pool: Pool
  readonly views: readonly DiscoveryView[]
}

/** A pool with all its members, before loops and limits are considered. */
interface Candidate extends ExpandedPool {
  readonly groups: readonly Group[]
  readonly staticCount: number
}

/** By configured pool. A pool with unchanged results stays the same object, so that later stages skip it. */
const knownCandidates = new WeakMap<Pool, Candidate>()
const noLoops: ReadonlySet<ExpandedMember> = new Set()
const none: readonly Endpoint[] = []

const hasSources = ({ discover = [] }: Pool): boolean => discover.length > 0
const isDynamic = (pool: Pool): boolean => hasSources(pool) || hasNamedMembers(pool)
const membersIn = (groups: readonly Group[]): ExpandedMember[] =>
  ([] as ExpandedMember[]).concat(...groups.map(({ members }) => members))

/** Without sources, the limit of the schema. */
export const maxMembersOf = (pool: Pool): number => (hasSources(pool) ? sourceLimits.members : 4096)

/** `ownAddresses`: see `loopingMembers`. */
export function expandDocument(
  document: EffectiveDocument,
  results: DiscoveryResults,
  ownAddresses: readonly string[],
): Expansion {
  const sources = new Map<string, readonly DiscoveryView[]>()
  if (!document.pools.some(isDynamic)) return { document, sources }
  const candidates = document.pools.map((pool) => (isDynamic(pool) ? candidateOf(pool, results) : undefined))
  const complete = document.pools.map((pool, at) => candidates[at]?.pool ?? pool)
  const looping = loopingMembers({ ...document, pools: complete }, ownAddresses)
  let room =
    documentLimits.members -
    complete.reduce((sum, { members }, at) => sum + (candidates[at]?.staticCount ?? members.length), 0)

  const pools = complete.map((pool, at) => {
    const candidate = candidates[at]
    if (candidate === undefined) return pool
    const { groups, staticCount } = candidate
    const poolRoom = Math.min(room, maxMembersOf(pool) - staticCount)
    const hasLoop = looping.size > 0 && pool.members.some((member) => looping.has(member))
    const isWhole = !hasLoop && pool.members.length - staticCount <= poolRoom
    const expanded = isWhole ? candidate : expandPool(pool, groups, looping, poolRoom)
    room -= expanded.pool.members.length - staticCount
    sources.set(pool.name, expanded.views)
    return expanded.pool
  })
  return { document: { ...document, pools }, sources }
}

function candidateOf(pool: Pool, results: DiscoveryResults): Candidate {
  const known = knownCandidates.get(pool)
  if (known?.groups.every(({ key, result }) => key === undefined || results.get(key) === result)) return known
  const groups = groupsOf(pool, results)
  const staticCount = groups.filter(({ origin }) => origin === undefined).length
  const candidate = { groups, staticCount, ...expandPool(pool, groups, noLoops, Infinity) }
  knownCandidates.set(pool, candidate)
  return candidate
}

/** @param limit the most discovered members */
function expandPool(
  pool: Pool,
  groups: readonly Group[],
  looping: ReadonlySet<ExpandedMember>,
  limit: number,
): ExpandedPool {
  let room = limit
  const views: DiscoveryView[] = []
  const admitted = groups.map((group): Group => {
    const { origin, result } = group
    if (origin === undefined) return group
    const { members, problem } = admit(group.members, looping, room)
    room -= members.length
    const error = result?.error ? messageAt(result, 'error') : problem
    const state = result === undefined ? 'pending' : error === undefined ? 'ok' : 'failing'
    views.push({ ...origin, state, members: members.length, ...coded('error', error) })
    return { members }
  })
  return { pool: { ...pool, members: membersIn(admitted) }, views }
}

/** Leaves out members that loop, and those beyond `room`. */
function admit(
  candidates: readonly ExpandedMember[],
  looping: ReadonlySet<ExpandedMember>,
  room: number,
): { readonly members: readonly ExpandedMember[]; readonly problem: Message | undefined } {
  const loop = looping.size === 0 ? undefined : candidates.findLast((member) => looping.has(member))
  const members = loop === undefined ? candidates : candidates.filter((member) => !looping.has(member))
  if (members.length > room) return { members: members.slice(0, room), problem: discoveryMessages.memberLimit() }
  return { members, problem: loop && discoveryMessages.loop({ address: loop.address }) }
}

/** A server appears once per pool: a member with an IP address wins, then the first name or source that has it. */
function groupsOf(pool: Pool, results: DiscoveryResults): Group[] {
  const groups = pool.members.map((member): Group => {
    if (!isHostName(member.address)) return { members: [member] }
    const key = dnsKey(member.address)
    const result = results.get(key)
    const origin = { member: member.name, name: member.address }
    return { origin, key, result, members: membersOfName(member, result ? endpointsOnPort(result, member.port) : none) }
  })
  for (const source of pool.discover ?? []) {
    const key = resultKey(pool.name, source)
    const result = results.get(key)
    const origin = { member: source.name, name: sourceTitle(source), type: source.type }
    groups.push({ origin, key, result, members: membersOfSource(source, result?.endpoints ?? none) })
  }
  // The stored list of a source has no duplicates.
  if (groups.length === 1 && hasSources(pool)) return groups
  const taken = new Set(pool.members.map(({ address, port }) => `${address} ${port}`))
  const isNew = ({ address, port }: Member): boolean => taken.size < taken.add(`${address} ${port}`).size
  return withSharedIdentities(pool, groups).map((group) =>
    group.origin === undefined ? group : { ...group, members: group.members.filter(isNew) },
  )
}

/** Consul's defaults for `ports.sidecar_min_port` and `ports.sidecar_max_port`. */
const isSidecarPort = (port: number): boolean => port >= 21_000 && port <= 21_255

/**
 * A sidecar that the pool also lists in another way is still reached with its mesh identity. While the source does not
 * list it, as after a denial, only its port identifies it, and its connections fail instead of being plain.
 */
function withSharedIdentities(pool: Pool, groups: readonly Group[]): readonly Group[] {
  const mesh = pool.discover?.find(({ connect }) => connect === true)
  if (mesh === undefined) return groups
  const unlisted = pool.tls?.enabled === true ? undefined : identityOf(mesh, {})
  const sidecars = membersIn(groups.filter(({ members }) => members[0]?.identity !== undefined))
  const identities = new Map(sidecars.map((member) => [endpointId(member), member.identity]))
  const withIdentity = (member: ExpandedMember): ExpandedMember => {
    if (member.identity !== undefined) return member
    const identity = identities.get(endpointId(member)) ?? (isSidecarPort(member.port) ? unlisted : undefined)
    return identity === undefined ? member : { ...member, identity }
  }
  return groups.map((group) => ({ ...group, members: group.members.map(withIdentity) }))
}
