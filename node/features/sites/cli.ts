/** `haechi site …`: lists, shows, publishes, changes and tests sites. */
import type { Command } from 'commander'
import type { CommandContext } from '../../cli/core/context.ts'
import { Pager, withPagingOptions } from '../../cli/core/paging.ts'
import { table, type Terminal } from '../../cli/core/terminal.ts'
import type { Site } from './api-schemas.ts'
import { addPolicyCommands } from './cli-policy.ts'
import { addExposureCommand } from './cli-exposure.ts'
import { addPublishCommand } from './cli-publish.ts'
import { addShowCommand } from './cli-show.ts'
import { addTestCommand } from './cli-trial.ts'
import { addEditCommands } from './cli-edit.ts'
import { addTrafficCommands } from './cli-traffic.ts'

export function addSiteCommands(program: Command, context: CommandContext): void {
  const site = program.command('site').description('host names and the routes that serve them')

  withPagingOptions(site.command('list'))
    .description('list the sites with their listeners and pools')
    .action(async (_options: unknown, command: Command) => {
      const pager = new Pager(context.terminal, command)
      const all = await context.call<Site[]>(command, 'GET', '/sites')
      context.print(command, all, () => listText(context.terminal, all, pager) + pager.footer())
    })
  addShowCommand(site, context)
  addExposureCommand(site, context)
  addPublishCommand(site, context)
  addEditCommands(site, context)
  addPolicyCommands(site, context)
  addTrafficCommands(site, context)
  addTestCommand(site, context)
}

function listText(terminal: Terminal, all: readonly Site[], pager: Pager): string {
  if (all.length === 0) return 'There are no sites. Add one with haechi site publish.\n'
  const aliases = Map.groupBy(all, ({ aliasOf }) => aliasOf)
  const rows = aliases
    .get(undefined)!
    .map(({ host, url, listeners, pools, disabled, maintenance, poolsInMaintenance }) => [
      url,
      listeners[0]!.address,
      listeners.map(({ name }) => name).join(', '),
      pools.join(', ') || '-',
      disabled ? 'disabled' : (maintenance ?? poolsInMaintenance) ? 'maintenance' : 'active',
      aliases
        .get(host)
        ?.map((alias) => alias.host)
        .join(', ') ?? '-',
    ])
  const shown = pager.select({ noun: 'sites', rows, searchText: (row) => row.join(' '), severity: () => 0 })
  return table(terminal, ['SITE', 'ADDRESS', 'LISTENERS', 'POOLS', 'STATE', 'ALIASES'], shown)
}
