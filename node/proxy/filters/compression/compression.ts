/** The compression filter. */
import type { FilterFactory } from '../../http/filter.ts'

export const compression: FilterFactory = () => undefined
