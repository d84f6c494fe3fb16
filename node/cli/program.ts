/** The `haechi` command: all of its subcommands. Each command lives in the file of its topic. */
import type { Command } from 'commander'
import { addAccessListCommands } from './commands/config/access-lists.ts'
import { addAlarmCommands } from './commands/cluster/alarms.ts'
import { addAuditCommand } from './commands/cluster/audit.ts'
import { addBackupCommands } from './commands/config/backup.ts'
import { addCertificateCommands } from './commands/config/certificates.ts'
import { addCompletionCommand } from './completion/completion.ts'
import { addConfigCommands } from './commands/config/config.ts'
import { rootCommand, runProgram } from './core/root-command.ts'
import type { CommandContext } from './core/context.ts'
import * as configFormats from '../features/cli-formats.ts'
import * as features from '../features/cli.ts'
import { addDrillCommands } from './commands/cluster/drills.ts'
import { addImportCommand } from './commands/config/import.ts'
import { addListCommands } from './commands/cluster/lists.ts'
import { addLoginCommands } from './commands/cluster/login.ts'
import { addLogsCommand } from './commands/cluster/logs.ts'
import { addRequestCommands } from './commands/cluster/requests.ts'
import { addMemberCommands } from './commands/config/members.ts'
import { addNetworkCommands } from './commands/cluster/network.ts'
import { addNodeCommands } from './commands/cluster/nodes.ts'
import { addRecoverCommand } from './commands/cluster/recover.ts'
import { addRouteCommands } from './commands/config/routes.ts'
import { addRunCommands } from './start.ts'
import { addScheduleCommands } from './commands/config/schedule.ts'
import { addSessionCommands } from './commands/config/sessions.ts'
import { addStatusCommands } from './commands/cluster/status.ts'
import type { Terminal } from './core/terminal.ts'
import { addTokenCommands } from './commands/cluster/tokens.ts'
import { addTopCommand } from './top/top.ts'
import { addSupportCommand } from './commands/cluster/support.ts'
import { addUpdateCommands } from './commands/cluster/update.ts'
import { addAuthorityCommands } from './commands/cluster/authority.ts'
import { addQuorumCommands } from './commands/cluster/quorum.ts'
import { addUpgradeCommands } from './commands/cluster/upgrade.ts'
import { addUserCommands } from './commands/cluster/users.ts'

/** Runs one command line (without `node` and the script) and returns its exit code. Never throws for what a user can
 *  cause. */
export function runCli(argv: readonly string[], terminal: Terminal): Promise<number> {
  return runProgram(makeProgram, argv, terminal)
}

/** The order of the help. `undefined` stands for the features that are not named here, in alphabetical order. */
const order = [
  addStatusCommands,
  addTopCommand,
  addAuditCommand,
  addLogsCommand,
  addRequestCommands,
  features.addForecastCommand,
  addAlarmCommands,
  (program: Command, context: CommandContext): void => addConfigCommands(program, context, configFormats),
  addScheduleCommands,
  addImportCommand,
  addListCommands,
  addMemberCommands,
  addRouteCommands,
  addCertificateCommands,
  undefined,
  addAccessListCommands,
  addNodeCommands,
  addDrillCommands,
  addUpdateCommands,
  addQuorumCommands,
  addAuthorityCommands,
  features.addKubernetesCommands,
  addNetworkCommands,
  addUpgradeCommands,
  addSessionCommands,
  features.addSignUrlCommand,
  features.addBanCommands,
  features.addCacheCommands,
  addUserCommands,
  addTokenCommands,
  addBackupCommands,
  addSupportCommand,
  addLoginCommands,
  addRunCommands,
  addRecoverCommand,
  addCompletionCommand,
]

export function makeProgram(terminal: Terminal): Command {
  const { program, context } = rootCommand(terminal)
  const others = Object.values(features).filter((one) => !order.includes(one))
  for (const addCommands of order.flatMap((one) => one ?? others)) addCommands(program, context)
  return program
}
