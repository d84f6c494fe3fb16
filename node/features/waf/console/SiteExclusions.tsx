/** The exclusions that a site, a route, or a listener's default pool adds to the WAF settings that apply to it. */
import { useTranslation } from 'react-i18next'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { FoldingPanel, FoldingPart } from '../../../../webui/src/draft/Fold.tsx'
import { isOn } from '../../../../webui/src/draft/model/filters.ts'
import { appliesAt } from '../../../../webui/src/draft/model/metadata.ts'
import type { FilterOwner } from '../../../../webui/src/features/feature.ts'
import { Rows } from '../../../../webui/src/pages/listeners/filters/SettingsForm.tsx'
import type { Listener, Route } from '../../../api/contract/types.ts'
import { revisionOf } from '../../../../webui/src/draft/model/revisions.ts'

export function SiteExclusions({ owner, pointer, onChange }: FilterOwner) {
  const { t } = useTranslation('waf')
  const { document, stored } = useEditing()
  const { listeners = [] } = document ?? {}
  const [, section, index, part] = pointer.split('/')
  const isListener = section === 'listeners' && part === undefined
  const field = isListener ? 'defaultPoolWafExclusions' : 'wafExclusions'
  const exclusions = isListener ? (owner as Listener).defaultPoolWafExclusions : (owner as Route).wafExclusions
  const isUseful = (): boolean => {
    if (section === 'sites') {
      const homes =
        part === undefined && revisionOf(stored!).expansion.sites.get(stored!.sites?.[Number(index)]?.name ?? '')?.homes
      return owner.waf === undefined && (homes || []).some(({ listener }) => isOn(listener.waf))
    }
    // A route with its own settings has a list there.
    const inherits = isListener ? owner.pool !== undefined : owner.waf === undefined
    return inherits && isOn(listeners[Number(index)]?.waf) && appliesAt(document!, `${pointer}/${field}`)
  }
  if (exclusions === undefined && !isUseful()) return null
  const Section = isListener ? FoldingPanel : FoldingPart
  return (
    <Section
      title={t(`${field}.title`)}
      note={t(section === 'sites' ? 'wafExclusions.ofSite' : `${field}.note`)}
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
