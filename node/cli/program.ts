/** The `haechi` command: what there is, and how failures end. Each command lives in the file of its topic. */
import { Command, CommanderError, Option } from 'commander'
import { version } from '../support/version.ts'
import { addAccessListCommands } from './commands/config/access-lists.ts'
import { addAlarmCommands } from './commands/cluster/alarms.ts'
import { addAuditCommand } from './commands/cluster/audit.ts'
import { addBackupCommands } from './commands/config/backup.ts'
import { addCertificateCommands } from './commands/config/certificates.ts'
import { addCompletionCommand } from './completion/completion.ts'
import { addConfigCommands } from './commands/config/config.ts'
import { connection } from './core/connection.ts'
import type { CommandContext, GlobalOptions } from './core/context.ts'
import { addAcmeCommands } from './commands/config/acme.ts'
import { addDrillCommands } from './commands/cluster/drills.ts'
import { addFileCommands } from './commands/edge/files.ts'
import { addGeoCommands } from './commands/edge/geo.ts'
import { addWafCommands } from './commands/edge/waf.ts'
import { addImportCommand } from './commands/config/import.ts'
import { addKubernetesCommands } from './commands/cluster/kubernetes.ts'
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
import { exit, Failure, paint, type Terminal } from './core/terminal.ts'
import { addTokenCommands } from './commands/cluster/tokens.ts'
import { addTopCommand } from './top/top.ts'
import { addSupportCommand } from './commands/cluster/support.ts'
import { addUpdateCommands } from './commands/cluster/update.ts'
import { addQuorumCommands } from './commands/cluster/quorum.ts'
import { addUpgradeCommands } from './commands/cluster/upgrade.ts'
import { addUserCommands } from './commands/cluster/users.ts'

/** Runs one command line (without `node` and the script) and returns its exit code. Never throws for what a user can
 *  cause. */
export async function runCli(argv: readonly string[], terminal: Terminal): Promise<number> {
  const program = makeProgram(terminal)
  try {
    await program.parseAsync([...argv], { from: 'user' })
    return exit.ok
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exit.ok : exit.usage
    if (error instanceof Failure) {
      if (error.message !== '') terminal.err(`${paint(terminal, 'red', 'error:')} ${error.message}\n`)
      if (error.hint !== '') terminal.err(`${error.hint}\n`)
      return error.exitCode
    }
    throw error
  }
}

export function makeProgram(terminal: Terminal): Command {
  const program = new Command('haechi')
  program
    .description('A high-availability cluster of load balancers.')
    .version(version, '-V, --version')
    .exitOverride()
    .showSuggestionAfterError()
    .showHelpAfterError('Add --help to see what it takes.')
    .configureOutput({
      writeOut: (text) => terminal.out(text),
      writeErr: (text) => terminal.err(text),
      outputError: (text, write) => write(text),
      getOutHasColors: () => terminal.colour,
      getErrHasColors: () => terminal.colour,
    })
    .addOption(
      new Option(
        '--server <url>',
        'node to talk to, such as https://192.0.2.1:8443 (HAECHI_SERVER; token: HAECHI_TOKEN)',
      ),
    )
    .addOption(new Option('--ca <file>', 'PEM certificate of the CA to trust'))
    .addOption(new Option('--dir <directory>', 'data directory of a node on this machine (HAECHI_DIR)'))
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      '\nWithout --server or --dir, the CLI connects to the server of the last login, or else to the node on this machine.' +
        '\nExit codes: 0 success, 1 error, 2 usage error, 3 configuration changed by someone else, 4 differences found (--exit-code).',
    )
  const context: CommandContext = {
    terminal,
    connect: (command) => connection(command.optsWithGlobals<GlobalOptions>(), terminal),
    print: (command, value, text) => {
      terminal.out(
        command.optsWithGlobals<GlobalOptions>().json === true ? `${JSON.stringify(value, null, 2)}\n` : text(value),
      )
    },
  }
  addStatusCommands(program, context)
  addTopCommand(program, context)
  addAuditCommand(program, context)
  addLogsCommand(program, context)
  addRequestCommands(program, context)
  addAlarmCommands(program, context)
  addConfigCommands(program, context)
  addScheduleCommands(program, context)
  addImportCommand(program, context)
  addMemberCommands(program, context)
  addRouteCommands(program, context)
  addCertificateCommands(program, context)
  addAcmeCommands(program, context)
  addFileCommands(program, context)
  addGeoCommands(program, context)
  addWafCommands(program, context)
  addAccessListCommands(program, context)
  addNodeCommands(program, context)
  addDrillCommands(program, context)
  addUpdateCommands(program, context)
  addQuorumCommands(program, context)
  addKubernetesCommands(program, context)
  addNetworkCommands(program, context)
  addUpgradeCommands(program, context)
  addSessionCommands(program, context)
  addUserCommands(program, context)
  addTokenCommands(program, context)
  addBackupCommands(program, context)
  addSupportCommand(program, context)
  addLoginCommands(program, context)
  addRunCommands(program, context)
  addRecoverCommand(program, context)
  addCompletionCommand(program, context)
  return program
}
