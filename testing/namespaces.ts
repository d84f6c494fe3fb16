/** Named network namespaces, for every lab. The runner removes those of a crashed test. Needs root. */
import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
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

/** The other processes that run in a namespace. */
export async function namespacePids(name: string): Promise<number[]> {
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
