/** Signing in through an OpenID provider: its settings, and what has to be registered there. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Group, NativeSelect, PasswordInput, Stack, Text, TextInput } from '@mantine/core'
import type { Change, ProviderSettings, ProviderView, UserRole } from '../../../../node/api/contract/types.ts'
import { ApiFailure, call } from '../../api/client.ts'
import { queries, useCertificates, useGet, useOverviewPart } from '../../api/queries.ts'
import { ListInput } from '../../display/ListInput.tsx'
import { ChangeList } from '../../display/Changes.tsx'
import { Confirm } from '../../display/Confirm.tsx'
import { Dialog, DialogActions, DialogForm } from '../../display/Dialog.tsx'
import { FieldGrid, Panel, QueryFallback } from '../../display/Panel.tsx'
import { Callout, Status } from '../../display/Status.tsx'
import { CodeLine } from '../../display/Values.tsx'
import { consoleOf } from '../../api/move.ts'
import { differences } from '../../draft/model/difference.ts'
import { rebase } from '../../../../node/config/change/three-way.ts'
import { useAction } from '../../display/use-action.ts'

const roles: readonly UserRole[] = ['administrator', 'operator', 'viewer']
const initial: ProviderSettings = {
  label: '',
  issuer: '',
  clientId: '',
  scopes: 'openid profile email',
  nameClaim: 'preferred_username',
  roleClaim: 'groups',
  roles: { viewer: [], operator: [], administrator: [] },
  others: null,
  authority: '',
  url: '',
}

export function Provider() {
  const { t } = useTranslation()
  const answer = useGet<ProviderView>(['provider'], '/provider')
  /** The open dialog, with the settings as they were when it opened. */
  const [dialog, setDialog] = useState<{ readonly kind: 'edit' | 'remove'; readonly view: ProviderView }>()
  const close = () => setDialog(undefined)
  const provider = answer.data?.provider ?? null
  return (
    <Panel
      title={t('provider.title')}
      note={t('provider.note')}
      testId="provider"
      actions={
        answer.data !== undefined && (
          <>
            {provider !== null && (
              <Button
                variant="default"
                onClick={() => setDialog({ kind: 'remove', view: answer.data })}
                data-testid="remove-provider"
              >
                {t('action.remove')}
              </Button>
            )}
            <Button
              variant="default"
              onClick={() => setDialog({ kind: 'edit', view: answer.data })}
              data-testid="edit-provider"
            >
              {t('provider.edit')}
            </Button>
          </>
        )
      }
    >
      {answer.error !== null || answer.isPending ? (
        <QueryFallback query={answer} lines={1} />
      ) : provider === null ? (
        <Status kind="off">{t('provider.off')}</Status>
      ) : (
        <Group gap="lg">
          <Status kind="ok">{provider.label}</Status>
          <span className="h-mono">{provider.issuer}</span>
        </Group>
      )}
      <Dialog opened={dialog?.kind === 'edit'} onClose={close} title={t('provider.title')} size={720}>
        {dialog?.kind === 'edit' && <Settings view={dialog.view} close={close} />}
      </Dialog>
      {dialog?.kind === 'remove' && (
        <Confirm
          opened
          dangerous
          title={t('provider.removeTitle')}
          action={t('action.remove')}
          close={close}
          run={() => call<void>('DELETE', '/provider', { ifMatch: dialog.view.version }).finally(refresh)}
        >
          <Text>{t('provider.removeText')}</Text>
        </Confirm>
      )}
    </Panel>
  )
}

function refresh(): void {
  for (const queryKey of [['provider'], ['audit']]) void queries.invalidateQueries({ queryKey })
}

/** Lists another user's changes. For the secret, only the fact that it changed is known. */
function changesBetween(before: ProviderView, after: ProviderView): Change[] {
  const found = differences(before.provider ?? initial, after.provider ?? initial)
  if (found.length === 0) return [{ path: 'secret', kind: 'changed', text: '' }]
  return found.map((one) => ({
    path: one.path,
    kind: 'changed',
    before: JSON.stringify(one.before),
    after: JSON.stringify(one.after),
    text: '',
  }))
}

/** The form is longer than most windows. */
const reveal = (element: HTMLElement | null) => element?.scrollIntoView({ block: 'center' })

function Settings({ view, close }: { readonly view: ProviderView; readonly close: () => void }) {
  const { t } = useTranslation()
  const nodes = useOverviewPart((overview) => overview.nodes) ?? []
  const authorities = (useCertificates().data ?? []).filter(({ kind }) => kind === 'authority').map(({ name }) => name)
  /** The settings that the edit started from, and concurrent changes by other users. */
  const [base, setBase] = useState(view)
  const [theirs, setTheirs] = useState<readonly Change[]>()
  const [settings, setSettings] = useState(view.provider ?? initial)
  const [secret, setSecret] = useState('')
  const { busy, failure, run } = useAction()
  const change = (more: Partial<ProviderSettings>) => setSettings({ ...settings, ...more })
  const text = (key: 'label' | 'issuer' | 'clientId' | 'scopes' | 'nameClaim' | 'roleClaim' | 'url') => ({
    label: t(`provider.${key}`),
    description: t(`provider.${key}Hint`),
    value: settings[key],
    onChange: (event: { readonly currentTarget: { readonly value: string } }) =>
      change({ [key]: event.currentTarget.value }),
    autoComplete: 'off',
    spellCheck: false,
    'data-testid': `provider-${key}`,
  })
  // Users may sign in at the current origin or at that of any node.
  const origins =
    settings.url === ''
      ? [
          ...new Set([
            location.origin,
            ...nodes
              .filter(({ apiAddress }) => apiAddress !== '')
              .map(({ apiAddress }) => new URL(consoleOf(apiAddress)).origin),
          ]),
        ]
      : [settings.url]
  /** After a conflict, merge the other user's changes into the form, so that they are seen before the next save. */
  const meet = async () => {
    const now = await call<ProviderView>('GET', '/provider')
    setTheirs(changesBetween(base, now))
    if (now.provider !== null) setSettings(rebase(base.provider ?? initial, settings, now.provider).document)
    setBase(now)
    refresh()
  }
  const save = async () => {
    try {
      await call('PUT', '/provider', {
        body: { ...settings, ...(secret === '' ? {} : { secret }) },
        ifMatch: base.version,
      })
      refresh()
      close()
    } catch (error) {
      if (error instanceof ApiFailure && error.status === 412) await meet()
      else throw error
    }
  }
  return (
    <DialogForm submit={() => void run(save)}>
      <div>
        <Text fw={600}>{t('provider.register')}</Text>
        <Stack gap={4} mt={4}>
          {origins.map((origin) => (
            <CodeLine key={origin} text={origin + view.redirectPath} label={t('provider.copyRedirect')} />
          ))}
        </Stack>
      </div>
      <FieldGrid columns={2}>
        <TextInput data-autofocus {...text('label')} />
        <TextInput {...text('issuer')} />
        <TextInput {...text('clientId')} />
        <PasswordInput
          label={t('provider.secret')}
          description={base.hasSecret ? t('provider.secretStays') : t('provider.secretHint')}
          value={secret}
          onChange={(event) => setSecret(event.currentTarget.value)}
          autoComplete="new-password"
          visibilityToggleButtonProps={{ 'aria-label': t('signIn.show') }}
          data-testid="provider-secret"
        />
        <TextInput {...text('nameClaim')} />
        <TextInput {...text('roleClaim')} />
      </FieldGrid>
      {roles.map((role) => (
        <ListInput
          key={role}
          label={t('provider.valuesOf', { role: t(`role.${role}`) })}
          description={role === 'administrator' ? t('provider.valuesHint') : undefined}
          value={[...settings.roles[role]]}
          onChange={(values) => change({ roles: { ...settings.roles, [role]: values } })}
          splitChars={[',', '\n']}
          data-testid={`provider-${role}`}
        />
      ))}
      <FieldGrid columns={2}>
        <NativeSelect
          label={t('provider.others')}
          description={t('provider.othersHint')}
          data={[
            { value: '', label: t('provider.nobody') },
            ...roles.map((role) => ({ value: role, label: t(`role.${role}`) })),
          ]}
          value={settings.others ?? ''}
          onChange={(event) =>
            change({ others: event.currentTarget.value === '' ? null : (event.currentTarget.value as UserRole) })
          }
        />
        <NativeSelect
          label={t('certificate.authority')}
          description={t('alarm.authorityHint')}
          data={[
            { value: '', label: t('alarm.publicAuthorities') },
            ...authorities.map((name) => ({ value: name, label: name })),
          ]}
          value={settings.authority}
          onChange={(event) => change({ authority: event.currentTarget.value })}
        />
        <TextInput {...text('scopes')} />
        <TextInput {...text('url')} />
      </FieldGrid>
      {theirs !== undefined && (
        <Callout kind="warn" ref={reveal} role="alert" title={t('provider.conflict')} data-testid="provider-conflict">
          <Text mb="xs">{base.provider === null ? t('provider.conflictRemoved') : t('provider.conflictText')}</Text>
          {base.provider !== null && <ChangeList changes={theirs} />}
        </Callout>
      )}
      <DialogActions close={close} failure={failure}>
        <Button
          type="submit"
          loading={busy}
          disabled={settings.label === '' || settings.issuer === '' || settings.clientId === ''}
          data-testid="save-provider"
        >
          {t('provider.save')}
        </Button>
      </DialogActions>
    </DialogForm>
  )
}
