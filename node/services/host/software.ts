/** Looks for the optional programs and libraries of the host, without starting or loading them. */
import { machine } from 'node:os'
import { join } from 'node:path'
import { hostMessages } from '../../../messages/en/host.ts'
import type { Message } from '../../../messages/message.ts'
import { waitingDisk } from '../../base/disk/disk.ts'

const systemPrograms = ['/usr/sbin', '/sbin', '/usr/bin', '/bin']

/** What cannot be used for lack of software. One file is read at a time, so a stalled disk blocks one pool thread. */
export async function missingSoftware(root = '/', env: NodeJS.ProcessEnv = process.env): Promise<Message[]> {
  const foldersOf = (variable: string): string[] => env[variable]?.split(':').filter(Boolean) ?? []
  const find = (name: string, folders: readonly string[]): Promise<string | undefined> =>
    firstExisting(folders.map((folder) => join(root, folder, name)))
  const programs = [...systemPrograms, '/usr/local/sbin', '/usr/local/bin']
  const libraries = [...foldersOf('LD_LIBRARY_PATH'), `/usr/lib/${machine()}-linux-gnu`, '/usr/lib64', '/usr/lib']
  const hasLibrary = async (name: string): Promise<boolean> =>
    (await find(name, libraries)) !== undefined || contains(join(root, 'etc/ld.so.cache'), `${name}\0`)

  const missing: Message[] = []
  if (!(await find('nft', systemPrograms))) missing.push(hostMessages.nft())
  if (!(await hasLibrary('libbpf.so.1'))) missing.push(hostMessages.libbpf())
  if (!(await hasLibrary('libmodsecurity.so.3'))) missing.push(hostMessages.waf())
  if (!(await find('bird', programs))) missing.push(hostMessages.bird())
  if (!(await find('snmpd', programs))) missing.push(hostMessages.snmpd())
  if (!(await find('sftp', [...programs, ...foldersOf('PATH')]))) missing.push(hostMessages.sftp())
  const setpriv = await find('setpriv', programs)
  // The setpriv of RHEL 8 lacks this option.
  if (!setpriv || !(await contains(setpriv, 'pdeathsig'))) missing.push(hostMessages.setpriv())
  return missing
}

async function firstExisting(paths: readonly string[]): Promise<string | undefined> {
  for (const path of paths) if ((await waitingDisk.access(path).catch(() => false)) !== false) return path
  return undefined
}

const contains = (path: string, text: string): Promise<boolean> =>
  waitingDisk.readFile(path).then(
    (bytes) => bytes.includes(text),
    () => false,
  )
