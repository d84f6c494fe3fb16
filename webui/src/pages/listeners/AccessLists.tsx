/** The document's access lists: their names and prefixes, one per line. Long lists show only their length. */
import { useMemo, useState } from 'react'
import { useTranslation } from 'react-i18next'
import { ActionIcon, Group, Stack, Text, Textarea, Tooltip } from '@mantine/core'
import { IconTrash } from '@tabler/icons-react'
import type { ConfigurationDocument, DownloadedList, ExpandedDocument } from '../../../../node/api/contract/types.ts'
import { actionOfList, readAccessList, type Action } from '../../../../node/config/access-list-file.ts'
import { useGet } from '../../api/queries.ts'
import { AddButton, RowButton } from '../../display/Allowed.tsx'
import { useFormat } from '../../display/format.ts'
import { Panel } from '../../display/Panel.tsx'
import { EditingManaged, useEditing, useProblem } from '../../draft/document.tsx'
import { TextField } from '../../draft/Fields.tsx'
import { freeName, mergedPrefixes, withOptional } from '../../draft/model/operations.ts'
import { localize } from '../../words/localize.ts'

type AccessList = NonNullable<ConfigurationDocument['accessLists']>[number]
import { ManagedMark } from '../../draft/ObjectPage.tsx'
import { ManagerMark } from '../../draft/ManagerMark.tsx'
import { renameAccessList, usersOfAccessList } from '../../draft/model/access-lists.ts'

/** Lists with more entries than this cannot be edited in the form. */
const maxShown = 2000
/** The node's limit, at which reading a pasted text stops. */
const maxPrefixes = 200_000
const maxUsersShown = 8

const abridged = (users: string[]): string[] =>
  users.length > maxUsersShown ? [...users.slice(0, maxUsersShown), `+${users.length - maxUsersShown}`] : users

export function AccessLists({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation()
  const { edit, editStored, mayEdit } = useEditing()
  const lists = document.accessLists ?? []
  const put = (field: string, change: (lists: readonly AccessList[]) => readonly AccessList[]) =>
    edit(field === '' ? '' : `/accessLists/${field}`, (old) => {
      const next = change(old.accessLists ?? [])
      return withOptional(old, 'accessLists', next.length === 0 ? undefined : [...next])
    })
  const add = (
    <AddButton
      compact
      onClick={() => put('', (old) => [...old, { name: freeName('addresses', old), prefixes: [] }])}
      testId="add-access-list"
    >
      {t('accessList.add')}
    </AddButton>
  )
  return (
    <Panel title={t('accessList.title')} note={t('accessList.note')} actions={add} testId="access-lists">
      {lists.length === 0 && (
        <Text c="dimmed" fz="sm">
          {t('accessList.none')}
        </Text>
      )}
      {lists.map((list, at) => {
        const usedBy = abridged(usersOfAccessList(document, list.name))
        return (
          <EditingManaged key={at} managedBy={list.managedBy}>
            <Group align="flex-start" wrap="nowrap" mb="sm">
              <Stack gap={4}>
                {' '}
                <TextField
                  pointer={`/accessLists/${at}/name`}
                  label={t('column.name')}
                  value={list.name}
                  hint={usedBy.length === 0 ? t('accessList.unused') : usedBy.join(', ')}
                  onChange={(name) => editStored(`/accessLists/${at}/name`, (old) => renameAccessList(old, at, name))}
                />
                <TextField
                  pointer={`/accessLists/${at}/description`}
                  label={t('general.description')}
                  value={list.description ?? ''}
                  onChange={(text) =>
                    put(`${at}/description`, (old) =>
                      old.with(at, withOptional(old[at]!, 'description', text || undefined)),
                    )
                  }
                />
                {document.listSources?.some(({ accessList }) => accessList === list.name) && (
                  <Downloaded name={list.name} />
                )}
              </Stack>
              <Prefixes
                list={list}
                usedTo={actionOfList(document, list.name)}
                pointer={`/accessLists/${at}/prefixes`}
                onChange={(prefixes) =>
                  put(`${at}/prefixes`, (old) => old.map((one, index) => (index === at ? { ...one, prefixes } : one)))
                }
              />
              <ManagedMark managedBy={list.managedBy} />
              <ManagerMark path={`accessLists/${list.name}`} />
              {mayEdit && list.managedBy === undefined && (
                <Tooltip
                  label={
                    usedBy.length === 0
                      ? t('accessList.remove', { name: list.name })
                      : t('object.inUse', { names: usedBy.join(', ') })
                  }
                >
                  <ActionIcon
                    mt={24}
                    disabled={usedBy.length > 0}
                    aria-label={t('accessList.remove', { name: list.name })}
                    onClick={() => put('', (old) => old.toSpliced(at, 1))}
                  >
                    <IconTrash size={16} stroke={1.7} />
                  </ActionIcon>
                </Tooltip>
              )}
            </Group>
          </EditingManaged>
        )
      })}
    </Panel>
  )
}

/** What the list's source adds to the prefixes in the form. */
function Downloaded({ name }: { readonly name: string }) {
  const { t } = useTranslation()
  const format = useFormat()
  const { data } = useGet<readonly DownloadedList[]>(['downloaded-lists'], '/downloaded-lists', {
    refetchInterval: 5000,
  })
  const count = data?.find((list) => list.name === name)?.downloaded
  if (count === undefined) return null
  return (
    <Text fz="sm" data-testid="access-list-downloaded">
      {count === null ? t('accessList.notDownloaded') : t('accessList.downloaded', { shown: format.count(count) })}
    </Text>
  )
}

/** Typed text stays in the page until submitted: a draft with a partial address would be refused at every key. */
function Prefixes({
  list,
  usedTo,
  pointer,
  onChange,
}: {
  readonly list: AccessList
  readonly usedTo: Action | undefined
  readonly pointer: string
  readonly onChange: (prefixes: string[]) => void
}) {
  const { t } = useTranslation()
  const format = useFormat()
  const problemOf = useProblem()
  const { mayEdit } = useEditing()
  /** The typed text and the list that it edits: another revision may have a different list at this position. */
  const [typed, setTyped] = useState<{ readonly of: AccessList; readonly text: string }>()
  const text = typed?.of.name === list.name ? typed.text : undefined
  const refused = useMemo(
    // A long list is read only if it has an entry that is not plain.
    () =>
      list.prefixes.length > maxShown && list.prefixes.every((one) => /^[\da-f.:/]+$/i.test(one))
        ? undefined
        : readAccessList(list.prefixes.join('\n'), { maxPrefixes, usedTo }).problems[0],
    [list.prefixes, usedTo],
  )
  if (list.prefixes.length > maxShown && refused === undefined)
    return (
      <Text fz="sm" mt={28} style={{ flex: 1 }}>
        {t('accessList.long', { count: list.prefixes.length, shown: format.count(list.prefixes.length) })}
      </Text>
    )
  const problem =
    (refused && `${list.prefixes[refused.line! - 1]}: ${localize(refused.message, refused.messageCoded)}`) ??
    problemOf(pointer) ??
    list.prefixes.map((_, at) => problemOf(`${pointer}/${at}`)).find((found) => found !== undefined)
  const save = () => {
    if (typed !== undefined && text !== undefined) {
      const { prefixes, problems } = readAccessList(text, { maxPrefixes, usedTo })
      // Text with a problem goes into the draft as it is, where it blocks the apply until it is corrected.
      const lines = text.split('\n').flatMap((line) => line.trim() || [])
      onChange(mergedPrefixes(typed.of.prefixes, problems.length === 0 ? prefixes : lines, list.prefixes))
    }
    setTyped(undefined)
  }
  return (
    <div style={{ flex: 1 }}>
      <Textarea
        label={t('accessList.prefixes')}
        description={t('accessList.prefixesHint')}
        error={problem}
        readOnly={!mayEdit}
        classNames={{ input: 'h-mono' }}
        autosize
        minRows={2}
        maxRows={12}
        spellCheck={false}
        value={text ?? list.prefixes.join('\n')}
        onChange={(event) => setTyped({ of: text === undefined ? list : typed!.of, text: event.currentTarget.value })}
        onBlur={save}
        data-testid="access-list-prefixes"
      />
      {text !== undefined && (
        <RowButton mt={4} onClick={save}>
          {t('accessList.take')}
        </RowButton>
      )}
    </div>
  )
}
