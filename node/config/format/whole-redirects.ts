/** Up to 0.8.0, the `redirect` of a site always replaced its paths and routes. A stored one goes on doing so. Pure. */
import { isRedirectedWhole, withWholeRedirect } from '../expansion/whole-redirect.ts'
import type { SiteEntry } from '../schema/site.ts'
import { isFields, type Fields } from '../values/fields.ts'
import { entriesWhere } from '../values/per-part.ts'

const partlyRedirected = entriesWhere(
  (site: SiteEntry) => isFields(site) && site.redirect !== undefined && !isRedirectedWhole(site),
)

export function withWholeRedirects(document: Fields): Fields {
  const { sites } = document
  if (!Array.isArray(sites) || partlyRedirected(sites).length === 0) return document
  const result = [...sites]
  for (const [at, site] of partlyRedirected(sites)) result[at] = withWholeRedirect(site, site.redirect!)
  return { ...document, sites: result }
}
