/** Merges the routes of all Ingresses into one first-match list with the precedence of the Ingress specification. */
import { kubernetesMessages } from '../../../messages/en/kubernetes.ts'
import type { Message } from '../../../messages/message.ts'
import type { Route } from '../../config/schema/document.ts'
import { canonicalPath } from '../../config/values/path.ts'
import { uniqueName } from './names.ts'

export interface IngressRoutes {
  /** `namespace/name`. */
  readonly key: string
  readonly routes: readonly Route[]
  /** Its routes in the current document. */
  readonly served: readonly Route[]
  /** Whether its 403 routes replace all routes of its namespace for their hosts. */
  readonly blocksHosts: boolean
}

const firstLabel = '^[^.]+'

/** An Ingress wildcard covers exactly one label, whereas `*.` in `hosts` covers any number. */
export const wildcardRegex = (host: string): string => `${firstLabel}${host.slice(1).replaceAll('.', '\\.')}$`

/** The host as the Ingress has it; empty: every host. */
function hostOf({ hosts, match }: Route): string {
  const regex = match?.hostRegex
  return regex === undefined ? (hosts[0] ?? '') : `*${regex.slice(firstLabel.length, -1).replaceAll('\\', '')}`
}

/** In canonical form, so that two spellings of a path conflict. Empty for a default backend. */
const pathOf = ({ paths, match }: Route): string => canonicalPath(paths[0] ?? match?.pathsExact[0] ?? '')

/** Lower comes first: rules before default backends; exact, wildcard, then any host; longer paths; Exact before Prefix. */
function rankOf(route: Route): number[] {
  const [host, path] = [hostOf(route), pathOf(route)]
  return [Number(path === ''), host === '' ? 2 : Number(host.startsWith('*')), -path.length, route.paths.length]
}

const namespaceOf = (key: string): string => key.slice(0, key.indexOf('/'))
const claimOf = (route: Route): string => `${hostOf(route)} ${pathOf(route)} ${route.paths.length}`
/** What a namespace owns: a host, or one path of the rules without a host. */
const scopeOf = (route: Route): string => hostOf(route) || claimOf(route)
const isBlocked = (route: Route): boolean => route.respond?.status === 403
const isCatchAll = (route: Route): boolean => pathOf(route) === '' || route.paths[0] === '/'

interface OwnedRoute {
  readonly route: Route
  readonly namespace: string
}

function byRank(a: OwnedRoute, b: OwnedRoute): number {
  const other = rankOf(b.route)
  return rankOf(a.route).reduce((result, value, at) => result || value - other[at]!, 0)
}

/**
 * A host stays with the namespace that serves it, and a free one goes to the oldest Ingress. Within the namespace, a
 * blocked Ingress wins a path, and then the oldest.
 * @param ingresses oldest first
 * @returns the routes in order, and by key why routes were left out
 */
export function mergeRoutes(ingresses: readonly IngressRoutes[]): {
  readonly routes: Route[]
  readonly conflicts: ReadonlyMap<string, readonly Message[]>
} {
  const owners = ownersOf(ingresses)
  const blockers = new Map<string, string>()
  for (const { key, routes, blocksHosts } of ingresses)
    for (const route of routes.filter(isBlocked))
      if (owners.get(scopeOf(route)) === namespaceOf(key))
        blockers.set(blocksHosts ? `${namespaceOf(key)} ${hostOf(route)}` : claimOf(route), key)
  const pathOwners = new Map<string, string>()
  const admitted: OwnedRoute[] = []
  const conflicts = new Map<string, Message[]>()
  for (const { key, routes } of ingresses) {
    const namespace = namespaceOf(key)
    const lost: Message[] = []
    conflicts.set(key, lost)
    for (const route of routes) {
      const [host, path] = [hostOf(route), pathOf(route)]
      const owner = owners.get(scopeOf(route))!
      const blocker = isBlocked(route)
        ? undefined
        : (blockers.get(`${namespace} ${host}`) ?? blockers.get(claimOf(route)))
      const other = pathOwners.get(claimOf(route)) ?? blocker ?? (owner === namespace ? undefined : `${owner}/*`)
      if (host !== '' && owner !== namespace) lost.push(kubernetesMessages.hostTaken({ host, namespace: owner }))
      else if (other === undefined) {
        pathOwners.set(claimOf(route), key)
        admitted.push({ route, namespace })
      } else if (path !== '') lost.push(kubernetesMessages.pathTaken({ path: `${host}${path}`.slice(0, 300), other }))
      // An Ingress with hosts still has its default backend for those.
      else if (host !== '' || routes.every((one) => hostOf(one) === ''))
        lost.push(kubernetesMessages.defaultBackendTaken({ other }))
    }
  }
  return { routes: isolateHosts(admitted.sort(byRank)), conflicts }
}

/** By scope: the namespace that serves it and still routes it, else that of the oldest Ingress. */
function ownersOf(ingresses: readonly IngressRoutes[]): Map<string, string> {
  const served = new Set(
    ingresses.flatMap(({ key, served }) => served.map((one) => `${namespaceOf(key)} ${scopeOf(one)}`)),
  )
  const owners = new Map<string, string>()
  for (const { key, routes } of ingresses)
    for (const scope of routes.map(scopeOf))
      if (!owners.has(scope) || served.has(`${namespaceOf(key)} ${scope}`)) owners.set(scope, namespaceOf(key))
  return owners
}

/**
 * Keeps the unmatched requests for a host from the wildcard and hostless routes of other namespaces. Where there are
 * such routes, the host's rules are followed by copies of its own namespace's fallbacks, or by 404.
 * @param ranked in order of precedence
 */
function isolateHosts(ranked: readonly OwnedRoute[]): Route[] {
  const byHost = Map.groupBy(ranked, ({ route }) => hostOf(route))
  // By rank of the hosts: exact, wildcard.
  const added: [Route[], Route[]] = [[], []]
  for (const [host, own] of byHost) {
    if (host === '' || own.some(({ route }) => route.paths[0] === '/')) continue
    const { namespace, route: sample } = own[0]!
    const isWildcard = host.startsWith('*')
    const broader = (isWildcard ? [''] : [host.replace(/^[^.]*/, '*'), '']).flatMap((one) => byHost.get(one) ?? [])
    if (broader.every((one) => one.namespace === namespace)) continue
    const fallbacks = [...own.filter(({ route }) => pathOf(route) === ''), ...broader]
      .filter((one) => one.namespace === namespace)
      .sort(byRank)
      .map(({ route }) => route)
    const notFound = { paths: [], respond: { status: 404, body: 'Not Found\n' } } as unknown as Route
    for (const [at, route] of [...fallbacks, notFound].entries()) {
      const match = {
        pathsExact: route.match?.pathsExact ?? [],
        ...(isWildcard ? { hostRegex: wildcardRegex(host) } : {}),
      }
      const name = uniqueName('k8s-fallback', `${host} ${at}`)
      added[isWildcard ? 1 : 0].push({ ...route, name, hosts: sample.hosts, match } as Route)
      if (isCatchAll(route)) break
    }
  }
  const tiers = Map.groupBy(
    ranked.map(({ route }) => route),
    (route) => (pathOf(route) === '' ? 2 : rankOf(route)[1]!),
  )
  const tier = (rank: number): Route[] => tiers.get(rank) ?? []
  return [...tier(0), ...added[0], ...tier(1), ...added[1], ...tier(2)]
}
