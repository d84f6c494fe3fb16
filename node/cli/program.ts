/** The `haechi` command: all of its subcommands. Each command lives in the file of its topic. */
import type { Command } from 'commander'
import { addAccessListCommands } from './commands/config/access-lists.ts'
import { addFindingsCommand } from './commands/cluster/findings.ts'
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
import { groupCommands } from './help-groups.ts'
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
import { addTemplateCommands } from './commands/config/templates.ts'
import type { Terminal } from './core/terminal.ts'
import { addTokenCommands } from './commands/cluster/tokens.ts'
import { addTopCommand } from './top/top.ts'
import { addSupportCommand } from './commands/cluster/support.ts'
import { addUpdateCommands } from './commands/cluster/update.ts'
import { addAuthorityCommands } from './commands/cluster/authority.ts'
import { addQuorumCommands } from './commands/cluster/quorum.ts'
import { addUpgradeCommands } from './commands/cluster/upgrade.ts'
import { addGrantCommands } from './commands/cluster/grants.ts'
import { addUserCommands } from './commands/cluster/users.ts'

/** Runs one command line (without `node` and the script) and returns its exit code. Never throws for what a user can
 *  cause. */
export function runCli(argv: readonly string[], terminal: Terminal): Promise<number> {
  return runProgram(makeProgram, argv, terminal)
}

const core = [
  addStatusCommands,
  addTopCommand,
  addAuditCommand,
  addLogsCommand,
  addRequestCommands,
  addFindingsCommand,
  addAlarmCommands,
  (program: Command, context: CommandContext): void => addConfigCommands(program, context, configFormats),
  addScheduleCommands,
  addImportCommand,
  addTemplateCommands,
  addListCommands,
  addMemberCommands,
  addRouteCommands,
  addCertificateCommands,
  addAccessListCommands,
  addNodeCommands,
  addDrillCommands,
  addUpdateCommands,
  addQuorumCommands,
  addAuthorityCommands,
  addNetworkCommands,
  addUpgradeCommands,
  addSessionCommands,
  addUserCommands,
  addGrantCommands,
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
  // The core comes first, because features extend its commands.
  for (const addCommands of [...core, ...Object.values(features)]) addCommands(program, context)
  groupCommands(program)
  return program
}
