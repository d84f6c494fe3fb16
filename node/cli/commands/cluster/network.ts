/** `haechi network`: interfaces, bonds and VLANs of the connected appliance. */
import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { type NetworkView, settingsOfInterface } from '../../../api/contract/network-types.ts'
import type { CommandContext } from '../../core/context.ts'
import { Failure, printable, table, type Terminal } from '../../core/terminal.ts'

export function addNetworkCommands(program: Command, context: CommandContext): void {
  const { terminal } = context
  const network = program.command('network').description('network interfaces, bonds and VLANs of one appliance')
  const show = async (command: Command, method: string, path: string, body?: unknown): Promise<void> => {
    const view = await context.call<NetworkView>(command, method, path, {
      timeoutMs: 150_000,
      ...(body === undefined ? {} : { body }),
    })
    context.print(command, view, () => statusText(terminal, view))
  }

  network
    .command('status', { isDefault: true })
    .description('show the interfaces and whether settings await confirmation')
    .action((_options: unknown, command: Command) => show(command, 'GET', '/network'))

  network
    .command('try')
    .description('apply the network section of a haechi.yaml; it is reverted unless confirmed within 60 seconds')
    .argument('<file>', 'the file; its other sections are ignored')
    .action(async (file: string, _options: unknown, command: Command) => {
      await show(command, 'PUT', '/network', await networkSection(file, terminal))
    })

  network
    .command('confirm')
    .description('confirm the settings applied by haechi network try')
    .action((_options: unknown, command: Command) => show(command, 'POST', '/network/confirm'))

  network
    .command('revert')
    .description('return to the previous settings now')
    .action((_options: unknown, command: Command) => show(command, 'POST', '/network/revert'))
}

async function networkSection(file: string, terminal: Terminal): Promise<unknown> {
  const text = await readFile(resolve(terminal.cwd, file), 'utf8').catch((error: Error) => {
    throw new Failure(`${file} cannot be read: ${error.message}`)
  })
  const { readYaml } = await import('../../../config/yaml/yaml.ts')
  const read = readYaml(text)
  if (!read.ok) throw new Failure(`${file}, line ${read.problems[0]!.line ?? 1}: ${read.problems[0]!.message}`)
  const section = (read.value as { network?: unknown } | null)?.network
  if (typeof section !== 'object' || section === null) throw new Failure(`${file} has no network section`)
  return section
}

function statusText(
  terminal: Terminal,
  { node, network, interfaces, problems, warnings = [], trialRemainingMs }: NetworkView,
): string {
  const rows = interfaces.map((state) => {
    const { name, mac, hasLink, bond, addresses } = state
    const { role, gateway, gateway6, onLinkRoutes = [] } = settingsOfInterface(network, state) ?? {}
    const onLink = onLinkRoutes.filter(({ to }) => to.endsWith('/0')).map(({ via }) => via)
    const gateways = [gateway, gateway6, ...onLink].filter(Boolean).join(' ')
    return [name, mac, hasLink ? 'up' : 'down', bond, addresses.join(' '), role, gateways].map((cell) =>
      printable(cell || '-'),
    )
  })
  const sources = Object.entries(network.allowedSources ?? {}).map(([service, list]) =>
    printable(`Allowed sources for ${service}: ${list.join(' ')}`),
  )
  const trial =
    trialRemainingMs === null
      ? []
      : [
          `The settings of ${node} are on trial for ${Math.ceil(trialRemainingMs / 1000)} s. Keep them: haechi network confirm`,
        ]
  const notes = [
    ...sources,
    ...problems.map((text) => `Not applied: ${printable(text)}`),
    ...warnings.map(({ text }) => `Warning: ${printable(text)}`),
    ...trial,
  ]
  return (
    table(terminal, ['INTERFACE', 'MAC', 'LINK', 'BOND', 'ADDRESSES', 'ROLE', 'GATEWAYS'], rows) +
    notes.map((line) => `${line}\n`).join('')
  )
}
