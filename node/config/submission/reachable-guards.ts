/** Warns of a rewrite without `last`, or a static file's path, that leads to what another route guards. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded } from '../../../messages/message.ts'
import { hostsMayOverlap, matchesAllPaths, matchesPath, namesPathStartingWith } from '../overlap/overlap.ts'
import { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener, Problem, Route } from '../schema/document.ts'
import { reachedRoutes } from '../sites/reach.ts'
import { guardNames, isDenyRoute, isEnabled, isGuard } from '../values/guards.ts'
import { isDisabled } from '../schema/effective.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'
import { same } from '../values/same.ts'

/** Where a field of a route leads. In `path`, a `$` stands for text from the request. */
interface Destination {
  readonly field: string
  readonly path: string
}

/** Per document, so that thousands of routes on one host cannot block the thread. */
const maxComparisons = 20_000

export function reachableGuards({ listeners }: ExpandedDocument): Problem[] {
  const problems: Problem[] = []
  let comparisons = 0
  for (const [i, listener] of listeners.entries()) {
    let guards: Map<string, Route[]> | undefined
    for (const [j, route] of listener.routes.entries()) {
      if (isDisabled(route)) continue
      for (const { field, path } of destinationsOf(route)) {
        for (const other of guardsNear(route, (guards ??= guardsByHost(listener)))) {
          if (++comparisons > maxComparisons || problems.length === ProblemList.limit) return problems
          const guard = other === route ? undefined : missingGuard(route, other, listener)
          if (guard === undefined || !reaches(route, path, other) || areApart(route, other, listener)) continue
          const message = field.startsWith('static')
            ? rulesMessages.fileReachesGuard
            : rulesMessages.rewriteReachesGuard
          problems.push({
            field: `/listeners/${i}/routes/${j}/${field}`,
            ...coded('message', message({ route: other.name, guard })),
          })
          break
        }
      }
    }
  }
  return problems
}

function destinationsOf({ rewrite, rules = [], static: files, paths }: Route): Destination[] {
  const found = (files?.tryFiles ?? []).flatMap((path, index) =>
    /^\/?\$path/.test(path) ? [] : { field: `static/tryFiles/${index}`, path },
  )
  if (files?.fallback !== undefined) found.push({ field: 'static/fallback', path: files.fallback })
  if (rewrite !== undefined && rewrite.last !== true) {
    const { prefix = paths.length === 1 ? paths[0]! : '', regex, replacement = '', target } = rewrite
    const replaced =
      regex && `${/^(\(\?i\))?\^/.test(regex) ? '' : '/$0'}${replacement}${regex.endsWith('$') ? '' : '$0'}`
    found.push({ field: 'rewrite', path: target ?? replaced ?? `${prefix}/$0` })
  }
  const lastReroute = rules.findLastIndex(({ next }) => next === 'reroute')
  for (const [index, { setPath, next }] of rules.entries())
    if (setPath !== undefined && rewrite?.last !== true && (next === 'stop' || index > lastReroute))
      found.push({ field: `rules/${index}/setPath`, path: setPath.value })
  return found.map(({ field, path }) => ({
    field,
    path: `/${path
      .replace(/(\?|\$is_args).*/, '')
      .replaceAll(/\$(raw_)?path|\$\{(raw_)?path\}/g, () => '/$0')
      .replaceAll(/\$(\{[^}]*\}|\d|\w+)/g, '$')}`.replaceAll(/\/+/g, '/'),
  }))
}

/** The key `*` has the routes that may match any host. The listener's default pool counts as a route. */
function guardsByHost(listener: Listener): Map<string, Route[]> {
  const { name, pool, routes } = listener
  const isInherited = isGuard(listener)
  const byHost = new Map<string, Route[]>()
  for (const route of pool === undefined ? routes : [...routes, { name, pool, hosts: [], paths: [] }]) {
    if (isDisabled(route) || (!isInherited && !isGuard(route))) continue
    for (const host of hostsOf(route)) {
      byHost.getOrInsert(host, []).push(route)
    }
  }
  return byHost
}

const hostsOf = ({ hosts, match }: Route): string[] =>
  hosts.length === 0 || match?.hostRegex !== undefined ? ['*'] : hosts.map((host) => host.toLowerCase())

function* guardsNear(route: Route, byHost: ReadonlyMap<string, readonly Route[]>): Generator<Route> {
  const rewritten = route.rewrite?.host?.toLowerCase().replace(/:\d+$/, '')
  const hosts = [...hostsOf(route), ...(rewritten === undefined ? [] : [rewritten])]
  const keys = hosts.some((host) => /[*$]/.test(host)) ? byHost.keys() : ['*', ...hosts.flatMap(routeHostsCovering)]
  const isAnyHost = hosts.some((host) => host === '*' || host.includes('$'))
  for (const key of keys)
    for (const other of byHost.get(key) ?? []) if (isAnyHost || hostsMayOverlap({ hosts }, other)) yield other
}

/** Whether the routes are of two sites. A default server matches every host, but stands behind the other sites. */
function areApart(route: Route, other: Route, listener: Listener): boolean {
  const hides = (named: Route, broad: Route): boolean =>
    hostsOf(broad).includes('*') &&
    listener.routes.includes(broad) &&
    hostsOf(named).every((host) => host !== '*' && !reachedRoutes(listener, host).includes(broad))
  // A route without hosts takes unknown hosts to the backend that the other site guards.
  const isEntrance = route.hosts.length === 0 && !isDenyRoute(other)
  return route.rewrite?.host === undefined && (hides(route, other) || (!isEntrance && hides(other, route)))
}

const backendsOf = ({ pool, pools = [], poolMap, static: files }: Route): (string | undefined)[] => [
  pool,
  ...pools.map((one) => one.pool),
  poolMap,
  files?.directory ?? files?.archive,
]

/** The first field with which `other` refuses requests that `route` passes to the same backend. */
function missingGuard(route: Route, other: Route, listener: Listener): string | undefined {
  // A 5xx response is a maintenance page.
  if (isDenyRoute(other)) return other.respond!.status < 500 ? 'respond' : undefined
  if (!backendsOf(route).some((name) => name !== undefined && backendsOf(other).includes(name))) return undefined
  // The paths of a route that rewrites them are not those of its backend.
  if ((other.rewrite?.prefix ?? other.rewrite?.regex ?? other.rewrite?.target) !== undefined) return undefined
  return guardNames.find((name) => {
    if (name === 'clientAddress') return false
    // The listener's scripts and rate limit apply beside those of a route.
    const inherited = name === 'scripts' || name === 'rateLimit' ? undefined : listener[name]
    const [own, guard] = [route[name] ?? inherited, other[name] ?? inherited]
    if (!isEnabled(guard)) return false
    return typeof guard === 'number' ? (Number(own) || Infinity) > guard : !same(own, guard)
  })
}

/** Whether the path conditions of `other` can match a destination of `route`. */
function reaches(route: Route, destination: string, other: Route): boolean {
  const start = destination.split('$', 1)[0]!
  if (matchesAllPaths(other)) {
    if (other.hosts.includes(route.rewrite?.host ?? '')) return true
    // A catch-all that denies is no statement about the backend's paths, and a route's own paths are an exception to it.
    const takesAll = route.paths.length === 0 && route.match === undefined
    const isOwnPath = route.paths.length > 0 && matchesPath({ paths: route.paths }, start)
    return !isDenyRoute(other) && !takesAll && !isOwnPath
  }
  // A pattern such as `\.php$` could match nearly every destination with a variable, so it is only tried on an example.
  const example = destination.replaceAll('$', 'x')
  return matchesPath(other, example) || (start !== destination && namesPathStartingWith(other, start))
}
