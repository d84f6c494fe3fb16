/** `haechi grant …`: the rights of application teams on their sites and pools. */
import type { Command } from 'commander'
import type { GrantView, RightView } from '../../../api/contract/types.ts'
import type { CommandContext } from '../../core/context.ts'
import { printable, table } from '../../core/terminal.ts'

type SetOptions = Partial<Record<'right' | 'site' | 'pool' | 'user' | 'group' | 'apiToken', string[]>>

const commaSeparated = (text: string, earlier: string[] = []): string[] => [
  ...earlier,
  ...text.split(/[,\r\n]/).filter(Boolean),
]

function grantText(grant: GrantView): string {
  const lists = (['rights', 'sites', 'pools', 'users', 'groups', 'tokens'] as const)
    .filter((key) => grant[key].length > 0)
    .map((key) => `  ${key.padEnd(8)} ${grant[key].join(key === 'groups' ? '; ' : ', ')}`)
  const warnings = grant.warnings.map(({ message }) => `  warning: ${message}`)
  return [grant.name, ...lists, ...warnings].map((line) => `${printable(line)}\n`).join('')
}

export function addGrantCommands(program: Command, context: CommandContext): void {
  const grant = program.command('grant').description('rights of application teams on their sites and pools')

  grant
    .command('list')
    .description('list all grants, with the parts that have no effect')
    .action(async (_options: unknown, command: Command) => {
      const grants = await context.call<GrantView[]>(command, 'GET', '/grants')
      context.print(command, grants, () => grants.map(grantText).join('\n') || 'There are no grants.\n')
    })

  grant
    .command('set')
    .description('add a grant, or replace all of it')
    .argument('<name>', 'name of the grant, such as shop-team')
    .requiredOption('--right <right...>', 'members, maintenance, canary or purge', commaSeparated)
    .option('--site <host...>', 'sites, including the pools that nothing else uses', commaSeparated)
    .option('--pool <pool...>', 'pools, for the rights members and maintenance', commaSeparated)
    .option('--user <name...>', 'users who get the rights', commaSeparated)
    .option('--group <group...>', 'groups of the directory or the identity provider; for LDAP, the DN')
    .option('--api-token <owner/name...>', 'API tokens with the viewer role that get the rights', commaSeparated)
    .action(async (name: string, options: SetOptions, command: Command) => {
      const { right: rights, site: sites, pool: pools, user: users, group: groups, apiToken: tokens } = options
      const body = { rights, sites, pools, users, groups, tokens }
      const stored = await context.call<GrantView>(command, 'PUT', `/grants/${encodeURIComponent(name)}`, { body })
      context.print(command, stored, grantText)
    })

  grant
    .command('remove')
    .description('remove a grant; sessions and tokens lose its rights at once')
    .argument('<name>')
    .action(async (name: string, _options: unknown, command: Command) => {
      await context.call(command, 'DELETE', `/grants/${encodeURIComponent(name)}`)
      context.print(command, { removed: name }, () => `Grant ${name} is removed.\n`)
    })

  grant
    .command('mine')
    .description('show the sites and pools on which grants give you rights')
    .action(async (_options: unknown, command: Command) => {
      const rights = await context.call<RightView[]>(command, 'GET', '/session/rights')
      const rows = rights.map(({ right, sites, pools }) => [right, sites.join(', '), pools.join(', ')])
      context.print(command, rights, () =>
        rows.length === 0
          ? 'You have only the rights of your role.\n'
          : table(context.terminal, ['RIGHT', 'SITES', 'POOLS'], rows),
      )
    })
}
