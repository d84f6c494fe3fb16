/** Edits the names, servers and certificate of a site. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Select } from '@mantine/core'
import { useLocation } from 'wouter'
import { call } from '../../../../../webui/src/api/client.ts'
import { useCertificates } from '../../../../../webui/src/api/queries.ts'
import { RoleButton } from '../../../../../webui/src/display/Allowed.tsx'
import { LiteralInput } from '../../../../../webui/src/display/Form.tsx'
import { useLongChoices } from '../../../../../webui/src/display/long-choices.ts'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { UploadCertificate } from '../../../../../webui/src/pages/certificates/UploadCertificate.tsx'
import type { EditPreview } from '../../api-schemas.ts'
import { sitePath } from '../data/queries.ts'
import { ChangeDialog, type DialogProps, type SiteProps, useChange } from './change.tsx'
import { editBodyOf, type EditValues, valuesOf } from './edit-form.ts'
import { moveBodyOf, MoveFields, noMove } from './MoveFields.tsx'

export function EditSite(props: SiteProps) {
  const { t } = useTranslation('sites')
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <RoleButton onClick={() => setOpen(true)} testId="site-edit">
        {t('edit.edit')}
      </RoleButton>
      {isOpen && <EditDialog {...props} close={() => setOpen(false)} />}
    </>
  )
}

function EditDialog({ host, settings, isInRoutes, close }: DialogProps) {
  const { t } = useTranslation('sites')
  const [, navigate] = useLocation()
  // The lists replace those that the user saw, so a later change by someone else must conflict.
  const [{ old, seen }] = useState(() => ({ old: valuesOf(settings), seen: settings }))
  const [move, setMove] = useState(() => noMove(settings))
  const [values, setValues] = useState(old)
  const set = (fields: Partial<EditValues>): void => setValues((now) => ({ ...now, ...fields }))
  const [path, body] = [sitePath(host), { ...editBodyOf(old, values), ...moveBodyOf(seen, move) }]
  const change = useChange(
    { method: 'PATCH', path, body, baseRevision: seen.revision, query: { comment: t('edit.editTitle', { host }) } },
    (preview) => {
      close()
      if (preview !== undefined && preview.host !== host) navigate(sitePath(preview.host), { replace: true })
    },
    () => call<EditPreview>('POST', `${path}/preview`, { body }),
  )
  const isWrong = (pointer: string): boolean => change.problems.some(({ field }) => field.startsWith(pointer))
  return (
    <ChangeDialog title={t('edit.editTitle', { host })} label={t('edit.apply')} change={change} close={close}>
      {!isInRoutes && (
        <LiteralInput
          label={t('publish.hosts')}
          description={t('publish.hostsHint')}
          value={values.hosts}
          error={isWrong('/hosts')}
          onChange={(hosts) => set({ hosts })}
          autoCapitalize="none"
          data-autofocus
          data-testid="site-hosts"
        />
      )}
      <MoveFields
        host={host}
        isInRoutes={isInRoutes}
        settings={seen}
        problems={change.problems}
        value={move}
        onChange={setMove}
      />
      {settings.tls && !isInRoutes && (
        <CertificateField value={values.certificate} onChange={(certificate) => set({ certificate })} />
      )}
    </ChangeDialog>
  )
}

/** `keep`: the label of the choice that names no certificate. */
export function CertificateField({
  value,
  onChange,
  keep,
}: {
  readonly value: string
  readonly onChange: (value: string) => void
  readonly keep?: string
}) {
  const { t } = useTranslation('sites')
  const longChoices = useLongChoices()
  const { data: stored = [] } = useCertificates()
  const { accounts = [], certificates = [] } = useEditing().current?.document.acme ?? {}
  const names = new Set([...stored.filter(({ kind }) => kind === 'key-pair'), ...certificates].map(({ name }) => name))
  const choices = [
    { value: 'keep', label: keep ?? t('edit.keepCertificate') },
    ...accounts.map(({ name }) => ({ value: `acme=${name}`, label: t('edit.orderCertificate', { name }) })),
    ...[...names].map((name) => ({ value: `stored=${name}`, label: name })),
  ]
  return (
    <div>
      <Select
        {...longChoices(choices.length)}
        label={t('publish.source')}
        description={t('edit.certificateHint')}
        data={choices}
        value={value}
        onChange={(next) => onChange(next ?? 'keep')}
      />
      <UploadCertificate kind="key-pair" onStored={(name) => onChange(`stored=${name}`)} />
    </div>
  )
}
