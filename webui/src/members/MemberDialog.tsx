/** Explains what a drain, disable or enable of one or more members will do, then applies it as a revision of its own. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Checkbox, Stack, Text } from '@mantine/core'
import type { ApplyResult, Pool } from '../../../node/api/contract/types.ts'
import { call } from '../api/client.ts'
import { invalidate, useOverviewPart } from '../api/queries.ts'
import { Confirm } from '../display/Confirm.tsx'
import { place } from '../display/format.ts'
import { notify } from '../display/notify.ts'
import { Hint } from '../display/Text.tsx'
import { useEditing } from '../draft/document.tsx'
import { deadlineOf, liveMembersOf, withMemberState } from '../draft/model/discovered.ts'
import { rebaseDraft } from '../draft/rebase-draft.ts'
import { actionsFor, stateAfter, type MemberAction } from './actions.ts'
import { useDeadline } from './Deadline.tsx'

const maxNamed = 3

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
  const [chosen, setChosen] = useState<string[]>([])
  const own = liveMembersOf(name, members)
  const offered = members.filter((one) => !own.includes(one) && actionsFor(pool, one.name).includes(action))
  const further = offered.filter((one) => chosen.includes(one.name))
  const names = [name, ...further.map((one) => one.name)]
  const title = t(`memberStep.${action}Of`, {
    name: names.slice(0, maxNamed).join(', ') + (names.length > maxNamed ? ` (+${names.length - maxNamed})` : ''),
  })
  const affected = [...own, ...further]
  const active = affected.reduce((sum, one) => sum + one.active, 0)
  const others = members.filter((one) => !affected.includes(one) && one.health === 'up' && one.weight > 0).length
  const applied = deadlineOf(pool, name)
  const deadline = useDeadline(applied)
  const isSticky = pool.persistence !== undefined || affected.some(({ sticky }) => sticky !== undefined)
  const offersDeadline = action === 'drain' && (isSticky || applied !== undefined)
  const run = async () => {
    if (current === undefined) return
    const disableAt = offersDeadline ? deadline.disableAt() : undefined
    const next = names.reduce((changed, one) => withMemberState(changed, one, stateAfter[action], disableAt), pool)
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
      {offered.length > 0 && (
        <Checkbox.Group label={t('memberStep.further')} value={chosen} onChange={setChosen}>
          <Stack gap={6} mt={6} mah={180} style={{ overflowY: 'auto' }}>
            {offered.map((one) => (
              <Checkbox
                key={one.name}
                value={one.name}
                label={one.name.includes('@') ? one.name : `${one.name} (${place(one.address, one.port)})`}
                data-testid={`also-${one.name}`}
              />
            ))}
          </Stack>
        </Checkbox.Group>
      )}
      {action === 'enable' ? (
        <Text>{t('memberStep.enableText')}</Text>
      ) : (
        <>
          <Text fw={600} data-testid="will-drain">
            {active === 0
              ? t(further.length === 0 ? 'memberStep.idle' : 'memberStep.allIdle')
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
