/** The fields in which features name pools and listeners. */
import type { AnyDocument, ExpandedDocument } from '../../../../node/api/contract/types.ts'
import type { Reference } from '../../features/feature.ts'
import { features } from '../../features/installed.ts'

type List = 'pools' | 'listeners'

export const featureReferences = (document: AnyDocument, list: List): Reference[] =>
  features.flatMap(({ references }) => references?.[list]?.(document) ?? [])

/** The objects of features that use the pool. */
export const featureUsersOfPool = (document: ExpandedDocument, pool: string) =>
  featureReferences(document, 'pools').flatMap(({ name, pointer, user }) =>
    name === pool && user !== undefined ? { ...user, pointer } : [],
  )

function withValueAt(parent: unknown, [key, ...rest]: readonly string[], value: string): unknown {
  if (key === undefined) return value
  const child = withValueAt((parent as Record<string, unknown>)[key], rest, value)
  return Array.isArray(parent) ? parent.with(Number(key), child) : { ...(parent as object), [key]: child }
}

export const renameInFeatures = (document: AnyDocument, list: List, name: string, next: string) =>
  featureReferences(document, list)
    .filter((reference) => reference.name === name)
    .reduce(
      (old, { pointer, rename }) =>
        rename?.(old, next) ?? (withValueAt(old, pointer.split('/').slice(1), next) as typeof old),
      document,
    )
