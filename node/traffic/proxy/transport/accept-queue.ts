/** Empties the queue of a listening socket before it closes. The kernel would reset those connections. */
import { libc } from '../../../../libc/libc.ts'

const [F_SETFL, O_NONBLOCK, SOCK_CLOEXEC] = [4, 0o4000, 0o2000000]
/** Under a flood, the queue never becomes empty. */
const maxAccepts = 4096

/** @param accept takes over each descriptor */
export function acceptQueued(listening: number, accept: (descriptor: number) => void): void {
  if (process.platform !== 'linux' || libc.fcntl(listening, F_SETFL, O_NONBLOCK) < 0) return
  for (let i = 0; i < maxAccepts; i++) {
    const descriptor = libc.accept4(listening, null, null, SOCK_CLOEXEC)
    if (descriptor < 0) return
    accept(descriptor)
  }
}
