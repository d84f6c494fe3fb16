/** A Debian that has booted under systemd-nspawn. Its network has no route out, and only its own sysctls are writable. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { cp, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { run } from '../../../appliance-image/build/programs.ts'
import { untilWith } from '../../../testing/until.ts'

export interface Host {
  /** Runs a script as root, and returns its output. Rejects if a command fails. */
  sh(script: string): Promise<string>
  /** Runs one of the test machine's programs in the host's network. */
  onNetwork(...argv: readonly string[]): Promise<string>
  /** Copies a file to the host, and returns its path there. */
  upload(file: string): Promise<string>
  /** The process id of the host's systemd, as this machine sees it. */
  pid(): string
  close(): Promise<void>
}

/**
 * The guest gets a cgroup v2 of its own, even if this machine has no systemd or uses cgroup v1. It is killed when the
 * script's input closes, however the test ends.
 */
const boot = `
mkdir upper work root shared
mount -t overlay overlay -o "lowerdir=$1,upperdir=upper,workdir=work" root
mount -t tmpfs tmpfs /run
mount --bind "$(findmnt -nft cgroup2 -o TARGET)" /sys/fs/cgroup
export group=/sys/fs/cgroup/$(basename "$PWD")
mkdir "$group"
SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 sh -ec 'echo $$ > "$group/cgroup.procs"; exec "$@"' sh \
  systemd-nspawn --quiet --boot --directory=root --private-network --register=no --keep-unit --console=passive \
  --link-journal=no --resolv-conf=off --capability=CAP_BPF,CAP_IPC_LOCK --system-call-filter=bpf --bind-ro="$PWD/shared:/mnt" &
echo $!
cat
echo 1 > "$group/cgroup.kill"
while grep -q 'populated 1' "$group/cgroup.events"; do sleep 0.1; done
find "$group" -depth -type d -delete
`

const until = untilWith({ timeoutMs: 90_000, everyMs: 500, retriesErrors: true })

/** `root` stays unchanged. Needs root. */
export async function bootHost(root: string): Promise<Host> {
  const cwd = await mkdtemp(join(tmpdir(), 'haechi-host-'))
  const argv = ['--mount', '--net', 'sh', '-ec', boot, 'sh', root]
  const child = spawn('unshare', argv, { cwd, detached: true, stdio: ['pipe', 'pipe', 'inherit'] })
  const closed = once(child, 'close')
  const nspawn = Number(await Promise.race([once(child.stdout, 'data'), closed]))
  const target = (): string => `--target=${initOf(nspawn)}`
  const environment = ['env', '-i', 'HOME=/root', 'PATH=/usr/sbin:/usr/bin']
  const host: Host = {
    sh: async (script) => (await run('nsenter', [target(), '--all', ...environment, 'sh', '-ec', script])).trim(),
    onNetwork: (...command) => run('nsenter', [target(), '--net', ...command]),
    upload: (file) => cp(file, join(cwd, 'shared', basename(file))).then(() => `/mnt/${basename(file)}`),
    pid: () => initOf(nspawn),
    async close() {
      child.stdin.end()
      await closed
      await rm(cwd, { recursive: true, force: true })
    },
  }
  try {
    await until('systemd has booted', () => host.sh('systemctl is-active multi-user.target'))
  } catch (error) {
    await host.close()
    throw error
  }
  return host
}

/** Throws until the guest's systemd runs. An earlier child of nspawn still shares this machine's files. */
function initOf(nspawn: number): string {
  const pid = readFileSync(`/proc/${nspawn}/task/${nspawn}/children`, 'utf8').trim()
  if (readFileSync(`/proc/${pid}/comm`, 'utf8') !== 'systemd\n') throw new Error('systemd has not started')
  return pid
}
