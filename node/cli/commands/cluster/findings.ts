/** `haechi findings`: what is wrong, what it affects, and what to do. */
import type { Command } from 'commander'
import type { FindingsView } from '../../../api/contract/types.ts'
import type { CommandContext } from '../../core/context.ts'
import { allFindingsText } from '../../core/findings-text.ts'

export function addFindingsCommand(program: Command, context: CommandContext): void {
  program
    .command('findings')
    .description('what is wrong now: each cause, what it affects, and the remedy')
    .option('--site <host>', 'only findings that affect this site')
    .option('--server <address>', 'only findings that affect this address, or address:port')
    .option('--certificate <name>', 'only findings about this certificate')
    .action(async (filters: Record<string, string>, command: Command) => {
      // The global --server receives both options. A value without a scheme is the filter.
      const root = command.parent!
      const named = (root.getOptionValue('server') as string | undefined)?.split(',') ?? []
      const { urls, addresses } = Object.groupBy(named, (one) => (one.includes('://') ? 'urls' : 'addresses'))
      if (addresses !== undefined) {
        filters['server'] = addresses.join(',')
        root.setOptionValue('server', urls?.join(','))
      }
      const view = await context.call<FindingsView>(command, 'GET', `/findings?${new URLSearchParams(filters)}`)
      context.print(command, view, () => allFindingsText(context.terminal, view))
    })
}
