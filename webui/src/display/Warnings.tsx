/** Warnings about a configuration that is valid. */
import type { ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Callout } from './Status.tsx'
import type { ConfigView } from '../../../node/api/contract/types.ts'
import { localize } from '../words/localize.ts'

const shown = 12

export function Warnings({
  warnings = [],
  place,
}: {
  readonly warnings: ConfigView['warnings']
  /** Shown instead of the JSON pointer. */
  readonly place?: (field: string) => ReactNode
}) {
  const { t } = useTranslation()
  if (warnings.length === 0) return null
  return (
    <Callout kind="warn" mb="sm" title={t('revision.warnings')} role="status" data-testid="config-warnings">
      <ul className="h-problems">
        {warnings.slice(0, shown).map(({ field, message, messageCoded }) => (
          <li key={field}>
            {place === undefined ? <code>{field}</code> : <>{place(field)}:</>} {localize(message, messageCoded)}
          </li>
        ))}
        {warnings.length > shown && <li>{t('revision.more', { count: warnings.length - shown })}</li>}
      </ul>
    </Callout>
  )
}
