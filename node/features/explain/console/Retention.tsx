/** Edits how long records are kept. */
import { useTranslation } from 'react-i18next'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { FoldingPanel } from '../../../../webui/src/draft/Fold.tsx'
import { withOptional } from '../../../../webui/src/draft/model/operations.ts'
import { SchemaField } from '../../../../webui/src/draft/SchemaField.tsx'

const pointer = '/failedRequests/retentionDays'
const defaultDays = 7

export function Retention() {
  const { t } = useTranslation('explain')
  const { document, edit } = useEditing()
  if (document === undefined) return null
  const days = document.failedRequests === undefined ? defaultDays : document.failedRequests.retentionDays
  return (
    <FoldingPanel
      title={t('retention')}
      testId="explain-retention"
      pointers={[pointer]}
      holds={days === defaultDays ? [] : [t('daysKept', { days })]}
    >
      <SchemaField<number>
        pointer={pointer}
        textKey="explain:days"
        value={days}
        onChange={(next) =>
          edit(pointer, (old) =>
            withOptional(old, 'failedRequests', next === defaultDays ? undefined : { retentionDays: next }),
          )
        }
      />
    </FoldingPanel>
  )
}
