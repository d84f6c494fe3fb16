/**
 * The join order: a file that root writes from the settings, and that the unprivileged `cluster.ts` reads and deletes.
 * It exists exactly until the machine has bootstrapped or joined a cluster, so the next boot can resume after a power
 * cut at any moment, and no join secret stays behind.
 */
import { existsSync, lstatSync } from 'node:fs'
import { mkdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { clusterTraces } from '../../consensus/identity/traces.ts'
import { readPlainFile, replaceFile } from '../../consensus/storage/durable-file.ts'
import { managementInterfaces } from '../../node/config/values/appliance-network.ts'
import type { NumberedCard } from '../settings/cards.ts'
import { allInterfaces, bondName, primaryInterface, vlanName } from '../settings/interfaces.ts'
import { normalMac, readInterfaceAddress } from '../settings/rules.ts'
import type { ClusterSettings, Settings } from '../settings/schema.ts'

/** The node's data directory. */
export const nodeDirectory = '/data/haechi'

const fileName = 'join.json'

export interface Order {
  readonly name: string
  /** Address of this machine for the other nodes; undefined: the one that `card` gets. */
  readonly ownAddress?: string
  /** The interface that supplies the node's address. */
  readonly card: string
  readonly cluster: ClusterSettings
  /** A problem that an operator must fix before the machine bootstraps or joins. */
  readonly fault?: string
}

export function orderOf(
  settings: Settings & { readonly hostname: string },
  cluster: ClusterSettings,
  cards: readonly NumberedCard[],
): Order {
  const fixed = managementInterfaces(allInterfaces(settings.network))
    .flatMap(({ addresses }) => addresses)
    .map(readInterfaceAddress)
    .find((read) => 'address' in read)
  const first = primaryInterface(settings.network)
  const ownAddress = cluster.ownAddress ?? (first.dhcp === true ? undefined : fixed?.address)
  const card =
    'bond' in first
      ? bondName(first)
      : 'parent' in first
        ? vlanName(first)
        : cards.find((one) => (first.mac === undefined ? one.number === first.card : one.mac === normalMac(first.mac)))
            ?.name
  return {
    name: settings.hostname,
    card: card ?? 'card1',
    cluster,
    ...(ownAddress === undefined ? {} : { ownAddress }),
  }
}

/** Gives the file to the directory's owner, who deletes it after use. */
export async function writeOrder(order: Order, directory = nodeDirectory): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 })
  await replaceFile(directory, fileName, `${JSON.stringify(order)}\n`, 0o600, await stat(directory))
}

/** Stores why the machine belongs to no cluster yet, for the menu and `haechi status`. */
export async function writeJoinStatus(reason: string, directory: string): Promise<void> {
  await replaceFile(directory, 'join-status', `${reason}\n`)
}

export function readOrder(directory = nodeDirectory): Order | undefined {
  const path = join(directory, fileName)
  // Ignore a symlink or a pipe in place of the file.
  if (lstatSync(path, { throwIfNoEntry: false })?.isFile() !== true) return undefined
  return JSON.parse(readPlainFile(path)) as Order
}

/** Whether this is a member without its identity.json. It must get no order, which would delete its log and keys. */
export function hasLostIdentity(directory: string): boolean {
  if (existsSync(join(directory, 'identity.json'))) return false
  return readOrder(directory) === undefined && clusterTraces(directory).length > 0
}

export async function removeOrder(directory = nodeDirectory): Promise<void> {
  await rm(join(directory, fileName), { force: true })
}
