/** The cors filter. */
import type { FilterFactory } from '../../http/filter.ts'

export const cors: FilterFactory = () => undefined
