/** The scripts of a listener or a route. */
import { useTranslation } from 'react-i18next'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { ListField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel, FoldingPart } from '../../../../webui/src/draft/Fold.tsx'
import { appliesAt } from '../../../../webui/src/draft/model/metadata.ts'
import type { FilterOwner } from '../../../../webui/src/features/feature.ts'

export function AttachedScripts({ owner, pointer, onChange }: FilterOwner) {
  const { t } = useTranslation('scripts')
  const { document } = useEditing()
  const available = (document?.scripts ?? []).map(({ name }) => name)
  const { scripts = [] } = owner
  const isListener = 'protocol' in owner
  if (scripts.length === 0 && (available.length === 0 || !appliesAt(document!, `${pointer}/scripts`))) return null
  const Section = isListener ? FoldingPanel : FoldingPart
  return (
    <Section
      title={t('title')}
      note={t('note')}
      testId={isListener ? 'listener-scripts' : 'route-scripts'}
      pointers={[`${pointer}/scripts`]}
      holds={scripts}
    >
      <ListField
        pointer={`${pointer}/scripts`}
        textKey="scripts:attached"
        placeholder={t('name')}
        suggestions={available}
        values={scripts}
        onChange={(names) => onChange('scripts', names.length === 0 ? undefined : names)}
      />
    </Section>
  )
}
