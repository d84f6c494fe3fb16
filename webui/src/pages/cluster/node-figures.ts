/** Texts and figures of the node table. */
import type { ClusterOverview } from '../../../../node/api/contract/types.ts'
import { localize } from '../../words/localize.ts'

/** The reasons why a node is degraded, as text; empty if it is healthy. */
export function degradationText({ report, faults = [] }: ClusterOverview['nodes'][number]): string {
  // The report has the other kinds.
  const measured = faults.filter(({ kind }) => kind !== 'vip' && kind !== 'listener' && kind !== 'workers')
  const texts = measured.map(({ text, textCoded }) => localize(text, textCoded))
  return [...texts, localize(report?.degraded ?? '', report?.degradedCoded)].filter((text) => text !== '').join('; ')
}

/** Entries that a node's log is behind the newest known one; null when unknown. */
export function logLag(overview: Pick<ClusterOverview, 'nodes'>, id: string): number | null {
  const position = (node: ClusterOverview['nodes'][number]) => node.matchIndex ?? node.report?.appliedIndex ?? null
  const newest = Math.max(
    0,
    ...overview.nodes.map((node) => Math.max(position(node) ?? 0, node.report?.appliedIndex ?? 0)),
  )
  const own = overview.nodes.find((node) => node.id === id)
  const at = own === undefined ? null : position(own)
  return at === null ? null : Math.max(0, newest - at)
}
