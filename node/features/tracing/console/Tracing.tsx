/** The collector that traces are exported to. */
import { useTranslation } from 'react-i18next'
import { Stack, Text } from '@mantine/core'
import type { ConfigurationDocument, ExpandedDocument } from '../../../api/contract/types.ts'
import { useCertificates } from '../../../../webui/src/api/queries.ts'
import { FieldGrid } from '../../../../webui/src/display/Panel.tsx'
import { EditingFor, useEditing } from '../../../../webui/src/draft/document.tsx'
import { ChoiceField, SwitchField, TextField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel } from '../../../../webui/src/draft/Fold.tsx'
import { bindEdited, listAt } from '../../../../webui/src/draft/bind.ts'
import { SchemaField } from '../../../../webui/src/draft/SchemaField.tsx'
import { EntryList } from '../../../../webui/src/draft/EntryList.tsx'
import type { Edited } from '../../../../webui/src/features/feature.ts'
import { withOptional } from '../../../../webui/src/draft/model/operations.ts'

type Tracing = NonNullable<ConfigurationDocument['tracing']>

const limits = [
  ['maxNewTracesPerSecond', 1000],
  ['maxClientTracesPerSecond', 100],
] as const

export function TraceExport({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('tracing')
  return (
    <FoldingPanel
      title={t('title')}
      note={t('note')}
      testId="tracing"
      pointers={['/tracing']}
      holds={[document.tracing?.endpoint ?? false]}
    >
      <EditingFor role="administrator">
        <Settings document={document} />
      </EditingFor>
    </FoldingPanel>
  )
}

function Settings({ document: { tracing, listeners } }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('tracing')
  const { edit } = useEditing()
  const stored = useCertificates().data ?? []
  const put = (pointer: string, next: Tracing | undefined) => edit(pointer, (old) => withOptional(old, 'tracing', next))
  const edited: Edited<Tracing> = { pointer: '/tracing', value: tracing ?? { endpoint: '' }, onChange: put }
  const bind = bindEdited(edited)
  const bound = (field: Exclude<keyof Tracing, 'headers'>) =>
    ({ textKey: `tracing:${field}`, testId: `tracing-${field}` }) as const
  const choice = (field: 'authority' | 'certificate', kind: string) => {
    const value = tracing![field] ?? ''
    if (value === '' && !tracing!.endpoint.startsWith('https:')) return undefined
    const names = new Set(['', ...stored.filter((one) => one.kind === kind).map(({ name }) => name), value])
    return (
      <ChoiceField {...bind.optional(field)} {...bound(field)} choices={[...names]} emptyLabel={t(`${field}None`)} />
    )
  }
  return (
    <Stack gap="sm">
      <FieldGrid columns={3}>
        <SwitchField
          pointer="/tracing"
          textKey="tracing:enabled"
          value={tracing !== undefined}
          onChange={(on) => put('/tracing', on ? { endpoint: '' } : undefined)}
          testId="tracing-on"
        />
        {tracing !== undefined && (
          <>
            <TextField mono {...bind.trimmed('endpoint')} {...bound('endpoint')} placeholder="http://collector:4318" />
            <SchemaField {...bind.field('serviceName')} {...bound('serviceName')} implied="haechi" />
            {limits.map(([field, fallback]) => (
              <SchemaField key={field} {...bind.field(field)} {...bound(field)} implied={fallback} />
            ))}
            {choice('authority', 'authority')}
            {choice('certificate', 'key-pair')}
          </>
        )}
      </FieldGrid>
      {tracing !== undefined && (
        <EntryList
          {...listAt(edited, 'headers')}
          columns={3}
          create={() => ({ name: tracing.headers?.length ? '' : 'Authorization', secret: '' })}
          addLabel={t('addHeader')}
          addTestId="tracing-add-header"
          removeLabel={({ name }) => t('removeHeader', { name })}
        >
          {(header, at) => (
            <>
              <TextField mono {...bindEdited(header).trimmed('name')} textKey="tracing:headerName" />
              <SchemaField
                {...bindEdited(header).field('secret')}
                textKey="tracing:headerValue"
                testId={`tracing-secret-${at}`}
              />
            </>
          )}
        </EntryList>
      )}
      {tracing !== undefined && listeners.every(({ trace }) => trace === undefined) && <Text>{t('noListener')}</Text>}
    </Stack>
  )
}
