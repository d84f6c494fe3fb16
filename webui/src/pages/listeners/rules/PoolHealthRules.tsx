/** A route's conditions on the health of pools. */
import { useTranslation } from 'react-i18next'
import { Fieldset, Stack } from '@mantine/core'
import type { Listener } from '../../../../../node/api/contract/types.ts'
import { AddButton, RowAction } from '../../../display/Allowed.tsx'
import { FieldGrid } from '../../../display/Panel.tsx'
import { bindEdited } from '../../../draft/bind.ts'
import { useEditing } from '../../../draft/document.tsx'
import { ChoiceField } from '../../../draft/Fields.tsx'
import { SchemaField } from '../../../draft/SchemaField.tsx'

type Rules = NonNullable<NonNullable<Listener['routes'][number]['match']>['poolHealth']>

const maxRules = 16

export function PoolHealthRules({
  pointer,
  value: rules = [],
  onChange,
}: {
  readonly pointer: string
  readonly value: Rules | undefined
  readonly onChange: (rules: Rules | undefined) => void
}) {
  const { t } = useTranslation()
  const pools = useEditing().document?.pools ?? []
  return (
    <Stack gap="xs" style={{ gridColumn: '1 / -1' }} data-testid="pool-health-rules">
      {rules.map((rule, at) => {
        const bind = bindEdited({
          pointer: `${pointer}/${at}`,
          value: rule,
          onChange: (_, next) => onChange(rules.with(at, next)),
        })
        const members = pools.find(({ name }) => name === rule.pool)?.members ?? []
        return (
          <Fieldset key={at} legend={t('poolHealth.title')}>
            <FieldGrid columns={4}>
              <ChoiceField
                {...bind.field('pool')}
                textKey="poolHealth.pool"
                choices={[...new Set([...pools.map(({ name }) => name), rule.pool])]}
              />
              <ChoiceField
                {...bind.optional('member')}
                textKey="poolHealth.member"
                emptyLabel={t('combined.all')}
                choices={[...new Set(['', ...members.map(({ name }) => name), rule.member ?? ''])]}
              />
              <SchemaField {...bind.field('minimumUp')} textKey="poolHealth.minimum" />
              <SchemaField {...bind.field('not')} textKey="poolHealth.not" />
            </FieldGrid>
            <RowAction mt="xs" onClick={() => onChange(rules.length === 1 ? undefined : rules.toSpliced(at, 1))}>
              {t('poolHealth.remove')}
            </RowAction>
          </Fieldset>
        )
      })}
      {pools.length > 0 && rules.length < maxRules && (
        <div>
          <AddButton compact onClick={() => onChange([...rules, { pool: pools[0]!.name, minimumUp: 1, not: false }])}>
            {t('poolHealth.add')}
          </AddButton>
        </div>
      )}
    </Stack>
  )
}
