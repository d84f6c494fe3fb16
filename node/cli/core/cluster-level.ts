/** The command level for which a command that needs no cluster writes its document. */
import type { Command } from 'commander'
import type { UpgradeView } from '../../api/contract/types.ts'
import type { CommandContext, GlobalOptions } from './context.ts'
import { Failure } from './terminal.ts'

/** Whether the options or the environment name a cluster. */
export function namesCluster(command: Command, { terminal: { env } }: CommandContext): boolean {
  const { server, dir } = command.optsWithGlobals<GlobalOptions>()
  return Boolean(server || dir || env['HAECHI_SERVER'] || env['HAECHI_DIR'])
}

/** The level of the cluster that the options or the environment name. Undefined: none is named, or it cannot be asked. */
export async function namedClusterLevel(command: Command, context: CommandContext): Promise<number | undefined> {
  if (!namesCluster(command, context)) return undefined
  try {
    return (await context.call<UpgradeView>(command, 'GET', '/upgrade', { timeoutMs: 3000 })).level
  } catch (error) {
    if (error instanceof Failure) return undefined
    throw error
  }
}
