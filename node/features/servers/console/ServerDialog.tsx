/** Shows a server's members and the hard effects of its new state, then applies that as a revision of its own. */
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { call } from '../../../../webui/src/api/client.ts'
import { invalidate } from '../../../../webui/src/api/queries.ts'
import { Confirm } from '../../../../webui/src/display/Confirm.tsx'
import { DataTable, type Column } from '../../../../webui/src/display/DataTable.tsx'
import { EffectList } from '../../../../webui/src/display/Effects.tsx'
import { notify } from '../../../../webui/src/display/notify.ts'
import { QueryFallback } from '../../../../webui/src/display/Panel.tsx'
import { Hint } from '../../../../webui/src/display/Text.tsx'
import { MemberLatency } from '../../../../webui/src/display/Values.tsx'
import { rebaseDraft } from '../../../../webui/src/draft/rebase-draft.ts'
import { stateAfter, type MemberAction } from '../../../../webui/src/members/actions.ts'
import { useDeadline } from '../../../../webui/src/members/Deadline.tsx'
import { Health } from '../../../../webui/src/overview/health.tsx'
import type { ApplyResult } from '../../../api/contract/types.ts'
import type { Server } from './model.ts'

interface Props {
  readonly server: Server
  readonly action: MemberAction
  readonly revision: number
  readonly close: () => void
}

export function ServerDialog({ server: { address, members, disableAt }, action, revision, close }: Props) {
  const { t } = useTranslation('servers')
  const { t: core } = useTranslation()
  const title = core(`memberStep.${action}Of`, { name: address })
  const deadline = useDeadline(disableAt)
  const send = (query: string, shown?: ApplyResult['effects']) =>
    call<ApplyResult>('PUT', `/servers/${encodeURIComponent(address)}?${query}`, {
      body: { state: stateAfter[action], disableAt: action === 'drain' ? deadline.disableAt() : undefined },
      baseRevision: revision,
      shown,
    })
  const stopsTraffic = action !== 'enable'
  const plan = useQuery({
    queryKey: ['server-plan', address, action, revision],
    queryFn: () => send('dryRun=true'),
    enabled: stopsTraffic,
    placeholderData: keepPreviousData,
    gcTime: 0,
  })
  const isUnchecked = stopsTraffic && plan.data === undefined
  const effects = plan.data?.effects ?? []
  const run = async () => {
    const result = await send(`comment=${encodeURIComponent(title)}`, effects)
    notify(core('memberStep.done', { name: title, revision: result.revision }))
    await rebaseDraft()
    invalidate('revisions', 'audit')
  }
  const columns: Column<Server['members'][number]>[] = [
    { title: core('word.pool'), cell: ({ pool }) => pool },
    { title: core('word.member'), cell: ({ view }) => view.name },
    {
      title: core('column.state'),
      cell: ({ view }) => (
        <Health health={view.health} slow={view.slow} standby={view.standby} failure={view.failure} />
      ),
    },
    { title: t('active'), numeric: true, cell: ({ view }) => view.active },
    { title: core('column.latency'), numeric: true, cell: ({ view }) => <MemberLatency of={[view]} /> },
  ]
  return (
    <Confirm
      opened
      size="lg"
      title={title}
      action={core(`memberStep.${action}`)}
      dangerous={effects.some(({ isHard }) => isHard)}
      disabled={isUnchecked}
      run={run}
      close={close}
    >
      <Text fw={600}>{t('scope', { pools: new Set(members.map(({ pool }) => pool)).size })}</Text>
      <DataTable
        caption={core('word.members')}
        columns={columns}
        rows={members}
        rowKey={({ pool, view }) => `${pool}/${view.name}`}
        pageSize={6}
      />
      {isUnchecked && <QueryFallback query={plan} lines={1} />}
      {effects.length > 0 && <EffectList effects={effects} />}
      {action === 'drain' && deadline.field}
      {action === 'disable' && <Text>{core('memberStep.unprobed')}</Text>}
      {action === 'enable' && <Text>{t('restores')}</Text>}
      <Hint>{core('memberStep.atOnce')}</Hint>
    </Confirm>
  )
}
