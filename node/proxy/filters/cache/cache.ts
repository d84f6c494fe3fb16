/** The cache filter. */
import type { FilterFactory } from '../../http/filter.ts'

export const cache: FilterFactory = () => undefined
