/** The settings of the xDS server, on the Listeners page. */
import { useTranslation } from 'react-i18next'
import { Divider, Stack, Text } from '@mantine/core'
import { FieldGrid } from '../../../../webui/src/display/Panel.tsx'
import { EditingFor, useEditing } from '../../../../webui/src/draft/document.tsx'
import { SwitchField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel } from '../../../../webui/src/draft/Fold.tsx'
import { withOptional } from '../../../../webui/src/draft/model/operations.ts'
import { SchemaField } from '../../../../webui/src/draft/SchemaField.tsx'
import { bindEdited, listAt } from '../../../../webui/src/draft/bind.ts'
import { EntryList } from '../../../../webui/src/draft/EntryList.tsx'
import type { Edited } from '../../../../webui/src/features/feature.ts'
import type { ExpandedDocument } from '../../../api/contract/types.ts'
import { Clients } from './Clients.tsx'

const general = ['port', 'certificate', 'plaintextPort', 'maxClients'] as const

const newCredential = (name = '') => ({
  name,
  secret: btoa(String.fromCodePoint(...crypto.getRandomValues(new Uint8Array(24)))),
})

export function ServerPanel({ document: { xds } }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('xds')
  return (
    <FoldingPanel
      title={t('title')}
      note={t('note')}
      testId="xds"
      pointers={['/xds']}
      holds={(['port', 'plaintextPort'] as const).map((key) => xds?.[key] !== undefined && `${t(key)} ${xds[key]}`)}
    >
      <EditingFor role="administrator">
        <Settings xds={xds} />
      </EditingFor>
    </FoldingPanel>
  )
}

function Settings({ xds }: { readonly xds: ExpandedDocument['xds'] }) {
  const { edit } = useEditing()
  const put = (pointer: string, next: typeof xds) => edit(pointer, (old) => withOptional(old, 'xds', next))
  const edited: Edited<NonNullable<typeof xds>> | undefined = xds && { pointer: '/xds', value: xds, onChange: put }
  return (
    <Stack gap="sm">
      <SwitchField
        pointer="/xds"
        textKey="xds:enabled"
        value={xds !== undefined}
        onChange={(on) => put('/xds', on ? { credentials: [newCredential('apps')] } : undefined)}
        testId="xds-on"
      />
      {edited !== undefined && (
        <>
          <Clients />
          <FieldGrid columns={4}>
            {general.map((name) => (
              <SchemaField key={name} {...bindEdited(edited).field(name)} textKey={`xds:${name}`} />
            ))}
          </FieldGrid>
          <Entries
            list="credentials"
            fields={['name', 'secret']}
            edited={listAt(edited, 'credentials')}
            create={newCredential}
          />
          <Entries
            list="listen"
            fields={['node', 'address']}
            edited={listAt(edited, 'listen')}
            create={() => ({ node: '', address: '' })}
          />
        </>
      )}
    </Stack>
  )
}

type EntryField = 'name' | 'secret' | 'node' | 'address'

function Entries<Field extends EntryField>(props: {
  readonly list: 'credentials' | 'listen'
  readonly fields: readonly [Field, Field]
  readonly edited: Edited<Record<Field, string>[]>
  readonly create: () => Record<Field, string>
}) {
  const { list, fields, edited, create } = props
  const { t } = useTranslation('xds')
  return (
    <>
      <Divider />
      <Text fw={600}>{t(list)}</Text>
      <Text>{t(`${list}Hint`)}</Text>
      <EntryList
        {...edited}
        columns={4}
        create={create}
        addLabel={t(`${list}Add`)}
        addTestId={`xds-add-${list}`}
        removeLabel={(entry) => t('remove', { name: String(entry[fields[0]]) })}
      >
        {(entry) =>
          fields.map((field) => (
            <SchemaField key={field} {...bindEdited(entry).field(field)} label={t(field as EntryField)} />
          ))
        }
      </EntryList>
    </>
  )
}
