/** Warns before an action restarts or removes a node that keeps connections since a pause. */
import { useTranslation } from 'react-i18next'
import { useOverviewPart } from '../../api/queries.ts'
import { Status } from '../../display/Status.tsx'

export function KeptWarning({ node }: { readonly node: string }) {
  const { t } = useTranslation()
  const connections = useOverviewPart(({ vips }) =>
    vips
      .flatMap(({ draining = [] }) => draining)
      .reduce((sum, drain) => sum + (drain.node === node && drain.unlimited === true ? drain.connections : 0), 0),
  )
  return connections ? <Status kind="warn">{t('taking.resetsKept', { node, connections })}</Status> : null
}
