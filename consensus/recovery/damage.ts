/**
 * The files that let a log repair (`repair.ts`) resume after a crash, and the steps that change them. Each step can
 * safely be interrupted and repeated.
 *
 *     repair.json           while this marker exists, the log must not be used and is repaired from the leader
 *     repair.consent        an operator agrees that this repair may use a log that lacks committed entries
 *     log.damaged-<time>    the damaged log, for diagnosis; the newest two are kept
 *     log.forked-<time>     a history that an operator did not keep; never deleted
 *     members.json          the last known members, used only to find the peers to ask for a repair
 */
import { existsSync, readFileSync } from 'node:fs'
import { readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { isMembership } from '../core/membership.ts'
import type { Membership } from '../core/types.ts'
import { readPlainFile, replaceFile, syncDirectory } from '../storage/durable-file.ts'
import { loadIdentity, rewriteIdentity } from '../identity/identity.ts'
import { createLog } from '../storage/level.ts'
import type { OwnerRecord } from '../storage/records.ts'
import type { RepairStart } from './survey.ts'

export interface RepairMarker {
  /** A description of the damage, for the operator. */
  readonly reason: string
  /** When the damage was detected, in ISO 8601 format. */
  readonly since: string
  /** The directory to which the damaged log is moved, relative to the data directory. */
  readonly aside: string
}

const markerFile = 'repair.json'
const consentFile = 'repair.consent'
const membersFile = 'members.json'
const asidePrefix = 'log.damaged-'
export const forkedPrefix = 'log.forked-'
const keptAside = 2

/** Reads repair.json, which marks the log as damaged. An unreadable file still counts as such a mark. */
export function readRepairMarker(directory: string): RepairMarker | undefined {
  const file = join(directory, markerFile)
  if (!existsSync(file)) return undefined
  let value: Partial<RepairMarker> = {}
  try {
    value = JSON.parse(readFileSync(file, 'utf8')) as Partial<RepairMarker>
  } catch {
    // Writing the marker file was interrupted. Use the defaults below.
  }
  const { reason, since, aside } = value ?? {}
  const text = (field: unknown, otherwise: string) => (typeof field === 'string' ? field : otherwise)
  const name = text(aside, '')
  return {
    reason: text(reason, 'not known any more'),
    since: text(since, ''),
    aside: /^log\.(damaged|forked)-[^/]*$/.test(name) ? name : `${asidePrefix}unknown`,
  }
}

/** Durably marks the log as unusable, so that the next start repairs it. Rejects if the write fails. */
export async function demandRepair(
  directory: string,
  reason: string,
  nowEpochMs: number,
  prefix: string = asidePrefix,
): Promise<RepairMarker> {
  const since = new Date(nowEpochMs).toISOString()
  const marker = { reason, since, aside: `${prefix}${since.replaceAll(/[-:]|\.\d+/g, '')}` }
  await replaceFile(directory, markerFile, `${JSON.stringify(marker, undefined, 2)}\n`)
  return marker
}

/** Lets the pending repair use the newest intact log, even if that may lack committed entries. The member may run. */
export async function consentToRepair(directory: string): Promise<void> {
  const marker = readRepairMarker(directory)
  if (marker === undefined) throw new Error(`no repair is pending in ${directory}`)
  await replaceFile(directory, consentFile, marker.since)
}

/** Whether `consentToRepair` was called for this repair, and not just for an earlier one. */
export function hasRepairConsent(directory: string): boolean {
  try {
    return readPlainFile(join(directory, consentFile)) === readRepairMarker(directory)?.since
  } catch {
    return false
  }
}

/** Moves the damaged log aside. If that was already done, removes the new log left by an interrupted repair. */
export async function setAside(directory: string, marker: RepairMarker): Promise<void> {
  const log = join(directory, 'log')
  const aside = join(directory, marker.aside)
  if (existsSync(log)) {
    if (existsSync(aside)) await rm(log, { recursive: true, force: true })
    else await rename(log, aside)
  }
  await syncDirectory(directory)
  const old = (await readdir(directory)).filter((name) => name.startsWith(asidePrefix)).toSorted()
  for (const name of old.slice(0, -keptAside)) await rm(join(directory, name), { recursive: true, force: true })
}

/** Creates an empty log for a member that may take part again, and removes the repair marker. */
export async function resetLog(directory: string, owner: OwnerRecord, start: RepairStart): Promise<void> {
  await rewriteIdentity(directory, {
    ...loadIdentity(directory),
    membership: start.membership,
    demotedAtIndex: start.index,
    restoreTerm: start.restoreTerm,
  })
  const fresh = join(directory, 'log.new')
  await rm(fresh, { recursive: true, force: true })
  await createLog(fresh, owner, { term: start.term, vote: start.vote }, [])
  await rename(fresh, join(directory, 'log'))
  await syncDirectory(directory)
  await endRepair(directory)
}

/** Marks the log as usable again. */
export async function endRepair(directory: string): Promise<void> {
  await rm(join(directory, markerFile))
  await rm(join(directory, consentFile), { force: true })
  await syncDirectory(directory)
}

/** The members in members.json; undefined if the file is missing or invalid. */
export function readMembersFile(directory: string): Membership | undefined {
  try {
    const value: unknown = JSON.parse(readPlainFile(join(directory, membersFile)))
    return isMembership(value) ? value : undefined
  } catch {
    return undefined
  }
}

/** Keeps members.json up to date, so that a repair can find the peers when the log is unreadable. */
export class MembersFile {
  readonly #directory: string
  #written: string
  #writing = Promise.resolve()

  constructor(directory: string) {
    this.#directory = directory
    this.#written = JSON.stringify(readMembersFile(directory))
  }

  remember(membership: Membership): void {
    const text = JSON.stringify(membership)
    if (text === this.#written || membership.voters.length === 0) return
    this.#written = text
    this.#writing = this.#writing
      .then(() => replaceFile(this.#directory, membersFile, `${text}\n`))
      .catch(() => {
        // Usually a full disk, which is reported elsewhere. The next call tries again.
        this.#written = ''
      })
  }

  /** Resolves when all pending writes have finished. */
  settled(): Promise<void> {
    return this.#writing
  }
}
