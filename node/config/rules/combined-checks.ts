/** Validates several checks on one pool, agent checks, and what depends on the health of another pool. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, HealthCheck, Member, Pool, Route } from '../schema/document.ts'
import { isHostName, isServiceName } from '../values/host-name.ts'
import { isUnixAddress } from '../values/unix-address.ts'
import { checkActiveHealth } from './health.ts'
import { entriesWith } from '../values/per-part.ts'
import { matchFinder } from '../schema/rule-parts.ts'

/** The pool as one of its further checks sees it. */
export function withCheck(pool: Pool, healthCheck: HealthCheck): Pool {
  const { additionalChecks: _checks, trackPool: _tracked, agentCheck: _agent, ...rest } = pool
  const withoutPort = ({ checkPort: _port, ...member }: Member): Member => member
  return {
    ...rest,
    healthCheck,
    members: pool.members.map((one) => (one.checkPort === undefined ? one : withoutPort(one))),
  }
}

/** By member name: the member of `tracked` that it follows. Among several with its address, the port decides. */
export function trackedMembers(pool: Pool, tracked: Pool): Map<string, string | undefined> {
  const byAddress = Map.groupBy(tracked.members, ({ address }) => address)
  const byName = new Map(tracked.members.map((member) => [member.name, member]))
  const find = ({ trackMember, address, port }: Member): Member | undefined => {
    if (trackMember !== undefined) return byName.get(trackMember)
    const alike = byAddress.get(address) ?? []
    return alike.length === 1 ? alike[0] : alike.find((other) => other.port === port)
  }
  return new Map(pool.members.map((member) => [member.name, find(member)?.name]))
}

/** `field` is the pool's JSON pointer. */
export function checkCombinedChecks(pool: Pool, field: string, out: ProblemList): void {
  const { additionalChecks = [], minimumChecks, agentCheck } = pool
  if (additionalChecks.length > 0 && pool.healthCheck.type === 'none')
    out.add(`${field}/healthCheck/type`, rulesMessages.noneAmongChecks())
  for (const [index, check] of additionalChecks.entries()) {
    const at = `${field}/additionalChecks/${index}`
    if (check.type === 'none') out.add(`${at}/type`, rulesMessages.noneAmongChecks())
    checkActiveHealth(withCheck(pool, check), at, out)
    checkEndpoint(pool, check, at, out)
  }
  const count = 1 + additionalChecks.length
  if (minimumChecks !== undefined && minimumChecks > count)
    out.add(`${field}/minimumChecks`, rulesMessages.minimumChecks({ max: count }))
  if (agentCheck !== undefined) {
    checkEndpoint(pool, agentCheck, `${field}/agentCheck`, out)
    if (pool.dynamicWeights === true)
      out.add(`${field}/agentCheck`, rulesMessages.eitherOr({ one: 'agentCheck', other: 'dynamicWeights' }))
  }
  const tracking = pool.trackPool === undefined ? pool.members.findIndex((one) => one.trackMember !== undefined) : -1
  if (tracking >= 0) out.add(`${field}/members/${tracking}/trackMember`, rulesMessages.needsTrackPool())
}

/** A check must supply the address or port that a member lacks. */
function checkEndpoint(
  { members }: Pool,
  { type, address, port }: Partial<HealthCheck>,
  at: string,
  out: ProblemList,
): void {
  const needsIp = (address ?? port) !== undefined || type === 'udp' || type === 'radius'
  for (const member of members) {
    const isUnix = isUnixAddress(member.address)
    if (member.port !== 0 || isServiceName(member.address) || (isUnix && !needsIp)) continue
    const missing = port === undefined ? 'port' : isUnix && address === undefined ? 'address' : undefined
    if (missing !== undefined)
      return out.add(`${at}/${missing}`, rulesMessages.memberLacksEndpoint({ name: member.name }))
  }
}

const hasFixedMembers = ({ members, discover = [] }: Pool): boolean =>
  discover.length === 0 && !members.some(({ address }) => isHostName(address))

const healthMatchesOf = matchFinder(({ poolHealth }) => poolHealth !== undefined)

/** Validates `trackPool` and `match.poolHealth`. Unchanged objects are included, as what they name may have changed. */
export function* checkHealthReferences(document: ExpandedDocument, out: ProblemList): Steps {
  const { pools } = document
  let byName: Map<string, Pool> | undefined
  const find = (name: string, field: string): Pool | undefined => {
    byName ??= new Map(pools.map((pool) => [pool.name, pool]))
    if (!byName.has(name)) out.add(field, rulesMessages.healthOfUnknownPool({ name }))
    return byName.get(name)
  }
  for (const [index, pool] of entriesWith(pools, 'trackPool')) {
    const tracked = find(pool.trackPool!, `/pools/${index}/trackPool`)
    if (tracked !== undefined) yield checkTracking(pool, tracked, `/pools/${index}`, out)
  }
  for (const [{ poolHealth }, match] of healthMatchesOf(document)) {
    for (const [at, rule] of poolHealth!.entries()) {
      const field = `${match}/poolHealth/${at}`
      const pool = find(rule.pool, `${field}/pool`)
      if (pool !== undefined) yield checkCondition(rule, pool, field, out)
    }
  }
}

function checkTracking(pool: Pool, tracked: Pool, field: string, out: ProblemList): void {
  const { name } = tracked
  if (tracked.trackPool !== undefined) return out.add(`${field}/trackPool`, rulesMessages.trackChain({ name }))
  const fixed = tracked.members.filter(({ address }) => !isHostName(address))
  const pairs = trackedMembers(pool, { ...tracked, members: fixed })
  const isFixed = hasFixedMembers(tracked)
  for (const [index, member] of pool.members.entries()) {
    const isKnown = member.trackMember !== undefined || (isFixed && !isHostName(member.address))
    if (isKnown && pairs.get(member.name) === undefined)
      out.add(`${field}/members/${index}/trackMember`, rulesMessages.noTrackedMember({ name }))
  }
}

export type PoolHealthRule = NonNullable<NonNullable<Route['match']>['poolHealth']>[number]

function checkCondition({ member, minimumUp }: PoolHealthRule, pool: Pool, field: string, out: ProblemList): void {
  if (member === undefined) return
  if (![...pool.members, ...(pool.discover ?? [])].some(({ name }) => name === member))
    out.add(`${field}/member`, rulesMessages.healthOfUnknownMember({ pool: pool.name, name: member }))
  else if (minimumUp > 1 && hasFixedMembers(pool))
    out.add(`${field}/minimumUp`, rulesMessages.eitherOr({ one: 'member', other: 'minimumUp' }))
}
