/** A pool's adaptive concurrency limit: its settings, and what it is doing now. */
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import type { Pool, PoolView } from '../../../../node/api/contract/types.ts'
import { useOverviewPart } from '../../api/queries.ts'
import { Status } from '../../display/Status.tsx'
import { FieldGrid } from '../../display/Panel.tsx'
import { bindFields } from '../../draft/bind.ts'
import { useEditing } from '../../draft/document.tsx'
import { SwitchField } from '../../draft/Fields.tsx'
import { FoldingPanel, setting } from '../../draft/Fold.tsx'
import { withDefaults } from '../../draft/model/metadata.ts'
import { setPoolField } from '../../draft/model/operations.ts'
import { SchemaField } from '../../draft/SchemaField.tsx'
import '../../words/concurrency.ts'

type Limit = NonNullable<Pool['concurrencyLimit']>

const newLimit: Limit = withDefaults('/pools/[]/concurrencyLimit')

export function ConcurrencyLimit({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation('concurrency')
  const { edit } = useEditing()
  const at = `${pointer}/concurrencyLimit`
  const live = useOverviewPart((overview) => overview.pools.find(({ name }) => name === pool.name)?.concurrencyLimit)
  const isOn = pool.concurrencyLimit !== undefined
  const limit = { ...newLimit, ...pool.concurrencyLimit }
  const put = (field: string, value: Limit | undefined) =>
    edit(field, setPoolField(pool.name, 'concurrencyLimit', value))
  const bind = bindFields(at, limit, (key, value) => put(`${at}/${key}`, { ...limit, [key]: value }))
  return (
    <FoldingPanel
      title={t('title')}
      note={t('note')}
      testId="pool-concurrency"
      pointers={[at]}
      holds={
        isOn
          ? [
              live?.limiting === true ? t('limiting', { limit: live.limit, inFlight: live.inFlight }) : t('on'),
              setting(t('minimum'), limit.minimum),
              setting(t('maximum'), limit.maximum),
            ]
          : []
      }
      optional
    >
      <FieldGrid columns={2}>
        <SwitchField
          pointer={at}
          textKey="concurrency:on"
          value={isOn}
          onChange={(on) => put(at, on ? newLimit : undefined)}
        />
        {isOn &&
          (['tolerance', 'minimum', 'maximum'] as const).map((key) => (
            <SchemaField key={key} {...bind.field(key)} textKey={`concurrency:${key}`} />
          ))}
      </FieldGrid>
      {live !== undefined && <LiveLimit live={live} />}
    </FoldingPanel>
  )
}

function LiveLimit({ live }: { readonly live: NonNullable<PoolView['concurrencyLimit']> }) {
  const { t } = useTranslation('concurrency')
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
