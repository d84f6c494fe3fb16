/** The geo filter. */
import type { FilterFactory } from '../../http/filter.ts'

export const geo: FilterFactory = () => undefined
