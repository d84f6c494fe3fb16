/**
 * The headers in which servers get a verified identity, from an authentication provider or `spiffe.header`. A server
 * cannot tell by which listener a request came, so no route may pass it a client's own copy. Pure.
 */
import type { Steps } from '../../base/slices/steps.ts'
import { poolsOfRoutes } from '../../config/rules/pool-maps.ts'
import type { EffectiveDocument, Route } from '../../config/schema/document.ts'
import { usesOf, type FilterUse } from '../../config/schema/filter-settings.ts'
import { reachedRoutes, routesWithDefault } from '../../config/sites/reach.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { serversOfPool } from '../../config/sites/route-servers.ts'
import { identityHeadersOf, providersOf } from './schema-providers.ts'

/** By the name of a pool. The names are in lower case, with hyphens for `_` and `.`. */
export type TrustedHeaders = Readonly<Record<string, readonly string[]>>

interface Source {
  readonly headers: readonly string[]
  /** A controller's provider holds for its own pools only, so that one namespace cannot affect another. */
  readonly isManaged: boolean
}

/** Members verify these themselves, and the clients of another listener need them to sign in. */
const credentialHeaders = new Set(['authorization', 'cookie'])
const itemsPerStep = 256

const normalNames = (names: readonly string[]): string[] =>
  names.map((name) => name.toLowerCase().replaceAll(/[_.]/g, '-')).filter((name) => !credentialHeaders.has(name))

/** A site that holds on all listeners needs none: those that reach its servers remove its headers anyway. */
function routesOf(
  { listeners }: EffectiveDocument,
  filter: 'auth' | 'spiffe',
  { listener, route, site }: FilterUse<'auth' | 'spiffe'>,
): Route[] {
  if (route !== undefined) return [route]
  if (listener !== undefined) return routesWithDefault(listener).filter((one) => one[filter] === undefined)
  if (site?.listeners === undefined) return []
  return listeners
    .filter(({ name }) => site.listeners!.includes(name))
    .flatMap((one) => namesOf(site).flatMap((host) => reachedRoutes(one, host)))
}

function addAll(sets: Map<string, Set<string>>, key: string, values: Iterable<string>): void {
  const set = sets.get(key) ?? new Set()
  for (const value of values) sets.set(key, set.add(value))
}

export function* trustedHeadersOf(document: EffectiveDocument): Steps<TrustedHeaders> {
  const providers = new Map<string | undefined, Source>(
    providersOf(document).map((entry) => [
      entry.name,
      {
        headers: normalNames(identityHeadersOf(entry).map(({ name }) => name)),
        isManaged: 'managedBy' in entry.provider,
      },
    ]),
  )
  const byPool = new Map<string, Set<string>>()
  const ofManaged = new Map<string, Set<string>>()
  let count = 0
  for (const filter of ['auth', 'spiffe'] as const) {
    for (const use of usesOf(document, filter)) {
      const { provider, header } = use.settings as { provider?: string; header?: string }
      const { headers, isManaged } = providers.get(provider) ?? { headers: normalNames(header ? [header] : []) }
      for (const route of headers.length === 0 ? [] : routesOf(document, filter, use)) {
        for (const pool of poolsOfRoutes([route], route.poolMap === undefined ? {} : document))
          addAll(isManaged === true ? ofManaged : byPool, pool, headers)
        if (++count % itemsPerStep === 0) yield
      }
    }
  }
  if (byPool.size > 0) yield* addPoolsOfSameServers(byPool, document)
  for (const [pool, headers] of ofManaged) addAll(byPool, pool, headers)
  return Object.fromEntries([...byPool].map(([pool, headers]) => [pool, [...headers].toSorted()]))
}

function* addPoolsOfSameServers(byPool: Map<string, Set<string>>, { pools }: EffectiveDocument): Steps {
  const byServer = new Map<string, Set<string>>()
  for (const [at, pool] of pools.entries()) {
    const headers = byPool.get(pool.name)
    if (headers !== undefined) for (const server of serversOfPool(pool)) addAll(byServer, server, headers)
    if (at % itemsPerStep === 0) yield
  }
  for (const [at, pool] of pools.entries()) {
    for (const server of serversOfPool(pool)) if (byServer.has(server)) addAll(byPool, pool.name, byServer.get(server)!)
    if (at % itemsPerStep === 0) yield
  }
}
