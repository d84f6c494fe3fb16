/** The exclusions that a route, or a listener's default pool, adds to the WAF settings that apply to it. */
import { useTranslation } from 'react-i18next'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { FoldingPanel, FoldingPart } from '../../../../webui/src/draft/Fold.tsx'
import { appliesAt } from '../../../../webui/src/draft/model/metadata.ts'
import type { FilterOwner } from '../../../../webui/src/features/feature.ts'
import { Rows } from '../../../../webui/src/pages/listeners/filters/SettingsForm.tsx'
import type { Route } from '../../../api/contract/types.ts'

export function SiteExclusions({ owner, pointer, onChange }: FilterOwner) {
  const { t } = useTranslation('waf')
  const { document } = useEditing()
  const listener = document?.listeners[Number(pointer.split('/')[2])]
  // An entry of `sites` has its exclusions in its WAF settings.
  if (pointer.startsWith('/sites/')) return null
  const isListener = 'protocol' in owner
  const field = isListener ? 'defaultPoolWafExclusions' : 'wafExclusions'
  const exclusions = isListener ? owner.defaultPoolWafExclusions : (owner as Route).wafExclusions
  // A route with its own settings has a list there.
  const inherits = isListener ? owner.pool !== undefined : owner.waf === undefined
  const isUseful = inherits && listener?.waf !== undefined && listener.waf.enabled !== false
  if (exclusions === undefined && !(isUseful && appliesAt(document!, `${pointer}/${field}`))) return null
  const Section = isListener ? FoldingPanel : FoldingPart
  return (
    <Section
      title={t(`${field}.title`)}
      note={t(`${field}.note`)}
      testId={isListener ? 'listener-waf-exclusions' : 'route-waf-exclusions'}
      pointers={[`${pointer}/${field}`]}
      holds={[
        ...new Set(
          exclusions?.map((one) =>
            String(one.rule ?? one.tag ?? one.profile ?? one.freeText ?? one.path ?? one.pathPattern ?? ''),
          ),
        ),
      ]}
    >
      <Rows pointer={`${pointer}/${field}`} value={exclusions} onChange={(_key, next) => onChange(field, next)} />
    </Section>
  )
}
