/** Settings of compression. */
import { FilterField } from '../base/filter-field.ts'

export const compressionSchema = {
  filters: { compression: FilterField({}, 'compression.') },
  listener: {},
  document: {},
  patternText: {},
  durationLimits: {},
}
