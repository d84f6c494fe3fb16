/** A pool's source addresses (SNAT pool), as `node/features/snat` gives them to the workers. */

export const SourceState = {
  missing: 0,
  owned: 1,
  /** A VIP that was not held at the last status. Clients can arrive before the status that reports a takeover. */
  standby: 2,
  /** A VIP that is being handed over or has moved, and passes only the connections that were open before. */
  draining: 3,
  /** A VIP that was handed over and passes nothing, while the node still drains clients of other VIPs. */
  released: 4,
} as const

export interface SourceAddress {
  readonly address: string
  /** In shared memory: a `SourceState`, and then 1 while another node drains connections of this address. */
  readonly state: Uint8Array
}

export const isHandedOver = ({ state }: SourceAddress): boolean =>
  state[0] === SourceState.draining || state[0] === SourceState.released

/** Whether the kernel may choose a source port that a draining node still uses. The member then accepts no SYN from it. */
export const sharesPorts = ({ state }: SourceAddress): boolean => state[1] === 1
