/** Where the requests of a site or path go, as the fields of a route. Pure. */
import type { Route } from '../schema/document.ts'
import type { EntryPath, SiteEntry } from '../schema/site.ts'
import { without } from '../values/fields.ts'
import { poolNameOf } from './own-pools.ts'

type Shares = NonNullable<Route['pools']>
type Target = Pick<Route, 'pool' | 'pools' | 'split'>

const totalWeight = (shares: Shares): number => shares.reduce((sum, { weight }) => sum + weight, 0)

export const percentOf = (shares: Shares, name: string): number =>
  Math.round((1000 * totalWeight(shares.filter(({ pool }) => pool === name))) / totalWeight(shares)) / 10

/** The other pools divide the rest as before, or evenly if they had nothing. The sum is 100 if possible, else 1000. */
export function reweighed(shares: Shares, canary: string, percent: number): Shares {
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

/** A target of which the canary of `owner` takes its share. */
export function withCanary<Given extends Target>(site: SiteEntry, owner: SiteEntry | EntryPath, target: Given): Given {
  const name = owner.canary && poolNameOf(site, owner.canary)
  const shares = target.pools ?? (target.pool === undefined ? [] : [{ pool: target.pool, weight: 1 }])
  const others = shares.filter(({ pool }) => pool !== name)
  if (name === undefined || others.length === 0) return target
  const pools = reweighed([...others, { pool: name, weight: 0 }], name, owner.canary!.percent)
  return { ...without(target, 'pool'), pools, ...(owner.split && { split: owner.split }) }
}

/** The pools of a site or path. The site's canary takes its share of whatever goes to the site's pool. */
export function targetOf(site: SiteEntry, owner: SiteEntry | EntryPath): Target {
  const [pool, { pools, split }] = [poolNameOf(site, owner), owner]
  if ('path' in owner && pool !== undefined && pool === poolNameOf(site, site))
    return withCanary(site, owner, targetOf(site, site))
  return withCanary(site, owner, {
    ...(pool !== undefined && { pool }),
    ...(pools && { pools }),
    ...(split && { split }),
  })
}

/** The same with its other actions, apart from `redirect`. */
export function actionOf(site: SiteEntry, owner: SiteEntry | EntryPath): Partial<Route> {
  const { poolMap, respond, static: files } = owner
  return {
    ...targetOf(site, owner),
    ...(poolMap && { poolMap }),
    ...(respond && { respond }),
    ...(files && { static: files }),
  }
}
