/** Settings of geo. */
import { FilterField } from '../base/filter-field.ts'

export const geoSchema = {
  filters: { geo: FilterField({}, 'geo.') },
  listener: {},
  document: {},
  patternText: {},
  durationLimits: {},
}
