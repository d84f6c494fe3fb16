/** The framing of the gossip messages that the nodes' control processes exchange. */

/** Status reports are sent, and the hand-over policy runs, at this interval. */
export const tickMs = 500

/** The first byte of a gossip message selects the component that receives it. `child` is the data plane. */
export const gossipTag = {
  child: 0,
  readiness: 1,
  groups: 2,
  drains: 3,
  storage: 8,
  measurement: 12,
  certificates: 17,
  portProbes: 21,
  forkReport: 24,
  forkChoice: 25,
  indirectReport: 26,
  relayedReport: 27,
  lifecycle: 28,
} as const

export function tagged(tag: number, data: Uint8Array): Uint8Array {
  const out = Buffer.allocUnsafe(data.length + 1)
  out[0] = tag
  out.set(data, 1)
  return out
}
