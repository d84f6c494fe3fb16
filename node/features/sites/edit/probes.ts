/** Sample requests for a list of routes, and what their walk means for an edit. Nothing is sent. */
import type { Steps } from '../../../base/slices/steps.ts'
import { pathsOf, requestText, unnamed, type Probe } from '../../../changes/exposure/probes.ts'
import type { ConfigurationDocument, Listener, Pool, Route } from '../../../config/schema/document.ts'
import { isInMaintenance } from '../../../config/schema/maintenance.ts'
import { routesWithDefault } from '../../../config/sites/reach.ts'
import { poolsOf } from '../../../config/sites/route-hosts.ts'
import { isDenyRoute } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'
import { Walker, type RoutePlans } from '../../../traffic/proxy/control/walk.ts'
import { Head } from '../../../traffic/proxy/http/message/head.ts'
import { assumedClient } from '../../../traffic/proxy/route/assumed-client.ts'
import { noRoute } from '../../../traffic/proxy/route/matcher.ts'

export interface Outcome {
  /** The first route. A rule may reply only to the sample client, so the route behind it counts. Undefined: it has none. */
  readonly route: Route | undefined
  readonly pools: readonly Pool[]
  /** The status with which a rule of the listener replies; 0: none does. */
  readonly ruleStatus: number
  /** A deny route, a site's `deny` or maintenance keeps the request from its servers. */
  readonly isClosed: boolean
  /** The pools that it gets to after all reroutes, or that are behind a rule's reply. */
  readonly reached: readonly string[]
}

export interface Observation extends Probe {
  readonly listener: Listener
  readonly host: string
  readonly before: Outcome
  readonly after: Outcome
  /** The new outcome of the same request for another host. */
  afterFor(host: string): Outcome
}

type Router = (host: string, probe: Probe) => Outcome

/** Returns probes for each path of each route: that path, one below it, and one that only begins like it. */
export function* probesFor(routes: Iterable<Route>): Steps<Probe[]> {
  const probes = new Map<string, Probe>([['', { path: '/', method: 'GET' }]])
  for (const route of routes) {
    yield
    const { match } = route
    const named = pathsOf(route)
    for (const base of (named.length > 0 ? named : ['/']).map((path) => path.replace(/\/$/, '')))
      for (const path of [base || '/', `${base}/${unnamed}`, `${base || '/'}${unnamed}`])
        for (const probe of [
          { path, method: 'GET' },
          { path, method: match?.methods[0] ?? 'GET', match },
        ])
          if (!probes.has(keyOf(probe))) probes.set(keyOf(probe), probe)
  }
  return [...probes.values()]
}

const keyOf = (probe: Probe): string => requestText('', probe) + (probe.match?.sources[0] ?? '')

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

export function* routerOf(document: ConfigurationDocument, listener: Listener, plans: RoutePlans): Steps<Router> {
  // Claims are about routes, which an edit prepares also while `redirectToHttps` takes their requests.
  const { redirectToHttps: _port, ...unredirected } = listener
  const walker = yield* Walker.of(document, unredirected, { plans })
  const routes = [...walker.routes.values()]
  const byName = new Map(document.pools.map((pool) => [pool.name, pool]))
  const head = new Head()
  return (name, probe) => {
    const host = name.replace('*', unnamed)
    const buffer = Buffer.from(requestText(host, probe))
    if (head.parseRequest(buffer, 0, buffer.length, 100) !== 0)
      return { route: undefined, pools: [], ruleStatus: 0, isClosed: false, reached: [] }
    const client = assumedClient(listener, probe.match?.sources[0]?.split('/')[0] ?? '192.0.2.1', host)
    const { passes, end, head: last, listenerOutcome } = walker.walk(head, client)
    const index = walker.rules.match(passes[0]?.head ?? last, client)
    const route = index === noRoute ? routesWithDefault(listener)[listener.routes.length] : routes[index]
    const pools = route === undefined ? [] : poolsOf(route)
    const entered = listenerOutcome === undefined ? passes.map((pass) => pass.route) : [route]
    const hasMaintenance =
      entered.some((one) => isInMaintenance(listener, one)) ||
      passes.some(({ layers }) => layers.some(({ settings }) => settings.maintenance))
    return {
      route,
      pools: pools.map((pool) => byName.get(pool)!),
      ruleStatus: listenerOutcome !== undefined && 'status' in listenerOutcome ? listenerOutcome.status : 0,
      isClosed: end.kind === 'deny' || isDenyRoute(entered.at(-1)) || hasMaintenance,
      reached: end.kind === 'forward' ? end.pools.map(({ pool }) => pool) : end.rule === undefined ? [] : pools,
    }
  }
}
