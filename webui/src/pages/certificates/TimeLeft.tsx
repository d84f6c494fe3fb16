/** How long a certificate remains valid. */
import { useTranslation } from 'react-i18next'
import type { CertificateView } from '../../../../node/api/contract/types.ts'
import { useFormat } from '../../display/format.ts'
import { Status, type StatusKind } from '../../display/Status.tsx'
import { Hint } from '../../display/Text.tsx'

const dayMs = 86_400_000
const kinds: Readonly<Record<CertificateView['state'], StatusKind>> = {
  ok: 'ok',
  'not-yet-valid': 'info',
  soon: 'warn',
  urgent: 'bad',
  expired: 'bad',
}

export function TimeLeft({
  certificate: { state, notAfterEpochMs, revocationsNextUpdateEpochMs },
  now,
}: {
  readonly certificate: Omit<CertificateView, 'usedBy'>
  readonly now: number
}) {
  const { t } = useTranslation()
  const format = useFormat()
  const listLeftMs = (revocationsNextUpdateEpochMs ?? Infinity) - now
  const days = Math.floor((notAfterEpochMs - now) / dayMs)
  const text =
    state === 'expired'
      ? t('certificate.expired')
      : state === 'not-yet-valid'
        ? t('certificate.notYet')
        : t('certificate.days', { count: days })
  return (
    <>
      <span className="h-nowrap">
        <Status kind={kinds[state]}>{text}</Status>
      </span>
      {revocationsNextUpdateEpochMs !== null && revocationsNextUpdateEpochMs <= now && (
        <Status kind="bad">{t('certificate.listOld')}</Status>
      )}
      {listLeftMs > 0 && listLeftMs < notAfterEpochMs - now && (
        <Hint>{t('certificate.listLeft', { span: format.span(listLeftMs) })}</Hint>
      )}
    </>
  )
}
