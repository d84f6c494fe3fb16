/** Turns the data plane's problems into faults for the comparison of the nodes. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { nodeMessages } from '../../../messages/en/node.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { scopeOf, type Fault } from '../../base/ipc/measurements.ts'
import { foldedPools, numbersOf, serviceSetOf, servicesWhere } from '../../base/ipc/services.ts'
import { foldedListeners, type Service, type Services } from './services.ts'
import type { UnlinkedPool } from './unlinked-pools.ts'
import { allPoolsOfListener } from '../../observe/usage/serving-pools.ts'
import type { Refusal } from '../../traffic/health/refusals.ts'
import type { FailedPools } from '../../services/context.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { affectsAddress } from '../../observe/listener-errors.ts'
import { addressesOf } from '../../config/values/listener-address.ts'
import { isWildcard } from '../../config/values/address.ts'

/** Returns whether a service of `foldedListeners` is broken. `failures`: for each part of a listener, whether it fails. */
function foldedTest(
  document: EffectiveDocument,
  failures: (listener: Listener) => boolean[],
): (service: Service) => boolean {
  const known = new Map<readonly Listener[], readonly string[]>()
  return ({ vip, listener, pool }) => {
    if (listener !== foldedListeners) return false
    const listeners = vipListeners(document).wildcardsOf(vip)
    return known.getOrInsertComputed(listeners, () => brokenFolds(listeners.flatMap(failures))).includes(pool)
  }
}

const brokenFolds = (failures: readonly boolean[]): string[] =>
  !failures.includes(true) ? [] : failures.includes(false) ? [foldedPools.some] : Object.values(foldedPools)

/** What a node cannot serve without these pools. Undefined if no VIP has one of them. */
function withoutPools(
  document: EffectiveDocument,
  { all, list }: Services,
  pools: ReadonlySet<string>,
): Pick<Fault, 'scopes' | 'services'> | undefined {
  const failures = (listener: Listener): boolean[] =>
    allPoolsOfListener(listener, document.maps).map((pool) => pools.has(pool))
  const folded = new Set(document.listeners.flatMap((one) => brokenFolds(failures(one)).map((pool) => one.name + pool)))
  const isFoldedLost = foldedTest(document, failures)
  const isLost = (one: Service): boolean =>
    pools.has(one.pool) || folded.has(one.listener + one.pool) || isFoldedLost(one)
  const lost = [...Map.groupBy(list.listeners, ({ scope }) => scope)]
    .map(([scope, listeners]) => ({ scope, numbers: numbersOf(listeners).filter((number) => isLost(all[number]!)) }))
    .filter(({ numbers }) => numbers.length > 0)
  if (lost.length === 0) return undefined
  const counts = lost.map(
    ({ scope, numbers }) => [scope, new Set(numbers.map((number) => all[number]!.pool)).size] as const,
  )
  return { scopes: Object.fromEntries(counts), services: serviceSetOf(lost.flatMap(({ numbers }) => numbers)) }
}

/** `lost`: by VIP, the pools that only other nodes reach. */
export function poolFaults(
  document: EffectiveDocument,
  services: Services,
  lost: ReadonlyMap<string, readonly string[]>,
): Fault[] {
  const pools = new Set([...lost.values()].flat())
  const [name, ...others] = pools
  const affected = name === undefined ? undefined : withoutPools(document, services, pools)
  if (name === undefined || affected === undefined) return []
  const more = others.length
  const reason = more === 0 ? faultsMessages.pool({ name }) : faultsMessages.pools({ name, more })
  return [{ kind: 'pool', reason, ...affected, advisory: document.failover?.membersOutOfReach === 'stay' }]
}

/** The fault is advisory until it justifies a move, so that a node whose link has just failed too gets no VIPs. */
export function unlinkedPoolFaults(
  document: EffectiveDocument,
  services: Services,
  unlinked: readonly UnlinkedPool[],
): Fault[] {
  const isMoving = ({ justifiesMove }: UnlinkedPool): boolean =>
    justifiesMove && document.failover?.membersOutOfReach !== 'stay'
  const served = new Set(unlinked.length === 0 ? [] : services.all.map(({ pool }) => pool))
  return [...Map.groupBy(unlinked, isMoving)].flatMap(([moves, pools]): Fault[] => {
    const affected = withoutPools(document, services, new Set(pools.map(({ name }) => name)))
    if (affected === undefined) return []
    const named = pools.filter(({ name }) => served.has(name))
    const { name, device } = named[0] ?? pools[0]!
    const more = named.length - 1
    const reason =
      more > 0 ? faultsMessages.poolsUnlinked({ name, more, device }) : faultsMessages.poolUnlinked({ name, device })
    return [{ kind: 'pool', reason, ...affected, advisory: !moves }]
  })
}

/** The members that refuse this node's checks. They pass them, so this only warns of a move to the node. */
export function refusalFaults(document: EffectiveDocument, services: Services, refusals: readonly Refusal[]): Fault[] {
  const [first, ...others] = refusals
  const affected = first && withoutPools(document, services, new Set(refusals.map(({ pool }) => pool)))
  if (first === undefined || affected === undefined) return []
  const refused = faultsMessages.refused({ ...first })
  const reason = others.length === 0 ? refused : faultsMessages.moreRefused({ reason: refused, more: others.length })
  return [{ kind: 'pool', reason, ...affected, advisory: true }]
}

/** A new failure moves no VIP for this long, because the other nodes may be about to report the same. */
const settleMs = 3000

/** The pools that a feature cannot use on this node, whatever their health checks say. */
export function failedPoolFaults(
  document: EffectiveDocument,
  services: Services,
  { pools, reason, forMs }: FailedPools,
): Fault[] {
  const affected = withoutPools(document, services, new Set(pools))
  return affected === undefined ? [] : [{ kind: 'pool', reason, ...affected, advisory: forMs < settleMs }]
}

/**
 * @param errors by name, the listeners that do not work on this node
 * @param failedAddresses by name, for those of them that still work on their other addresses
 */
export function listenerFaults(
  document: EffectiveDocument,
  { all, list }: Services,
  errors: ReadonlyMap<string, Reason>,
  failedAddresses: ReadonlyMap<string, readonly string[]> = new Map(),
): Fault[] {
  if (errors.size === 0) return []
  const isFoldedLost = foldedTest(document, ({ name }) => [
    errors.has(name) && (failedAddresses.get(name)?.some(isWildcard) ?? true),
  ])
  const fails = ({ listener, vip }: Service): boolean =>
    errors.has(listener) && affectsAddress(failedAddresses.get(listener), addressesOf({ vip }, document)[0]!)
  const isLost = (number: number): boolean => fails(all[number]!) || isFoldedLost(all[number]!)
  const failed = list.listeners.filter((listener) => numbersOf([listener]).some(isLost))
  if (failed.length === 0) return []
  const byScope = [...Map.groupBy(failed, ({ scope }) => scope)]
  const scopes = Object.fromEntries(byScope.map(([scope, own]) => [scope, new Set(own.map(({ name }) => name)).size]))
  const onVips = vipListeners(document).ofAny(failed.map(({ vip }) => vip))
  const named = failed.find(({ name }) => errors.has(name))
  const { name } = named ?? document.listeners.find((listener) => errors.has(listener.name) && onVips.has(listener))!
  const reason = nodeMessages.listenerProblem({ name, reason: errors.get(name)! })
  return [{ kind: 'listener', reason, scopes, services: serviceSetOf(numbersOf(failed).filter(isLost)) }]
}

/**
 * A node without a default route still announces its active-active VIPs, but cannot respond to remote clients. If no
 * node has one, the site does not need one. `own`, `others`: the IP versions of each node's default routes, if known.
 */
export function defaultRouteFaults(
  { vips }: EffectiveDocument,
  { list }: Services,
  own: readonly number[] | undefined,
  others: readonly (readonly number[] | undefined)[],
): Fault[] {
  return [4, 6].flatMap((version): Fault[] => {
    if (own?.includes(version) !== false || !others.some((other) => other?.includes(version))) return []
    const affected = vips.filter((vip) => vip.mode === 'active-active' && vip.address.includes(':') === (version === 6))
    if (affected.length === 0) return []
    const scopes = Object.fromEntries(affected.map((vip) => [scopeOf(vip), 1]))
    const services = servicesWhere(list, ({ scope }) => Object.hasOwn(scopes, scope))
    return [{ kind: 'gateway', reason: faultsMessages.noReturnRoute({ version }), scopes, services }]
  })
}
