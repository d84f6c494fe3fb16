/** A pool's adaptive concurrency limit: its settings, and what it is doing now. */
import { useTranslation } from 'react-i18next'
import { SimpleGrid, Text } from '@mantine/core'
import type { Pool } from '../../../../node/api/contract/types.ts'
import { useOverviewPart } from '../../api/queries.ts'
import { Status } from '../../display/Status.tsx'
import { bindFields } from '../../draft/bind.ts'
import { useEditing } from '../../draft/document.tsx'
import { SwitchField } from '../../draft/Fields.tsx'
import { FoldingPanel } from '../../draft/Fold.tsx'
import { withDefaults } from '../../draft/model/metadata.ts'
import { editPool, withOptional } from '../../draft/model/operations.ts'
import { SchemaField } from '../../draft/SchemaField.tsx'
import '../../words/concurrency.ts'

type Limit = NonNullable<Pool['concurrencyLimit']>

const newLimit: Limit = withDefaults('/pools/[]/concurrencyLimit')

export function ConcurrencyLimit({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation('concurrency')
  const { edit } = useEditing()
  const at = `${pointer}/concurrencyLimit`
  const isOn = pool.concurrencyLimit !== undefined
  const limit = { ...newLimit, ...pool.concurrencyLimit }
  const put = (field: string, value: Limit | undefined) =>
    edit(
      field,
      editPool(pool.name, (before) => withOptional(before, 'concurrencyLimit', value)),
    )
  const bind = bindFields(at, limit, (key, value) => put(`${at}/${key}`, { ...limit, [key]: value }))
  return (
    <FoldingPanel
      title={t('title')}
      note={t('note')}
      testId="pool-concurrency"
      pointers={[at]}
      holds={[isOn && t('on')]}
    >
      <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="sm" verticalSpacing="sm">
        <SwitchField
          pointer={at}
          label={t('on')}
          hint={t('onHint')}
          value={isOn}
          onChange={(on) => put(at, on ? newLimit : undefined)}
        />
        {isOn &&
          (['tolerance', 'minimum', 'maximum'] as const).map((key) => (
            <SchemaField key={key} {...bind.field(key)} label={t(key)} hint={t(`${key}Hint`)} />
          ))}
      </SimpleGrid>
      <LiveLimit name={pool.name} />
    </FoldingPanel>
  )
}

function LiveLimit({ name }: { readonly name: string }) {
  const { t } = useTranslation('concurrency')
  const live = useOverviewPart((overview) => overview.pools.find((pool) => pool.name === name)?.concurrencyLimit)
  if (live === undefined) return null
  const { limiting, limit, inFlight, shedTotal } = live
  return (
    <Text component="div" mt="sm" data-testid="pool-concurrency-live">
      <Status kind={limiting ? 'warn' : 'ok'}>
        {limiting ? t('limiting', { limit, inFlight }) : t('open', { inFlight })}
      </Status>
      <Text fz="xs" c="dimmed">
        {t('shed', { ...shedTotal })}
      </Text>
    </Text>
  )
}
