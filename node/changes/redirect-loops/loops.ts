/** The redirect loops of a revision, as problems. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import { storedPointer } from '../../config/expansion/origins.ts'
import { fieldProblem } from '../../config/problem-text.ts'
import type { Revision } from '../../config/revision/revision.ts'
import { ProblemList } from '../../config/schema/complete.ts'
import type { Problem } from '../../config/schema/document.ts'
import { isHttp } from '../../config/sites/reach.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import { incremental } from '../../config/values/per-part.ts'
import { unnamed } from '../exposure/probes.ts'
import { changedHosts, type Routing } from './changed-hosts.ts'
import { Follower, type Chain, type Hop } from './follow.ts'
import { methodOf, startsByHost, targetsOf, type Start } from './starts.ts'

interface Loop {
  /** Where it begins. It stays the same when objects are renamed, or the site gets HTTPS. */
  readonly key: string
  readonly listener: string
  readonly route: string | undefined
  /** An index into the rules of the route, or else of the listener. */
  readonly rule: number | undefined
  /** Its first URLs. They have no query, which may hold a credential from a condition. */
  readonly urls: readonly string[]
}

interface HostResult {
  readonly loops: readonly Loop[]
  /** The names and wildcards whose routes have decided the result. */
  readonly visited: readonly string[]
}

interface Search {
  readonly routing: Routing
  readonly byHost: ReadonlyMap<string, HostResult>
}

const maxShownUrls = 4

/** Where the latest finished search is kept. The next one reuses it for the hosts that have not changed. */
const latest = incremental<void, { search?: Search }>((_, previous) => previous?.result ?? {})

/** A redirect to the same URL with HTTPS is never the mistake, and a site does not write it. */
const isUpgrade = ({ url, location }: Hop): boolean =>
  url.protocol === 'http:' &&
  location.protocol === 'https:' &&
  url.hostname === location.hostname &&
  url.pathname === location.pathname

function loopOf({ hops, loop }: Chain): Loop | undefined {
  if (loop === undefined) return undefined
  const cycle = hops.slice(hops.indexOf(loop))
  const { listener, route, rule, url } = cycle.find((hop) => !isUpgrade(hop)) ?? loop
  const urls = [...hops.map((hop) => hop.url), hops.at(-1)!.location].slice(0, maxShownUrls)
  return {
    key: url.hostname + url.pathname,
    listener: listener.name,
    route: route?.name,
    rule: rule && (route ?? listener).rules!.indexOf(rule),
    urls: urls.map(({ origin, pathname }) => (origin + pathname).replaceAll(unnamed, '*')),
  }
}

/** One loop is enough for each redirect. */
function* searchFrom(host: string, starts: readonly Start[], follower: Follower): Steps<HostResult> {
  const loops: Loop[] = []
  const names = new Set([host])
  for (const start of starts)
    for (const target of targetsOf(start)) {
      const { listener } = start
      const url = URL.parse(`${listener.protocol}://${host}:${listener.port}${target}`)
      if (url === null) continue
      const chain = yield* follower.follow({ listener, url, method: methodOf(start) })
      for (const { location } of chain.hops) names.add(location.hostname)
      yield
      const loop = loopOf(chain)
      if (loop === undefined) continue
      loops.push(loop)
      break
    }
  return { loops, visited: [...names].flatMap(routeHostsCovering) }
}

function* findLoops({ effective }: Revision): Steps<readonly Loop[]> {
  // Users cannot edit the objects of a controller.
  const listeners = effective.listeners.filter((listener) => isHttp(listener) && listener.managedBy === undefined)
  const starts = startsByHost(listeners)
  if (starts.size === 0) return []
  yield
  const { vips, maps, sites } = effective
  const routing = { vips, listeners, ...(maps && { maps }), ...(sites && { sites }) }
  const previous = latest().search
  const changed = previous && changedHosts(previous.routing, routing)
  const follower = new Follower(effective, listeners)
  const byHost = new Map<string, HostResult>()
  for (const [host, ofHost] of starts) {
    const known = changed && previous!.byHost.get(host)
    const holds = known?.visited.every((name) => !changed!.has(name)) === true
    byHost.set(host, holds ? known : yield* searchFrom(host, ofHost, follower))
  }
  latest().search = { routing, byHost }
  return [...byHost.values()].flatMap(({ loops }) => loops)
}

/** Run it first where `redirectLoops` must not block the thread. */
export const loopSteps = (revision: Revision): Steps<readonly Loop[]> => revision.indexInSteps(findLoops)

function problemOf({ expansion }: Revision, loop: Loop): Problem {
  const { listeners } = expansion.document
  const index = listeners.findIndex(({ name }) => name === loop.listener)
  const route = listeners[index]!.routes.findIndex(({ name }) => name === loop.route)
  const owner = `/listeners/${index}${route < 0 ? '' : `/routes/${route}`}`
  const field = storedPointer(expansion, `${owner}${loop.rule === undefined ? '' : `/rules/${loop.rule}`}/redirect`)
  const urls = loop.urls.join(' → ')
  const isOfSite = /^\/sites\/\d+(\/paths\/\d+)?\/redirect$/.test(field)
  return fieldProblem(field, (isOfSite ? rulesMessages.siteRedirectLoop : rulesMessages.redirectLoop)({ urls }))
}

/**
 * One problem for each redirect that causes a loop.
 * @param applied the active revision; a loop that it has already does not block other changes
 */
export function redirectLoops(revision: Revision, applied?: Revision): Problem[] {
  const loops = atOnce(loopSteps(revision))
  const stored = new Set(applied && loops.length > 0 ? atOnce(loopSteps(applied)).map(({ key }) => key) : [])
  const problems = loops
    .filter(({ key }) => !stored.has(key))
    .slice(0, ProblemList.limit)
    .map((loop) => problemOf(revision, loop))
  return [...Map.groupBy(problems, ({ field }) => field).values()].map(([first]) => first!)
}
