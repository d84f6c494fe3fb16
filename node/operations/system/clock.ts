/**
 * Whether systemd-timesyncd keeps the clock in sync. It touches a file after each usable response, and loses that file
 * when it restarts. The sandboxes forbid adjtimex(2), which would tell the same.
 */
import { join } from 'node:path'
import { disk, DiskStalledError } from '../../base/disk/disk.ts'

export const clockStates = ['synchronized', 'unsynchronized', 'stale', 'unknown'] as const
export type ClockState = (typeof clockStates)[number]

/** Five times the longest poll interval. */
const staleMs = 3 * 3600_000

const timesyncDirectory = (): string => process.env['HAECHI_TIMESYNC'] ?? '/run/systemd/timesync'

/** @throws DiskStalledError where /run is not a tmpfs, as in many containers */
export async function clockState(directory = timesyncDirectory()): Promise<ClockState> {
  try {
    const { mtimeMs } = await disk.stat(join(directory, 'synchronized'))
    return Date.now() - mtimeMs > staleMs ? 'stale' : 'synchronized'
  } catch (error) {
    if (error instanceof DiskStalledError) throw error
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
    return isMissing && (await disk.exists(directory)) ? 'unsynchronized' : 'unknown'
  }
}
