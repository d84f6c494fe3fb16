/** Runs shell commands on a host of a lab. */
import { serviceEnvironment } from '../lab/cluster.ts'
import type { LabHost } from '../lab/lab.ts'

/** Returns the standard output. @throws Error if a command fails */
export async function runScript(host: LabHost, script: string): Promise<string> {
  const { code, stdout, stderr } = await host.exec(['sh', '-ec', script], { env: serviceEnvironment() })
  if (code !== 0) throw new Error(`${host.name}: ${script}: ${(stderr || stdout).trim()}`)
  return stdout
}
