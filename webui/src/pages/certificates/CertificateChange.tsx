/** Previews a certificate's replacement: old and new side by side, with the node's findings. */
import { useTranslation } from 'react-i18next'
import { useQuery } from '@tanstack/react-query'
import type { CertificateResult, CertificateVersion, CertificateView } from '../../../../node/api/contract/types.ts'
import { call } from '../../api/client.ts'
import { Confirm } from '../../display/Confirm.tsx'
import { DataTable, type Column } from '../../display/DataTable.tsx'
import { useFormat } from '../../display/format.ts'
import { notify } from '../../display/notify.ts'
import { FailureNote, Waiting } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { localizeEffect } from '../../words/field-names.ts'
import { localizeAll } from '../../words/localize.ts'

const shown = 12

/** `plan`: the result of a dry run. */
export function CertificateChange({
  known,
  plan: { certificate, effects = [], endsEarlier, warnings, warningsCoded },
}: {
  readonly known: CertificateView | undefined
  readonly plan: CertificateResult
}) {
  const { t } = useTranslation()
  const format = useFormat()
  const lines = (texts: readonly string[]) => (
    <>
      {texts.slice(0, shown).map((text) => (
        <div key={text}>{text}</div>
      ))}
      {texts.length > shown && <div className="h-dim">{t('certificate.more', { count: texts.length - shown })}</div>}
    </>
  )
  const rows: readonly { readonly what: string; readonly of: (one: CertificateView) => readonly string[] }[] = [
    { what: t('certificate.for'), of: (one) => namesOf(one.kind, one) },
    {
      what: t('certificate.issuer'),
      of: ({ kind, certificates }) => [
        ...new Set(
          certificates
            .slice(0, kind === 'key-pair' ? 1 : undefined)
            .map(({ issuer, subject }) => (issuer === subject ? t('certificate.itself') : issuer)),
        ),
      ],
    },
    {
      what: t('certificate.valid'),
      of: ({ certificates, notAfterEpochMs }) => [
        `${format.instant(certificates[0]?.notBeforeEpochMs ?? 0).slice(0, 10)} – ${format.instant(notAfterEpochMs).slice(0, 10)}`,
      ],
    },
    certificate.kind === 'key-pair'
      ? { what: t('certificate.keyType'), of: ({ certificates }) => [certificates[0]?.keyType ?? ''] }
      : { what: t('certificate.revocations'), of: ({ revocationLists }) => [String(revocationLists)] },
  ]
  const columns: Column<(typeof rows)[number]>[] = [
    {
      title: <span className="h-hidden">{t('certificate.property')}</span>,
      width: 90,
      cell: ({ what }) => <span className="h-dim">{what}</span>,
    },
    ...(known === undefined
      ? []
      : [{ title: t('certificate.now'), width: '42%', cell: ({ of }: (typeof rows)[number]) => lines(of(known)) }]),
    { title: t('certificate.next'), cell: ({ of }) => lines(of(certificate)) },
  ]
  return (
    <div data-testid="certificate-change">
      <DataTable caption={t('certificate.compared')} columns={columns} rows={rows} rowKey={({ what }) => what} top />
      <ul className="h-effects" aria-label={t('certificate.notes')}>
        {effects.map(({ id, text, textCoded }) => (
          <li key={id}>
            <Status kind="bad">{localizeEffect(text, textCoded)}</Status>
          </li>
        ))}
        {endsEarlier && (
          <li>
            <Status kind="warn">{t('certificate.endsEarlier')}</Status>
          </li>
        )}
        {localizeAll(warnings, warningsCoded).map((warning) => (
          <li key={warning}>
            <Status kind="warn">{warning}</Status>
          </li>
        ))}
      </ul>
    </div>
  )
}

/** A certificate's host names, or else its subjects. */
export function namesOf(kind: CertificateView['kind'], { certificates }: CertificateVersion): readonly string[] {
  const first = certificates[0]
  if (kind === 'key-pair' && first !== undefined && first.names.length > 0) return first.names
  return certificates.slice(0, kind === 'key-pair' ? 1 : undefined).map(({ subject }) => subject)
}

/** Previews and confirms a rollback to the previous certificate version. `done` runs after the rollback. */
export function CertificateRollBack({
  known,
  close,
  done,
}: {
  readonly known: CertificateView
  readonly close: () => void
  readonly done: () => void
}) {
  const { t } = useTranslation()
  const { name, version } = known
  const path = `/certificates/${encodeURIComponent(name)}/rollback`
  const plan = useQuery({
    queryKey: ['certificate-rollback', name, version],
    queryFn: () => call<CertificateResult>('POST', `${path}?dryRun=true`, { ifMatch: version }),
    retry: false,
  })
  return (
    <Confirm
      opened
      size="lg"
      title={t('certificate.rollBackTitle', { name })}
      action={t('revision.rollBackAction')}
      disabled={plan.data === undefined}
      close={close}
      run={async () => {
        await call<CertificateResult>('POST', path, { ifMatch: version, shown: plan.data?.effects })
        done()
        notify(t('certificate.stored', { name }))
      }}
    >
      {plan.error !== null ? (
        <FailureNote error={plan.error} />
      ) : plan.data === undefined ? (
        <Waiting />
      ) : (
        <CertificateChange known={known} plan={plan.data} />
      )}
      <span className="h-dim">
        {t('certificate.atOnce')} {t('certificate.forward')}
      </span>
    </Confirm>
  )
}
