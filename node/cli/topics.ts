/** The topics of the `haechi` command. Each adds one or more commands, and is loaded only when one of them is called. */
import type { Command } from 'commander'
import { featureCommands } from '../features/cli.ts'
import type { CommandContext } from './core/context.ts'

type AddCommands = (program: Command, context: CommandContext) => unknown

/** The core comes first, because features extend its commands. */
export const topics: Readonly<Record<string, () => Promise<AddCommands>>> = {
  addStatusCommands: async () => (await import('./commands/cluster/status.ts')).addStatusCommands,
  addTopCommand: async () => (await import('./top/top.ts')).addTopCommand,
  addAuditCommand: async () => (await import('./commands/cluster/audit.ts')).addAuditCommand,
  addLogsCommand: async () => (await import('./commands/cluster/logs.ts')).addLogsCommand,
  addRequestCommands: async () => (await import('./commands/cluster/requests.ts')).addRequestCommands,
  addFindingsCommand: async () => (await import('./commands/cluster/findings.ts')).addFindingsCommand,
  addAlarmCommands: async () => (await import('./commands/cluster/alarms.ts')).addAlarmCommands,
  addConfigCommands: async (): Promise<AddCommands> => {
    const { addConfigCommands } = await import('./commands/config/config.ts')
    const formats = await import('../features/cli-formats.ts')
    return (program, context) => addConfigCommands(program, context, formats)
  },
  addScheduleCommands: async () => (await import('./commands/config/schedule.ts')).addScheduleCommands,
  addImportCommand: async () => (await import('./commands/config/import.ts')).addImportCommand,
  addTemplateCommands: async () => (await import('./commands/config/templates.ts')).addTemplateCommands,
  addListCommands: async () => (await import('./commands/cluster/lists.ts')).addListCommands,
  addMemberCommands: async () => (await import('./commands/config/members.ts')).addMemberCommands,
  addRouteCommands: async () => (await import('./commands/config/routes.ts')).addRouteCommands,
  addCertificateCommands: async () => (await import('./commands/config/certificates.ts')).addCertificateCommands,
  addAccessListCommands: async () => (await import('./commands/config/access-lists.ts')).addAccessListCommands,
  addNodeCommands: async () => (await import('./commands/cluster/nodes.ts')).addNodeCommands,
  addDrillCommands: async () => (await import('./commands/cluster/drills.ts')).addDrillCommands,
  addUpdateCommands: async () => (await import('./commands/cluster/update.ts')).addUpdateCommands,
  addQuorumCommands: async () => (await import('./commands/cluster/quorum.ts')).addQuorumCommands,
  addAuthorityCommands: async () => (await import('./commands/cluster/authority.ts')).addAuthorityCommands,
  addNetworkCommands: async () => (await import('./commands/cluster/network.ts')).addNetworkCommands,
  addUpgradeCommands: async () => (await import('./commands/cluster/upgrade.ts')).addUpgradeCommands,
  addSessionCommands: async () => (await import('./commands/config/sessions.ts')).addSessionCommands,
  addUserCommands: async () => (await import('./commands/cluster/users.ts')).addUserCommands,
  addGrantCommands: async () => (await import('./commands/cluster/grants.ts')).addGrantCommands,
  addTokenCommands: async () => (await import('./commands/cluster/tokens.ts')).addTokenCommands,
  addBackupCommands: async () => (await import('./commands/config/backup.ts')).addBackupCommands,
  addSupportCommand: async () => (await import('./commands/cluster/support.ts')).addSupportCommand,
  addLoginCommands: async () => (await import('./commands/cluster/login.ts')).addLoginCommands,
  addRunCommands: async () => (await import('./start.ts')).addRunCommands,
  addRecoverCommand: async () => (await import('./commands/cluster/recover.ts')).addRecoverCommand,
  addCompletionCommand: async () => (await import('./completion/completion.ts')).addCompletionCommand,
  ...featureCommands,
}
