/** Files of /proc and /sys, and descriptors. They never wait for a disk, so they may be used synchronously. */
import {
  closeSync,
  existsSync,
  fstatSync,
  globSync,
  openSync,
  readFileSync,
  readlinkSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'

/** `..` and a process's links to its files lead back to a disk. */
const kernelPath =
  /^\/(proc|sys)\/(?!.*\.\.(\/|$))(?!(self|thread-self|\d+)\/(task\/\d+\/)?(root|cwd|exe|fd|map_files)\b)/

function checked(path: string): string {
  if (!kernelPath.test(path)) throw new Error(`${path} is not a file of /proc or /sys`)
  return path
}

export const readKernelFile = (path: string): string => readFileSync(checked(path), 'utf8')
/** For files that take long to generate, such as the list of sockets. */
export const readLargeKernelFile = (path: string): Promise<string> => readFile(checked(path), 'utf8')
export const writeKernelFile = (path: string, text: string): void => writeFileSync(checked(path), text)
export const readKernelLink = (path: string): string => readlinkSync(checked(path))
export const hasKernelFile = (path: string): boolean => existsSync(checked(path))
export const findKernelFiles = (pattern: string): string[] => globSync(checked(pattern))
export const kernelInode = (path: string): number | undefined => statSync(checked(path), { throwIfNoEntry: false })?.ino
/** Empty if the folder is gone or forbidden. A process's list of descriptors opens none of its files. */
export const listKernelFolder = (path: string): Promise<string[]> =>
  readdir(/^\/proc(\/(self|\d+)\/fd)?$/.test(path) ? path : checked(path)).catch(() => [])

/** The inode of a process's socket. Undefined if the descriptor is something else, closed or forbidden. */
export function socketInodeOf(pid: number | string, descriptor: string): number | undefined {
  try {
    const target = readlinkSync(`/proc/${pid}/fd/${descriptor}`)
    return target.startsWith('socket:[') ? Number(target.slice('socket:['.length, -1)) : undefined
  } catch {
    return undefined
  }
}

/** Closes a socket or a pipe. */
export const closeDescriptor = (descriptor: number): void => closeSync(descriptor)
/** `DEVICE:INODE` of an open descriptor. */
export function identifyDescriptor(descriptor: number): string {
  const { dev, ino } = fstatSync(descriptor, { bigint: true })
  return `${dev}:${ino}`
}
/** Takes a descriptor and releases it. Throws if none is free. */
export const tryDescriptor = (): void => closeSync(openSync('/dev/null', 'r'))
