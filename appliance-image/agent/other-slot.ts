/** Reads which release a slot holds from its last page (`../boot/slot.ts`). RAUC knows only those that it installed. */
import { open } from 'node:fs/promises'
import { slotBytes } from '../boot/layout.ts'
import type { HashTree } from './verity.ts'
import { isVersion } from './version.ts'

const pageBytes = 4096

export interface SlotRelease extends HashTree {
  readonly version: string
  /** The highest command level that the release reads; 0 before 0.5.0, whose slots do not state it. */
  readonly commandLevel: number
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
    commandLevel: Number(value('command-level')),
  }
}

async function readLastPage(path: string): Promise<string> {
  const device = await open(path)
  try {
    return (await device.read(Buffer.alloc(pageBytes), 0, pageBytes, slotBytes - pageBytes)).buffer.toString('latin1')
  } finally {
    await device.close()
  }
}
