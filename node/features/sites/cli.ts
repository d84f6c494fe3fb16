/** `haechi site …`: lists, shows, publishes, changes and tests sites. */
import type { Command } from 'commander'
import type { CommandContext } from '../../cli/core/context.ts'
import { Pager, withPagingOptions } from '../../cli/core/paging.ts'
import { printable, table, type Terminal } from '../../cli/core/terminal.ts'
import type { Site } from './api-schemas.ts'
import { addPolicyCommands } from './cli-policy.ts'
import { type ProblemOfSite, siteProblems } from './cli-problems.ts'
import { addExposureCommand } from './cli-exposure.ts'
import { addPublishCommand } from './cli-publish.ts'
import { addShowCommand } from './cli-show.ts'
import { addTestCommand } from './cli-trial.ts'
import { addEditCommands } from './cli-edit.ts'
import { addJobCommands } from './cli-jobs.ts'
import { addTrafficCommands } from './cli-traffic.ts'

export function addSiteCommands(program: Command, context: CommandContext): void {
  const site = program.command('site').description('host names and the routes that serve them')

  withPagingOptions(site.command('list'))
    .description('list the sites with their listeners and pools')
    .action(async (_options: unknown, command: Command) => {
      const pager = new Pager(context.terminal, command)
      const api = await context.connect(command)
      const all = await api.call<Site[]>('GET', '/sites')
      const problemOf = await siteProblems(api, command.optsWithGlobals<{ json?: true; problems?: true }>())
      context.print(command, all, () => listText(context.terminal, all, problemOf, pager) + pager.footer())
    })
  addShowCommand(site, context)
  addExposureCommand(site, context)
  addPublishCommand(site, context)
  addEditCommands(site, context)
  addJobCommands(site, context)
  addPolicyCommands(site, context)
  addTrafficCommands(site, context)
  addTestCommand(site, context)
}

function listText(terminal: Terminal, all: readonly Site[], problemOf: ProblemOfSite, pager: Pager): string {
  if (all.length === 0) return 'There are no sites. Add one with haechi site publish.\n'
  const aliases = Map.groupBy(all, ({ aliasOf }) => aliasOf)
  const rows = aliases.get(undefined)!.map((site) => {
    const { host, url, listeners, pools, disabled, maintenance, poolsInMaintenance } = site
    const others = aliases.get(host)?.map((alias) => alias.host) ?? []
    const cells = [
      url,
      listeners[0]!.address,
      listeners.map(({ name }) => name).join(', '),
      pools.join(', ') || '-',
      disabled ? 'disabled' : (maintenance ?? poolsInMaintenance) ? 'maintenance' : 'active',
      others.join(', ') || '-',
    ]
    return { cells, problem: problemOf(site, others) }
  })
  const shown = pager.select({
    noun: 'sites',
    rows,
    searchText: ({ cells }) => cells.join(' '),
    severity: ({ problem }) => problem?.severity ?? 0,
  })
  const hasProblems = shown.some(({ problem }) => problem !== undefined)
  return table(
    terminal,
    ['SITE', 'ADDRESS', 'LISTENERS', 'POOLS', 'STATE', 'ALIASES', ...(hasProblems ? ['PROBLEM'] : [])],
    shown.map(({ cells, problem }) => (hasProblems ? [...cells, printable(problem?.text ?? '-')] : cells)),
  )
}
