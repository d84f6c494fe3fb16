/** Rules of text replacement. Its templates are checked with all others, in config/rules/templates.ts. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { replaceMessages } from './messages/en.ts'

export const replaceRules: FeatureRules = {
  check(document, out) {
    for (const { settings, field } of usesOf(document, 'replace')) {
      for (const list of ['rules', 'types'] as const)
        if (settings[list].length === 0) out.add(`${field}/${list}`, replaceMessages.emptyList())
    }
  },
}
