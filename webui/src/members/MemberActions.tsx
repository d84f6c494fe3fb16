/** Drain, disable and enable for one member, for any list of members. The confirmation dialog loads on first use. */
import { Suspense, useState } from 'react'
import { useTranslation } from 'react-i18next'
import { ActionIcon, Group, Menu } from '@mantine/core'
import { IconDots } from '@tabler/icons-react'
import { GrantedContext, RowAction } from '../display/Allowed.tsx'
import { useEditing } from '../draft/document.tsx'
import { actionsFor, type MemberAction } from './actions.ts'
import { lazyPart } from '../display/lazy-part.ts'
import { useGranted } from '../api/grants.ts'

const MemberDialog = lazyPart(async () => (await import('./MemberDialog.tsx')).MemberDialog)

/** Names in the applied configuration. */
interface MemberProps {
  readonly pool: string
  readonly member: string
}

/** For a text that names a failing member. */
export const DrainButton = (props: MemberProps) => <MemberActions {...props} only="drain" />

/** For a draining member that still has sticky clients. Its text is not part of the first load. */
export function DeadlineButton({ pool: poolName, member }: MemberProps) {
  const { t } = useTranslation()
  const { current } = useEditing()
  const isGranted = useGranted('members', { pool: poolName })
  const [isAsked, setIsAsked] = useState(false)
  const pool = current?.document.pools.find((one) => one.name === poolName)
  if (pool === undefined || pool.managedBy !== undefined) return null
  return (
    <GrantedContext value={isGranted}>
      <RowAction
        label={`${t('drain.setDeadline')}: ${member}`}
        onClick={() => setIsAsked(true)}
        testId={`deadline-${member}`}
      >
        {t('drain.setDeadline')}
      </RowAction>
      {isAsked && (
        <Suspense fallback={null}>
          <MemberDialog pool={pool} name={member} action="drain" close={() => setIsAsked(false)} />
        </Suspense>
      )}
    </GrantedContext>
  )
}

/** `menu`: one small button instead of two. */
export function MemberActions(props: MemberProps & { readonly menu?: boolean; readonly only?: MemberAction }) {
  const { t } = useTranslation()
  const { current } = useEditing()
  const isGranted = useGranted('members', { pool: props.pool })
  const [asked, setAsked] = useState<MemberAction>()
  const name = props.member
  const pool = current?.document.pools.find((one) => one.name === props.pool)
  const possible = pool === undefined || pool.managedBy !== undefined ? [] : actionsFor(pool, name)
  const actions = possible.filter((action) => action === (props.only ?? action))
  if (pool === undefined || actions.length === 0 || (props.menu === true && !isGranted)) return null
  return (
    <GrantedContext value={isGranted}>
      {props.menu === true ? (
        <Menu position="bottom-end">
          <Menu.Target>
            <ActionIcon
              size={24}
              className="h-member-menu"
              aria-label={`${t('column.actions')}: ${name}`}
              data-testid={`actions-${name}`}
            >
              <IconDots size={15} />
            </ActionIcon>
          </Menu.Target>
          <Menu.Dropdown>
            <Menu.Label>{t('memberStep.immediate')}</Menu.Label>
            {actions.map((action) => (
              <Menu.Item key={action} onClick={() => setAsked(action)} data-testid={`${action}-${name}`}>
                {t(`memberStep.${action}Of`, { name })}
              </Menu.Item>
            ))}
          </Menu.Dropdown>
        </Menu>
      ) : (
        <Group gap={6} wrap="nowrap" display="inline-flex">
          {actions.map((action) => (
            <RowAction
              key={action}
              label={t(`memberStep.${action}Of`, { name })}
              onClick={() => setAsked(action)}
              testId={`${action}-${name}`}
            >
              {props.only === undefined ? t(`memberStep.${action}`) : t(`memberStep.${action}Of`, { name })}
            </RowAction>
          ))}
        </Group>
      )}
      {asked !== undefined && (
        <Suspense fallback={null}>
          <MemberDialog pool={pool} name={name} action={asked} close={() => setAsked(undefined)} />
        </Suspense>
      )}
    </GrantedContext>
  )
}
