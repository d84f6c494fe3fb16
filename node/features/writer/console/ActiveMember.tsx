/** The active member of a single-active pool, and the buttons that switch it. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, Text } from '@mantine/core'
import { call } from '../../../../webui/src/api/client.ts'
import { invalidate, useGet } from '../../../../webui/src/api/queries.ts'
import { PanelAction } from '../../../../webui/src/display/Allowed.tsx'
import { Confirm } from '../../../../webui/src/display/Confirm.tsx'
import { useFormat } from '../../../../webui/src/display/format.ts'
import { FailureNote, Panel } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import type { Pool } from '../../../api/contract/types.ts'
import type { ActiveMemberView } from '../api-schemas.ts'

const kinds = { active: 'ok', switching: 'busy', down: 'bad', 'no-quorum': 'bad' } as const

export function ActiveMember({ pool }: { readonly pool: Pool }) {
  const { t } = useTranslation('writer')
  const format = useFormat()
  const [chosen, setChosen] = useState<string>()
  const enabled = pool.balance === 'single-active'
  const { data, error } = useGet<readonly ActiveMemberView[]>(['active-members'], '/active-members', {
    enabled,
    refetchInterval: 2000,
  })
  const view = data?.find((one) => one.pool === pool.name)
  if (enabled && error !== null) return <FailureNote error={error} />
  if (!enabled || view === undefined) return null
  const run = async (): Promise<void> => {
    await call('PUT', `/pools/${pool.name}/active-member`, { body: { member: chosen } })
    invalidate('active-members')
  }
  const action = t('switchTo', { member: chosen ?? '' })
  return (
    <Panel title={t('title')} note={t('note')} testId="active-member">
      <Group justify="space-between">
        <Status kind={kinds[view.state]}>
          {t(`state.${view.state}`, { member: view.member ?? '', time: format.instant(view.sinceEpochMs ?? 0) })}
        </Status>
        <Group gap="xs">
          {[...view.standbys, ...view.replaced].map((member) => (
            <PanelAction key={member} onClick={() => setChosen(member)}>
              {t('switchTo', { member })}
            </PanelAction>
          ))}
        </Group>
      </Group>
      {view.replaced.map((member) => (
        <Text key={member} size="sm" mt="xs">
          {t('replaced', { member })}
        </Text>
      ))}
      <Confirm
        dangerous
        opened={chosen !== undefined}
        title={action}
        action={action}
        run={run}
        close={() => setChosen(undefined)}
      >
        <Text>{t('warning')}</Text>
        {view.replaced.includes(chosen ?? '') && <Text mt="xs">{t('replacedWarning')}</Text>}
      </Confirm>
    </Panel>
  )
}
