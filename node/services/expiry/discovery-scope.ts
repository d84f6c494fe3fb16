/** Only the leader runs discovery, and it reports no scope while that works. The document has it on every node. Pure. */
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { Entry } from '../../observe/dependencies/entry.ts'

export function withDiscoveryScope(entry: Entry, { pools }: ExpandedDocument): Entry {
  const { kind, name, affects } = entry
  if (affects !== undefined || (kind !== 'consul' && kind !== 'kubernetes')) return entry
  const users = () =>
    pools.filter(({ discover }) => discover?.some(({ type, connection }) => type === kind && connection === name))
  return { ...entry, affects: () => ({ pools: users().map((pool) => pool.name) }) }
}
