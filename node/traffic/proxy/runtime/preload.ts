/** A feature's part in the early warm-up. */
import type { ListenerPlan } from '../route/table.ts'

/**
 * Loads code that the feature's first request would have to wait for, if one of the listeners needs it. A worker calls
 * it in a quiet moment after each new table, also with the listeners of VIPs that the node does not hold. Never throws.
 */
export type Preload = (listeners: readonly ListenerPlan[]) => void
