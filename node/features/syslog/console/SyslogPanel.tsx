/** The syslog collectors, on the Logs page. */
import { useTranslation } from 'react-i18next'
import { Stack } from '@mantine/core'
import { useCertificates } from '../../../../webui/src/api/queries.ts'
import { bindEdited } from '../../../../webui/src/draft/bind.ts'
import { EditingFor, useEditing } from '../../../../webui/src/draft/document.tsx'
import { EntryList } from '../../../../webui/src/draft/EntryList.tsx'
import { ChoiceField, TextField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel } from '../../../../webui/src/draft/Fold.tsx'
import { withOptional } from '../../../../webui/src/draft/model/operations.ts'
import { SchemaField } from '../../../../webui/src/draft/SchemaField.tsx'
import type { Edited } from '../../../../webui/src/features/feature.ts'
import type { ConfigurationDocument } from '../../../api/contract/types.ts'
import { Delivery } from './Delivery.tsx'

type Collector = NonNullable<ConfigurationDocument['syslog']>['collectors'][number]

export function SyslogPanel() {
  const { t } = useTranslation('syslog')
  const { document, edit } = useEditing()
  if (document === undefined) return null
  const collectors = document.syslog?.collectors ?? []
  const put = (pointer: string, next: Collector[]) =>
    edit(pointer, (old) =>
      withOptional(old, 'syslog', next.length === 0 ? undefined : { collectors: next.map(withoutHidden) }),
    )
  return (
    <FoldingPanel
      title={t('title')}
      note={t('note')}
      testId="syslog"
      pointers={['/syslog']}
      holds={collectors.map(({ host }) => host)}
    >
      <Stack gap="lg">
        {collectors.length > 0 && <Delivery />}
        <EditingFor role="administrator">
          <EntryList
            pointer="/syslog/collectors"
            value={collectors}
            onChange={put}
            columns={4}
            create={() => ({ name: '', host: '' })}
            addLabel={t('add')}
            addTestId="syslog-add"
            removeLabel={({ name }) => t('remove', { name })}
          >
            {(entry) => <CollectorFields {...entry} />}
          </EntryList>
        </EditingFor>
      </Stack>
    </FoldingPanel>
  )
}

/** Removes the fields that no longer apply, which the node would refuse. */
function withoutHidden(collector: Collector): Collector {
  const next = { ...collector }
  if (next.transport !== 'tls') {
    delete next.authority
    delete next.certificate
  }
  if (next.transport === 'udp') delete next.framing
  if (next.system === false) delete next.systemLevel
  return next
}

function CollectorFields(edited: Edited<Collector>) {
  const { t } = useTranslation('syslog')
  const stored = useCertificates().data ?? []
  const bind = bindEdited(edited)
  const { transport, system } = edited.value
  const choice = (field: 'authority' | 'certificate', kind: string) => {
    const names = stored.filter((one) => one.kind === kind).map(({ name }) => name)
    const choices = [...new Set(['', ...names, edited.value[field] ?? ''])]
    return (
      <ChoiceField
        {...bind.optional(field)}
        textKey={`syslog:${field}`}
        choices={choices}
        emptyLabel={t(`${field}None`)}
      />
    )
  }
  return (
    <>
      <TextField {...bind.trimmed('name')} textKey="syslog:name" />
      <TextField mono {...bind.trimmed('host')} textKey="syslog:host" />
      <SchemaField {...bind.field('transport')} textKey="syslog:transport" labelOf={(name) => name.toUpperCase()} />
      <SchemaField {...bind.field('port')} textKey="syslog:port" implied={transport === 'tls' ? 6514 : 514} />
      {transport !== 'udp' && (
        <SchemaField {...bind.field('framing')} textKey="syslog:framing" labelOf={(framing) => t(framing)} />
      )}
      <SchemaField {...bind.field('format')} textKey="syslog:format" labelOf={(format) => t(format)} />
      <SchemaField {...bind.field('access')} textKey="syslog:access" />
      <SchemaField {...bind.field('audit')} textKey="syslog:audit" />
      <SchemaField {...bind.field('system')} textKey="syslog:system" />
      {system !== false && (
        <SchemaField {...bind.field('systemLevel')} textKey="syslog:systemLevel" labelOf={(level) => t(level)} />
      )}
      <SchemaField {...bind.field('facility')} textKey="syslog:facility" />
      <SchemaField {...bind.field('maxMessageBytes')} textKey="syslog:maxMessageBytes" />
      {transport === 'tls' && choice('authority', 'authority')}
      {transport === 'tls' && choice('certificate', 'key-pair')}
    </>
  )
}
