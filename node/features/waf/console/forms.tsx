/** The form of the WAF filter. */
import { useTranslation } from 'react-i18next'
import type { ControlProps, FilterForms } from '../../../../webui/src/features/feature.ts'
import { FileField } from '../../files/console/exports.ts'

function RuleSetField(props: ControlProps) {
  const { t } = useTranslation('waf')
  return <FileField {...props} content="waf-rules" none={t('noRuleSet')} />
}

export const forms: FilterForms = {
  filters: { waf: { order: 60, main: ['mode', 'paranoiaLevel', 'exclusions'] } },
  initial: { waf: { mode: 'detect' } },
  fields: ['wafExclusions', 'defaultPoolWafExclusions'],
  shared: ['wafEngine'],
  controls: { ruleSet: RuleSetField },
}
