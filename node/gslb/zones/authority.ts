/** The zones of a document with their current state. */
import type { GslbZone } from '../../config/schema/gslb/gslb.ts'
import type { Lookup, ZoneState } from './types.ts'

export declare class Authority {
  /** Changes when cached lookups become invalid: with `setZones`, and with new `challenges`. */
  readonly generation: number
  /** The state is kept. */
  setZones(zones: readonly GslbZone[]): void
  update(state: ZoneState): void
  /** @param name lower case, without the final dot @param type as `dns-packet` names it: `A`, `MX`, `ANY`, `UNKNOWN_65` */
  lookup(name: string, type: string): Lookup
}
