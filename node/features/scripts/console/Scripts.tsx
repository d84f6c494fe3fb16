/** The list of scripts. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group } from '@mantine/core'
import { useLocation } from 'wouter'
import type { ExpandedDocument } from '../../../api/contract/types.ts'
import { AddButton } from '../../../../webui/src/display/Allowed.tsx'
import { byName, DataTable } from '../../../../webui/src/display/DataTable.tsx'
import { EmptyState, PageHead, Panel } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { PageLink } from '../../../../webui/src/display/Text.tsx'
import { invalidIndexes, useEditing } from '../../../../webui/src/draft/document.tsx'
import { NameDialog } from '../../../../webui/src/draft/NameDialog.tsx'
import { DraftMark, WithDocument } from '../../../../webui/src/draft/ObjectPage.tsx'
import { usersOf, withScripts } from './model.ts'

const source = `export function onRequest(request: ProxyRequest): void {
  request.headers.set('x-example', 'hello')
}
`

export function Scripts() {
  const { t } = useTranslation(['console', 'scripts'])
  const { edit } = useEditing()
  const [, navigate] = useLocation()
  const [isAdding, setAdding] = useState(false)
  const add = (name: string): void => {
    edit('', (old) => withScripts(old, (scripts) => [...scripts, { name, source }]))
    navigate(`/scripts/${name}`)
  }
  return (
    <WithDocument title={t('scripts:title')}>
      {(document) => (
        <>
          <PageHead title={t('scripts:title')} note={t('scripts:note')}>
            <AddButton role="administrator" testId="new-script" onClick={() => setAdding(true)}>
              {t('scripts:add')}
            </AddButton>
          </PageHead>
          <Panel flush>
            <ScriptTable document={document} />
          </Panel>
          <NameDialog
            opened={isAdding}
            title={t('scripts:add')}
            note={t('scripts:addNote')}
            initial=""
            taken={document.scripts ?? []}
            close={() => setAdding(false)}
            done={add}
          />
        </>
      )}
    </WithDocument>
  )
}

function ScriptTable({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('scripts')
  const invalid = invalidIndexes(useEditing().problems, '/scripts')
  const rows = (document.scripts ?? []).map(({ name }, at) => ({ name, isInvalid: invalid.has(at) }))
  if (rows.length === 0) return <EmptyState title={t('none')} next={t('noneNext')} />
  return (
    <DataTable
      caption={t('title')}
      testId="script-list"
      rows={rows}
      rowKey={byName}
      searchText={({ name }) => name}
      columns={[
        {
          title: t('name'),
          cell: ({ name, isInvalid }) => (
            <Group gap="xs">
              <PageLink href={`/scripts/${name}`}>{name}</PageLink>
              <DraftMark path={`scripts/${name}`} />
              {isInvalid && <Status kind="bad">{t('invalid')}</Status>}
            </Group>
          ),
        },
        { title: t('usedBy'), cell: ({ name }) => usersOf(document, name) || t('unused') },
      ]}
    />
  )
}
