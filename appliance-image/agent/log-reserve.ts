/** Keeps a machine from starting a release that would treat its log as damaged, because the log's reserve is in use. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { currentWhileFull, firstReleaseWithReserve } from '../../consensus/storage/reserve.ts'
import { applianceMessages } from '../../messages/en/appliance.ts'
import type { Message } from '../../messages/message.ts'
import { compareVersions } from './version.ts'

/** Why the release `version` cannot read the log now. `directory` is `/data/appliance`. */
export function reserveObstacle(directory: string, version: string): Message | undefined {
  if (compareVersions(version, firstReleaseWithReserve) >= 0) return undefined
  const isUsed = existsSync(join(directory, '..', 'haechi', 'log', currentWhileFull))
  return isUsed ? applianceMessages.reserveInUse({ version }) : undefined
}
