/** Named network namespaces, for every lab. The runner removes those of a crashed test. Needs root. */
import { execFile, spawn, type ChildProcess, type StdioOptions } from 'node:child_process'
import { existsSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { findProgram } from './find-program.ts'
import { noteInLedger } from './ledger.ts'

/** Only the system's own programs: npm puts node_modules/.bin first in PATH, where an unrelated `nft` lives. */
export const systemEnvironment: NodeJS.ProcessEnv = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' }

const netns = async (...args: string[]): Promise<string> =>
  (await promisify(execFile)('ip', ['netns', ...args], { env: systemEnvironment })).stdout

export const namespaceExists = (name: string): boolean => existsSync(`/run/netns/${name}`)

/** Rejects if the namespace exists, and then leaves it to its owner. */
export async function addNamespace(name: string): Promise<void> {
  if (!namespaceExists(name)) noteInLedger('namespace', name)
  await netns('add', name)
}

/** Arguments that run `argv` in a namespace. `ip netns exec` replaces itself, so the pid is the program's. */
export function inside(namespace: string, argv: readonly string[]): string[] {
  const [program = '', ...args] = argv
  return ['ip', 'netns', 'exec', namespace, program === 'nft' ? (findProgram(program) ?? program) : program, ...args]
}

/** Starts a program in a namespace, with the system's environment. `removeNamespace` kills it. */
export function spawnInside(namespace: string, argv: readonly string[], stdio: StdioOptions = 'ignore'): ChildProcess {
  return spawn('ip', inside(namespace, argv).slice(1), { env: systemEnvironment, stdio })
}

/** The other processes that run in a namespace. */
async function namespacePids(name: string): Promise<number[]> {
  const text = namespaceExists(name) ? await netns('pids', name).catch(() => '') : ''
  return text
    .split('\n')
    .map(Number)
    .filter((pid) => pid > 1 && pid !== process.pid)
}

/** Kills what runs in a namespace, which would keep it alive, and removes it. Does nothing if it does not exist. */
export async function removeNamespace(name: string): Promise<void> {
  for (let round = 0; round < 50; round++) {
    const pids = await namespacePids(name)
    if (pids.length === 0) break
    for (const pid of pids) {
      try {
        process.kill(pid, 'SIGKILL')
      } catch {
        // It has ended.
      }
    }
    await delay(20)
  }
  if (!namespaceExists(name)) return
  await netns('delete', name).catch((error: unknown) => {
    if (namespaceExists(name)) throw error
  })
}
