/** `haechi vip add`: makes an address a VIP, together with the listeners that are on it. */
import type { Command } from 'commander'
import type { ListenerSummaries } from '../../../api/contract/types.ts'
import { vipNameOf } from '../../../config/change/add-vip.ts'
import { canonicalHost } from '../../../config/values/port-use.ts'
import { basedOn } from '../../core/base-revision.ts'
import type { CommandContext } from '../../core/context.ts'
import { checkedChange, withEffectOptions } from '../../core/hard-effects.ts'
import { latestListeners } from '../../core/latest-config.ts'
import { printable } from '../../core/terminal.ts'

export function addVipAddCommand(parent: Command, context: CommandContext): void {
  withEffectOptions(parent.command('add'))
    .description('make an address a VIP, and move the listeners on that address to it')
    .argument('<address>', 'such as 192.0.2.10')
    .option('--name <name>', 'name of the VIP (default: derived from the address)')
    .action(async (typed: string, options: { readonly name?: string }, command: Command) => {
      const api = await context.connect(command)
      const { revision } = await latestListeners(api)
      const address = canonicalHost(typed)
      const name = options.name ?? vipNameOf(address)
      const body = { name, address }
      const result = await checkedChange(
        { api, command, terminal: context.terminal },
        'POST',
        `/vips?comment=${encodeURIComponent(`add VIP ${name}`)}`,
        { body, headers: basedOn(revision) },
      )
      const { listeners } = await api.call<ListenerSummaries>('GET', '/listener-summaries')
      const moved = listeners.flatMap((listener) => (listener.vips.includes(name) ? listener.name : []))
      const users = moved.length === 0 ? 'No listener names it yet.' : `Listeners: ${moved.join(', ')}.`
      context.print(
        command,
        result,
        () => `${printable(address)} is the VIP ${name} (revision ${result.revision}). ${users}\n`,
      )
    })
}
