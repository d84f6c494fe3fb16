/** Sets the share of a site's requests that one pool gets. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { isCatchAll, listsAny, matchesAllPaths, poolsOf } from '../../../config/sites/route-hosts.ts'
import { same } from '../../../config/values/same.ts'
import { without } from '../../../config/values/fields.ts'
import type { CanaryBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import type { PlacedRoute, SiteDraft } from './draft.ts'
import { updateFormerPools } from './former-pools.ts'
import { updateChecks } from './health-checks.ts'
import { changeRoutes } from './split.ts'
import { extendGuards } from './unknown-hosts.ts'

type Shares = NonNullable<Route['pools']>

const sharesOf = ({ pool = '', pools }: Route): Shares => pools ?? [{ pool, weight: 1 }]

export const percentOf = (shares: Shares, name: string): number =>
  Math.round((1000 * totalWeight(shares.filter(({ pool }) => pool === name))) / totalWeight(shares)) / 10

const totalWeight = (shares: Shares): number => shares.reduce((sum, { weight }) => sum + weight, 0)

/** Changes the splits that have the pool. If there is none, the pool joins the site's main routes. */
export function setCanary(draft: SiteDraft, { pool, percent, finish = false }: CanaryBody): void {
  const { document, hosts, routes, main, out } = draft
  if (!document.pools.some(({ name }) => name === pool)) return out.refuse('/pool', siteMessages.noPool({ name: pool }))
  if (Number(percent.toFixed(1)) !== percent) return out.refuse('/percent', siteMessages.percentStep())
  if (finish && percent % 100 !== 0) return out.refuse('/percent', siteMessages.finishPercent())
  const others = routes.filter((one) => one.hosts.length > 0 && poolsOf(one.route).some((name) => name !== pool))
  const splits = others.filter(({ route }) => poolsOf(route).includes(pool))
  if (finish && splits.length === 0) return out.refuse('/pool', siteMessages.noCanary({ name: pool }))
  const isMain = ({ route }: PlacedRoute): boolean =>
    (isCatchAll(route) && listsAny(route, hosts)) ||
    (matchesAllPaths(route) && same(poolsOf(route), poolsOf(main.route)))
  const chosen = splits.length > 0 ? splits : others.filter(isMain)
  if (chosen.length === 0) return out.refuse('/pool', siteMessages.noOtherPool({ name: pool }))
  if (chosen.some(({ route }) => route.poolMap !== undefined)) return out.refuse('/pool', siteMessages.noSinglePool())
  changeRoutes(draft, chosen, (route) => {
    const shares = reweighed(
      splits.length > 0 ? sharesOf(route) : [...sharesOf(route), { pool, weight: 0 }],
      pool,
      percent,
    )
    const pools = finish ? shares.filter((share) => (share.pool === pool) === (percent === 100)) : shares
    return pools.length > 1
      ? { ...without(route, 'pool'), pools }
      : { ...without(route, 'pools', 'split'), pool: pools[0]!.pool }
  })
  if (finish) updateChecks(draft, hosts)
  updateFormerPools(draft)
  extendGuards(draft)
  draft.claims.push({
    field: '/pool',
    text: (finish ? siteMessages.resultFinished : siteMessages.resultShare)({ hosts, name: pool, percent }),
    covers: ({ before }) => chosen.some(({ route }) => same(route, before.route)),
    holds: ({ after: { route } }) => route !== undefined && percentOf(sharesOf(route), pool) === percent,
  })
}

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
