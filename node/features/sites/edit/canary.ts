/** Sets the share of a site's requests that one pool gets. Pure. */
import type { Pool, Route } from '../../../config/schema/document.ts'
import { isCatchAll, listsAny, matchesAllPaths, poolsOf } from '../../../config/sites/route-hosts.ts'
import { same } from '../../../config/values/same.ts'
import { without } from '../../../config/values/fields.ts'
import type { CanaryBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import type { PlacedRoute, SiteDraft } from './draft.ts'
import { updateFormerPools } from './former-pools.ts'
import { updateChecks } from './health-checks.ts'
import { followersOf, moveRoutes, nameLostSessions, poolNamed, poolOfServers, preparePool } from './move.ts'
import { changeRoutes } from './split.ts'
import { extendGuards } from './unknown-hosts.ts'

type Shares = NonNullable<Route['pools']>

const sharesOf = ({ pool = '', pools }: Route): Shares => pools ?? [{ pool, weight: 1 }]

export const percentOf = (shares: Shares, name: string): number =>
  Math.round((1000 * totalWeight(shares.filter(({ pool }) => pool === name))) / totalWeight(shares)) / 10

const totalWeight = (shares: Shares): number => shares.reduce((sum, { weight }) => sum + weight, 0)

/** Changes the splits that have the pool. If there is none, the pool joins each route that leads to the main servers. */
export function setCanary(draft: SiteDraft, body: CanaryBody): void {
  const { percent, servers, finish = false } = body
  const { hosts, routes, main, out } = draft
  if ((servers === undefined) === (body.pool === undefined))
    return out.refuse('/pool', siteMessages.exactlyOne({ fields: ['pool', 'servers'] }))
  const field = servers === undefined ? '/pool' : '/servers'
  const pool = body.pool ?? poolOfServers(draft, servers!)
  if (pool === undefined) return
  if (poolNamed(draft, pool) === undefined) return out.refuse(field, siteMessages.noPool({ name: pool }))
  if (Number(percent.toFixed(1)) !== percent) return out.refuse('/percent', siteMessages.percentStep())
  if (finish && percent % 100 !== 0) return out.refuse('/percent', siteMessages.finishPercent())
  const others = routes.filter((one) => one.hosts.length > 0 && poolsOf(one.route).some((name) => name !== pool))
  const splits = others.filter(({ route }) => poolsOf(route).includes(pool))
  if (finish && splits.length === 0) return out.refuse(field, siteMessages.noCanary({ name: pool }))
  const isMain = ({ route }: PlacedRoute): boolean =>
    (isCatchAll(route) && listsAny(route, hosts)) ||
    (matchesAllPaths(route) && same(poolsOf(route), poolsOf(main.route)))
  const leading = splits.length > 0 ? splits : others.filter(isMain)
  if (leading.length === 0) return out.refuse(field, siteMessages.noOtherPool({ name: pool }))
  if (leading.some(({ route }) => route.poolMap !== undefined)) return out.refuse(field, siteMessages.noSinglePool())

  const old = poolsIn(draft, leading, pool)
  const [isStart, isTakeover] = [splits.length === 0, finish && percent === 100]
  // A canary of one path does not concern the rest of the site.
  const followers =
    (isStart || isTakeover) && leading.some(isMain)
      ? followersOf(draft, poolsIn(draft, leading.filter(isMain), pool), pool)
      : []
  const follows = ({ route }: PlacedRoute): boolean =>
    route.poolMap === undefined &&
    (followers.some(({ name }) => name === route.pool) || same(poolsOf(route), poolsOf(main.route)))
  const chosen = isStart ? others.filter((one) => leading.includes(one) || follows(one)) : splits
  draft.isForced = body.force === true
  if (isStart || isTakeover) preparePool(draft, pool, [...new Set([...followers, ...old])], field)
  if (percent === 0) draft.trials.length = 0
  const hasShare = ({ name }: Pool): boolean => leading.some(({ route }) => percentOf(sharesOf(route), name) > 0)
  if (percent === 100) nameLostSessions(draft, old.filter(hasShare), pool)

  changeRoutes(draft, chosen, (route) => {
    const shares = reweighed(isStart ? [...sharesOf(route), { pool, weight: 0 }] : sharesOf(route), pool, percent)
    const pools = finish ? shares.filter((share) => (share.pool === pool) === (percent === 100)) : shares
    return pools.length > 1
      ? { ...without(route, 'pool'), pools }
      : { ...without(route, 'pools', 'split'), pool: pools[0]!.pool }
  })
  if (isTakeover && followers.length > 0) moveRoutes(draft, followers, pool)
  if (finish) updateChecks(draft, hosts)
  updateFormerPools(draft)
  extendGuards(draft)
  draft.claims.push({
    field,
    text: (finish ? siteMessages.resultFinished : siteMessages.resultShare)({ hosts, name: pool, percent }),
    covers: ({ before }) => chosen.some(({ route }) => same(route, before.route)),
    holds: ({ after: { route } }) => route !== undefined && percentOf(sharesOf(route), pool) === percent,
  })
}

/** The pools of some routes, other than the canary. */
const poolsIn = (draft: SiteDraft, routes: readonly PlacedRoute[], canary: string): Pool[] =>
  [...new Set(routes.flatMap(({ route }) => poolsOf(route)))].flatMap((name) =>
    name === canary ? [] : poolNamed(draft, name)!,
  )

/** The other pools divide the rest as before, or evenly if they had nothing. The sum is 100 if possible, else 1000. */
function reweighed(shares: Shares, canary: string, percent: number): Shares {
  const own = Math.round(percent * 10)
  const others = totalWeight(shares.filter(({ pool }) => pool !== canary))
  const scaled = (sum: number): number => Math.round(((1000 - own) * sum) / (others || shares.length - 1))
  let sum = 0
  const weights = shares.map(({ pool, weight }) => {
    if (pool === canary) return own
    const from = scaled(sum)
    sum += others === 0 ? 1 : weight
    return scaled(sum) - from
  })
  const divisor = weights.every((weight) => weight % 10 === 0) ? 10 : 1
  return shares.map(({ pool }, at) => ({ pool, weight: weights[at]! / divisor }))
}
