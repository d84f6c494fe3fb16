/** Loads the quorum's banners only when the cluster has an anchor node or no leader. */
import { lazy } from 'react'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { Later } from '../display/Later.tsx'

const QuorumBanners = lazy(async () => ({ default: (await import('./QuorumBanners.tsx')).QuorumBanners }))

export function AnchorNotice({ view }: { readonly view: ClusterOverview | undefined }) {
  return (
    (view?.dynamicQuorum !== undefined || view?.leader === '') && (
      <Later wanted>
        <QuorumBanners {...view} />
      </Later>
    )
  )
}
