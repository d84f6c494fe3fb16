/** Builds the IP packets of the path probes. Each carries a label, by which `./table.ts` recognizes it. No I/O. */
import { checksum } from '../../../vip/kernel/frames.ts'

/** The netfilter hook that a probe must pass. One that has returned from a gateway only needs to arrive. */
export const probeHooks = { none: 0, input: 1, forward: 2 } as const

/** The label's fields: their offsets from the start of the transport header, and their lengths. */
export const labelFields = { token: [20, 8], id: [28, 4], hook: [32, 1] } as const
const segmentBytes: number = 36
/** The port of BFD echo (RFC 5881 §4), whose packets also return to their sender. */
export const echoPort: number = 3785

export interface Label {
  /** The random bytes of the node that evaluates the probe. */
  readonly token: Buffer
  readonly id: number
  readonly hook: number
}

export interface ProbePacket {
  /** 4 or 16 bytes each. */
  readonly source: Buffer
  readonly destination: Buffer
  /** A SYN, a datagram or an echo request. */
  readonly protocol: 'tcp' | 'udp' | 'icmp'
  readonly port?: number
  /** The size of the whole packet. Left out: as small as possible. */
  readonly bytes?: number
}

/** An IPv4 packet has "don't fragment" set. The kernel fills in its header checksum (raw(7)). */
export function probePacket(probe: ProbePacket, { token, id, hook }: Label): Buffer {
  const { source, destination, protocol, port = echoPort, bytes = 0 } = probe
  const isV6 = source.length === 16
  const headerBytes = isV6 ? 40 : 20
  const packet = Buffer.alloc(Math.max(bytes, headerBytes + segmentBytes))
  const segment = packet.subarray(headerBytes)
  const number = { tcp: 6, udp: 17, icmp: isV6 ? 58 : 1 }[protocol]
  if (isV6) packet.set([0x60, 0, 0, 0, segment.length >> 8, segment.length & 0xff, number, 64])
  else packet.set([0x45, 0, packet.length >> 8, packet.length & 0xff, 0, 0, 0x40, 0, 64, number])
  packet.set(Buffer.concat([source, destination]), headerBytes - 2 * source.length)

  segment.set(token, labelFields.token[0])
  segment.writeUInt32BE(id, labelFields.id[0])
  segment[labelFields.hook[0]] = hook
  if (protocol === 'icmp') {
    segment[0] = isV6 ? 128 : 8
    token.copy(segment, 4, 0, 2)
    segment.writeUInt16BE(id & 0xffff, 6)
  } else {
    segment.writeUInt16BE(echoPort, 0)
    segment.writeUInt16BE(port, 2)
    if (protocol === 'udp') segment.writeUInt16BE(segment.length, 4)
    // Sequence number 1, no options, SYN, a window.
    else segment.set([0, 0, 0, 1, 0, 0, 0, 0, 0x50, 0x02, 0xff, 0xff], 4)
  }
  // The pseudo-headers of both IP versions have the same sum. ICMP for IPv4 has none.
  const lengths = Buffer.of(0, number, segment.length >> 8, segment.length & 0xff)
  const sum = checksum(number === 1 ? segment : Buffer.concat([source, destination, lengths, segment]))
  segment.writeUInt16BE(sum || 0xffff, { tcp: 16, udp: 6, icmp: 2 }[protocol])
  return packet
}
