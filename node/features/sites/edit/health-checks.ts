/** Keeps a name out of the health checks of pools that no longer serve it. Their servers may soon refuse it. Pure. */
import type { ExpandedDocument, Pool } from '../../../config/schema/document.ts'
import { isHttp, listenersOf, namesOn, reachedRoutes, routesWithDefault } from '../../../config/sites/reach.ts'
import { poolsOf } from '../../../config/sites/route-hosts.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { referencesIn } from '../../../config/sites/references.ts'
import { originOf } from '../../../config/expansion/origins.ts'

const nameIn = (header: string): string => header.toLowerCase().replace(/:\d+$/, '')
const isExact = (host: string): boolean => !host.startsWith('*.')

const checkedHosts = ({ healthCheck, additionalChecks = [] }: Pool): string[] =>
  [healthCheck, ...additionalChecks].map((check) => nameIn(check?.host ?? ''))

function withCheckHost({ out }: SiteDraft, pool: Pool, stale: readonly string[], host: string): Pool {
  const { name, healthCheck, additionalChecks } = pool
  const moved = <Check extends { readonly host: string }>(check: Check): Check =>
    stale.includes(nameIn(check.host)) ? { ...check, host } : check
  out.steps.push(host === '' ? siteMessages.clearsCheck({ name }) : siteMessages.movesCheck({ name, host }))
  return {
    ...pool,
    ...(healthCheck && { healthCheck: moved(healthCheck) }),
    ...(additionalChecks && { additionalChecks: additionalChecks.map(moved) }),
  }
}

/** Puts the site's name into the checks of its copy of a shared pool, where they name another site. */
export function withOwnChecks(draft: SiteDraft, pool: Pool): Pool {
  const { document, hosts } = draft
  const host = hosts.find(isExact)
  const stale = checkedHosts(pool).filter((name) => !hosts.includes(name) && listenersOf(document, name).length > 0)
  return host === undefined || stale.length === 0 ? pool : withCheckHost(draft, pool, stale, host)
}

function hostServedBy({ listeners }: ExpandedDocument, pool: string): string | undefined {
  for (const listener of listeners.filter(isHttp)) {
    const routes = new Set(routesWithDefault(listener).filter((route) => poolsOf(route).includes(pool)))
    if (routes.size === 0) continue
    const host = namesOn(listener).find(
      (name) => isExact(name) && reachedRoutes(listener, name).some((route) => routes.has(route)),
    )
    if (host !== undefined) return host
  }
  return undefined
}

/** @param kept the names that the site still has */
export function updateChecks(draft: SiteDraft, kept: readonly string[]): void {
  const { document, original, out } = draft
  const poolsIn = (one: ExpandedDocument, hosts: readonly string[]): Set<string> =>
    new Set(
      hosts.flatMap((host) =>
        listenersOf(one, host).flatMap((listener) => reachedRoutes(listener, host).flatMap(poolsOf)),
      ),
    )
  const [former, own] = [poolsIn(original.document, original.hosts), poolsIn(document, kept)]
  const pools = document.pools.map((pool) => {
    const { name } = pool
    // The check of a site's own servers follows its names by itself, also while the site is redirected.
    if (originOf(draft.expansion, pool) !== undefined && checkedHosts(pool).every((host) => kept.includes(host)))
      return pool
    const isLeft = former.has(name) && !own.has(name)
    const stale = checkedHosts(pool).filter((host) => original.hosts.includes(host) && (isLeft || !kept.includes(host)))
    if (stale.length === 0) return pool
    const host = (own.has(name) ? kept.find(isExact) : undefined) ?? hostServedBy(document, name)
    if (host !== undefined) return withCheckHost(draft, pool, stale, host)
    if (referencesIn(document, 'pool').has(name))
      out.warnings.push(siteMessages.checkKeepsHost({ name, host: stale[0]! }))
    // A pool that the site has left earlier, such as a canary's, has its name from that time.
    else if (!former.has(name)) return withCheckHost(draft, pool, stale, kept.find(isExact) ?? '')
    return pool
  })
  if (pools.some((pool, at) => pool !== document.pools[at])) draft.setExpanded({ pools })
}
