/** `haechi node drain` and `return`: removes a node from the paths to active-active VIPs, and adds it back. */
import type { Command } from 'commander'
import { latestConfig } from '../../core/latest-config.ts'
import type { BgpNode } from '../../../config/schema/bgp.ts'
import type { CommandContext } from '../../core/context.ts'
import { exit, Failure } from '../../core/terminal.ts'
import { checkedChange, withEffectOptions } from '../../core/hard-effects.ts'
import { editOf } from '../../core/base-revision.ts'

const commands = [
  {
    name: 'drain',
    drain: true,
    description: "active-active: withdraw the node's routes and let existing connections finish",
    done: 'is drained',
  },
  {
    name: 'return',
    drain: false,
    description: 'active-active: return a drained node to service',
    done: 'accepts clients',
  },
] as const

/** Adds them to `haechi node`. */
export function addDrainCommands(node: Command, context: CommandContext): void {
  for (const { name: command, drain, description, done } of commands) {
    withEffectOptions(node.command(command))
      .description(description)
      .argument('<name>')
      .option('-m, --comment <text>', 'comment stored with the revision')
      .action(async (name: string, options: { comment?: string }, self: Command) => {
        const api = await context.connect(self)
        const { document, revision } = await latestConfig(api)
        const { bgp } = document
        if (bgp === undefined) {
          throw new Failure(
            'there are no active-active VIPs to drain it from',
            exit.error,
            'An active-passive VIP moves with haechi vip hand-over.',
          )
        }
        const nodes = await api.call<{ readonly id: string; readonly role: string }[]>('GET', '/nodes')
        if (!nodes.some(({ id, role }) => id === name && role === 'node'))
          throw new Failure(`there is no node ${name}`, exit.error, 'See haechi node list.')
        const comment = encodeURIComponent(options.comment ?? `${command} ${name}`)
        const body = { ...document, bgp: { ...bgp, nodes: changed(bgp.nodes ?? [], name, drain) } }
        const result = await checkedChange(
          { api, command: self, terminal: context.terminal },
          'PUT',
          `/config?comment=${comment}`,
          { body, headers: editOf(revision) },
        )
        context.print(self, result, () =>
          result.changed
            ? `${name} ${done} (revision ${result.revision}).\n`
            : `Nothing to change: ${name} ${done} already.\n`,
        )
      })
  }
}

/** Sets a node's drain flag. Returns undefined if no node has settings left, so that the field is omitted. */
function changed(nodes: readonly BgpNode[], name: string, drain: boolean): BgpNode[] | undefined {
  const { drain: _, ...own } = nodes.find((one) => one.name === name) ?? { name }
  const next = drain ? { ...own, drain } : own
  const others = nodes.filter((one) => one.name !== name)
  const all =
    Object.keys(next).length === 1
      ? others
      : nodes.some((one) => one.name === name)
        ? nodes.map((one) => (one.name === name ? next : one))
        : [...nodes, next]
  return all.length === 0 ? undefined : all
}
