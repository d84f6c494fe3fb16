/**
 * Decides which changes a replay covers. The lists here name what is covered or cannot affect traffic, so a setting that
 * is added to the schema is "not assessed" until somebody assesses it.
 */
import { poolsOfRoutes } from '../../config/rules/pool-maps.ts'
import type { EffectiveDocument, Listener, Pool, Route } from '../../config/schema/document.ts'
import type { Fields } from '../../config/values/fields.ts'
import { addressesOf } from '../../config/values/listener-address.ts'
import { same } from '../../config/values/same.ts'
import { assessments } from '../../features/assessments.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { listsOf } from './access-lists.ts'
import { poolRefusal } from './predictor.ts'
import { siteChangesOf, type SiteChanges } from './site-changes.ts'
import { replayedFields } from './site-layers.ts'
import { renamedObjects } from '../../config/change/renamed-objects.ts'

const routeFields = [
  ...replayedFields,
  'name',
  'hosts',
  'paths',
  'match',
  'pool',
  'pools',
  'split',
  'redirect',
  'respond',
]
const listenerFields = [...replayedFields, 'pool', 'routes', 'redirectToHttps', 'allow', 'deny']
const monitoringFields = ['alarms', 'accessLog', 'forecast', 'managedBy', 'syslog']

export interface Coverage {
  /** The active HTTP listeners whose requests must be replayed. */
  readonly replayed: Listener[]
  readonly sites: SiteChanges
  /** The changed settings that nothing assesses, such as `listeners/web/tls`. */
  readonly settings: string[]
  /** `pool/member` of each member that is new or has a new address. */
  readonly members: string[]
  /** The pools that keep none of their members' addresses. */
  readonly movedPools: string[]
  readonly newListeners: string[]
  /** The listeners whose changed access lists may admit clients that are refused now, and so are in no sample. */
  readonly restricted: string[]
}

export const byName = <Item extends { readonly name: string }>(list: readonly Item[] = []): Map<string, Item> =>
  new Map(list.map((item) => [item.name, item]))

function changedFields(before: Fields, after: Fields, except: readonly string[]): string[] {
  if (before === after) return []
  return Object.keys({ ...before, ...after }).filter((key) => !except.includes(key) && !same(before[key], after[key]))
}

/** For a request that goes from one route to another. Undefined: the listener's default. */
export const unassessedRouteFields = (before: Route | undefined, after: Route | undefined): string[] =>
  changedFields(before ?? {}, after ?? {}, routeFields)

export function* coverageOf(active: EffectiveDocument, draft: EffectiveDocument): Steps<Coverage> {
  const sections = assessments.flatMap((assessment) => assessment.coveredSections?.(active, draft) ?? [])
  const settings = changedFields(active, draft, [
    'vips',
    'pools',
    'listeners',
    'accessLists',
    'alarms',
    'failedRequests',
    'monitors',
    'operationalState',
    'secretDates',
    'servers',
    'sites',
    ...sections,
  ])
  const lists = byName(draft.accessLists)
  const changedLists = new Set(
    active.accessLists?.filter((list) => !same(list, lists.get(list.name))).map(({ name }) => name),
  )
  const sites = yield* siteChangesOf(active, draft, changedLists)
  const coverage: Coverage = {
    replayed: [],
    sites,
    settings,
    members: [],
    movedPools: [],
    newListeners: [],
    restricted: [],
  }
  const vips = byName(active.vips)
  for (const vip of draft.vips) if (!same(vip, vips.get(vip.name))) settings.push(`vips/${vip.name}`)

  const pools = byName(active.pools)
  const switchedPools = new Set<string | undefined>()
  const renamed = new Set(renamedObjects(active.pools, draft.pools).values())
  for (const pool of draft.pools) {
    const before = pools.get(pool.name)
    if (before === pool || renamed.has(pool.name)) continue
    yield* coverPool(before, pool, coverage)
    if (before !== undefined && !same(poolRefusal(before), poolRefusal(pool))) switchedPools.add(pool.name)
  }
  yield* coverListeners(active, draft, switchedPools, changedLists, coverage)
  return coverage
}

/** Members that stop getting traffic are reported from the live counters. */
function* coverPool(before: Pool | undefined, pool: Pool, { settings, members, movedPools }: Coverage): Steps {
  for (const field of changedFields(before ?? pool, pool, ['members', 'maintenance', ...monitoringFields]))
    settings.push(`pools/${pool.name}/${field}`)
  const known = byName(before?.members)
  const places = byName(pool.members)
  const keptNames = (one: Map<string, unknown>, other: Map<string, unknown>): string[] =>
    [...one.keys()].filter((name) => other.has(name))
  if (!same(keptNames(known, places), keptNames(places, known))) settings.push(`pools/${pool.name}/members`)
  const endpoints = new Set(before?.members.map(({ address, port }) => `${address} ${port}`))
  const keepsEndpoint = pool.members.some(({ address, port }) => endpoints.has(`${address} ${port}`))
  if (endpoints.size > 0 && !keepsEndpoint) movedPools.push(pool.name)
  for (const member of pool.members) {
    const old = known.get(member.name)
    if (old?.address !== member.address || old.port !== member.port) members.push(`${pool.name}/${member.name}`)
    const covered = ['address', 'port', ...(old?.state === 'enabled' ? ['state'] : [])]
    for (const field of changedFields(old ?? member, member, covered))
      settings.push(`pools/${pool.name}/members/${member.name}/${field}`)
    yield
  }
}

/** @param switchedPools the pools that begin or cease to refuse all requests */
function* coverListeners(
  active: EffectiveDocument,
  draft: EffectiveDocument,
  switchedPools: ReadonlySet<string | undefined>,
  changedLists: ReadonlySet<string>,
  coverage: Coverage,
): Steps {
  const hasChangedList = ({ access }: Listener | Route): boolean =>
    listsOf(access).some((list) => changedLists.has(list))
  const listeners = byName(draft.listeners)
  for (const listener of active.listeners) {
    yield
    const { name, protocol, routes, allow = [], deny = [] } = listener
    const next = listeners.get(name)
    listeners.delete(name)
    const fields = changedFields(listener, next ?? listener, monitoringFields)
    if (allow.some((list) => changedLists.has(list))) fields.push('allow')
    if (deny.some((list) => changedLists.has(list))) fields.push('deny')
    if (changedLists.size > 0 && [listener, ...routes].some(hasChangedList)) fields.push('access')
    if (listener.clientAddress?.trustedLists.some((list) => changedLists.has(list)) === true)
      fields.push('clientAddress')
    if ([listener.pool, ...poolsOfRoutes(routes, active)].some((pool) => switchedPools.has(pool))) fields.push('pool')
    const isHttp = protocol === 'http' || protocol === 'https'
    for (const field of new Set(fields))
      if (!isHttp || !listenerFields.includes(field)) coverage.settings.push(`listeners/${name}/${field}`)
    if (!isHttp) continue
    if (next === undefined || fields.length > 0 || !same(addressesOf(listener, active), addressesOf(next, draft)))
      coverage.replayed.push(listener)
    if ((allow.length > 0 && fields.includes('allow')) || (deny.length > 0 && fields.includes('deny')))
      coverage.restricted.push(name)
  }
  coverage.newListeners.push(...listeners.keys())
}
