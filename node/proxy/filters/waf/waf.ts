/** The waf filter. */
import type { FilterFactory } from '../../http/filter.ts'

export const waf: FilterFactory = () => undefined
