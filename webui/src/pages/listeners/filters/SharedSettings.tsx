/** The settings of edge filters that apply to all listeners. */
import { useTranslation } from 'react-i18next'
import { Stack } from '@mantine/core'
import type { ExpandedDocument } from '../../../../../node/api/contract/types.ts'
import { useEditing } from '../../../draft/document.tsx'
import { FoldingPanel } from '../../../draft/Fold.tsx'
import { settingsOf } from '../../../draft/model/filters.ts'
import { withOptional } from '../../../draft/model/operations.ts'
import { slotContents, useFeatureText } from '../../../features/installed.ts'
import { OptionalObject } from './SettingsForm.tsx'

export function SharedFilterSettings({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('filterForms')
  const { edit } = useEditing()
  const text = useFeatureText()
  const parts = slotContents('forms').flatMap(({ feature, content }) =>
    (content.shared ?? []).map((part) => ({ part, title: text(`${feature.name}:shared.${part}`) })),
  )
  return (
    <FoldingPanel
      title={t('shared.title')}
      note={t('shared.note')}
      testId="filter-settings"
      pointers={parts.map(({ part }) => `/${part}`)}
      holds={parts.map(({ part, title }) => part in document && title)}
    >
      <Stack gap="sm">
        {parts.map(({ part }) => (
          <OptionalObject
            key={part}
            pointer={`/${part}`}
            value={settingsOf(document, part)}
            onChange={(field, next) => edit(field, (old) => withOptional(old, part as keyof typeof old, next as never))}
          />
        ))}
      </Stack>
    </FoldingPanel>
  )
}
