/** For each VIP group and standby: what would break if the holder failed now. */
import { useTranslation } from 'react-i18next'
import type { ClusterOverview } from '../../../../node/api/contract/types.ts'
import { DataTable, type Column } from '../../display/DataTable.tsx'
import { Panel } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { localize } from '../../words/localize.ts'
import '../../words/nodes.ts'

type Takeover = NonNullable<ClusterOverview['takeovers']>[number]
type Row = Takeover & { readonly standby?: Takeover['standbys'][number] }

export function Takeovers({ overview: { takeovers = [] } }: { readonly overview: ClusterOverview }) {
  const { t } = useTranslation('nodes')
  if (takeovers.length === 0) return null
  const rows = takeovers.flatMap((one): Row[] =>
    one.standbys.length === 0 ? [one] : one.standbys.map((standby) => ({ ...one, standby })),
  )
  const ungrouped = t(takeovers.length === 1 ? 'takeover.all' : 'takeover.ungrouped')
  const columns: Column<Row>[] = [
    { title: t('takeover.group'), cell: ({ group }) => (group === 'default' ? ungrouped : group) },
    { title: t('takeover.holder'), cell: ({ holder }) => holder || '–' },
    { title: t('takeover.standby'), cell: ({ standby }) => standby?.id ?? '–' },
    { title: t('takeover.outcome'), width: '55%', cell: ({ standby }) => <Outcome standby={standby} /> },
  ]
  return (
    <Panel title={t('takeover.title')} testId="takeovers" flush>
      <DataTable
        caption={t('takeover.title')}
        columns={columns}
        rows={rows}
        rowKey={({ group, standby }) => `${group}/${standby?.id}`}
        top
        stacked
      />
    </Panel>
  )
}

function Outcome({ standby }: { readonly standby: Row['standby'] }) {
  const { t } = useTranslation('nodes')
  if (standby === undefined) return <Status kind="warn">{t('takeover.noStandby')}</Status>
  return (
    <>
      {standby.wouldBreak.length === 0 && <Status kind="ok">{t('takeover.nothing')}</Status>}
      {standby.wouldBreak.map(({ text, textCoded }) => (
        <div key={text}>
          <Status kind="warn">{localize(text, textCoded)}</Status>
        </div>
      ))}
      {standby.notChecked?.map(({ text, textCoded }) => (
        <div key={text}>
          <Status kind="off">{t('takeover.notChecked', { what: localize(text, textCoded) })}</Status>
        </div>
      ))}
    </>
  )
}
