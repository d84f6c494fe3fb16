/** The sticky sessions and the health path of a site, which are settings of its main pools. Pure. */
import type { Message } from '../../../../messages/message.ts'
import type { Pool } from '../../../config/schema/document.ts'
import { isCatchAll, listsAny, poolsOf } from '../../../config/sites/route-hosts.ts'
import { healthStatuses, webCheckTiming } from '../../../config/expansion/web-defaults.ts'
import { without } from '../../../config/values/fields.ts'
import { same } from '../../../config/values/same.ts'
import type { EditBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { mainPoolOf, putPool } from './servers.ts'
import { completed } from '../../../config/expansion/complete.ts'
import { shapes } from '../../../config/expansion/shapes.ts'

/** The pools of the site's servers and of its canary, and those of its main routes. Those of paths are left out. */
export function mainPoolsOf(draft: SiteDraft): Pool[] {
  const { hosts, main, routes } = draft
  const mainRoutes = routes.filter(
    ({ route }) => route === main?.route || (isCatchAll(route) && listsAny(route, hosts)),
  )
  const names = new Set([mainPoolOf(draft)?.name ?? [], ...mainRoutes.map(({ route }) => poolsOf(route))].flat())
  return [...names].map((name) => draft.poolNamed(name)!)
}

function changePools(draft: SiteDraft, field: string, result: Message, change: (pool: Pool) => Pool): void {
  const names = mainPoolsOf(draft).map(({ name }) => name)
  if (names.length === 0) return draft.out.refuse(field, siteMessages.noServers())
  const { stored } = draft
  // The servers of a canary follow those of the site, so each pool is read after the ones before it have changed.
  for (const name of names) {
    const pool = draft.poolNamed(name)!
    if (!same(pool, change(pool)) && draft.out.problems.length === 0) putPool(draft, change(pool), field)
  }
  if (draft.stored !== stored) draft.results.push(result)
}

export const stickyOf = (pool: Pool | undefined): string => pool?.persistence?.type ?? 'none'

export function setSticky(draft: SiteDraft, type: NonNullable<EditBody['sticky']>): void {
  const results = {
    none: siteMessages.resultNotSticky({ hosts: draft.hosts }),
    cookie: siteMessages.resultStickyCookie({ hosts: draft.hosts }),
    source: siteMessages.resultStickySource({ hosts: draft.hosts }),
  }
  changePools(draft, '/sticky', results[type], (pool) => {
    if (stickyOf(pool) === type) return pool
    return type === 'none'
      ? without(pool, 'persistence')
      : { ...pool, persistence: completed(shapes.persistence, { type }) }
  })
}

const isWebCheck = ({ healthCheck }: Pool): boolean => ['http', 'https'].includes(healthCheck?.type ?? '')

/** Null: the check requests no path, or it is the one of a site that was published without a path. */
export function healthPathOf(pool: Pool | undefined): string | null {
  if (pool === undefined || !isWebCheck(pool)) return null
  const { path, expectStatus } = pool.healthCheck!
  return path === '/' && expectStatus === healthStatuses.withoutPath ? null : path
}

/** @param wanted empty: back to the check of a site that was published without a path */
export function setHealthPath(draft: SiteDraft, wanted: string): void {
  const { hosts, out } = draft
  const field = '/healthPath'
  if (!/^(\/[!-"$-~]*)?$/.test(wanted)) return out.refuse(field, siteMessages.invalidHealthPath({ text: wanted }))
  const pools = mainPoolsOf(draft)
  const other = pools.find(
    (one) => !isWebCheck(one) && !['tcp', 'tls', 'none'].includes(one.healthCheck?.type ?? 'tcp'),
  )
  if (other !== undefined) return out.refuse(field, siteMessages.otherCheck({ name: other.name }))
  const path = wanted || '/'
  draft.hasNewHealthPath = true
  const statusesFor = (pool: Pool | undefined): string => {
    if (wanted === '') return healthStatuses.withoutPath
    const present = pool !== undefined && isWebCheck(pool) ? pool.healthCheck!.expectStatus : undefined
    return present === undefined || present === healthStatuses.withoutPath ? healthStatuses.withPath : present
  }
  changePools(draft, field, siteMessages.resultHealthPath({ path, statuses: statusesFor(pools[0]) }), (pool) => {
    if ((healthPathOf(pool) ?? '') === wanted) return pool
    const type = pool.tls === undefined ? 'http' : 'https'
    const check = isWebCheck(pool)
      ? without(pool.healthCheck!, ...(wanted === '' ? ['expectBody', 'expectBodyPattern'] : []))
      : { type, host: hosts.find((one) => !one.startsWith('*.')) ?? '', ...webCheckTiming }
    return { ...pool, healthCheck: completed(shapes.healthCheck, { ...check, path, expectStatus: statusesFor(pool) }) }
  })
}
