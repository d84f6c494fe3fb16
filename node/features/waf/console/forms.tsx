/** The form of the WAF filter. */
import { useId } from 'react'
import { useTranslation } from 'react-i18next'
import { TextField } from '../../../../webui/src/draft/Fields.tsx'
import type { ControlProps, FilterForms } from '../../../../webui/src/features/feature.ts'
import { FileField } from '../../files/console/exports.ts'

function RuleSetField(props: ControlProps) {
  const { t } = useTranslation('waf')
  return <FileField {...props} content="waf-rules" none={t('noRuleSet')} />
}

const suggestedProfiles = 'git registry s3 rest cpanel dokuwiki drupal nextcloud wordpress xenforo'.split(' ')

/** An uploaded rule set can have other profiles than the suggested ones. */
function ProfileField(props: ControlProps) {
  const id = useId()
  return (
    <>
      <TextField
        {...props}
        list={id}
        value={String(props.value ?? '')}
        onChange={(name) => props.onChange(name || undefined)}
      />
      <datalist id={id}>
        {suggestedProfiles.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </datalist>
    </>
  )
}

const kinds = ['profile', 'freeText', 'files', 'maxInspectedBytes', 'rule', 'tag']

/** Once an exclusion has a kind, the other kinds are hidden. */
function entryFields(entry: Readonly<Record<string, unknown>>): string[] {
  const isSet = (name: string): boolean => entry[name] !== undefined && entry[name] !== false
  const target = ['rule', 'tag', 'target'].some(isSet) ? ['target'] : []
  return [
    ...(kinds.some(isSet) ? kinds.filter(isSet) : kinds),
    ...target,
    'path',
    'pathPattern',
    'host',
    'method',
    'contentType',
  ]
}

export const forms: FilterForms = {
  filters: { waf: { order: 60, main: ['mode', 'paranoiaLevel', 'exclusions'] } },
  initial: { waf: { mode: 'detect' } },
  fields: ['wafExclusions', 'defaultPoolWafExclusions'],
  shared: ['wafEngine'],
  controls: { ruleSet: RuleSetField, profile: ProfileField },
  entryFields,
}
