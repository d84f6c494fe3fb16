/** Settings of waf. */
import { FilterField } from '../base/filter-field.ts'

export const wafSchema = {
  filters: { waf: FilterField({}, 'waf.') },
  listener: {},
  document: {},
  patternText: {},
  durationLimits: {},
}
