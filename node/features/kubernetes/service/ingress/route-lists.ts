/** Builds the routes of ports 80 and 443 from the forms of all Ingresses. Pure. */
import type { Message } from '../../../../../messages/message.ts'
import { poolsOfRoute } from '../../../../config/rules/route.ts'
import { idleFieldsOf } from '../../../../config/rules/route-fields.ts'
import { without } from '../../../../config/values/fields.ts'
import type { Pool, Route } from '../../../../config/schema/document.ts'
import type { Steps } from '../../../../base/slices/steps.ts'
import { usedProviders, withClientCertificates } from '../guards/hosts.ts'
import { withoutForgedIdentity } from '../guards/identity.ts'
import { formOf, type Candidate } from '../model/candidate.ts'
import { keyOf } from '../model/objects.ts'
import type { PlanInput } from '../model/plan.ts'
import { attachCanaries } from './canaries.ts'
import type { Serves } from './ownership.ts'
import { decidePassthrough } from './passthrough.ts'
import { variantSuffixOf } from './roles.ts'
import { isolateHosts, mergeRoutes, type MergedRoutes } from './routes.ts'
import { overHttp } from '../model/challenges.ts'
import { sharingOf } from './sharing.ts'
import { solverRoutes } from './solvers.ts'

interface RouteLists extends Pick<MergedRoutes, 'conflicts' | 'owners' | 'owning'> {
  /** In order of precedence, with all redirects to HTTPS. */
  readonly routes: readonly Route[]
  /** They precede `routes` on port 80. */
  readonly solvers: readonly Route[]
  /** See `PassthroughDecision`. */
  readonly passed: readonly Route[]
  /** Those that the routes use. */
  readonly pools: readonly Pool[]
  readonly providers: ReturnType<typeof usedProviders>
}

/** @param ingresses oldest first */
export function* routeLists(
  ingresses: readonly Candidate[],
  { serves, settings }: PlanInput & { readonly serves: Serves },
  family: 4 | 6,
): Steps<RouteLists> {
  const { mains = [], canaries = [] } = Object.groupBy(ingresses, (one) =>
    formOf(one)!.canary === undefined ? 'mains' : 'canaries',
  )
  const { admitted, owned, conflicts, owners, owning } = yield* mergeRoutes(
    mains.map((candidate) => {
      const { routes, closedHosts } = formOf(candidate)!
      return { candidate, key: keyOf(candidate.object), routes, closedHosts }
    }),
    serves,
    sharingOf(settings),
  )
  yield
  const report = (key: string, reason: Message): void =>
    void conflicts.set(key, [...(conflicts.get(key) ?? []), reason])
  const canaryPools = yield* attachCanaries(canaries, admitted, report)
  const { passed, blocked } = decidePassthrough(admitted, owned, settings, family, report)
  const routes = withClientCertificates(yield* isolateHosts(admitted), owned).map(
    // Until here, a guard that a redirect does not use has kept its path from weaker rules.
    (route) => blocked.get(route.name) ?? (route.redirect ? without(route, ...idleFieldsOf(route)) : route),
  )
  yield
  const providers = usedProviders(
    routes,
    mains.map((one) => formOf(one)!),
  )
  const used = new Set([...routes.flatMap(poolsOfRoute), ...providers.forward.map(({ pool }) => pool)])
  const pools = [...mains.flatMap((one) => formOf(one)!.pools), ...canaryPools].filter(({ name }) => used.has(name))
  const solvers = solverRoutes(admitted)
  return {
    routes: withoutForgedIdentity({ routes, pools, forward: providers.forward }),
    solvers,
    passed,
    pools,
    providers,
    conflicts,
    owners,
    owning,
  }
}

const redirectsToHttps = (route: Route): boolean => ['vs', 'vf'].includes(variantSuffixOf(route))

export function httpRoutes(
  routes: readonly Route[],
  hasHttps: boolean,
  { policy }: PlanInput['settings'],
): readonly Route[] {
  const active = hasHttps ? routes : routes.filter((route) => variantSuffixOf(route) !== 'vs')
  if (policy?.clientAddress === undefined) return active
  // Behind a proxy that terminates TLS, these would loop. A last good form may have the condition already.
  return active.map((route) => {
    if (!redirectsToHttps(route)) return route
    const others = route.match?.values?.filter(({ value }) => value !== overHttp.value) ?? []
    return { ...route, match: { ...route.match, values: [...others, overHttp] } } as Route
  })
}

export function httpsRoutes(routes: readonly Route[], passed: readonly Route[]): readonly Route[] {
  const names = new Set(passed.map(({ name }) => name))
  const terminated = routes.filter((route) => !names.has(route.name) && !redirectsToHttps(route))
  return [...passed.map((route) => ({ ...route, passthrough: true })), ...terminated]
}
