/** Lists the drains and other states that operators have set, with who and when. They outlast every apply. */
import { useTranslation } from 'react-i18next'
import { Group, Stack, Text } from '@mantine/core'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { useFormat } from '../display/format.ts'
import { Panel } from '../display/Panel.tsx'
import { Status } from '../display/Status.tsx'

export function OperationalState({ overview: { operationalState } }: { readonly overview: ClusterOverview }) {
  const { t } = useTranslation()
  const format = useFormat()
  if (operationalState === undefined) return null
  return (
    <Panel title={t('operational.title')} testId="operational-state">
      <Stack gap={4} mah={160} style={{ overflowY: 'auto' }} tabIndex={0}>
        {operationalState.map(({ object, state, author, sinceEpochMs }) => (
          <Group key={`${object} ${state}`} gap="sm">
            <Status kind="info">{t(`operational.${state}`)}</Status>
            <Text style={{ overflowWrap: 'anywhere' }}>{object}</Text>
            <Text c="dimmed">{t('operational.setBy', { author, time: format.instant(sinceEpochMs) })}</Text>
          </Group>
        ))}
      </Stack>
    </Panel>
  )
}
