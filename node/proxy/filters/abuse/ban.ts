/** The ban filter. */
import type { FilterFactory } from '../../http/filter.ts'

export const ban: FilterFactory = () => undefined
