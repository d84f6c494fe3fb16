/** Starts this node's private snmpd. It reads no configuration of the system, and the kernel ends it with its parent. */
import { constants } from 'node:fs'
import { join } from 'node:path'
import { MessageError } from '../../../../messages/message.ts'
import { snmpMessages } from '../messages/en.ts'
import { type AgentPlan, type OpenSecret, snmpdConfig } from './snmpd-config.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

const configName = 'snmpd.conf'
/** They hold secrets and keys in clear, and snmpd does not need them once it has started. */
export const secretFiles = [configName, 'state/snmpd.conf']
const programPath = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/local/bin', '/usr/bin', '/bin']
const nobody = 65534
// Either way, snmpd keeps only the capability to bind a port below 1024. Capability 39 is CAP_BPF.
const asRoot = [
  `--reuid=${nobody}`,
  `--regid=${nobody}`,
  '--clear-groups',
  '--inh-caps=-all,+net_bind_service',
  '--ambient-caps=-all,+net_bind_service',
]
const asUser = ['--ambient-caps=-net_admin,-net_raw,-cap_39']

export interface Snmpd {
  /** Why the process has ended, without secrets. Undefined while it runs. */
  exitReason(): string | undefined
  stop(): Promise<void>
}

/** @throws MessageError if snmpd is not installed */
export async function findSnmpd(folders: readonly string[] = programPath): Promise<string> {
  for (const file of folders.map((folder) => join(folder, 'snmpd')))
    if (
      await waitingDisk.access(file, constants.X_OK).then(
        () => true,
        () => false,
      )
    )
      return file
  throw new MessageError(snmpMessages.missing())
}

/**
 * Managers reject an engine whose boot count falls (RFC 3414, 2.2.2). snmpd's own state file is not used, because it
 * also keeps removed users. The count starts from the clock, so that a reinstalled node continues above its old one.
 */
async function countBoot(file: string): Promise<number> {
  const boots =
    (Number(await waitingDisk.readFile(file, 'utf8').catch(() => '')) || Math.floor(Date.now() / 10_000)) + 1
  await waitingDisk.writeFile(`${file}.new`, String(boots), { flush: true })
  await waitingDisk.rename(`${file}.new`, file)
  return boots
}

/** Recreates `directory`, and runs snmpd in it. */
export async function startSnmpd(
  program: string,
  directory: string,
  plan: AgentPlan,
  open: OpenSecret,
): Promise<Snmpd> {
  const secrets: string[] = []
  const config = snmpdConfig(plan, await countBoot(`${directory}-boots`), (sealed, purpose) => {
    const clear = open(sealed, purpose)
    if (clear !== undefined) secrets.push(clear)
    return clear
  })
  const isRoot = process.getuid?.() === 0
  await waitingDisk.rm(directory, { recursive: true, force: true })
  await waitingDisk.mkdir(directory, { mode: 0o700 })
  await waitingDisk.writeFile(join(directory, configName), config, { mode: 0o600 })
  if (isRoot) for (const path of [join(directory, configName), directory]) await waitingDisk.chown(path, nobody, nobody)
  // Paths are relative, because `nobody` cannot access the parent directories.
  const command = [program, '-f', '-r', '-LE', 'error', '-C', '-c', configName, '-I', '-smux']
  const { spawn } = await waitingDisk.prepareProgram('setpriv', { PATH: programPath.join(':') })
  const child = spawn('setpriv', ['--pdeathsig=KILL', '--no-new-privs', ...(isRoot ? asRoot : asUser), ...command], {
    cwd: directory,
    stdio: ['ignore', 'ignore', 'pipe'],
    env: {
      PATH: programPath.join(':'),
      MIBS: '',
      MIBDIRS: '.',
      SNMPCONFPATH: '/nonexistent',
      SNMP_PERSISTENT_DIR: '/proc/self/cwd/state',
    },
  })
  let output = ''
  let reason: string | undefined
  child.on('error', (error) => (reason = error.message))
  child.stderr?.on('data', (data: Buffer) => {
    output = (output + data.toString()).slice(-4096)
    // snmpd would run without a line that it rejects.
    if (/line \d+: Error/.test(output)) child.kill('SIGKILL')
  })
  const closed = new Promise<void>((resolve) =>
    child.once('close', (code, signal) => {
      const line = output
        .split('\n')
        .findLast((text) => /Error|^setpriv/.test(text) && !secrets.some((secret) => text.includes(secret)))
      reason ??= line ?? String(signal ?? code)
      resolve()
    }),
  )
  return {
    exitReason: () => reason,
    stop: () => {
      child.kill('SIGKILL')
      return closed
    },
  }
}
