/** Shorter and plainer forms of a list of entries, in which every request keeps its action. Pure. */
import type { Entry, RouteMatch } from '../draft/route-match.ts'
import type { Context } from './context.ts'
import { intersect } from './patterns.ts'

/** Comparisons take quadratic time, so they stop while most of the budget is left for the translation. */
const reservedBudget = 400_000
const maxHosts = 256

const keyOf = ({ match, action }: Entry): string => JSON.stringify([match, action])

/** `special` without the entries whose requests get the same action if they fall through to `usual`. */
export function withoutRepeats(special: readonly Entry[], usual: readonly Entry[], { budget }: Context): Entry[] {
  if (budget.left < reservedBudget) return [...special]
  const positions = new Map(usual.map((entry, at) => [keyOf(entry), at]))
  const earlier = new Set(special.map(({ match }) => JSON.stringify(match)))
  const kept: Entry[] = []
  for (const entry of special.toReversed()) {
    earlier.delete(JSON.stringify(entry.match))
    const cannotTake = ({ match }: Entry): boolean =>
      budget.left-- >= reservedBudget &&
      (earlier.has(JSON.stringify(match)) || intersect(entry.match, match) === 'never')
    const twin = positions.get(keyOf(entry))
    if (twin === undefined || !kept.every(cannotTake) || !usual.slice(0, twin).every(cannotTake)) kept.push(entry)
  }
  return kept.toReversed()
}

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
  const routed = new Set(entries.flatMap(({ match }) => (Object.keys(match).length === 1 ? (match.hosts ?? []) : [])))
  const hosts = [...new Set(names)].filter((name) => !routed.has(name)).slice(0, maxHosts)
  return entries.map((entry) =>
    hosts.length === 0 || (entry.match.hosts ?? entry.match.hostRegex) !== undefined
      ? entry
      : { ...entry, match: { ...entry.match, hosts, hostRegex: '.*' } },
  )
}
