/** The two kinds of socket that a VIP probe needs and Node does not have. */
import koffi from 'koffi'
import { AF_INET, AF_INET6, filterProgram, SyscallError } from '../../../vip/kernel/syscalls.ts'

const libc = koffi.load(null)
const cSocket = libc.func('int socket(int domain, int type, int protocol)')
const cBind = libc.func('int bind(int fd, void *address, uint32_t length)')
const cListen = libc.func('int listen(int fd, int backlog)')
const cGetName = libc.func('int getsockname(int fd, void *address, void *length)')
const cSetOption = libc.func('int setsockopt(int fd, int level, int name, void *value, uint32_t length)')
const cSend = libc.func('intptr_t sendto(int fd, void *data, size_t length, int flags, void *to, uint32_t toLength)')
const cClose = libc.func('int close(int fd)')

const SOCK_STREAM = 1
const SOCK_RAW = 3
const SOCK_CLOEXEC = 0o2000000
const SOL_SOCKET = 1
const SO_ATTACH_FILTER = 26
const MSG_DONTWAIT = 0x40

const dropEverything = filterProgram([[6, 0, 0, 0]])

function checked(call: string, result: unknown): number {
  if ((result as number) < 0) throw new SyscallError(call, koffi.errno())
  return result as number
}

const familyOf = (address: Buffer): number => (address.length === 4 ? AF_INET : AF_INET6)

/** sockaddr_in or sockaddr_in6 with port 0. */
function socketAddress(address: Buffer): Buffer {
  const out = Buffer.alloc(address.length === 4 ? 16 : 28)
  out.writeUInt16LE(familyOf(address), 0)
  address.copy(out, address.length === 4 ? 4 : 8)
  return out
}

/**
 * Reserves a TCP port on which the kernel discards every segment. Otherwise the kernel would respond to the member's
 * SYN-ACK with a reset to the VIP, which the holder would forward as client traffic.
 *
 * @throws SyscallError
 */
export function reserveSilentPort(address: Buffer): { readonly port: number; close(): void } {
  const fd = checked('socket', cSocket(familyOf(address), SOCK_STREAM | SOCK_CLOEXEC, 0))
  try {
    const name = socketAddress(address)
    checked('setsockopt', cSetOption(fd, SOL_SOCKET, SO_ATTACH_FILTER, dropEverything, 16))
    checked('bind', cBind(fd, name, name.length))
    checked('listen', cListen(fd, 0))
    checked('getsockname', cGetName(fd, name, Buffer.of(name.length, 0, 0, 0)))
    return { port: name.readUInt16BE(2), close: () => void cClose(fd) }
  } catch (error) {
    cClose(fd)
    throw error
  }
}

/** Sends `payload` in an IP packet that the kernel builds and routes. @throws SyscallError */
export function sendRouted(destination: Buffer, protocol: number, payload: Buffer): void {
  const fd = checked('socket(SOCK_RAW)', cSocket(familyOf(destination), SOCK_RAW | SOCK_CLOEXEC, protocol))
  try {
    const to = socketAddress(destination)
    checked('sendto', cSend(fd, payload, payload.length, MSG_DONTWAIT, to, to.length))
  } finally {
    cClose(fd)
  }
}
