/** Reads which release a slot holds from its last page (`../boot/slot.ts`). RAUC knows only those that it installed. */
import { open } from 'node:fs/promises'
import { slotBytes } from '../boot/layout.ts'
import type { HashTree } from './verity.ts'
import { compareVersions, isVersion } from './version.ts'

const pageBytes = 4096

export interface SlotRelease extends HashTree {
  readonly version: string
  /** The highest command level that the release reads; undefined if that is not known. */
  readonly commandLevel: number | undefined
}

/** Undefined if the slot is empty or unreadable. A half-written slot still has the page of its earlier release. */
export async function readSlotRelease(path: string): Promise<SlotRelease | undefined> {
  const page = await readLastPage(path).catch(() => '')
  const value = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(page)?.[1] ?? ''
  const version = value('version')
  if (!isVersion(version)) return undefined
  return {
    path,
    version,
    rootHash: value('root-hash'),
    hashOffset: Number(value('hash-offset')),
    commandLevel: Number(value('command-level')) || levelOfEarlyRelease(version),
  }
}

/** Slots state their level from 0.5.0 on. The two releases before 0.3.0 have the same version and different levels. */
function levelOfEarlyRelease(version: string): number | undefined {
  if (compareVersions(version, '0.4.0') >= 0) return 7
  return compareVersions(version, '0.3.0') >= 0 ? 6 : undefined
}

async function readLastPage(path: string): Promise<string> {
  const device = await open(path)
  try {
    return (await device.read(Buffer.alloc(pageBytes), 0, pageBytes, slotBytes - pageBytes)).buffer.toString('latin1')
  } finally {
    await device.close()
  }
}
