/** The WAF's part of a listener's plan. Pure. */
import type { Listener } from '../../config/schema/document.ts'

export const defaultPoolExclusionsOf = (listener: Listener): Listener['defaultPoolWafExclusions'] =>
  listener.defaultPoolWafExclusions
