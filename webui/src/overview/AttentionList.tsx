/** The findings of the whole cluster. */
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { FindingList, useAllFindings } from '../findings/FindingList.tsx'

export function AttentionList({ overview }: { readonly overview: ClusterOverview }) {
  return <FindingList {...useAllFindings(overview)} />
}
