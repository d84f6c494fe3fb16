/**
 * Remembers seeds by their SHA-256, in `/data/appliance`. A seed is applied once. One that has created a cluster of
 * several machines is remembered through a factory reset, because it would create a second cluster with the same VIPs.
 */
import { createHash } from 'node:crypto'
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceFile } from '../../consensus/storage/durable-file.ts'
import type { FoundSeed } from './volumes.ts'

const takenFile = 'seed-taken'
/** The only file that a factory reset keeps. */
export const retiredSeedsFile = 'seeds-retired'
const maxRetired = 16

const digest = ({ text }: FoundSeed): string => createHash('sha256').update(text).digest('hex')

async function digestsIn(directory: string, file: string): Promise<string[]> {
  return (await readFile(join(directory, file), 'utf8').catch(() => '')).split('\n').filter(Boolean)
}

export async function isTaken(directory: string, found: FoundSeed): Promise<boolean> {
  return (await digestsIn(directory, takenFile)).includes(digest(found))
}

export async function rememberTaken(directory: string, found: FoundSeed): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 })
  await replaceFile(directory, takenFile, `${digest(found)}\n`, 0o600)
}

/** Call before a factory reset, if the machine's cluster may continue on other machines. */
export async function retireSeed(directory: string): Promise<void> {
  const taken = await digestsIn(directory, takenFile)
  if (taken.length === 0) return
  const all = [...new Set([...taken, ...(await digestsIn(directory, retiredSeedsFile))])].slice(0, maxRetired)
  await replaceFile(directory, retiredSeedsFile, `${all.join('\n')}\n`, 0o600)
}

/** Whether this seed created a cluster before a factory reset, and would do so again. */
export async function wouldCreateAgain(directory: string, found: FoundSeed): Promise<boolean> {
  if (!found.seed.ok || found.seed.settings.cluster?.create === undefined) return false
  return (await digestsIn(directory, retiredSeedsFile)).includes(digest(found))
}
