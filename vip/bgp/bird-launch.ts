/**
 * Prepares BIRD's directory and starts its process. Only the start needs the disk: the configuration is a file in
 * memory, so that routes can be announced and withdrawn while the disk is stalled.
 */
import type { ChildProcess } from 'node:child_process'
import { constants, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { lastErrno, libc } from '../../libc/libc.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import type { Reason } from '../../messages/reason.ts'
import { errnoName } from '../kernel/syscalls.ts'
import type { Disk } from './disk.ts'

export interface LaunchOptions {
  /** Holds BIRD's control socket. Recreated at each start. */
  readonly directory: string
  /** It must wait out a stall: an operation that was given up could later delete the directory of a running BIRD. */
  readonly disk: Disk
  readonly log: (level: 'debug' | 'info' | 'warn' | 'error', message: string, fields?: Record<string, unknown>) => void
  /** Directories to search for `bird` and `setpriv`. */
  readonly path?: readonly string[]
}

export const controlSocket: string = 'bird.ctl'
const programPath = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/local/bin', '/usr/bin', '/bin']
/** What BIRD needs without root: ports below 1024, socket priorities, and binding to interfaces. */
const capabilities = '-all,+net_bind_service,+net_admin,+net_raw,+net_broadcast'
/** MFD_CLOEXEC, from <sys/mman.h>. */
const closeOnExec = 1

/** BIRD's configuration file, which it inherits as a descriptor. It stays open for as long as this process runs. */
export class ConfigFile {
  #descriptor = -1

  get descriptor(): number {
    if (this.#descriptor < 0) this.#descriptor = libc.memfdCreate('bird.conf', closeOnExec)
    if (this.#descriptor < 0) throw new Error(`memfd_create: ${errnoName(lastErrno())}`)
    return this.#descriptor
  }

  /** BIRD must not be reading the file. */
  write(text: string): void {
    writeFileSync(`/proc/self/fd/${this.descriptor}`, text)
  }
}

/**
 * Does all that a start needs from the disk. No BIRD of this process may be running.
 * @returns a function to call at once, which starts BIRD; or which program is missing
 */
export async function prepareLaunch(options: LaunchOptions): Promise<((config: ConfigFile) => ChildProcess) | Reason> {
  const { directory, disk, log } = options
  const bird = await findProgram(options, 'bird')
  if (bird === undefined) return nodeMessages.birdMissing()
  const setpriv = await findProgram(options, 'setpriv')
  if (setpriv === undefined) return nodeMessages.setprivMissing()
  const left = endLeftover(directory)
  if (left.length > 0) log('warn', `ended a BIRD that an earlier process had left behind: ${left.join(', ')}`)
  const user = process.getuid?.() === 0 ? await birdUser(disk) : undefined
  await disk.rm(directory, { recursive: true, force: true })
  await disk.mkdir(directory, { mode: 0o700, recursive: true })
  if (user !== undefined) await disk.chown(directory, user.uid, user.gid)
  const dropped =
    user === undefined
      ? []
      : [
          `--reuid=${user.uid}`,
          `--regid=${user.gid}`,
          '--clear-groups',
          `--inh-caps=${capabilities}`,
          `--ambient-caps=${capabilities}`,
        ]
  const { spawn } = await disk.prepareProgram(setpriv)
  // The socket's path is relative, because BIRD's user cannot access the parent directories.
  return (config) =>
    spawn(setpriv, ['--pdeathsig', 'KILL', ...dropped, bird, '-f', '-c', '/proc/self/fd/3', '-s', controlSocket], {
      cwd: directory,
      stdio: ['ignore', 'ignore', 'pipe', config.descriptor],
      env: { PATH: programPath.join(':'), LANG: 'C' },
    })
}

async function findProgram({ disk, path = programPath }: LaunchOptions, program: string): Promise<string | undefined> {
  for (const file of path.map((folder) => join(folder, program))) {
    try {
      await disk.access(file, constants.X_OK)
      return file
    } catch {
      // Try the next folder.
    }
  }
  return undefined
}

/** The `bird` user, which Debian's package creates. Undefined if it does not exist; BIRD then runs as root. */
async function birdUser(disk: Disk): Promise<{ readonly uid: number; readonly gid: number } | undefined> {
  const fields = (await disk.readFile('/etc/passwd', 'utf8'))
    .split('\n')
    .map((line) => line.split(':'))
    .find(([name]) => name === 'bird')
  return fields === undefined ? undefined : { uid: Number(fields[2]), gid: Number(fields[3]) }
}

/** Kills any BIRD that runs in this directory, in case the kernel did not kill it with its parent. */
function endLeftover(directory: string): number[] {
  const ended: number[] = []
  for (const name of readdirSync('/proc')) {
    if (!/^\d+$/.test(name)) continue
    try {
      if (readFileSync(`/proc/${name}/comm`, 'utf8').trim() !== 'bird') continue
      if (readlinkSync(`/proc/${name}/cwd`).replace(/ \(deleted\)$/, '') !== directory) continue
      process.kill(Number(name), 'SIGKILL')
      ended.push(Number(name))
    } catch {
      // The process has exited, or belongs to another user.
    }
  }
  return ended
}
