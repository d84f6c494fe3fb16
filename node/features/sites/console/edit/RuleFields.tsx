/** The path rules in the form that edits a site. */
import { useTranslation } from 'react-i18next'
import { Input, Select, Stack } from '@mantine/core'
import { AddButton, RowButton } from '../../../../../webui/src/display/Allowed.tsx'
import { LiteralInput } from '../../../../../webui/src/display/Form.tsx'
import { useLongChoices } from '../../../../../webui/src/display/long-choices.ts'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { forwards, ruleKinds, type RuleRow } from './edit-form.ts'

const examples = { servers: '10.0.0.31:8080', redirect: 'https://docs.example.com/', status: '403' } as const

export function RuleFields({
  rows,
  onChange,
}: {
  readonly rows: readonly RuleRow[]
  readonly onChange: (rows: RuleRow[]) => void
}) {
  const { t } = useTranslation('sites', { keyPrefix: 'edit' })
  const longChoices = useLongChoices()
  const pools = useEditing().current?.document.pools.map(({ name }) => name) ?? []
  const add = (): void =>
    onChange([
      ...rows,
      { id: (rows.at(-1)?.id ?? 0) + 1, path: '', kind: 'servers', value: '', prefix: '', isNew: true },
    ])
  return (
    <Input.Wrapper label={t('rules')} description={t('rulesHint')} labelElement="div">
      <Stack gap="xs" my={6} align="flex-start">
        {rows.map((row, at) => {
          const set = (fields: Partial<RuleRow>): void => onChange(rows.with(at, { ...row, ...fields }))
          const number = at + 1
          const target = { 'aria-label': t('ruleTarget', { number }), value: row.value }
          return (
            <div key={row.id} className="h-site-rule">
              <LiteralInput
                mono
                aria-label={t('rulePath', { number })}
                placeholder="/api"
                value={row.path}
                readOnly={!row.isNew}
                autoFocus={row.isNew}
                autoCapitalize="none"
                onChange={(path) => set({ path })}
              />
              <Select
                aria-label={t('ruleAction', { number })}
                value={row.kind}
                data={ruleKinds.map((value) => ({ value, label: t(`kinds.${value}`) }))}
                onChange={(kind) =>
                  kind !== null && set({ kind: kind as RuleRow['kind'], value: kind === 'status' ? '403' : '' })
                }
              />
              {row.kind === 'pool' ? (
                <Select
                  {...target}
                  {...longChoices(pools.length)}
                  data={pools}
                  onChange={(value) => set({ value: value ?? '' })}
                />
              ) : (
                <LiteralInput {...target} placeholder={examples[row.kind]} onChange={(value) => set({ value })} />
              )}
              {forwards(row) ? (
                <LiteralInput
                  aria-label={t('rulePrefix', { number })}
                  placeholder={t('newPrefix')}
                  value={row.prefix}
                  autoCapitalize="none"
                  onChange={(prefix) => set({ prefix })}
                  data-testid="site-rule-prefix"
                />
              ) : (
                <span />
              )}
              <RowButton aria-label={t('removeRule', { number })} onClick={() => onChange(rows.toSpliced(at, 1))}>
                {t('remove')}
              </RowButton>
            </div>
          )
        })}
        <AddButton compact onClick={add} testId="site-add-rule">
          {t('addRule')}
        </AddButton>
      </Stack>
    </Input.Wrapper>
  )
}
