/** Settings of auth. */
import { FilterField } from '../base/filter-field.ts'

export const authSchema = {
  filters: { auth: FilterField({}, 'auth.'), cors: FilterField({}, 'cors.') },
  listener: {},
  document: {},
  patternText: {},
  durationLimits: {},
}
