/** `haechi node set-address`: moves a running node through its API, or a stopped member in its data directory. */
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Command } from 'commander'
import type { AddressChange } from '../../../../consensus/identity/addresses.ts'
import type { ClusterOverview } from '../../../api/contract/types.ts'
import type { CommandContext, GlobalOptions } from '../../core/context.ts'
import { exit, Failure } from '../../core/terminal.ts'
import { checkDirectory } from './init.ts'
import { warnOfKeptConnections } from './kept-connections.ts'

interface Options {
  readonly address?: string
  readonly api?: string
  readonly peer?: readonly string[]
  readonly offline?: boolean
}

interface Moved {
  readonly id: string
  readonly address: string
  readonly apiAddress: string
  readonly restarting: boolean
}

const flags = { address: '--address', apiAddress: '--api', peers: '--peer' } as const

export function addNodeAddressCommand(node: Command, context: CommandContext): void {
  node
    .command('set-address')
    .description(
      'change the addresses of a node, which hands over its VIPs and restarts; without a second node, traffic stops meanwhile',
    )
    .option(
      '--address <host[:port]>',
      'new address for the other nodes, which this machine must have, with a free port; without a port, the port stays',
    )
    .option(
      '--api <host[:port]>',
      'new address of the API and console, which a witness lacks (default: follows --address if on the same host)',
    )
    .option('--offline', 'change the stopped node or witness in --dir, before or after haechi recover')
    .option('--peer <name=address...>', 'with --offline: new addresses of all machines that move at the same time')
    .action(async ({ address, api, peer, offline }: Options, command: Command) => {
      if ((address ?? api ?? peer) === undefined) throw new Failure('give --address, --api or --peer', exit.usage)
      if (offline === true) {
        const directory = resolve(context.terminal.cwd, checkDirectory(command.optsWithGlobals<GlobalOptions>().dir))
        const moved = await moveStopped(directory, { address, apiAddress: api, peers: peer })
        return context.print(command, moved, () => `${placeOf(moved)} Start it, and the cluster records the change.\n`)
      }
      if (peer !== undefined) throw new Failure('--peer needs --offline', exit.usage)
      const connection = await context.connect(command)
      const overview = await connection.call<ClusterOverview>('GET', '/status')
      const moved = await connection.call<Moved>('POST', '/nodes/address', { body: { address, apiAddress: api } })
      if (moved.restarting) warnOfKeptConnections(context.terminal, overview, moved.id)
      const next = moved.restarting ? 'It is restarting there: check with haechi node list.' : 'Nothing was changed.'
      context.print(command, moved, () => `${placeOf(moved)} ${next}\n`)
    })
}

function placeOf({ id, address, apiAddress }: Moved): string {
  return `${id} has the address ${address}${apiAddress === '' ? '' : `, and its API is at ${apiAddress}`}.`
}

async function moveStopped(directory: string, change: AddressChange): Promise<Moved> {
  if (!existsSync(join(directory, 'identity.json'))) throw new Failure(`${directory} does not contain a node`)
  // Loaded when needed: the database is large, and most commands are only requests.
  const { planAddresses, storeAddresses } = await import('../../../../consensus/identity/addresses.ts')
  const { loadIdentity } = await import('../../../../consensus/identity/identity.ts')
  const { readMembersFile } = await import('../../../../consensus/recovery/damage.ts')
  const { openLog } = await import('../../../../consensus/storage/level.ts')
  const before = loadIdentity(directory)
  // Opening the log locks the directory. A damaged log is ignored, because its repair needs the new addresses.
  const log = !existsSync(join(directory, 'log'))
    ? undefined
    : await openLog(join(directory, 'log'), { clusterId: before.clusterId, nodeId: before.id }).catch(
        (error: Error) => {
          if (!error.message.includes('in use by another process')) return undefined
          throw new Failure(`${before.id} is running`, exit.error, 'Stop it first. For a node, you can omit --offline.')
        },
      )
  try {
    const plan = planAddresses(before, readMembersFile(directory) ?? before.membership, change)
    if (!plan.ok) throw new Failure(`${flags[plan.field]}: ${plan.reason.text}`, exit.usage)
    await storeAddresses(directory, plan.identity)
    const { id, address, apiAddress } = plan.identity
    return { id, address, apiAddress, restarting: false }
  } finally {
    await log?.close()
  }
}
