/** `haechi bans …`: temporary bans of client addresses. */
import type { Command } from 'commander'
import type { BanChangeView, BanStatusView, BansView, BanView } from './api-schemas.ts'
import type { CommandContext } from '../../cli/core/context.ts'
import { withEffectOptions } from '../../cli/core/hard-effects.ts'
import { table } from '../../cli/core/terminal.ts'
import { addBan } from './cli-add.ts'

const clientHelp = 'an IPv4 address, or an IPv6 address or /64 prefix'
const listenerHelp = 'only this listener (default: all listeners that have bans)'

function queryOf(fields: Readonly<Record<string, string | undefined>>): string {
  return new URLSearchParams(
    Object.entries(fields).filter((field): field is [string, string] => field[1] !== undefined),
  ).toString()
}

export function addBanCommands(program: Command, context: CommandContext): void {
  const { terminal } = context
  const bans = program.command('bans').description('temporary bans of client addresses')

  bans
    .command('list')
    .description('list banned clients')
    .option('--listener <name>', listenerHelp)
    .option('--client <address>', 'only this client')
    .action(async ({ listener, client }: { listener?: string; client?: string }, command: Command) => {
      const api = await context.connect(command)
      const found: BanView[] = []
      let after: string | undefined
      do {
        const page = await api.call<BansView>('GET', `/bans?${queryOf({ listener, client, after, limit: '1000' })}`)
        found.push(...page.bans)
        after = page.next ?? undefined
      } while (after !== undefined)
      const rows = found.map((ban) => [
        ban.client,
        ban.listener,
        ban.route,
        ban.reason,
        ban.node,
        `${Math.ceil(ban.remainingMs / 1000)} s`,
      ])
      context.print(command, { bans: found }, () =>
        rows.length === 0
          ? 'No client is banned.\n'
          : table(terminal, ['CLIENT', 'LISTENER', 'ROUTE', 'REASON', 'NODE', 'REMAINING'], rows),
      )
    })

  withEffectOptions(bans.command('add'))
    .description(
      'ban a client on all nodes; turns manual bans on if no listener, or not the named one, has them; a disabled ban setting then loses its thresholds',
    )
    .argument('<client>', clientHelp)
    .option('--duration <duration>', 'how long, from 1s to 168h', '1h')
    .option('--listener <name>', listenerHelp)
    .action(
      async (client: string, { duration, listener }: { duration: string; listener?: string }, command: Command) => {
        const api = await context.connect(command)
        const added = await addBan({ api, command, terminal }, { client, duration, listener })
        context.print(
          command,
          added,
          () => `${added.client} is banned from ${added.listeners.join(', ')} for ${duration}.\n`,
        )
      },
    )

  bans
    .command('lift')
    .description('lift the ban of a client on all nodes')
    .argument('<client>', clientHelp)
    .option('--listener <name>', listenerHelp)
    .action(async (client: string, { listener }: { listener?: string }, command: Command) => {
      const lifted = await context.call<BanChangeView>(command, 'DELETE', `/bans?${queryOf({ client, listener })}`)
      context.print(
        command,
        lifted,
        () => `${lifted.client} is no longer banned from ${lifted.listeners.join(', ')}.\n`,
      )
    })

  bans
    .command('status')
    .description('show where each node enforces bans: in the kernel or in the proxy')
    .action(async (_options: object, command: Command) => {
      const status = await context.call<BanStatusView>(command, 'GET', '/bans/status')
      const rows = [
        ...status.nodes.flatMap(({ node, listeners }) =>
          listeners.map(({ name, enforcement, reason }) => [node, name, enforcement, reason]),
        ),
        ...status.missing.map((node) => [node, '', 'unknown', 'the node did not respond']),
      ]
      context.print(command, status, () =>
        rows.length === 0
          ? 'No listener has bans.\n'
          : table(terminal, ['NODE', 'LISTENER', 'ENFORCED BY', 'REASON'], rows),
      )
    })
}
