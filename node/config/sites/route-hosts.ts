/** Which hosts a route matches, and its parts apart from them. Host arguments are in lower case. Pure. */
import { hasConditions, matchesAllPaths, matchingHosts } from '../overlap/overlap.ts'
import type { Route } from '../schema/document.ts'
import { isEnabled } from '../values/guards.ts'

export { hasConditions, matchesAllPaths, matchingHosts as coveredHosts }

export const namesOf = ({ hosts }: Pick<Route, 'hosts'>): string[] => hosts.map((host) => host.toLowerCase())

export const listsAny = (route: Pick<Route, 'hosts'>, hosts: readonly string[]): boolean =>
  route.hosts.some((host) => hosts.includes(host.toLowerCase()))

export const listsOnly = (route: Route, hosts: readonly string[]): boolean =>
  route.hosts.length > 0 && route.match?.hostRegex === undefined && namesOf(route).every((host) => hosts.includes(host))

export const poolsOf = (route: Route): string[] =>
  route.pool === undefined ? (route.pools ?? []).map(({ pool }) => pool) : [route.pool]

/** Whether a route matches every request for its hosts. */
export const isUnconditional = (route: Route): boolean => matchesAllPaths(route) && !hasConditions(route)

/** Whether a route is enabled, and takes every request for its hosts. */
export const isCatchAll = (route: Route): boolean => isEnabled(route) && isUnconditional(route)

/** Whether a route sends all its requests to the same URL with HTTPS. */
export function isUpgrade(route: Route): boolean {
  const { scheme, host, path, prefix, location = '' } = route.redirect ?? {}
  const keepsUrl =
    (scheme === 'https' && (host ?? path ?? prefix) === undefined) || /^https:\/\/\$[^/]*$/.test(location)
  return keepsUrl && isCatchAll(route)
}

/** Whether a route sends all its requests to the same path on another host. */
export function isDomainRedirect(route: Route): boolean {
  const { host, path, prefix } = route.redirect ?? {}
  return host !== undefined && (path ?? prefix) === undefined && route.hosts.length > 0 && isCatchAll(route)
}

/** A text that is equal for a route and its copies for other hosts. */
export function contentOf({ name: _name, hosts: _hosts, match, ...content }: Route): string {
  const conditions = Object.entries(match ?? {}).filter(([key, value]) => key !== 'hostRegex' && String(value) !== '')
  return JSON.stringify([conditions, content])
}

/** A valid name that resembles `text`, with room for a number. */
export function nameLike(text: string): string {
  const words = text.replace('*', 'wildcard').replaceAll(/[^a-z0-9]+/g, '-')
  return words.slice(0, 56).replaceAll(/^-|-$/g, '') || 'site'
}

/** A valid name that resembles `text`, and is not taken. */
export function freeName(text: string, taken: { has(name: string): boolean }): string {
  const wanted = nameLike(text)
  let name = wanted
  for (let number = 2; taken.has(name); number++) name = `${wanted}-${number}`
  return name
}
