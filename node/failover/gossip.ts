/** The framing of gossip between hearts. */

/** Status reports are sent, and the hand-over policy runs, at this interval. */
export const tickMs = 500

/** The first byte of a gossip message names its recipient. The values are those on the wire. */
export const gossipTag = { child: 0, readiness: 1, groups: 2, drains: 3, storage: 8 } as const

export function tagged(tag: number, data: Uint8Array): Uint8Array {
  const out = Buffer.allocUnsafe(data.length + 1)
  out[0] = tag
  out.set(data, 1)
  return out
}
