/** Shorter and plainer forms of a list of entries, in which every request keeps its action. Pure. */
import type { Entry, RouteMatch } from '../draft/route-match.ts'

const maxHosts = 256

/**
 * Writes the prefix `/api/` as `paths: [/api]`. That also matches `/api` itself, so an earlier entry must take that
 * path, as nginx's redirect to a proxied location does. The result cannot be intersected any more.
 */
export function withPlainPrefixes(entries: readonly Entry[]): Entry[] {
  const latestExact = new Map<string, RouteMatch>()
  return entries.map((entry) => {
    const { prefixes, pathsExact = [], ...others } = entry.match
    for (const path of pathsExact) latestExact.set(path, others)
    const path = prefixes?.length === 1 ? /^((?:\/\.?[\w~@+-][\w.~@+-]*)+)\/$/.exec(prefixes[0]!)?.[1] : undefined
    const exact = latestExact.get(path ?? '')
    const isTaken =
      exact !== undefined &&
      Object.entries(exact).every(
        ([key, value]) => JSON.stringify(value) === JSON.stringify(entry.match[key as keyof RouteMatch]),
      )
    return isTaken ? { ...entry, match: others, action: { paths: [path], ...entry.action } } : entry
  })
}

/**
 * Gives the entries of a default server its names, which make it a site. They still match every other host, so that
 * one route, with one set of guards, serves both. The result cannot be intersected any more.
 */
export function withDefaultNames(entries: readonly Entry[], names: readonly string[]): Entry[] {
  const hosts = [...new Set(names)].slice(0, maxHosts)
  return entries.map((entry) =>
    hosts.length === 0 || (entry.match.hosts ?? entry.match.hostRegex) !== undefined
      ? entry
      : { ...entry, match: { ...entry.match, hosts, hostRegex: '.*' } },
  )
}
