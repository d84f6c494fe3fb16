/** Translates a listener's routes into those of each target `xds:///POOL`, and finds what cannot be translated. */
import type { Message } from '../../../messages/message.ts'
import type { ExpandedDocument, Listener, Pool, Route } from '../../config/schema/document.ts'
import { durationMs } from '../../config/values/duration.ts'
import { same } from '../../config/values/same.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { xdsMessages } from './messages/en.ts'
import { unsupportedInListener, unsupportedInRoute } from './support.ts'

const maxRoutes = 256

export interface TargetRoute {
  /** Any of them matches. */
  readonly paths: readonly ({ readonly prefix: string } | { readonly path: string })[]
  readonly ignoresCase: boolean
  readonly headers: readonly { readonly name: string; readonly equals?: string; readonly prefix?: string }[]
  readonly pools: readonly { readonly pool: string; readonly weight: number }[]
  /** 0: no limit. */
  readonly timeoutMs: number
}

export interface Targets {
  /** By marked pool. A target with an error has no routes, so its calls fail. */
  readonly routes: Map<string, readonly TargetRoute[]>
  /** By JSON pointer. */
  readonly errors: Map<string, Message>
  /** The routes that some target follows, and the listeners whose default pool it uses. */
  readonly followed: Set<Route | Listener>
}

interface IndexedListener {
  readonly listener: Listener
  readonly field: string
  readonly unsupported: readonly string[]
  /** Positions of the routes by host pattern. Those under `*` may match any host. */
  readonly byHost: ReadonlyMap<string, readonly number[]>
}

export const isMarked = ({ xds }: Pool): boolean => xds !== undefined && xds.enabled !== false

/** The last result, by its first listener. Most revisions change neither listeners nor marks. */
let known = new WeakMap<Listener, { listeners: readonly Listener[]; marks: unknown; targets: Targets }>()

export function* targetsOf(document: ExpandedDocument): Steps<Targets> {
  const { pools, listeners } = document
  const [key] = listeners
  if (key === undefined || !pools.some(isMarked)) return yield* buildTargets(document)
  const marks = [pools.map(({ name }) => name), pools.map(({ xds }) => xds)]
  const before = known.get(key)
  const hasSameListeners =
    before?.listeners.length === listeners.length && listeners.every((one, at) => one === before.listeners[at])
  if (before !== undefined && hasSameListeners && same(before.marks, marks)) return before.targets
  const targets = yield* buildTargets(document)
  known = new WeakMap([[key, { listeners, marks, targets }]])
  return targets
}

function* buildTargets({ pools, listeners }: ExpandedDocument): Steps<Targets> {
  const marked = pools.filter(isMarked)
  const targets: Targets = {
    routes: new Map(marked.map(({ name }) => [name, []])),
    errors: new Map(),
    followed: new Set(),
  }
  const used = new Set(marked.map(({ xds }) => xds?.listener))
  const indexed = new Map<string, IndexedListener>()
  for (const [at, listener] of listeners.entries())
    if (used.has(listener.name) && listener.protocol.startsWith('http') && listener.managedBy === undefined)
      indexed.set(listener.name, yield* indexListener(listener, `/listeners/${at}`))
  for (const [at, pool] of pools.entries()) {
    if (!isMarked(pool)) continue
    const name = pool.xds?.listener
    const field = `/pools/${at}/xds/listener`
    if (name === undefined) targets.routes.set(pool.name, [translate({ pool: pool.name })])
    else if (indexed.has(name)) followListener(pool, field, indexed.get(name)!, targets)
    else targets.errors.set(field, xdsMessages.badListener({ name }))
    yield
  }
  return targets
}

function* indexListener(listener: Listener, field: string): Steps<IndexedListener> {
  const byHost = new Map<string, number[]>()
  for (const [at, { hosts, match, enabled }] of listener.routes.entries()) {
    if (enabled === false) continue
    for (const host of hosts.length === 0 || match?.hostRegex !== undefined ? ['*'] : hosts) {
      const key = host.toLowerCase().replace(/\.$/, '')
      if (byHost.has(key)) byHost.get(key)!.push(at)
      else byHost.set(key, [at])
    }
    yield
  }
  return { listener, field, byHost, unsupported: unsupportedInListener(listener) }
}

function followListener(
  { name: pool, xds }: Pool,
  poolField: string,
  { listener, field, byHost, unsupported }: IndexedListener,
  targets: Targets,
): void {
  const host = xds?.host ?? pool
  const labels = host.split('.')
  const patterns = [host, ...labels.map((_, at) => ['*', ...labels.slice(at + 1)].join('.'))]
  const positions = new Set(
    patterns.flatMap((key) => byHost.get(key)?.slice(0, maxRoutes + 1) ?? []).sort((a, b) => a - b),
  )
  const errors = new Map(unsupported.map((key) => [`${field}/${key}`, xdsMessages.unsupported({ pool })]))
  const routes: TargetRoute[] = []
  let count = 0
  const add = (owner: Route | Listener, route: TargetRoute, pointer: string): void => {
    for (const { pool: name } of route.pools)
      if (!targets.routes.has(name)) errors.set(pointer, xdsMessages.unmarkedDestination({ pool, name }))
    targets.followed.add(owner)
    routes.push(route)
    count += route.paths.length
  }
  for (const at of positions) {
    const route = listener.routes[at]!
    for (const key of unsupportedInRoute(route))
      errors.set(`${field}/routes/${at}/${key}`, xdsMessages.unsupported({ pool }))
    add(route, translate(route), `${field}/routes/${at}/${route.pools === undefined ? 'pool' : 'pools'}`)
    if (count > maxRoutes || matchesAll(routes.at(-1)!)) break
  }
  if (listener.pool !== undefined && !routes.some(matchesAll))
    add(listener, translate({ pool: listener.pool }), `${field}/pool`)
  if (count === 0) errors.set(poolField, xdsMessages.noRoutes({ name: listener.name, host }))
  if (count > maxRoutes) errors.set(poolField, xdsMessages.tooManyRoutes({ max: maxRoutes }))
  for (const [pointer, message] of errors) targets.errors.set(pointer, message)
  if (errors.size === 0) targets.routes.set(pool, routes)
}

const matchesAll = ({ paths, headers }: TargetRoute): boolean =>
  headers.length === 0 && paths.some((one) => 'prefix' in one && one.prefix === '/')

function translate({ paths: prefixes = [], match, pool, pools = [], timeouts }: Partial<Route>): TargetRoute {
  // Haechi's prefixes match whole segments, and those of xDS any text.
  const paths = [
    ...prefixes
      .map((path) => path.replace(/\/+$/, ''))
      .flatMap((path) => (path === '' ? [{ prefix: '/' }] : [{ prefix: `${path}/` }, { path }])),
    ...(match?.pathsExact ?? []).map((path) => ({ path })),
  ]
  return {
    paths: paths.length === 0 ? [{ prefix: '/' }] : paths,
    ignoresCase: match?.ignoreCase === true,
    headers: match?.headers ?? [],
    pools: pool === undefined ? pools.filter(({ weight }) => weight > 0) : [{ pool, weight: 1 }],
    timeoutMs: timeouts?.request === undefined ? 0 : durationMs(timeouts.request),
  }
}
