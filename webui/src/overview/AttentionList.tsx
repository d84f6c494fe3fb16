/** The findings of the whole cluster. The overview has only the first ones, so a longer list is fetched. */
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { FindingList, useFindings } from '../findings/FindingList.tsx'

export function AttentionList({ overview: { findings = [], findingCounts } }: { readonly overview: ClusterOverview }) {
  const total = Object.values(findingCounts ?? {}).reduce((sum, count) => sum + count, 0)
  const isPartial = total > findings.length
  const all = useFindings({}, isPartial)
  return <FindingList findings={(isPartial && all) || findings} total={total} />
}
