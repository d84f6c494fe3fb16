/**
 * Proof that a peer closed its connection before some bytes reached it, and so cannot have read them. It has three parts:
 *
 * - The peer has sent a FIN. A FIN acknowledges all that has arrived. A bare reset does not, so the peer may have read
 *   bytes whose acknowledgment was still delayed.
 * - A reset has followed the FIN. A peer that has only half-closed can still read.
 * - The peer has acknowledged none of the bytes.
 *
 * Linux reports a reset that follows a FIN as EPIPE, and any other as ECONNRESET. Other systems give no proof.
 */
import { constants } from 'node:os'
import { libc } from '../../../../libc/libc.ts'
import type { Connection } from './transport.ts'

const [SOL_SOCKET, SO_ERROR, IPPROTO_TCP, TCP_INFO, TCP_ESTABLISHED] = [1, 4, 6, 11, 1]
const [MSG_PEEK, MSG_DONTWAIT] = [0x2, 0x40]
/** Offsets in struct tcp_info. */
const Info = { state: 0, bytesAcked: 120 } as const
const info = Buffer.alloc(128)
const length = new Int32Array(1)
const integer = new Int32Array(1)

/** Marks that give no proof. `closed`: the peer's close has arrived, and is not reported yet. */
export const NoMark = { unknown: -1, closed: -2 } as const

function readInfo(descriptor: number): boolean {
  length[0] = info.length
  return libc.getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, info, length) === 0 && length[0] === info.length
}

/** Call before writing. It costs one system call. @returns the bytes acknowledged so far, or one of `NoMark` */
export function markOutput({ delivery, descriptor = -1 }: Connection): number {
  if (delivery !== undefined) return delivery.acknowledged
  if (descriptor < 0 || process.platform !== 'linux') return NoMark.unknown
  // A Unix socket has no such figures.
  if (!readInfo(descriptor))
    return libc.recv(descriptor, info, 1, MSG_PEEK | MSG_DONTWAIT) === 0 ? NoMark.closed : NoMark.unknown
  return info[Info.state] === TCP_ESTABLISHED ? info.readUIntLE(Info.bytesAcked, 6) : NoMark.closed
}

/** Whether the peer has acknowledged nothing since `markOutput` returned `mark`. */
export function isUnacknowledged({ delivery, descriptor = -1 }: Connection, mark: number): boolean {
  if (mark < 0) return false
  if (delivery !== undefined) return delivery.acknowledged === mark
  return descriptor >= 0 && readInfo(descriptor) && info.readUIntLE(Info.bytesAcked, 6) === mark
}

/** Whether a reset has followed the peer's FIN. The kernel tells it once: to this call, or to a write. */
export function takeResetAfterFin({ descriptor = -1 }: Connection): boolean {
  length[0] = integer.byteLength
  const isRead = descriptor >= 0 && libc.getsockopt(descriptor, SOL_SOCKET, SO_ERROR, integer, length) === 0
  return isRead && integer[0] === constants.errno.EPIPE
}
