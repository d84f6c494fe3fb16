/** `haechi upgrade`: shows the nodes' versions, and finishes a rolling upgrade. */
import type { Command } from 'commander'
import type { UpgradeNode, UpgradeView } from '../../../api/contract/types.ts'
import type { CommandContext } from '../../core/context.ts'
import { confirm, paint, printable, table, type Terminal } from '../../core/terminal.ts'

const snapshotWarning: string =
  'After the upgrade is finished, older hypervisor snapshots can only be reverted all together: power off all machines, revert all, then start them. Reverting one at a time causes an outage.'

export function addUpgradeCommands(program: Command, context: CommandContext): void {
  const { terminal } = context
  const upgrade = program
    .command('upgrade')
    .description('show node versions, and enable the new features once all nodes are updated; installs nothing')

  upgrade
    .command('status', { isDefault: true })
    .description('show the version of each node and whether the upgrade can be finished')
    .action(context.show<UpgradeView>('GET', '/upgrade', (view) => statusText(terminal, view)))

  upgrade
    .command('finish')
    .description('enable the features of the new version; a downgrade is then no longer possible')
    .option('-y, --yes', 'do not ask for confirmation')
    .action(async ({ yes }: { yes?: boolean }, command: Command) => {
      const api = await context.connect(command)
      const before = await api.call<UpgradeView>('GET', '/upgrade')
      if (before.state === 'ready') terminal.err(`${snapshotWarning}\n`)
      if (before.state === 'ready' && yes !== true) {
        const question = `Raise the command level from ${before.level} to ${before.target}? No node can be downgraded afterwards.`
        await confirm(terminal, question)
      }
      // The node repeats the check, and refuses if the upgrade cannot be finished.
      const view = await api.call<UpgradeView>('POST', '/upgrade/finish')
      context.print(command, view, () =>
        view.level === before.level
          ? `There is nothing to finish: the command level is ${view.level}, the highest that any node supports.\n`
          : `The upgrade is finished: the command level is ${view.level} now.\n`,
      )
    })
}

function statusText(terminal: Terminal, view: UpgradeView): string {
  const rows = view.nodes.map((node) => [
    node.id,
    node.role,
    printable(node.version) || '-',
    node.commandLevel === null ? '-' : String(node.commandLevel),
    spoken(node),
    connection(terminal, node),
  ])
  return `${summary(terminal, view)}\n\n${table(terminal, ['NODE', 'ROLE', 'VERSION', '>LEVEL', 'PROTOCOLS', 'STATE'], rows)}`
}

function summary(terminal: Terminal, view: UpgradeView): string {
  const level = `The command level is ${view.level}.`
  switch (view.state) {
    case 'current':
      return `${level} ${paint(terminal, 'green', 'There is nothing to finish.')}`
    case 'ready':
      return `${level} ${paint(terminal, 'green', `All nodes support level ${view.target}`)}: run haechi upgrade finish to enable it. Until then, nodes can be downgraded.\n${snapshotWarning}`
    case 'blocked':
      return [
        `${level} ${paint(terminal, 'yellow', `Level ${view.target} cannot be enabled yet`)}; nodes can still be downgraded.`,
        ...view.blockers.map((line) => `  ${printable(line)}`),
      ].join('\n')
  }
}

function spoken({ protocols }: UpgradeNode): string {
  if (protocols === null) return '-'
  return protocols.min === protocols.max ? String(protocols.max) : `${protocols.min}-${protocols.max}`
}

function connection(terminal: Terminal, { connected, protocol, protocols }: UpgradeNode): string {
  if (connected) return paint(terminal, 'green', protocol === null ? 'this node' : `connected, protocol ${protocol}`)
  return paint(terminal, 'red', protocols === null ? 'not connected' : 'not connected; last known values')
}
