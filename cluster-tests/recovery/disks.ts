/** Copies and damages data directories, as hypervisors, operators and failing disks do. */
import { globSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { copyData } from '../lab/checkpoint.ts'
import type { Damage } from './draw.ts'

/** Keeps the directory itself, which may be a mount point. */
export function emptyDisk(directory: string): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 })
  for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true, force: true })
}

export function copyDisk(from: string, to: string): void {
  emptyDisk(to)
  for (const name of readdirSync(from)) copyData(join(from, name), join(to, name))
}

const remove = (path: string): void => rmSync(path, { recursive: true, force: true, maxRetries: 3 })
const empty = (path: string): void => truncateSync(path)
const halve = (path: string): void => truncateSync(path, statSync(path).size >> 1)

/** Inverts 32 bytes in the middle, in place. */
function overwrite(path: string): void {
  const bytes = readFileSync(path)
  const middle = bytes.length >> 1
  const start = bytes.subarray(0, middle + 32).map((byte, at) => (at < middle ? byte : ~byte))
  writeFileSync(path, start, { flag: 'r+' })
}

const damages: Readonly<Record<Damage, readonly [pattern: string, (path: string) => void]>> = {
  'logs-deleted': ['**/*.log', remove],
  'log-truncated': ['log/*.log', halve],
  'log-overwritten': ['log/*.log', overwrite],
  'table-emptied': ['log/*.ldb', empty],
  'manifest-deleted': ['log/MANIFEST-*', remove],
  'current-deleted': ['log/CURRENT', remove],
  'snapshot-overwritten': ['log/snapshots/*', overwrite],
  'database-deleted': ['log', remove],
  'all-deleted': ['*', remove],
  'ca-key-damaged': ['ca.key', overwrite],
  'node-key-damaged': ['node.key', halve],
  'identity-emptied': ['identity.json', empty],
}

/** Returns the files that it damaged. There may be none: a witness with a short log has no snapshot. */
export function damageDisk(directory: string, kind: Damage): string[] {
  const [pattern, damage] = damages[kind]
  const files = globSync(pattern, { cwd: directory })
  for (const file of files) damage(join(directory, file))
  return files
}
