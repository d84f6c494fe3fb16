/**
 * Up to 0.8.0, the `retries` of a site or path was the number that its pool has. That is now `poolRetries`, and `retries`
 * is the object that a route has. A number keeps its meaning, also in a file. Pure.
 */
import { isFields, type Fields } from '../values/fields.ts'
import { entriesWhere } from '../values/per-part.ts'

type Rename = (owner: Fields) => Fields

const renamed = (owner: Fields, from: string, to: string): Fields =>
  Object.fromEntries(
    Object.entries(owner).flatMap(([key, value]) => (key === to ? [] : [[key === from ? to : key, value]])),
  )

/** Applies `rename` to each site and path. What it leaves alone stays the same object. */
function inSites(rename: Rename): Rename {
  const inSite: Rename = (site) => {
    const given: unknown[] = Array.isArray(site['paths']) ? site['paths'] : []
    const paths = given.map((path) => (isFields(path) ? rename(path) : path))
    return rename(paths.every((path, at) => path === given[at]) ? site : { ...site, paths })
  }
  const changed = entriesWhere((site: Fields) => isFields(site) && inSite(site) !== site)
  return (document) => {
    const { sites } = document
    if (!Array.isArray(sites) || changed(sites).length === 0) return document
    const result = [...sites]
    for (const [at, site] of changed(sites)) result[at] = inSite(site)
    return { ...document, sites: result }
  }
}

/** A number may also be typed as a text. */
export const withPoolRetries: Rename = inSites((owner) =>
  /^(number|string)$/.test(typeof owner['retries']) ? renamed(owner, 'retries', 'poolRetries') : owner,
)

/** An owner that has both is left alone: the last release cannot load it in any form. */
export const withRetriesNumbers: Rename = inSites((owner) =>
  'poolRetries' in owner && !('retries' in owner) ? renamed(owner, 'poolRetries', 'retries') : owner,
)
