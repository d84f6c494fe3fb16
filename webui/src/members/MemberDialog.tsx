/** Explains what a drain, disable or enable will do, then applies it as a revision of its own. */
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import type { ApplyResult, Pool } from '../../../node/api/contract/types.ts'
import { call } from '../api/client.ts'
import { invalidate, useOverviewPart } from '../api/queries.ts'
import { Confirm } from '../display/Confirm.tsx'
import { notify } from '../display/notify.ts'
import { Hint } from '../display/Text.tsx'
import { useEditing } from '../draft/document.tsx'
import { deadlineOf, liveMembersOf, withMemberState } from '../draft/model/discovered.ts'
import { rebaseDraft } from '../draft/rebase-draft.ts'
import { stateAfter, type MemberAction } from './actions.ts'
import { useDeadline } from './Deadline.tsx'

/** `pool`: as it is applied. */
export function MemberDialog({
  pool,
  name,
  action,
  close,
}: {
  readonly pool: Pool
  readonly name: string
  readonly action: MemberAction
  readonly close: () => void
}) {
  const { t } = useTranslation()
  const { current } = useEditing()
  const members = useOverviewPart((overview) => overview.pools.find((one) => one.name === pool.name)?.members) ?? []
  const title = t(`memberStep.${action}Of`, { name })
  const affected = liveMembersOf(name, members)
  const active = affected.reduce((sum, one) => sum + one.active, 0)
  const others = members.filter((one) => !affected.includes(one) && one.health === 'up' && one.weight > 0).length
  const applied = deadlineOf(pool, name)
  const deadline = useDeadline(applied)
  const isSticky = pool.persistence !== undefined || affected.some(({ sticky }) => sticky !== undefined)
  const offersDeadline = action === 'drain' && (isSticky || applied !== undefined)
  const run = async () => {
    if (current === undefined) return
    const next = withMemberState(pool, name, stateAfter[action], offersDeadline ? deadline.disableAt() : undefined)
    const { revision } = await call<ApplyResult>('PUT', `/pools/${pool.name}?comment=${encodeURIComponent(title)}`, {
      body: next,
      baseRevision: current.revision,
    })
    notify(t('memberStep.done', { name: title, revision }))
    await rebaseDraft()
    invalidate('revisions', 'audit')
  }
  return (
    <Confirm opened title={title} action={t(`memberStep.${action}`)} run={run} close={close}>
      {action === 'enable' ? (
        <Text>{t('memberStep.enableText')}</Text>
      ) : (
        <>
          <Text fw={600} data-testid="will-drain">
            {active === 0
              ? t('memberStep.idle')
              : pool.drainTimeout === undefined
                ? t('memberStep.drainText', { count: active })
                : t('memberStep.drainAtMost', { count: active, time: pool.drainTimeout })}
          </Text>
          <Text className={others === 0 ? 'h-status-bad' : ''}>
            {others === 0 ? t('memberStep.last') : t('memberStep.others', { count: others })}
          </Text>
          {offersDeadline && deadline.field}
          {action === 'disable' && <Text>{t('memberStep.unprobed')}</Text>}
        </>
      )}
      <Hint>{t('memberStep.atOnce')}</Hint>
    </Confirm>
  )
}
