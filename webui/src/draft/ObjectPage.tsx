/** What all editor pages share: head with rename and remove, the waiting and missing states, the note for viewers. */
import { useContext, useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Text } from '@mantine/core'
import { Link, useLocation } from 'wouter'
import { BlockedContext, RoleButton } from '../display/Allowed.tsx'
import { Confirm } from '../display/Confirm.tsx'
import { EmptyState, FailureNote, PageHead, Panel, Waiting } from '../display/Panel.tsx'
import { Callout, Status } from '../display/Status.tsx'
import type { AnyDocument, ExpandedDocument, UserRole } from '../../../node/api/contract/types.ts'
import { EditingManaged, useEditing } from './document.tsx'
import { NameDialog } from './NameDialog.tsx'
import { useOthers } from './people.ts'
import { ManagerMark } from './ManagerMark.tsx'
import { useOrigin } from './SiteMark.tsx'
import { useRights } from '../api/grants.ts'

type Part = 'pools' | 'listeners' | 'vips'
type Change = (document: AnyDocument) => AnyDocument

export function DraftMark({ path }: { readonly path: string }) {
  const { t } = useTranslation()
  const { changes } = useEditing()
  const touching =
    changes?.list.filter((difference) => difference.path === path || difference.path.startsWith(`${path}/`)) ?? []
  if (touching.length === 0) return null
  const added = touching.some((difference) => difference.path === path && difference.kind === 'added')
  return <span className="h-tag h-tag-draft">{added ? t('draft.new') : t('draft.edited')}</span>
}

export function ManagedMark({ managedBy }: { readonly managedBy: string | undefined }) {
  const { t } = useTranslation()
  if (managedBy === undefined) return null
  return (
    <span className="h-tag" title={t('object.managed', { owner: managedBy })} data-testid="managed">
      Kubernetes
    </span>
  )
}

export function ReadOnlyNote() {
  const { t } = useTranslation()
  const reason = useContext(BlockedContext)
  const { mayEdit } = useEditing()
  const hasGrant = useRights().length > 0
  if (mayEdit) return null
  return (
    <Text mb="sm">
      <Status kind="info">
        {reason ?? (hasGrant ? t('account.grantedOnly') : t('role.readOnly', { role: t('role.operator') }))}
      </Status>
    </Text>
  )
}

/** Warns that another user is editing the same object. */
function OthersNote({ part }: { readonly part: string }) {
  const { t } = useTranslation()
  const names = [
    ...new Set(
      useOthers()
        .filter(({ draft }) => draft?.parts.includes(part))
        .map(({ user }) => user),
    ),
  ]
  if (names.length === 0) return null
  return (
    <Text mb="sm" role="status" data-testid="others-here">
      <Status kind="warn">{t('people.sameObject', { names: names.join(', ') })}</Status>
    </Text>
  )
}

/** Renders its children once the configuration has loaded; until then, the loading or error state. */
export function WithDocument({
  title,
  children,
}: {
  readonly title: string
  readonly children: (document: ExpandedDocument) => ReactNode
}) {
  const { document, failure, retry } = useEditing()
  if (document !== undefined) return children(document)
  return (
    <>
      <PageHead title={title} />
      <Panel>{failure === null ? <Waiting /> : <FailureNote error={failure} retry={retry} />}</Panel>
    </>
  )
}

export function ObjectPage(props: {
  readonly part: Part
  readonly name: string
  readonly note?: ReactNode
  /** Names of the listeners that use it: it cannot be removed while there are any. */
  readonly usedBy: readonly string[]
  /** Says what sites have to do with it. */
  readonly siteNote?: ReactNode
  /** A change of the stored document. */
  readonly rename: (next: string) => Change
  /** The role that may change every reference to it. Default: operator. */
  readonly renameRole?: UserRole
  readonly remove: Change
  readonly children: (index: number) => ReactNode
}) {
  const { t } = useTranslation()
  const { edit, editStored } = useEditing()
  const originOf = useOrigin()
  const [, navigate] = useLocation()
  const [dialog, setDialog] = useState<'rename' | 'remove' | ''>('')
  const crumbs = [{ label: t(`nav.${props.part}`), href: `/${props.part}` }]
  return (
    <WithDocument title={props.name}>
      {(document) => {
        const list: readonly { readonly name: string; readonly managedBy?: string; readonly description?: string }[] =
          document[props.part]
        const index = list.findIndex((item) => item.name === props.name)
        if (index < 0) {
          return (
            <>
              <PageHead title={props.name} crumbs={crumbs} />
              <Panel>
                <EmptyState title={t('object.missing', { name: props.name })} next={t('object.missingNext')}>
                  <Button component={Link} href={`/${props.part}`}>
                    {t(`nav.${props.part}`)}
                  </Button>
                </EmptyState>
              </Panel>
            </>
          )
        }
        const { managedBy, description } = list[index]!
        const site = originOf(list[index])?.site
        const storedPath = site === undefined ? `${props.part}/${props.name}` : `sites/${site.name}`
        return (
          <EditingManaged managedBy={managedBy}>
            <PageHead
              title={props.name}
              crumbs={crumbs}
              note={props.note}
              aside={
                <>
                  <DraftMark path={`${props.part}/${props.name}`} />
                  <ManagedMark managedBy={managedBy} />
                  <ManagerMark path={storedPath} />
                </>
              }
            >
              <RoleButton role={props.renameRole ?? 'operator'} variant="default" onClick={() => setDialog('rename')}>
                {t('action.rename')}
              </RoleButton>
              <RoleButton
                variant="default"
                testId="remove"
                blocked={props.usedBy.length > 0 ? t('object.inUse', { names: props.usedBy.join(', ') }) : undefined}
                onClick={() => setDialog('remove')}
              >
                {t('action.remove')}
              </RoleButton>
            </PageHead>
            {description !== undefined && (
              <Text mb="sm" style={{ overflowWrap: 'anywhere' }}>
                {description}
              </Text>
            )}
            <ReadOnlyNote />
            <OthersNote part={storedPath} />
            {props.siteNote && (
              <Callout kind="info" role="note" mb="sm">
                {props.siteNote}
              </Callout>
            )}
            {props.children(index)}
            <NameDialog
              opened={dialog === 'rename'}
              title={t('object.renameTitle', { name: props.name })}
              action={t('action.rename')}
              note={t('object.renameNote')}
              initial={props.name}
              taken={list}
              close={() => setDialog('')}
              done={(next) => {
                if (next === props.name) return
                editStored('', props.rename(next))
                navigate(`/${props.part}/${next}`, { replace: true })
              }}
            />
            <Confirm
              opened={dialog === 'remove'}
              title={t('object.removeTitle', { name: props.name })}
              action={t('object.removeAction')}
              dangerous
              close={() => setDialog('')}
              run={async () => {
                navigate(`/${props.part}`)
                edit('', props.remove)
              }}
            >
              <Text>{t('object.removeText')}</Text>
            </Confirm>
          </EditingManaged>
        )
      }}
    </WithDocument>
  )
}
