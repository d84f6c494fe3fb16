/** Edits the noted expiry dates of secrets. */
import { useTranslation } from 'react-i18next'
import { Stack } from '@mantine/core'
import { useGet } from '../../../../webui/src/api/queries.ts'
import { bindEdited } from '../../../../webui/src/draft/bind.ts'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { EntryList } from '../../../../webui/src/draft/EntryList.tsx'
import { ChoiceField, TextField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel } from '../../../../webui/src/draft/Fold.tsx'
import { withOptional } from '../../../../webui/src/draft/model/operations.ts'

const pointer = '/secretDates'

export function SecretDates() {
  const { t } = useTranslation('expiry')
  const { document, current, edit } = useEditing()
  const paths = useGet<readonly string[]>(['secret-paths', current?.revision], '/expiry/secrets').data ?? []
  if (document === undefined) return null
  const notes = document.secretDates ?? []
  return (
    <FoldingPanel
      title={t('dates')}
      note={t('datesNote')}
      testId="secret-dates"
      pointers={[pointer]}
      holds={notes.map(({ path }) => path)}
    >
      <Stack gap="sm">
        <EntryList
          pointer={pointer}
          value={notes}
          onChange={(field, next) =>
            edit(field, (old) => withOptional(old, 'secretDates', next.length === 0 ? undefined : next))
          }
          columns={3}
          create={() => ({ path: paths.find((path) => notes.every((note) => note.path !== path)) ?? '', expires: '' })}
          addLabel={t('add')}
          addTestId="add-secret-date"
          addRole="operator"
          removeLabel={({ path }) => t('remove', { path })}
        >
          {(entry) => {
            const bind = bindEdited(entry)
            const choices = [...new Set([...paths, entry.value.path])].filter((path) => path !== '')
            return (
              <>
                <ChoiceField {...bind.trimmed('path')} textKey="expiry:path" choices={choices} searchable />
                <TextField {...bind.trimmed('expires')} textKey="expiry:date" placeholder="2027-06-30" />
              </>
            )
          }}
        </EntryList>
      </Stack>
    </FoldingPanel>
  )
}
