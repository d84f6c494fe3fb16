/** The system calls with which an engine process limits itself. Constants are from the Linux UAPI headers. */
import { readdirSync, writeFileSync } from 'node:fs'
import { getPriority, setPriority } from 'node:os'
import { addressOf, lastErrno, libc } from '../../../../../libc/libc.ts'

const { prctl, fcntl, setitimer, memfdCreate, iconvOpen } = libc

const Prctl = { parentDeathSignal: 1, seccomp: 22, noNewPrivileges: 38, ambientCapabilities: 47 } as const
const sigkill = 9
const clearAllAmbient = 4
const setDescriptorFlags = 2
const closeOnExec = 1
const virtualTimer = 1
const seccompFilterMode = 2

/** What this sets up holds for all threads after the next execve(2). */
export function dropInheritance(parent: number): void {
  prctl(Prctl.parentDeathSignal, sigkill, 0, 0, 0)
  if (process.ppid !== parent) process.exit(1)
  prctl(Prctl.ambientCapabilities, clearAllAmbient, 0, 0, 0)
  prctl(Prctl.noNewPrivileges, 1, 0, 0, 0)
  // LevelDB opens its files without O_CLOEXEC.
  for (const name of readdirSync('/proc/self/fd'))
    if (Number(name) > 2) fcntl(Number(name), setDescriptorFlags, closeOnExec)
  try {
    writeFileSync('/proc/self/oom_score_adj', '1000')
  } catch {
    // /proc is read-only in some containers.
  }
  // Loading the rules must not delay requests. The parent raises the priority once they are loaded.
  if (getPriority() < 0) setPriority(0)
}

const timer = new BigInt64Array(4)

/** The kernel ends this process with SIGVTALRM after so much more CPU time. 0 cancels the limit. */
export function limitCpuTime(ms: number): void {
  timer[2] = BigInt(Math.floor(ms / 1000))
  timer[3] = BigInt((ms % 1000) * 1000)
  setitimer(virtualTimer, timer, null)
}

/** A file that exists only in this process's memory. @returns its descriptor */
export function memoryFile(content: Buffer): number {
  const descriptor = memfdCreate('waf-data', closeOnExec)
  if (descriptor < 0) throw new Error(`memfd_create: errno ${lastErrno()}`)
  writeFileSync(descriptor, content)
  return descriptor
}

/** System call numbers. `files` open, remove or rename; `outside` run programs, connect, or act on other processes. */
const systemCalls = {
  x64: {
    architecture: 0xc000_003e,
    // execve, execveat, socket, connect, kill, ptrace, process_vm_readv, process_vm_writev, io_uring_setup
    outside: [59, 322, 41, 42, 62, 101, 310, 311, 425],
    // open, creat, openat, openat2, open_by_handle_at, truncate, unlink, unlinkat, rename, renameat, renameat2
    files: [2, 85, 257, 437, 304, 76, 87, 263, 82, 264, 316],
  },
  arm64: {
    architecture: 0xc000_00b7,
    outside: [221, 281, 198, 203, 129, 117, 270, 271, 425],
    files: [56, 437, 265, 45, 35, 38, 276],
  },
} as const

/** The XML parser loads a converter from a file when it first meets an encoding. */
const xmlEncodings = ['ISO-8859-2', 'ISO-8859-15', 'WINDOWS-1251', 'WINDOWS-1252', 'EUC-KR', 'SHIFT_JIS', 'GBK', 'BIG5']

/**
 * Makes a group of system calls fail with EPERM on this thread, which is the one that calls the library (seccomp(2)).
 * It backs up the allow list of the rules, so a kernel without seccomp is no error.
 */
export function forbid(group: 'outside' | 'files'): void {
  if (process.arch !== 'x64' && process.arch !== 'arm64') return
  if (group === 'files') for (const encoding of xmlEncodings) iconvOpen('UTF-8', encoding)
  const { architecture, [group]: calls } = systemCalls[process.arch]
  const [load, jumpIfEqual, jumpIfAtLeast, result] = [0x20, 0x15, 0x35, 0x06]
  const [allow, refuse, firstX32Call] = [0x7fff_0000, 0x0005_0001, 0x4000_0000]
  // Operation, instructions to skip if true and if false, operand.
  const instructions = [
    [load, 0, 0, 4],
    [jumpIfEqual, 0, calls.length + 3, architecture],
    [load, 0, 0, 0],
    [jumpIfAtLeast, calls.length + 1, 0, firstX32Call],
    ...calls.map((call, i) => [jumpIfEqual, calls.length - i, 0, call]),
    [result, 0, 0, allow],
    [result, 0, 0, refuse],
  ]
  // `struct sock_fprog`, followed by the instructions that it points to.
  const program = Buffer.alloc(16 + 8 * instructions.length)
  const address = addressOf(program)
  program.writeUInt16LE(instructions.length, 0)
  program.writeBigUInt64LE(address + 16n, 8)
  for (const [i, [operation, ifTrue, ifFalse, operand]] of instructions.entries()) {
    program.writeUInt32LE(operation! | (ifTrue! << 16) | (ifFalse! << 24), 16 + 8 * i)
    program.writeUInt32LE(operand!, 20 + 8 * i)
  }
  prctl(Prctl.seccomp, seccompFilterMode, address, 0, 0)
}
