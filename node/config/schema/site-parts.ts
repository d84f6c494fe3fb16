/** Where a document has the settings of sites: in each site, and in each of its paths. */
import { entriesWhere, perPart } from '../values/per-part.ts'
import type { ExpandedDocument } from './document.ts'
import type { SitePath, SitePolicy } from './site.ts'

export interface SitePart {
  readonly site: SitePolicy
  /** Undefined: the settings are the site's own. */
  readonly path: SitePath | undefined
  /** The path, or else the site. */
  readonly owner: SitePath | SitePolicy
  /** JSON pointer of the owner. */
  readonly field: string
}

type SharedField = keyof SitePath & keyof SitePolicy

/** The site at an index of `sites`, then its paths. */
export function partsOfSite(site: SitePolicy, index: number): SitePart[] {
  const field = `/sites/${index}`
  const paths = (site.paths ?? []).map((path, at) => ({ site, path, owner: path, field: `${field}/paths/${at}` }))
  return [{ site, path: undefined, owner: site, field }, ...paths]
}

function finderOf(name: SharedField): (sites: readonly SitePolicy[]) => readonly SitePart[] {
  const has = (owner: SitePart['owner']): boolean => owner[name] !== undefined
  const sitesWith = entriesWhere((site: SitePolicy) => has(site) || site.paths?.some(has) === true)
  const known = new WeakMap<SitePolicy, { readonly index: number; readonly parts: readonly SitePart[] }>()
  return perPart((sites: readonly SitePolicy[]) => {
    const all: SitePart[] = []
    for (const [index, site] of sitesWith(sites)) {
      let found = known.get(site)
      if (found?.index !== index) {
        found = { index, parts: partsOfSite(site, index).filter(({ owner }) => has(owner)) }
        if (Object.isFrozen(site)) known.set(site, found)
      }
      for (const part of found.parts) all.push(part)
    }
    return all
  })
}

const finders = new Map<SharedField, ReturnType<typeof finderOf>>()

/** The sites and paths that have a field. */
export function sitePartsWith({ sites }: Pick<ExpandedDocument, 'sites'>, name: SharedField): readonly SitePart[] {
  if (sites === undefined) return []
  return finders.getOrInsertComputed(name, () => finderOf(name))(sites)
}
