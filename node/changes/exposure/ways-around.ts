/** Finds the requests that reach guarded content without its guards. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import { unknownHost } from '../../config/sites/derived-guards.ts'
import { coveredHosts, isUnconditional, listsAny } from '../../config/sites/route-hosts.ts'
import { isOfRule, restricts } from './guards.ts'
import {
  isRelevant,
  keepsClientsOut,
  lossesBySpelling,
  lossesOf,
  reachesServers,
  sharesServers,
  type GuardLoss,
} from './losses.ts'
import type { Model } from './model.ts'
import { lossesByMounts, type MountLoss } from './mounts.ts'
import { unnamed } from './probes.ts'
import { namesOfSite, samplesFor } from './samples.ts'
import { viewKey, type Trace, type View } from './view.ts'
import type { Route } from '../../config/schema/document.ts'
import { mayReroute } from '../../config/schema/rule-parts.ts'
import { isGuard, refusesByRule } from '../../config/values/guards.ts'
import { setsPath } from '../../config/sites/rule-effects.ts'

/** How many other names of each server a name is compared with. */
export const maxNeighbors = 64

/** A rule that refuses all but some paths says nothing about the paths that those are rewritten to. */
function refusesOtherPaths({ view, probe, client, guards }: Trace): boolean {
  const guard = guards.find(isOfRule)
  if (guard === undefined) return false
  const other = view.trace({ ...probe, path: `/${unnamed}` }, client).guards.find(isOfRule)
  return other?.setting === guard.setting && other.key === guard.key
}

/** The sample name for the pattern `.*` of a default server belongs to no site. */
const standsForAnyHost = ({ routes, host }: View): boolean =>
  routes.every((route) => !listsAny(route, [host]) && coveredHosts(route, [unknownHost]).length > 0)

export class WaysAround {
  /** The views for which a limit was reached. */
  readonly incomplete = new Set<View>()
  readonly #model: Model
  readonly #neighbors = new Map<string, View[]>()
  readonly #mountLosses = new Map<string, MountLoss[]>()
  readonly #publicTraces = new WeakMap<View, Trace[]>()

  /** @param model the document whose guards count */
  constructor(model: Model) {
    this.#model = model
  }

  /** The ways through a view of the model itself. */
  *existing(view: View): Steps<GuardLoss[]> {
    return [...(yield* this.#bySpelling(view)), ...(yield* this.added(view, undefined))]
  }

  /** The ways through `view` that `former` did not have. */
  *added(view: View, former: View | undefined, focus?: readonly Route[]): Steps<GuardLoss[]> {
    if (view.servers.size === 0) return []
    const neighbors = yield* this.#neighborsOf(view)
    // A name keeps its guards on a further listener, even with other servers.
    const isNewHome = view.model !== this.#model && view.isListed && former?.isListed !== true
    const names = namesOfSite(view)
    const homes = names
      .flatMap((host) => this.#model.homesOf(host).map((one) => this.#model.view(one, host)))
      .filter((one) => one.host === view.host || (one.isListed && !one.servers.isDisjointFrom(view.servers)))
    const others = neighbors.filter(
      (one) => !homes.some(({ listener, host }) => one.listener === listener && one.host === host),
    )
    const losses: GuardLoss[] = []
    for (const other of [...homes, ...others]) {
      if (!other.hasGuards || !(view.host === unknownHost || [...names, ...view.hostsByRules].includes(other.host)))
        continue
      const needsServers = !(isNewHome && other.isListed && other.host === view.host)
      for (const loss of yield* this.#around(other, view, former, focus))
        if (!needsServers || sharesServers(loss.guarded, loss.open)) losses.push(loss)
    }
    if (former?.isListed && !view.isListed) losses.push(...(yield* this.#pastDefaultRules(view, former)))
    if (view.host === unknownHost && neighbors.length >= maxNeighbors && neighbors.some((one) => one.hasGuards))
      this.incomplete.add(view)
    losses.push(...(yield* this.#byMounts(view, neighbors, former)))
    // A change is accepted as a whole, so one loss, such as a refused method, must not hide another.
    if (losses.length > 0 && view.model === this.#model) return losses
    return [
      ...losses,
      ...(yield* this.#toRestrictedServers(view, former, neighbors)),
      ...(yield* this.#toGuardedPools(view, former, neighbors)),
      ...(former === undefined ? [] : yield* this.#byCommonRoute(view, former, others)),
    ]
  }

  /** A name that its site gives up goes where unknown hosts go. The listener's rules may still exempt it from refusals. */
  *#pastDefaultRules(view: View, former: View): Steps<GuardLoss[]> {
    if (!refusesByRule(view.listener)) return []
    const losses = yield* this.#around(view.model.view(view.listener, unknownHost), view, former)
    return losses.filter(({ guard }) => isOfRule(guard))
  }

  /** Only the ways through mounts. */
  *byMounts(view: View): Steps<MountLoss[]> {
    return yield* this.#byMounts(view, yield* this.#neighborsOf(view), undefined)
  }

  /** The ways around the guards of `view` that other names have because of a mount. */
  *throughMountsOf(view: View): Steps<MountLoss[]> {
    const losses: MountLoss[] = []
    for (const other of yield* this.#neighborsOf(view)) {
      const key = viewKey(other)
      if (other.host === view.host) continue
      if (!this.#mountLosses.has(key)) this.#mountLosses.set(key, yield* this.byMounts(other))
      if (this.incomplete.has(other)) this.incomplete.add(view)
      losses.push(...this.#mountLosses.get(key)!.filter(({ guarded }) => viewKey(guarded.view) === viewKey(view)))
    }
    return losses
  }

  /** The ways around the guards of `view` through a route for unknown hosts that has a weaker guard of the same kind. */
  *throughWeakerTwinsOf(view: View): Steps<GuardLoss[]> {
    const other = this.#model.view(view.listener, unknownHost)
    if (other === view || !other.routes.some(isGuard) || other.servers.isDisjointFrom(view.servers)) return []
    const isWeaker = ({ guard, open }: GuardLoss): boolean =>
      open.guards.some(({ kind, isDerived }) => kind === guard.kind && !isDerived)
    return (yield* this.#around(view, other, undefined)).filter(
      (loss) => sharesServers(loss.guarded, loss.open) && isWeaker(loss),
    )
  }

  *#byMounts(view: View, neighbors: readonly View[], former: View | undefined): Steps<MountLoss[]> {
    const { losses, isComplete } = yield* lossesByMounts(view, neighbors, former)
    if (!isComplete) this.incomplete.add(view)
    return losses
  }

  /** A route for all hosts leads a name to further servers. They do not know it, and may serve any of their sites. */
  *#byCommonRoute(view: View, former: View, others: readonly View[]): Steps<GuardLoss[]> {
    const isCommon = (route: Route | undefined): boolean => route?.hosts.length === 0
    const common = view.routes.filter(isCommon).flatMap((route) => view.model.servers.of(route, view.host))
    const gained = new Set(common).difference(former.servers)
    const isNewWay = (loss: GuardLoss): boolean =>
      keepsClientsOut(loss) &&
      isCommon(loss.open.route) &&
      !isCommon(loss.guarded.route) &&
      sharesServers(loss.guarded, loss.open)
    const losses: GuardLoss[] = []
    for (const other of others)
      if (other.hasGuards && !other.servers.isDisjointFrom(gained))
        for (const loss of yield* this.#around(other, view, former)) if (isNewWay(loss)) losses.push(loss)
    return losses
  }

  /** A change that leads a further name to a pool, without guards that each earlier name of that pool has. */
  *#toGuardedPools(view: View, former: View | undefined, neighbors: readonly View[]): Steps<GuardLoss[]> {
    if (view.model === this.#model || view.host === unknownHost) return []
    const wasOpen = ({ guard, guarded, open }: GuardLoss): boolean => {
      const old = former?.trace(open.probe, open.client)
      return old !== undefined && sharesServers(old, open) && lossesOf(guarded, old).some((one) => one.guard === guard)
    }
    const losses: GuardLoss[] = []
    for (const pool of [...view.servers].filter((server) => server.startsWith('pool '))) {
      const reaching = neighbors.filter(({ host, servers }) => host !== unknownHost && servers.has(pool))
      if (reaching.length >= maxNeighbors || reaching.some(({ host }) => host === view.host)) continue
      // Other sites of the same servers may reach the pool as a listener's default. It is not theirs.
      const listed = reaching.filter((one) => one.isListed && !standsForAnyHost(one))
      const users = listed.length > 0 ? listed : reaching
      const isNewWay = (loss: GuardLoss): boolean =>
        keepsClientsOut(loss) && loss.open.servers.has(pool) && loss.guarded.servers.has(pool) && !wasOpen(loss)
      let found: GuardLoss[] = []
      for (const views of Map.groupBy(users, ({ host }) => host).values()) {
        found = []
        for (const other of views)
          if (other.hasGuards && found.length === 0)
            found = (yield* this.#around(other, view, undefined)).filter(isNewWay)
        if (found.length === 0) break
      }
      losses.push(...found)
    }
    return losses
  }

  *#neighborsOf({ servers, listener }: View): Steps<View[]> {
    const key = [...servers].join()
    if (!this.#neighbors.has(key)) {
      if (this.#neighbors.size === maxNeighbors) this.#neighbors.clear()
      this.#neighbors.set(key, yield* this.#model.viewsReaching(servers, maxNeighbors))
    }
    return this.#neighbors
      .get(key)!
      .filter((one) => (one.listener.protocol === 'udp') === (listener.protocol === 'udp'))
  }

  *#around(other: View, view: View, former: View | undefined, focus?: readonly Route[]): Steps<GuardLoss[]> {
    const isItself =
      other.host === view.host && other.listener === (former ?? view).listener && other.model === (former ?? view).model
    if (isItself && !view.rules.some(setsPath) && view.routes.every(({ rewrite }) => rewrite === undefined)) return []
    const { requests, isComplete } = yield* samplesFor([other, view, former ?? view], focus)
    if (!isComplete) this.incomplete.add(view)
    const losses: GuardLoss[] = []
    for (const [probe, client] of requests) {
      yield
      const open = view.trace(probe, client)
      if (!reachesServers(open)) continue
      const old = former?.trace(probe, client)
      for (const path of new Set([probe.path, open.target])) {
        if (isItself && path === probe.path) continue
        const guarded = other.trace({ ...probe, path }, client)
        if (guarded.action === 'respond' || (guarded.action === 'forward' && guarded.target !== open.target)) continue
        if (path !== probe.path && refusesOtherPaths(guarded) && !refusesOtherPaths(other.trace(probe, client)))
          continue
        // A request that led there before has lost a guard, if anything, which is another effect.
        if (old?.action === 'forward' && old.target === open.target && sharesServers(old, guarded)) continue
        if (old?.action === 'refuse' && old.view.isListed === view.isListed && sharesServers(old, guarded)) continue
        losses.push(...lossesOf(guarded, open).filter(isRelevant))
      }
    }
    return losses
  }

  *#bySpelling(view: View): Steps<GuardLoss[]> {
    if (!view.hasGuards || (view.rules.length === 0 && view.routes.every(isUnconditional))) return []
    const losses: GuardLoss[] = []
    for (const [probe, client] of (yield* samplesFor([view])).requests) {
      if (probe.spellingOf === undefined) continue
      const [guarded, open] = [view.trace({ method: 'GET', path: probe.spellingOf }, client), view.trace(probe, client)]
      // Haechi's own file server tells letter cases apart.
      if (open.pools.length > 0 && sharesServers(guarded, open))
        losses.push(...lossesBySpelling(guarded, open).filter(isRelevant))
      yield
    }
    return losses
  }

  /** Another name may be another application, so it counts only if all sites of the servers are restricted as a whole. */
  *#toRestrictedServers(view: View, former: View | undefined, neighbors: readonly View[]): Steps<GuardLoss[]> {
    const others = neighbors.filter(({ host }) => view.model !== this.#model || host !== view.host)
    if (!others.some(({ hasGuards }) => hasGuards)) return []
    if (!(yield* this.#mayReachRestricted(view, others))) return []
    const isOpen = (trace: Trace): boolean => reachesServers(trace) && !trace.guards.some(restricts)
    const known = former === undefined ? [] : yield* this.#publicTracesOf(former)
    const seen = new Set(
      known.filter((one) => former!.isListed === view.isListed || isOpen(one)).flatMap(({ servers }) => [...servers]),
    )
    const losses: GuardLoss[] = []
    // A restricted name may except a path, as a site does before it is renamed. Its other guards below that path count.
    const excepting = new Set<View>()
    for (const open of (yield* this.#publicTracesOf(view)).filter(isOpen)) {
      const old = former && former.trace(open.probe, open.client)
      for (const server of open.servers) {
        const isNewPath =
          old !== undefined && !old.servers.has(server) && !known.some((one) => isOpen(one) && one.servers.has(server))
        if (seen.has(server) && !isNewPath) continue
        const guarded = yield* this.#restrictionOf(server, others)
        const isAlike = (one: Trace): boolean => isOpen(one) && one.target === open.target && one.servers.has(server)
        const twin = guarded && others.find((one) => one.isListed && isAlike(one.trace(open.probe, open.client)))
        if (twin !== undefined) excepting.add(twin)
        else seen.add(server)
        if (guarded && !twin) losses.push({ guard: guarded.guards.find(restricts)!, guarded, open })
      }
    }
    for (const twin of excepting)
      for (const loss of yield* this.#around(twin, view, former))
        if (keepsClientsOut(loss) && sharesServers(loss.guarded, loss.open)) losses.push(loss)
    return losses
  }

  /** Most shared servers are open under their first name, so that the many other names need no trace. */
  *#mayReachRestricted(view: View, others: readonly View[]): Steps<boolean> {
    // A request that is routed again can reach servers that the view does not list.
    if (view.rules.length > 0 || view.routes.some(mayReroute)) return true
    for (const server of view.servers) if ((yield* this.#restrictionOf(server, others)) !== undefined) return true
    return false
  }

  /** The shortest request that leads to a server. Undefined: it is open to the public under some name. */
  *#restrictionOf(server: string, views: readonly View[]): Steps<Trace | undefined> {
    const byHost = Map.groupBy(
      views.filter(({ servers }) => servers.has(server)),
      ({ host }) => host,
    )
    if (byHost.size > 1) byHost.delete(unknownHost)
    let first: Trace | undefined
    for (const group of byHost.values()) {
      let found: Trace | undefined
      for (const view of group.filter(({ hasGuards }) => hasGuards)) {
        const root = (yield* this.#publicTracesOf(view)).find(({ servers }) => servers.has(server))
        if (root?.guards.some(restricts) && (root.action === 'forward' || view.isListed)) found ??= root
      }
      if (found === undefined) return undefined
      first ??= found
    }
    return first
  }

  *#publicTracesOf(view: View): Steps<Trace[]> {
    if (this.#publicTraces.has(view)) return this.#publicTraces.get(view)!
    const { requests } = yield* samplesFor([view])
    const traces: Trace[] = []
    for (const [probe, client] of requests)
      if (client === requests[0]![1]) yield void traces.push(view.trace(probe, client))
    this.#publicTraces.set(view, traces)
    return traces
  }
}
