/**
 * The Gateway API's part of a plan. Gateways and routes have no last good form: it could use a backend or a Secret
 * whose grant has been revoked. In its place, a route with an invalid rule has a form that only blocks.
 */
import type { Steps } from '../../../../base/slices/steps.ts'
import { gatewayApiMessages } from '../../messages/gateway-en.ts'
import { emptyForm, formOf, type Candidate, type Translation } from '../model/candidate.ts'
import type { Kind } from '../model/names.ts'
import { keyOf, type Metadata } from '../model/objects.ts'
import type { Outcome } from '../model/plan.ts'
import { assembleGateways, routesByListener, type GatewayObjects } from './assemble.ts'
import { classOutcome, controllerName, ownClasses, ownGateways } from './classes.ts'
import { gatewayOutcome } from './gateway-status.ts'
import { checkGateway, type CheckedGateway } from './gateways.ts'
import { grantsOf } from './grants.ts'
import { covers } from './hostnames.ts'
import type { CheckedListener } from './listeners.ts'
import { onlyBlocking, routePrefixOf, type Placement } from './placement.ts'
import { policyContext, policyOutcomes } from './policies.ts'
import { routeOutcome, shadowedRoutes } from './route-status.ts'
import { attachRoutes, type AttachedRoute } from './routes.ts'

export interface GatewayPlan {
  /** Gateways and routes. Their forms are empty, because `assemble` combines them. */
  readonly candidates: readonly Candidate[]
  assemble(included: readonly Candidate[]): Steps<GatewayObjects>
  /**
   * For each route without room to block its invalid rules, refuses the routes within `scope` that share a host with it.
   * @returns the candidates that may have room now
   */
  makeRoomToBlock(scope: 'namespace' | 'cluster'): Steps<Candidate[]>
  /** Call it after admission, which leaves a reason with each candidate that it refuses. */
  outcomes(): Steps<Outcome[]>
}

/** A Gateway comes before the routes that grow with it, so that a route, not the Gateway, is refused at a limit. */
const ranks = { servedGateway: -1, served: 0, growingGateway: 0.5, growing: 1, added: 2 }

function candidateOf(
  kind: Kind,
  { object, owner }: { readonly object: { readonly metadata: Metadata }; readonly owner: string },
  rank: () => number,
): Candidate {
  return { kind, object, owner, rank, wanted: emptyForm, lastGood: undefined, servedSize: 0, reasons: [] }
}

const mustBlock = ({ placements }: AttachedRoute): boolean =>
  [...placements.values()].some(({ blocking }) => blocking.length > 0)

const blockedRoute = (route: AttachedRoute): AttachedRoute => ({
  ...route,
  placements: new Map([...route.placements].map(([listener, placement]) => [listener, onlyBlocking(placement)])),
})

const hostsOf = (entries: Placement['entries'] = []): string[] => [
  ...new Set(entries.flatMap(({ route: { hosts } }) => (hosts.length === 0 ? '' : hosts))),
]

/** Whether `other` could get the requests that `route` must block. */
const isExposedBy = (route: AttachedRoute, other: AttachedRoute): boolean =>
  [...route.placements].some(([listener, { blocking }]) =>
    hostsOf(other.placements.get(listener)?.entries).some((outer) =>
      hostsOf(blocking).some((host) => covers(outer, host)),
    ),
  )

/** Compares what objects want with what they have in the current document. */
function* rankers({
  input: {
    active: { stored: document },
  },
}: Translation): Steps<{ ofGateway(gateway: CheckedGateway): number; ofRoute(route: AttachedRoute): number }> {
  const listeners = Map.groupBy(document.listeners, ({ managedBy }) => managedBy)
  const pools = Map.groupBy(document.pools, ({ managedBy }) => managedBy)
  yield
  const routes = Map.groupBy(
    document.listeners.flatMap((one) => (one.managedBy === undefined ? [] : one.routes)),
    routePrefixOf,
  )
  return {
    ofGateway(gateway) {
      const ports = new Set(
        gateway.listeners.filter(({ isValid }) => isValid).map(({ protocol, spec }) => `${protocol} ${spec.port}`),
      )
      const served = listeners.get(gateway.owner)?.length ?? -1
      return ports.size * gateway.addresses.length > served ? ranks.growingGateway : ranks.servedGateway
    },
    ofRoute({ owner, parents, placements }) {
      const wanted = parents.flatMap(({ gateway, listeners: attached }) =>
        attached
          .filter(({ isValid }) => isValid)
          .flatMap((listener) => gateway.addresses.map(() => placements.get(listener)!)),
      )
      const first = wanted[0]?.entries[0]
      const served = first && routes.get(routePrefixOf(first.route))
      if (served === undefined) return ranks.added
      const hasMoreRoutes = wanted.reduce((sum, { entries }) => sum + entries.length, 0) > served.length
      return hasMoreRoutes || wanted[0]!.pools.length > (pools.get(owner)?.length ?? 0) ? ranks.growing : ranks.served
    },
  }
}

export function* planGateways(translation: Translation): Steps<GatewayPlan> {
  const { input } = translation
  const context = { ...translation, isGranted: grantsOf(input.gatewayApi) }
  const gateways: CheckedGateway[] = []
  for (const object of ownGateways(input)) {
    yield
    gateways.push(checkGateway(object, context))
  }
  const policies = policyContext(context)
  const routes = yield* attachRoutes(gateways, policies, context)
  const candidates = new Map<CheckedGateway | AttachedRoute, Candidate>()
  if (gateways.length > 0) {
    const rank = yield* rankers(translation)
    for (const gateway of gateways)
      candidates.set(
        gateway,
        candidateOf('Gateway', gateway, () => rank.ofGateway(gateway)),
      )
    for (const route of routes) {
      yield
      const lastGood = mustBlock(route) ? emptyForm : undefined
      candidates.set(route, { ...candidateOf(route.kind, route, () => rank.ofRoute(route)), lastGood })
    }
  }
  const noRoom = (one: CheckedGateway | AttachedRoute) => candidates.get(one)!.reasons[0]
  return {
    candidates: [...candidates.values()],
    assemble(included) {
      const set = new Set(included)
      const isIncluded = (one: CheckedGateway | AttachedRoute): boolean => set.has(candidates.get(one)!)
      const forms = routes
        .filter(isIncluded)
        .map((route) => (noRoom(route) === undefined ? route : blockedRoute(route)))
      return assembleGateways(gateways.filter(isIncluded), forms)
    },
    *makeRoomToBlock(scope) {
      const unplaced = routes.filter((route) => formOf(candidates.get(route)!) === undefined && mustBlock(route))
      for (const route of unplaced) {
        yield
        candidates.get(route)!.lastGood = emptyForm
        const reason = gatewayApiMessages.routeClosed({ kind: route.kind, name: keyOf(route.object) })
        for (const other of routes) {
          if (scope === 'namespace' && other.object.metadata.namespace !== route.object.metadata.namespace) continue
          if (noRoom(other) === undefined && isExposedBy(route, other)) candidates.get(other)!.reasons.push(reason)
        }
      }
      return unplaced.map((route) => candidates.get(route)!)
    },
    *outcomes() {
      const admitted = routes.filter((route) => noRoom(route) === undefined)
      const routesOf = routesByListener(admitted)
      const attached = (listener: CheckedListener): number =>
        routesOf(listener).filter(({ placements }) => placements.get(listener)!.refused === undefined).length
      const outcomes = ownClasses(input).map(classOutcome)
      for (const gateway of gateways) {
        yield
        outcomes.push(gatewayOutcome(gateway, noRoom(gateway), attached))
      }
      const status = {
        controllerName: controllerName(input.settings),
        addressesOf: (gateway: CheckedGateway) =>
          (gateway.refusal ?? noRoom(gateway)) === undefined ? gateway.addresses : [],
        shadowed: shadowedRoutes(admitted),
      }
      for (const route of routes) {
        yield
        outcomes.push(routeOutcome(route, noRoom(route), status))
      }
      return [...outcomes, ...(yield* policyOutcomes(routes, policies, status.controllerName))]
    },
  }
}
