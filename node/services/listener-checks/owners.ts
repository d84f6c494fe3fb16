/** Finds the programs that own listening sockets. */
import { hostMessages } from '../../../messages/en/host.ts'
import type { Message } from '../../../messages/message.ts'
import {
  hasKernelFile,
  kernelInode,
  listKernelFolder,
  readKernelFile,
  socketInodeOf,
} from '../../base/disk/kernel-files.ts'
import { inSlices } from '../../base/slices/slices.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ListeningSocket } from './kernel.ts'

/** `haechi`: this process, one that it replaces, or another node on the same machine. */
export type Owner = 'haechi' | { readonly name: Message; readonly isCertain: boolean; readonly pid?: number }

export const hasEnded = (owner: Owner): boolean =>
  owner !== 'haechi' && owner.pid !== undefined && !hasKernelFile(`/proc/${owner.pid}`)

const haechiScript = /(^|\/)(node\/(cli\/)?main\.[jt]s|haechi\.cjs|bin\/haechi)$/
const services = '/sys/fs/cgroup/system.slice'

/** By inode. It reads the descriptors of all processes in the worst case, so the caller keeps the result. */
export async function ownersOf(sockets: readonly ListeningSocket[]): Promise<Map<number, Owner>> {
  const owners = new Map<number, Owner>()
  const open = new Set(sockets.map(({ inode }) => inode))
  // The newest process first: HAProxy's worker instead of its master, and a service instead of systemd.
  const others = (await listKernelFolder('/proc')).map(Number).filter((pid) => pid > 0)
  for (const pid of ['self' as const, ...others.sort((a, b) => b - a)]) {
    if (open.size === 0) break
    const inodes = await inSlices(takeSockets(pid, await listKernelFolder(`/proc/${pid}/fd`), open))
    const owner = inodes.length === 0 || pid === 'self' ? 'haechi' : processOf(pid)
    for (const inode of inodes) owners.set(inode, owner)
  }
  if (open.size === 0) return owners
  // The packaged service sees no process of another user, but it does see the control groups.
  const units = new Map((await listKernelFolder(services)).map((unit) => [kernelInode(`${services}/${unit}`), unit]))
  for (const { inode, uid, cgroup } of sockets.filter((socket) => open.has(socket.inode))) {
    const unit = cgroup === undefined ? undefined : units.get(cgroup)
    const name = unit === undefined ? hostMessages.programOfUser({ uid: String(uid) }) : hostMessages.unit({ unit })
    // A socket of this user may remain of a worker or a process that is ending.
    owners.set(inode, { name, isCertain: uid !== process.geteuid!() })
  }
  return owners
}

/** Removes the sockets that a process has from `open`, and returns them. */
function* takeSockets(pid: number | string, descriptors: readonly string[], open: Set<number>): Steps<number[]> {
  const found: number[] = []
  for (const descriptor of descriptors) {
    if (open.size === 0) break
    const inode = socketInodeOf(pid, descriptor)
    if (inode !== undefined && open.delete(inode)) found.push(inode)
    yield
  }
  return found
}

function processOf(pid: number): Owner {
  try {
    const words = readKernelFile(`/proc/${pid}/cmdline`).split('\0')
    if (words.some((word) => haechiScript.test(word))) return 'haechi'
    const name = hostMessages.process({ name: readKernelFile(`/proc/${pid}/comm`).trim(), pid: String(pid) })
    // A process that is ending has no command line.
    return { name, isCertain: words[0] !== '', pid }
  } catch {
    return { name: hostMessages.process({ name: '?', pid: String(pid) }), isCertain: false, pid }
  }
}
