/** Settings of abuse. */
import { FilterField } from '../base/filter-field.ts'

export const abuseSchema = {
  filters: { challenge: FilterField({}, 'challenge.') },
  listener: {},
  document: {},
  patternText: {},
  durationLimits: {},
}
