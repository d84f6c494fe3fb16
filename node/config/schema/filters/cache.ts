/** Settings of cache. */
import { FilterField } from '../base/filter-field.ts'

export const cacheSchema = {
  filters: { cache: FilterField({}, 'cache.') },
  listener: {},
  document: {},
  patternText: {},
  durationLimits: {},
}
