/** Loads the banner of dynamic quorum only when the cluster has an anchor node. */
import { lazy } from 'react'
import type { DynamicQuorumView } from '../../../node/api/contract/types.ts'
import { Later } from '../display/Later.tsx'

const AnchorBanner = lazy(async () => ({ default: (await import('./AnchorBanner.tsx')).AnchorBanner }))

export function AnchorNotice({ view }: { readonly view: DynamicQuorumView | undefined }) {
  return (
    view !== undefined && (
      <Later wanted>
        <AnchorBanner {...view} />
      </Later>
    )
  )
}
