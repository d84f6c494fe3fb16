/** What the kernel knows of a TCP connection's output. It costs two system calls, so requests do not ask. */
import { libc } from '../../../../libc/libc.ts'
import type { Connection, Delivery } from './transport.ts'

const [IPPROTO_TCP, TCP_INFO, SIOCOUTQ] = [6, 11, 0x5411]
/** Offsets in struct tcp_info. */
const Info = { retransmits: 2, rtt: 68, bytesAcked: 120, notSentBytes: 144, minRtt: 148 } as const
const noSample = 0xffff_ffff
const info = Buffer.alloc(152)
const integer = new Int32Array(1)

/** A connection without a socket has nothing outstanding. */
export function deliveryOf(connection: Connection): Delivery {
  if (connection.delivery !== undefined) return connection.delivery
  const { descriptor = -1 } = connection
  integer[0] = info.length
  if (
    descriptor < 0 ||
    process.platform !== 'linux' ||
    libc.getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, info, integer) < 0 ||
    libc.ioctl(descriptor, SIOCOUTQ, integer) < 0
  ) {
    const { acknowledged = 0 } = connection
    return { acknowledged, unacknowledged: 0, unsent: 0, isRetransmitting: false, roundTripMs: 0, minRoundTripMs: 0 }
  }
  const minRtt = info.readUInt32LE(Info.minRtt)
  return {
    acknowledged: info.readUIntLE(Info.bytesAcked, 6),
    unacknowledged: integer[0],
    unsent: info.readUInt32LE(Info.notSentBytes),
    isRetransmitting: info[Info.retransmits]! > 0,
    roundTripMs: info.readUInt32LE(Info.rtt) / 1000,
    minRoundTripMs: minRtt === noSample ? 0 : minRtt / 1000,
  }
}

/** The time that the path adds when a packet is lost: a retransmission timeout is at first three round trips (RFC 6298). */
export const lossDelayMs = (connection: Connection): number => 3 * deliveryOf(connection).roundTripMs
