/** One script: its source, the listeners that run it, and the route tester. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, Select, Text } from '@mantine/core'
import { useLocation, useParams } from 'wouter'
import type { ExpandedDocument } from '../../../api/contract/types.ts'
import { useMay } from '../../../../webui/src/api/session.ts'
import { RoleButton } from '../../../../webui/src/display/Allowed.tsx'
import { EmptyState, PageHead, Panel } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { Hint } from '../../../../webui/src/display/Text.tsx'
import { useEditing, useProblem } from '../../../../webui/src/draft/document.tsx'
import { changeListener } from '../../../../webui/src/draft/model/operations.ts'
import { NameDialog } from '../../../../webui/src/draft/NameDialog.tsx'
import { DraftMark, WithDocument } from '../../../../webui/src/draft/ObjectPage.tsx'
import { RouteTest } from '../../../../webui/src/pages/listeners/RouteTest.tsx'
import { Editor } from './Editor.tsx'
import { changeScript, renameScript, usersOf, usesScript, withScripts } from './model.ts'

interface Props {
  readonly document: ExpandedDocument
  readonly name: string
}

export function ScriptPage() {
  const { name } = useParams<{ name: string }>()
  return <WithDocument title={name}>{(document) => <Script key={name} document={document} name={name} />}</WithDocument>
}

function Script({ document, name }: Props) {
  const { t } = useTranslation(['console', 'scripts'])
  const { edit, editStored } = useEditing()
  const [, navigate] = useLocation()
  const [isRenaming, setRenaming] = useState(false)
  const { scripts = [] } = document
  const index = scripts.findIndex((one) => one.name === name)
  const crumbs = [{ label: t('scripts:title'), href: '/scripts' }]
  if (index < 0)
    return (
      <>
        <PageHead title={name} crumbs={crumbs} />
        <Panel>
          <EmptyState title={t('object.missing', { name })} next={t('object.missingNext')} />
        </Panel>
      </>
    )
  const names = usersOf(document, name)
  const remove = (): void => {
    navigate('/scripts')
    edit('', (old) => withScripts(old, (list) => list.filter((one) => one.name !== name)))
  }
  const rename = (next: string): void => {
    editStored('', (old) => renameScript(old, name, next))
    navigate(`/scripts/${next}`, { replace: true })
  }
  return (
    <>
      <PageHead title={name} crumbs={crumbs} aside={<DraftMark path={`scripts/${name}`} />}>
        <RoleButton role="administrator" variant="default" onClick={() => setRenaming(true)}>
          {t('action.rename')}
        </RoleButton>
        <RoleButton
          role="administrator"
          variant="default"
          testId="remove"
          blocked={names === '' ? undefined : t('object.inUse', { names })}
          onClick={remove}
        >
          {t('action.remove')}
        </RoleButton>
      </PageHead>
      <Source name={name} pointer={`/scripts/${index}/source`} source={scripts[index]!.source} />
      <Usage document={document} name={name} />
      <NameDialog
        opened={isRenaming}
        title={t('object.renameTitle', { name })}
        action={t('action.rename')}
        note={t('scripts:renameNote')}
        initial={name}
        taken={scripts}
        close={() => setRenaming(false)}
        done={rename}
      />
    </>
  )
}

function Source({
  name,
  pointer,
  source,
}: {
  readonly name: string
  readonly pointer: string
  readonly source: string
}) {
  const { t } = useTranslation('scripts')
  const { edit, validation } = useEditing()
  const mayEdit = useMay('administrator')
  const problem = useProblem()(pointer)
  const place = validation?.problems.find(({ field }) => field === pointer)?.messageCoded?.params
  return (
    <Panel title={t('source')} note={t(mayEdit ? 'sourceNote' : 'readOnly')} testId="script-source">
      <Editor
        label={t('source')}
        value={source}
        readOnly={!mayEdit}
        problem={problem}
        line={Number(place?.['line'] ?? 1)}
        column={Number(place?.['column'] ?? 1)}
        onChange={(next) => edit(pointer, (old) => changeScript(old, name, { source: next }))}
      />
      <Text mt="xs" mih="1lh" role="status" data-testid="script-problem">
        {problem !== undefined && <Status kind="bad">{problem}</Status>}
      </Text>
    </Panel>
  )
}

function Usage({ document, name }: Props) {
  const { t } = useTranslation('scripts')
  const { edit } = useEditing()
  const listeners = document.listeners.filter(
    ({ protocol, managedBy }) => protocol.startsWith('http') && managedBy === undefined,
  )
  const [chosen, choose] = useState(() => listeners.find((one) => usesScript(one, name))?.name)
  const listener = listeners.find((one) => one.name === chosen) ?? listeners[0]
  if (listener === undefined) return <Text c="dimmed">{t('noListener')}</Text>
  const isAttached = listener.scripts?.includes(name) === true
  const toggle = changeListener(listener.name, ({ scripts = [], ...rest }) => {
    const next = isAttached ? scripts.filter((one) => one !== name) : [...scripts, name]
    return next.length === 0 ? rest : { ...rest, scripts: next }
  })
  return (
    <>
      <Panel title={t('usedBy')} note={usersOf(document, name) || t('unused')} testId="script-usage">
        <Group align="flex-end">
          <Select
            label={t('listener')}
            data={listeners.map((one) => one.name)}
            value={listener.name}
            searchable
            onChange={(next) => choose(next ?? undefined)}
          />
          <RoleButton role="administrator" variant="default" testId="script-attach" onClick={() => edit('', toggle)}>
            {t(isAttached ? 'detach' : 'attach')}
          </RoleButton>
        </Group>
        <Hint mt="xs">{t('routeNote')}</Hint>
      </Panel>
      {usesScript(listener, name) && <RouteTest key={listener.name} listener={listener} />}
    </>
  )
}
