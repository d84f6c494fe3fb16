/** Sample requests for a list of routes, and what the proxy's matcher does with them. Nothing is sent. */
import { mapSteps, type Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument, Listener, Pool, Route } from '../../../config/schema/document.ts'
import { routesWithDefault } from '../../../config/sites/reach.ts'
import { poolsOf } from '../../../config/sites/route-hosts.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { Head } from '../../../traffic/proxy/http/message/head.ts'
import { compileMap } from '../../../traffic/proxy/maps/compile.ts'
import { mapSourceOf } from '../../../traffic/proxy/maps/source.ts'
import { assumedClient } from '../../../traffic/proxy/route/assumed-client.ts'
import { Matcher, noRoute, RuleCache } from '../../../traffic/proxy/route/matcher.ts'
import { listenerDefaultsOf, type RoutePlan, routePlanOf } from '../../../traffic/proxy/route/plan.ts'
import { rulePlansOf } from '../../../traffic/proxy/route/rule-plan.ts'
import { RequestRules } from '../../../traffic/proxy/rules/request-rules.ts'
import { mapSetOf } from '../../../traffic/proxy/runtime/maps.ts'

export interface Probe {
  readonly path: string
  /** The conditions that the request tries to meet. */
  readonly match?: Route['match']
}

export interface Outcome {
  /** Undefined: nothing takes the request, or its path is refused. */
  readonly route: Route | undefined
  readonly pools: readonly Pool[]
}

export interface Observation extends Probe {
  readonly listener: Listener
  readonly host: string
  readonly before: Outcome
  readonly after: Outcome
  /** The new outcome of the same request for another host. */
  afterFor(host: string): Outcome
}

export type Router = (host: string, probe: Probe) => Outcome

/** A path segment or host label that no route names. */
export const unnamed = 'haechi-probe'

/** A path that the usual patterns match: prefixes, extensions and lists of them. */
function exampleOf(pattern: string): string {
  const text = pattern
    .replace('(?i)', '')
    .replaceAll(/\((?:\?:)?([^|()]*)[^()]*\)/g, '$1')
    .replaceAll(/\\d|\[0-9\]/g, '1')
    .replaceAll(/\[[^\]]*\]|\\w|(?<!\\)\./g, 'x')
    .replaceAll(/[\\^$*+?()]|\|.*/g, '')
  return text.startsWith('/') ? text : `/${unnamed}${text}`
}

/** Returns probes for each path of each route: that path, one below it, and one that only begins like it. */
export function* probesFor(routes: Iterable<Route>): Steps<Probe[]> {
  const probes = new Map<string, Probe>([['', { path: '/' }]])
  for (const { paths, match } of routes) {
    yield
    const named = [...paths, ...(match?.pathsExact ?? []), ...(match?.pathRegex ? [exampleOf(match.pathRegex)] : [])]
    for (const base of (named.length > 0 ? named : ['/']).map((path) => path.replace(/\/$/, '')))
      for (const path of [base || '/', `${base}/${unnamed}`, `${base || '/'}${unnamed}`])
        for (const probe of [{ path }, { path, match }]) if (!probes.has(keyOf(probe))) probes.set(keyOf(probe), probe)
  }
  return [...probes.values()]
}

const keyOf = (probe: Probe): string => requestText('', probe) + (probe.match?.sources[0] ?? '')

function requestText(host: string, { path, match }: Probe): string {
  const pairs = (kind: 'headers' | 'cookies' | 'query', separator: string): string[] =>
    (match?.[kind] ?? [])
      .filter(({ name, not }) => !not && name.toLowerCase() !== 'host')
      .map(({ name, equals, secret, prefix }) => `${name}${separator}${equals ?? secret ?? prefix ?? '1'}`)
  return [
    `${match?.methods[0] ?? 'GET'} ${path}?${pairs('query', '=').join('&').replaceAll(' ', '+')} HTTP/1.1`,
    `Host: ${host}`,
    ...pairs('headers', ': '),
    ...pairs('cookies', '=').map((cookie) => `Cookie: ${cookie}`),
    '\r\n',
  ].join('\r\n')
}

/** Whether two requests get the same filters and action, and the same servers. */
export function isSameOutcome(a: Outcome, b: Outcome): boolean {
  const effectOf = ({ route, pools }: Outcome): unknown =>
    route === undefined || route.respond?.status === 404
      ? 404
      : [{ ...route, name: '', paths: [], match: undefined }, pools.map(({ members }) => members)].map((part) =>
          JSON.stringify(part, (key, value: unknown) => (key === 'hosts' ? undefined : value)),
        )
  return (a.route === b.route && same(a.pools, b.pools)) || same(effectOf(a), effectOf(b))
}

/** Builds the routers of two documents, and compiles a route that both have only once. */
export class Routers {
  readonly #plans = new Map<Route, RoutePlan>()
  readonly #rules = new RuleCache()
  readonly #head = new Head()
  readonly #pools: ReadonlyMap<ConfigurationDocument, ReadonlyMap<string, Pool>>
  readonly #slots: ReadonlyMap<string, number>

  constructor(documents: readonly ConfigurationDocument[]) {
    this.#pools = new Map(documents.map((one) => [one, new Map(one.pools.map((pool) => [pool.name, pool]))]))
    this.#slots = new Map(documents.flatMap(({ pools }) => pools).map(({ name }, slot) => [name, slot]))
  }

  *of(document: ConfigurationDocument, listener: Listener): Steps<Router> {
    const enabled = listener.routes.filter(isEnabled)
    const { normalizePath = 'match' } = listener
    const routes = yield* mapSteps(enabled, (route) => {
      const plan = this.#plans.get(route) ?? routePlanOf(route, 0, this.#slots)
      this.#plans.set(route, plan)
      this.#rules.rulesOf(plan, normalizePath, ascii)
      return plan
    })
    for (const map of document.maps ?? []) yield* compileMap(map)
    const plan = {
      routes,
      normalizePath,
      rules: rulePlansOf(listener.rules),
      ...listenerDefaultsOf(listener, this.#slots),
    }
    const matcher = new Matcher(plan, ascii, undefined, this.#rules)
    matcher.scope.maps = mapSourceOf(mapSetOf(document.maps))
    const rules = new RequestRules(plan, matcher)
    const pools = this.#pools.get(document)!
    return (name, probe) => {
      const host = name.replace('*', unnamed)
      const buffer = Buffer.from(requestText(host, probe))
      if (this.#head.parseRequest(buffer, 0, buffer.length, 100) !== 0) return { route: undefined, pools: [] }
      const client = assumedClient(listener, probe.match?.sources[0]?.split('/')[0] ?? '192.0.2.1', host)
      const head = plan.rules === undefined ? this.#head : this.#head.retain()
      // A rule may reply only to this sample client, so the route behind it still counts.
      rules.run(head, client)
      const index = rules.match(head, client)
      const route = index === noRoute ? routesWithDefault(listener)[listener.routes.length] : enabled[index]
      return { route, pools: route === undefined ? [] : poolsOf(route).map((pool) => pools.get(pool)!) }
    }
  }
}
