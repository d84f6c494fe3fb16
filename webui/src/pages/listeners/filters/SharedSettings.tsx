/** The settings of edge filters that apply to all listeners. */
import { useTranslation } from 'react-i18next'
import { Stack } from '@mantine/core'
import type { ConfigurationDocument } from '../../../../../node/api/contract/types.ts'
import { useEditing } from '../../../draft/document.tsx'
import { FoldingPanel } from '../../../draft/Fold.tsx'
import { withOptional } from '../../../draft/model/operations.ts'
import { OptionalObject } from './SettingsForm.tsx'

const parts = ['cacheStore', 'geoDatabases', 'wafEngine'] as const

export function SharedFilterSettings({ document }: { readonly document: ConfigurationDocument }) {
  const { t } = useTranslation('filterForms')
  const { edit } = useEditing()
  return (
    <FoldingPanel
      title={t('shared.title')}
      note={t('shared.note')}
      testId="filter-settings"
      pointers={parts.map((part) => `/${part}`)}
      holds={parts.map((part) => document[part] !== undefined && t(`shared.${part}`))}
    >
      <Stack gap="sm">
        {parts.map((part) => (
          <OptionalObject
            key={part}
            pointer={`/${part}`}
            value={document[part]}
            onChange={(field, next) => edit(field, (old) => withOptional(old, part, next))}
          />
        ))}
      </Stack>
    </FoldingPanel>
  )
}
