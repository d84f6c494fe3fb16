/** The sources of access lists and revocation lists, on the Listeners page. */
import { useTranslation } from 'react-i18next'
import { Group, Stack } from '@mantine/core'
import { useCertificates } from '../../../../webui/src/api/queries.ts'
import { RoleButton } from '../../../../webui/src/display/Allowed.tsx'
import { FieldGrid } from '../../../../webui/src/display/Panel.tsx'
import { bindEdited } from '../../../../webui/src/draft/bind.ts'
import { EditingFor, useEditing } from '../../../../webui/src/draft/document.tsx'
import { ChoiceField, ListField, TextField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel } from '../../../../webui/src/draft/Fold.tsx'
import { withOptional } from '../../../../webui/src/draft/model/operations.ts'
import { SchemaField } from '../../../../webui/src/draft/SchemaField.tsx'
import type { ConfigurationDocument } from '../../../api/contract/types.ts'

type Source = NonNullable<ConfigurationDocument['listSources']>[number]
const pointer = '/listSources'

export function SourcesPanel() {
  const { t } = useTranslation('lists')
  const { document, edit } = useEditing()
  const authorities = (useCertificates().data ?? []).filter(({ kind }) => kind === 'authority').map(({ name }) => name)
  if (document === undefined) return null
  const sources = document.listSources ?? []
  const put = (field: string, change: (old: readonly Source[]) => Source[]) =>
    edit(field, (old) => {
      const next = change(old.listSources ?? [])
      return withOptional(old, 'listSources', next.length === 0 ? undefined : next)
    })
  const add = (source: Source) => put('', (old) => [...old, source])
  return (
    <FoldingPanel
      title={t('title')}
      note={t('note')}
      testId="list-sources"
      pointers={[pointer]}
      holds={sources.map(({ accessList, authority }) => accessList ?? authority ?? false)}
    >
      <EditingFor role="administrator">
        <Stack gap="md">
          {sources.map((source, at) => {
            const onChange = (field: string, next: Source) => put(field, (old) => old.with(at, next))
            const bind = bindEdited<Source>({ pointer: `${pointer}/${at}`, value: source, onChange })
            const target = source.authority === undefined ? 'accessList' : 'authority'
            const field = `${pointer}/${at}/${target}`
            return (
              <Stack key={at} gap="xs" align="stretch">
                <FieldGrid columns={2}>
                  <TextField
                    pointer={field}
                    textKey={`lists:${target}`}
                    value={source[target] ?? ''}
                    onChange={(name) => onChange(field, { ...source, [target]: name })}
                  />
                  <ListField {...bind.list('urls')} textKey="lists:urls" placeholder="https://example.com/list" />
                  <SchemaField {...bind.field('refreshInterval')} textKey="lists:refreshInterval" />
                  {target === 'accessList' && <TextField {...bind.optional('select')} textKey="lists:select" />}
                  {(source.serverAuthority !== undefined || source.urls.some((url) => url.startsWith('https:'))) && (
                    <ChoiceField
                      {...bind.optional('serverAuthority')}
                      textKey="lists:serverAuthority"
                      choices={[...new Set(['', ...authorities, source.serverAuthority ?? ''])]}
                      emptyLabel={t('systemCas')}
                    />
                  )}
                </FieldGrid>
                <Group>
                  <RoleButton role="administrator" onClick={() => put('', (old) => old.toSpliced(at, 1))}>
                    {t('remove')}
                  </RoleButton>
                </Group>
              </Stack>
            )
          })}
          <Group>
            <RoleButton role="administrator" onClick={() => add({ accessList: '', urls: [] })}>
              {t('addAddresses')}
            </RoleButton>
            <RoleButton role="administrator" onClick={() => add({ authority: '', urls: [] })}>
              {t('addRevocations')}
            </RoleButton>
          </Group>
        </Stack>
      </EditingFor>
    </FoldingPanel>
  )
}
