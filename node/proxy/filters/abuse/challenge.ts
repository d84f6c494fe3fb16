/** The challenge filter. */
import type { FilterFactory } from '../../http/filter.ts'

export const challenge: FilterFactory = () => undefined
