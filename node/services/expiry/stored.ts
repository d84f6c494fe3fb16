/** The register's entries for the certificate store and the API tokens. */
import { parseJson } from '../../base/json/parse.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { certificateNamesOf, issuedKeyPairsOf } from '../../config/schema/certificate-names.ts'
import type { AnyDocument, ConfigurationDocument } from '../../config/schema/document.ts'
import type { Deadline, Dependency, Scope } from '../../observe/dependencies/dependency.ts'
import { scopeOfProvider } from '../../observe/dependencies/filter-scope.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { StoredApiToken, StoredCertificate } from '../../state/types.ts'
import { deadlinesOf } from '../../traffic/certificates/deadlines.ts'
import { describe } from '../../traffic/certificates/describe.ts'
import type { Revision } from '../../config/revision/revision.ts'

const dayMs = 86_400_000
/** A token is in use for this long after its last request. A hook that renews certificates runs every few months. */
const tokenUseMs = 100 * dayMs
/** After its expiry, a token warns for this long, or for its lifetime. */
const tokenExpiredMs = 7 * dayMs

export type Store = Pick<ClusterState, 'certificates' | 'active' | 'provider'>
/** What the service that renews an entry knows of its deadline. */
export type Renewal = (kind: Dependency['kind'], name: string) => Partial<Deadline> | undefined

/**
 * What depends on the settings at these JSON pointers.
 * @param document the form that they point into
 */
export function scopeOfFields(revision: Revision, document: AnyDocument, fields: readonly string[]): Scope {
  const [sites, listeners, pools] = [new Set<string>(), new Set<string>(), new Set<string>()]
  for (const field of fields) {
    const [, section, index, part, position] = field.split('/')
    const at = Number(index)
    if (section === 'pools') pools.add(document.pools[at]!.name)
    if (section === 'sites') for (const host of document.sites![at]!.hosts) sites.add(host.toLowerCase())
    if (section === 'authProviders') {
      const providers = document.authProviders![index as keyof NonNullable<ConfigurationDocument['authProviders']>]
      const scope = scopeOfProvider(revision.expanded, providers![Number(part)]!.name)
      for (const site of scope.sites ?? []) sites.add(site.toLowerCase())
      for (const listener of scope.listeners ?? []) listeners.add(listener)
    }
    if (section !== 'listeners') continue
    const { name, routes } = document.listeners[at]!
    const hosts = part === 'routes' ? routes[Number(position)]!.hosts : []
    if (hosts.length === 0) listeners.add(name)
    for (const host of hosts) sites.add(host.toLowerCase())
  }
  return { sites: [...sites], listeners: [...listeners], pools: [...pools] }
}

/** A server certificate affects its own names, not all sites of its listeners. */
function scopeOf(stored: StoredCertificate, fields: readonly string[], revision: Revision): Scope {
  const others = fields.filter((field) => !/^\/listeners\/\d+\/tls\/certificates\//.test(field))
  const scope = scopeOfFields(revision, revision.expanded, others)
  const names = others.length === fields.length ? [] : (describe(stored).certificates[0]?.names ?? [])
  return { ...scope, sites: [...names.map((name) => name.toLowerCase()), ...(scope.sites ?? [])] }
}

export function* storeEntries(store: Store, renewalOf: Renewal, nowEpochMs: number): Steps<Dependency[]> {
  const { certificates, provider } = store
  const document = store.active.expanded
  const uses = Map.groupBy(certificateNamesOf(document), ({ name }) => name)
  yield
  const usedOtherwise = new Set(issuedKeyPairsOf(document).map(({ text }) => text))
  const { authority } = (parseJson(provider?.settings ?? '{}') ?? {}) as { authority?: string }
  if (authority !== undefined) usedOtherwise.add(authority)
  const entries: Dependency[] = []
  for (const stored of certificates) {
    const { name } = stored
    const fields = uses.get(name)?.map(({ field }) => field) ?? []
    const affects = (): Scope => scopeOf(stored, fields, store.active)
    for (const { kind, deadline } of deadlinesOf(stored, nowEpochMs)) {
      const silence = fields.length > 0 || usedOtherwise.has(name) ? deadline.silence : 'unused'
      entries.push({ kind, name, affects, deadline: { ...deadline, ...renewalOf(kind, name), silence } })
    }
    yield
  }
  return entries
}

export function tokenEntries(tokens: readonly StoredApiToken[], nowEpochMs: number): Dependency[] {
  return tokens.flatMap(
    ({ owner, name, pool, createdEpochMs, usedEpochMs, expiresEpochMs: endEpochMs }): Dependency[] => {
      if (endEpochMs === 0) return []
      const isOver = nowEpochMs - endEpochMs > Math.min(tokenExpiredMs, endEpochMs - createdEpochMs)
      const silence = usedEpochMs > 0 && nowEpochMs - usedEpochMs < tokenUseMs && !isOver ? undefined : 'unused'
      // Even the shortest token gives a day's notice, which is a third of this lifetime.
      const startEpochMs = Math.min(createdEpochMs, endEpochMs - 3 * dayMs)
      const affects = (): Scope => ({ pools: pool === undefined ? [] : [pool] })
      return [{ kind: 'api-token', name: `${owner}/${name}`, affects, deadline: { startEpochMs, endEpochMs, silence } }]
    },
  )
}
