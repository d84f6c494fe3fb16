/** sendfile(2) that does not wait for the socket. */
import { lastErrno, libc } from '../../../../libc/libc.ts'

const [F_GETFL, F_SETFL, O_NONBLOCK, EINVAL, ENOSYS, EPERM] = [3, 4, 0o4000, 22, 38, 1]
/** An off_t, little-endian. A BigInt would be allocated for each call. */
const offset = new Uint32Array(2)

/**
 * @param file a memory file, because one on disk could block the worker
 * @returns the bytes that the kernel has taken at once, or -errno; undefined: sendfile is not available
 */
export function sendFile(socket: number, file: number, position: number, length: number): number | undefined {
  const { fcntl, sendfile } = libc
  // sendfile has no MSG_DONTWAIT.
  const flags = fcntl(socket, F_GETFL, 0)
  const isBlocking = (flags & O_NONBLOCK) === 0
  if (isBlocking && fcntl(socket, F_SETFL, flags | O_NONBLOCK) < 0) return undefined
  offset[0] = position
  offset[1] = position / 2 ** 32
  const sent = sendfile(socket, file, offset, length)
  const errno = sent < 0 ? lastErrno() : 0
  if (isBlocking) fcntl(socket, F_SETFL, flags)
  if (errno === EINVAL || errno === ENOSYS || errno === EPERM) return undefined
  return sent < 0 ? -errno : sent
}
