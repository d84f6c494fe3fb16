/** Warns before an action restarts or removes nodes that keep connections since a pause. */
import { keptConnections } from '../../../../node/observe/takeover/kept-connections.ts'
import { useOverviewPart } from '../../api/queries.ts'
import { Status } from '../../display/Status.tsx'
import { localize } from '../../words/localize.ts'

export function KeptWarning({ isAffected }: { readonly isAffected: (node: string) => boolean }) {
  const vips = useOverviewPart((overview) => overview.vips) ?? []
  return keptConnections(vips, isAffected).map(({ node, warning }) => (
    <Status key={node} kind="warn">
      {localize(warning.text, warning)}
    </Status>
  ))
}
