/** The settings of the xDS server, on the Listeners page. */
import { useTranslation } from 'react-i18next'
import { Divider, Group, SimpleGrid, Stack, Text } from '@mantine/core'
import { IconTrash } from '@tabler/icons-react'
import { AddButton } from '../../../../webui/src/display/Allowed.tsx'
import { IconButton } from '../../../../webui/src/display/IconButton.tsx'
import { EditingFor, useEditing } from '../../../../webui/src/draft/document.tsx'
import { SwitchField, TextField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel } from '../../../../webui/src/draft/Fold.tsx'
import { withOptional } from '../../../../webui/src/draft/model/operations.ts'
import { SchemaField } from '../../../../webui/src/draft/SchemaField.tsx'
import type { ConfigurationDocument } from '../../../api/contract/types.ts'
import { Clients } from './Clients.tsx'

const cols = { base: 1, xs: 2, lg: 4 }
const general = ['port', 'certificate', 'plaintextPort', 'maxClients'] as const

const newCredential = (name = '') => ({
  name,
  secret: btoa(String.fromCodePoint(...crypto.getRandomValues(new Uint8Array(24)))),
})

export function ServerPanel({ document: { xds } }: { readonly document: ConfigurationDocument }) {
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

function Settings({ xds }: { readonly xds: ConfigurationDocument['xds'] }) {
  const { t } = useTranslation('xds')
  const { edit } = useEditing()
  const put = (pointer: string, next: typeof xds) => edit(pointer, (old) => withOptional(old, 'xds', next))
  return (
    <Stack gap="sm">
      <SwitchField
        pointer="/xds"
        label={t('enabled')}
        hint={t('enabledHint')}
        value={xds !== undefined}
        onChange={(on) => put('/xds', on ? { credentials: [newCredential('apps')] } : undefined)}
        testId="xds-on"
      />
      {xds !== undefined && (
        <>
          <Clients />
          <SimpleGrid cols={cols} spacing="sm">
            {general.map((name) => (
              <SchemaField
                key={name}
                pointer={`/xds/${name}`}
                label={t(name)}
                hint={t(`${name}Hint`)}
                value={xds[name]}
                onChange={(value) => put(`/xds/${name}`, withOptional(xds, name, value))}
              />
            ))}
          </SimpleGrid>
          <Entries
            list="credentials"
            fields={['name', 'secret']}
            entries={xds.credentials}
            create={newCredential}
            onChange={(pointer, credentials) => put(pointer, { ...xds, credentials })}
          />
          <Entries
            list="listen"
            fields={['node', 'address']}
            entries={xds.listen ?? []}
            create={() => ({ node: '', address: '' })}
            onChange={(pointer, next) =>
              put(pointer, withOptional(xds, 'listen', next.length === 0 ? undefined : next))
            }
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
  readonly entries: readonly Record<Field, string>[]
  readonly create: () => Record<Field, string>
  readonly onChange: (pointer: string, entries: Record<Field, string>[]) => void
}) {
  const { list, fields, entries, create, onChange } = props
  const { t } = useTranslation('xds')
  const { mayEdit } = useEditing()
  const pointer = `/xds/${list}`
  return (
    <>
      <Divider />
      <Text fw={600}>{t(list)}</Text>
      <Text>{t(`${list}Hint`)}</Text>
      {entries.map((entry, at) => (
        <SimpleGrid key={at} cols={cols} spacing="sm">
          {fields.map((field) => (
            <TextField
              key={field}
              pointer={`${pointer}/${at}/${field}`}
              label={t(field as EntryField)}
              secret={field === 'secret'}
              value={entry[field]}
              onChange={(text) => onChange(`${pointer}/${at}/${field}`, entries.with(at, { ...entry, [field]: text }))}
            />
          ))}
          <Group align="flex-end">
            {mayEdit && (
              <IconButton
                label={t('remove', { name: String(entry[fields[0]]) })}
                icon={IconTrash}
                onClick={() => onChange(pointer, entries.toSpliced(at, 1))}
              />
            )}
          </Group>
        </SimpleGrid>
      ))}
      <Group>
        <AddButton
          compact
          role="administrator"
          onClick={() => onChange(pointer, [...entries, create()])}
          testId={`xds-add-${list}`}
        >
          {t(`${list}Add`)}
        </AddButton>
      </Group>
    </>
  )
}
