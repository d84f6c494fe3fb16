/** Gives the marks of operational states the names that their objects have in the expanded document. Pure. */
import type { StateMark } from '../schema/operational-state.ts'
import type { SiteEntry } from '../schema/site.ts'
import { pathKey } from '../values/site-path.ts'
import { poolNameOf } from './own-pools.ts'

const inOwnPool = /^sites\/([^/]+)(?:\/paths\/([^/]+))?(\/canary)?\/(?:servers(\/.+)|poolMaintenance)$/

/** `sites/shop/servers/a/state` becomes `pools/shop/members/a/state`. */
export function markOfPool(mark: StateMark, entryNamed: (name: string) => SiteEntry | undefined): StateMark {
  const [, name = '', escaped, canary, member] = inOwnPool.exec(mark.name) ?? []
  const site = entryNamed(name)
  const path = escaped?.replaceAll(/%2[5F]/g, decodeURIComponent)
  const level = path ? site?.paths?.find((one) => pathKey(one) === path) : site
  const owner = canary ? level?.canary : level
  if (owner?.servers === undefined) return mark
  return { ...mark, name: `pools/${poolNameOf(site!, owner)}/${member ? `members${member}` : 'maintenance'}` }
}
