/** A document that states the checks, retries and timeouts which the servers of its sites have by default. Pure. */
import type { ConfigurationDocument, Pool } from '../schema/document.ts'
import type { EntryPath, SiteEntry } from '../schema/site.ts'
import type { Expansion } from './expand.ts'
import { storedPool } from './named-pools.ts'
import { fieldInSite, poolNameOf } from './own-pools.ts'

const shownFields = [
  'healthCheck',
  'passiveHealth',
  'serveWhenSlow',
  'retries',
  'retryDelay',
  'connectTimeout',
  'serverIdleTimeout',
  'keepAlive',
  'abortOnClose',
] as const satisfies readonly (keyof Pool)[]

function fullSite(site: SiteEntry, pools: readonly Pool[]): SiteEntry {
  // A path would inherit a field that its own pool must not have.
  const fields = shownFields.filter((field) => pools.every((pool) => pool[field] !== undefined))
  const full = <Owner extends SiteEntry | EntryPath>(owner: Owner): Owner => {
    const pool = owner.servers && pools.find(({ name }) => name === poolNameOf(site, owner))
    if (pool === undefined) return owner
    return { ...owner, ...Object.fromEntries(fields.map((field) => [fieldInSite(field), pool[field]])) }
  }
  return { ...full(site), ...(site.paths && { paths: site.paths.map(full) }) }
}

/** It has the same expansion. */
export function withFullSettings({ stored, document, webPools, sites }: Expansion): ConfigurationDocument {
  if (stored.sites === undefined) return stored
  return {
    ...stored,
    pools: stored.pools.map((pool, at) =>
      webPools.has(pool.name) ? storedPool(document.pools[at]!, webPools.get(pool.name)) : pool,
    ),
    sites: stored.sites.map((site) => fullSite(site, sites.get(site.name)?.site.pools ?? [])),
  }
}
