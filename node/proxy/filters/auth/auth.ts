/** The auth filter. */
import type { FilterFactory } from '../../http/filter.ts'

export const auth: FilterFactory = () => undefined
