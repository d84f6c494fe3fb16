/** Edits of a pool's `discover` sources and of the connections that they use. Pure. */
import type { AnyDocument, Pool } from '../../../../node/api/contract/types.ts'
import type { ConnectionType, Discovery, DiscoveryType, Source } from '../../features/feature.ts'
import { sameValue } from './difference.ts'
import { withDefaults } from './metadata.ts'
import { freeName, withOptional } from './operations.ts'

/** `registry`: undefined for a source of self-registered members. */
export function newSource(registry: DiscoveryType | undefined, pool: Pool, discovery: Discovery | undefined): Source {
  const name = freeName(registry?.newSource.name ?? 'registered', [...pool.members, ...(pool.discover ?? [])])
  const type = registry?.type ?? 'registration'
  const source: Source = withDefaults('/pools/[]/discover/[]', { ...registry?.newSource, name, type })
  if (type === 'registration') return source
  return withOptional({ ...source, service: pool.name }, 'connection', discovery?.[type][0]?.name)
}

export const withSources = (pool: Pool, sources: readonly Source[]): Pool =>
  withOptional(pool, 'discover', sources.length === 0 ? undefined : [...sources])

/** Overrides name their members with the source's name as a prefix. */
export function withSourceName(source: Source, name: string): Source {
  const overrides = source.overrides?.map((one) => ({ ...one, name: name + one.name.slice(one.name.lastIndexOf('@')) }))
  return withOptional({ ...source, name }, 'overrides', overrides)
}

/** The section is left out while it has only defaults. */
export function withDiscovery(document: AnyDocument, change: Partial<Discovery>): AnyDocument {
  const defaults: Discovery = withDefaults('/discovery')
  const next = { ...(document.discovery ?? defaults), ...change }
  const isDefault = sameValue(next, defaults)
  return withOptional(document, 'discovery', isDefault ? undefined : next)
}

export const poolsUsing = ({ pools }: AnyDocument, type: ConnectionType, connection: string): string[] =>
  pools
    .filter(({ discover }) => discover?.some((source) => source.type === type && source.connection === connection))
    .map(({ name }) => name)
