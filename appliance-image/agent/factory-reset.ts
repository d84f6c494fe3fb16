/**
 * Factory reset: at the next boot, before any Haechi service runs, erases this machine's state from the data partition.
 * The release and the digests of retired seeds stay.
 * After a power loss, the following boot erases the rest.
 *
 * The agent writes the marker. If it exists, `haechi-factory-reset.service` runs this file to erase the data.
 *
 * If `/data` is unreadable and so in memory, the marker goes on the boot partition, and the initramfs reformats.
 */
import { existsSync } from 'node:fs'
import { mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceFile, syncDirectory } from '../../consensus/storage/durable-file.ts'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { hasLostIdentity } from '../first-boot/order.ts'
import { resetMarker } from '../first-boot/reset-marker.ts'
import { retiredSeedsFile, retireSeed } from '../first-boot/used-seeds.ts'
import { requestNode } from './node-request.ts'
import { Refusal } from './refusal.ts'

export interface ResetPlaces {
  /** The data partition, `/data`. */
  readonly data: string
  /** This file exists if the data partition could not be read. */
  readonly dataLostFile?: string
  readonly bootPartition?: string
}

/** Whether `/data` is in memory, so that its contents are lost at the next reboot. */
export const isDataLost = ({ dataLostFile = '/run/haechi/data-lost' }: ResetPlaces): boolean => existsSync(dataLostFile)

/** Writes the reset marker. Rejects with a `Refusal` if it cannot be written to disk. */
export async function demandFactoryReset(places: ResetPlaces): Promise<void> {
  const { data, bootPartition = '/boot/efi' } = places
  if (isDataLost(places)) {
    return replaceFile(
      bootPartition,
      resetMarker,
      'The data partition gets a new file system at the next start.\n',
    ).catch((error: Error) => {
      throw new Refusal(
        'failed',
        `The boot partition cannot be written either: ${error.message}. Replace the disk, and reinstall the machine.`,
      )
    })
  }
  const directory = join(data, 'appliance')
  await mkdir(directory, { recursive: true, mode: 0o700 })
  if (await mayLeaveCluster(join(data, 'haechi'))) await retireSeed(directory)
  await replaceFile(directory, resetMarker, 'Everything on this partition is erased at the next start.\n', 0o600)
}

/** Whether a cluster may continue without this machine. If its node does not respond, that is assumed. */
async function mayLeaveCluster(directory: string): Promise<boolean> {
  if (!existsSync(join(directory, 'identity.json')) && !hasLostIdentity(directory)) return false
  const options = { method: 'GET', path: '/status', timeoutMs: 3000 } as const
  const response = await requestNode(join(directory, 'api.sock'), options, '').catch(() => undefined)
  if (response?.status !== 200) return true
  const { nodes } = response.body as ClusterOverview
  return nodes.length !== 1 || !nodes[0]!.self
}

/** Removes the marker after a failed reboot request, so that a later reboot does not erase the machine. */
export async function withdrawFactoryReset({ data, bootPartition = '/boot/efi' }: ResetPlaces): Promise<void> {
  for (const directory of [join(data, 'appliance'), bootPartition])
    await rm(join(directory, resetMarker), { force: true })
}

/** Erases the machine's state, and removes the marker last. */
export async function erase(data: string): Promise<void> {
  // /data/var is already mounted as /var, so delete only its files and keep its directories.
  const kept: ReadonlySet<string> = new Set(['appliance', 'var', 'lost+found'])
  for (const name of await readdir(data))
    if (!kept.has(name)) await rm(join(data, name), { recursive: true, force: true })
  for (const folder of ['log', 'tmp', 'spool']) await empty(join(data, 'var', folder))
  const appliance = join(data, 'appliance')
  for (const name of await readdir(appliance))
    if (name !== resetMarker && name !== retiredSeedsFile)
      await rm(join(appliance, name), { recursive: true, force: true })
  for (const directory of [data, appliance]) await syncDirectory(directory)
  await rm(join(appliance, resetMarker), { force: true })
  await syncDirectory(appliance)
}

/** Deletes files but keeps directories, which services expect to exist. */
async function empty(directory: string): Promise<void> {
  const entries = await readdir(directory, { withFileTypes: true, recursive: true }).catch(() => [])
  for (const entry of entries) if (!entry.isDirectory()) await rm(join(entry.parentPath, entry.name), { force: true })
}

if (import.meta.main) {
  const [data = '/data'] = process.argv.slice(2)
  await erase(data)
  console.log('factory reset: everything of this machine was erased')
}
