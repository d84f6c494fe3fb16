/** Returns a lab's cluster to an earlier state, much faster than building it again or waiting for alarms to clear. */
import { cpSync, lstatSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from './lab.ts'
import { isAlive, recordTree } from './processes.ts'
import { waitFor } from './wait.ts'

/** Replaces a directory with a copy of another, without its sockets. */
export function copyData(from: string, to: string): void {
  rmSync(to, { recursive: true, force: true })
  cpSync(from, to, { recursive: true, filter: (path) => !lstatSync(path).isSocket() })
}

export async function killCluster(lab: Lab): Promise<void> {
  const running = lab.nodes().filter((node) => node.heartPid() !== undefined)
  const processes = running.flatMap((node) => recordTree(node.heartPid()!))
  for (const node of running) node.kill9Tree()
  await waitFor('the end of all nodes', () => !processes.some(isAlive), { timeoutMs: 10_000 })
}

/** Ends the cluster and saves its data. The returned function boots all nodes from that data, without waiting. */
export async function checkpoint(lab: Lab): Promise<(env?: NodeJS.ProcessEnv) => Promise<void>> {
  const [data, saved] = [join(lab.directory, 'data'), join(lab.directory, 'checkpoint')]
  await killCluster(lab)
  copyData(data, saved)
  return async (env) => {
    await killCluster(lab)
    copyData(saved, data)
    await Promise.all(lab.nodes().map(({ host }) => host.reset()))
    for (const node of lab.nodes()) node.launch(env)
  }
}
