/** The part of `haechi recover` that can lose data: its checks, warning, confirmation and audit entry. */
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { userInfo } from 'node:os'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { restoreFromSpare } from '../../../../consensus/identity/spare.ts'
import { consentToRepair } from '../../../../consensus/recovery/damage.ts'
import { consentToFollow } from '../../../../consensus/recovery/follow.ts'
import { writeReviewedIndex } from '../../../../consensus/recovery/generation-file.ts'
import { rebuildAlone } from '../../../../consensus/recovery/rebuild.ts'
import { inspectForRecovery, recoverAlone, type RecoveryView } from '../../../../consensus/recovery/recovery.ts'
import type { Survey } from '../../../../consensus/recovery/inventory.ts'
import { adviseOnDoubt, awaitsConsent, outcomeOf } from '../../../cluster/recovery/advice.ts'
import type { Inspection, NamedCopy } from '../../../cluster/recovery/inspection.ts'
import { encodeCommand } from '../../../state/encoding/command.ts'
import type { CommandContext } from '../../core/context.ts'
import { confirmationRequired, exit, Failure, paint, printable, type Terminal } from '../../core/terminal.ts'
import { checkDirectory } from './init.ts'

export interface RecoveryOptions {
  readonly from?: string
  readonly readmit?: boolean
  readonly yes?: boolean
  readonly iUnderstandWhatMayBeLost?: boolean
}

const refusal = (reason: string): Failure =>
  new Failure(reason, exit.error, 'haechi recover --inspect names the next step.')

/** Lets a waiting member continue from the source, or else makes this node, which must be stopped, the only voter. */
export async function forceRecovery(
  context: CommandContext,
  command: Command,
  inspection: Inspection,
  options: RecoveryOptions,
): Promise<void> {
  const { terminal } = context
  const { directory, survey, files } = inspection
  const { id, clusterId } = files.identity
  checkDirectory(directory)
  const section = (title: string, lines: readonly string[]): void =>
    terminal.err(`${paint(terminal, 'bold', title)}\n${lines.map((line) => `  ${printable(line)}\n`).join('')}\n`)
  const doubted = survey.self.report?.doubted
  if (doubted !== undefined && doubted.source === options.from) {
    const advice = adviseOnDoubt(id, doubted)
    section('What is saved', [advice.saved])
    section('What may be lost', [advice.lost])
    section('What it means', [advice.summary])
    await confirm(terminal, id, options)
    await consentToFollow(directory, doubted)
    const text = `${id} now rejoins ${doubted.source}. Check the progress with haechi recover.\n`
    return context.print(command, { node: id, clusterId, from: doubted.source }, () => text)
  }
  const isConsent = awaitsConsent(survey.self, options.from ?? '')
  if (!isConsent) checkSurvivor(inspection)
  const source = await chooseSource(terminal, inspection, options.from)
  const { found, unread } = await inspection.copies()
  const { saved, lost } = outcomeOf(survey, source, unread)
  const newer = found.filter((copy) => copy.revision > source.revision)
  const losses = [lost, ...newer.map(({ name, revision }) => `${name} has revision ${revision}: see --from.`)]
  // Every start does this too, so it needs no confirmation.
  if (!isConsent) await restoreFromSpare(directory)
  const view = source.name === id && survey.self.report?.damage === '' ? await inspectForRecovery(directory) : undefined
  section('What is saved', [saved, ...(view === undefined ? [] : positionLines(view))])
  section('What may be lost', losses)
  if (isConsent) {
    await confirm(terminal, id, options)
    await consentToRepair(directory)
    const text = `The members now repair their logs from ${source.name}. Check the progress with haechi recover.\n`
    return context.print(command, { node: id, clusterId, from: source.name, revision: source.revision }, () => text)
  }
  const others = survey.members.filter((member) => member !== survey.self).map(({ peer }) => peer)
  const readmit = options.readmit === true
  const alone = 'No other member is known. If there are any, POWER THEM OFF FIRST: they could hold the same VIPs.'
  section('What it means', others.length > 0 ? consequences(survey, readmit) : [alone])
  await confirm(terminal, id, options)

  const successor = {
    learners: readmit ? others.filter(({ fingerprint }) => fingerprint !== undefined) : [],
    generation: survey.generation + 1,
  }
  const audit = [auditEntry(terminal, survey, source)]
  const term = Math.max(1, source.term, ...survey.members.map(({ report }) => report?.term ?? 0))
  const { state } = source
  const shown = [source, ...found].map((copy) => copy.state.appliedIndex)
  await writeReviewedIndex(directory, successor.generation, Math.max(...shown))
  const recovered = await (view === undefined
    ? rebuildAlone(directory, { index: state.appliedIndex, term, snapshot: state.snapshot() }, audit, successor)
    : recoverAlone(directory, () => audit, successor))
  context.print(command, { node: id, clusterId, ...recovered }, () =>
    [
      `${id} is the only voter of its cluster now (from index ${recovered.index}, term ${recovered.term}).`,
      `If this machine has a new address: haechi node set-address --offline --dir ${directory} --address HOST`,
      `Start it with: haechi start --dir ${directory}`,
      successor.learners.length > 0
        ? 'Then start the other members, one at a time. Remove those that are lost for good: haechi node remove NAME'
        : 'Then let other machines join, each with a new data directory: haechi node token',
      '',
    ].join('\n'),
  )
}

function checkSurvivor({ directory, survey, files }: Inspection): void {
  const { id, role } = files.identity
  if (role === 'witness')
    throw refusal(`${id} is a witness, and lacks the keys. A node can use its log with --from ${id}`)
  if (survey.self.state !== 'stopped') throw new Error(`${directory} is in use by another process`)
  if (survey.isRemoved) throw refusal(`${id} was removed from the cluster, so its data is outdated`)
  if (files.authorityKey === undefined) throw refusal(`ca.key in ${directory} is missing or damaged`)
  // A witness may follow a node that cannot be reached from here.
  const leaders = new Set(survey.members.map(({ report }) => report?.leader))
  const serving = survey.members.find(
    ({ peer, report }) => report?.hasLease || (peer.role === 'node' && peer.id !== id && leaders.has(peer.id)),
  )
  if (serving !== undefined)
    throw refusal(`${serving.peer.id} is serving: after a recovery here, two nodes would hold the VIPs`)
}

/** Without `from`: this node's log if it is whole, and otherwise the newest copy. */
async function chooseSource(terminal: Terminal, inspection: Inspection, from: string | undefined): Promise<NamedCopy> {
  const { self, members } = inspection.survey
  const name = from ?? (self.report?.damage === '' ? self.peer.id : undefined)
  if (name !== undefined && !members.some(({ peer }) => peer.id === name)) {
    const path = resolve(terminal.cwd, name)
    if (!existsSync(path)) throw new Failure(`--from: ${name} is neither a member nor a directory`, exit.usage)
    const copy = await inspection.copyIn(path)
    if (copy === undefined) throw refusal(`--from: ${path} holds no usable log of this cluster`)
    return copy
  }
  const { found, unread } = await inspection.copies()
  const copy = found.find((one) => name === undefined || one.name === name)
  if (copy !== undefined) return copy
  const reason = `no usable log or snapshot was found on ${name ?? 'any member'}`
  throw refusal(unread.length === 0 ? reason : `${reason}; not examined: ${unread.join(', ')}`)
}

function positionLines({ id, lastIndex, lastTerm, commitIndex, voter }: RecoveryView): string[] {
  const known = commitIndex >= lastIndex ? 'all of it was' : `up to ${commitIndex} it is known to be`
  return [
    `The log of ${id} ends at index ${lastIndex}, term ${lastTerm}; ${known} acknowledged by a majority.`,
    ...(voter ? [] : [`${id} is not a voter: it was still catching up, and may lack any number of changes.`]),
  ]
}

function consequences({ self, members, membership: { anchor } }: Survey, readmit: boolean): string[] {
  const { id } = self.peer
  const others = members.filter((member) => member !== self).map(({ peer }) => peer.id)
  const holder = anchor === undefined || anchor === id ? 'an anchor node' : `${anchor} is the anchor node and`
  const fate = readmit
    ? `start them only while they can reach ${id}. They then set their logs aside and rejoin. If one does not, run haechi recover there.`
    : 'never start them again with the old data directory.'
  return [
    `${id} will be the only voter. ${others.join(', ')}: ${fate}`,
    'Old machines that still have a majority among themselves would be a second cluster that holds the same VIPs.',
    `POWER THE OTHER NODES OFF FIRST: ${holder} keeps its VIPs without a majority, even when it is cut off.`,
    ...(members.some(({ state }) => state === 'unreachable')
      ? ['If the others can come back with their data, start them instead: then nothing is lost.']
      : []),
  ]
}

async function confirm(terminal: Terminal, id: string, options: RecoveryOptions): Promise<void> {
  if (options.yes === true || options.iUnderstandWhatMayBeLost === true) {
    if (options.yes === true && options.iUnderstandWhatMayBeLost === true) return
    throw new Failure(
      'nothing was changed',
      exit.usage,
      'To run without a prompt, add both: --yes --i-understand-what-may-be-lost',
    )
  }
  if (!terminal.interactive) throw confirmationRequired('Add --yes --i-understand-what-may-be-lost.')
  const typed = await terminal.askText(`Type the name of this node (${id}) to continue`, '')
  if (typed?.trim() !== id) throw new Failure('nothing was changed')
}

function auditEntry(terminal: Terminal, { self, membership }: Survey, source: NamedCopy): Uint8Array {
  const { id } = self.peer
  const voters = membership.voters.filter((peer) => peer.id !== id).map((peer) => peer.id)
  const without =
    voters.length > 0 ? `, without the voters ${voters.join(', ')}; changes that only they had are lost` : ''
  return encodeCommand({
    kind: 'audit',
    id: randomUUID(),
    actor: { name: terminal.env['SUDO_USER'] ?? userInfo().username, from: '', node: id },
    atEpochMs: Date.now(),
    action: 'cluster.recover',
    detail: `${id} goes on alone from index ${source.state.appliedIndex}, term ${source.term}${without}; the source is ${source.name}, at revision ${source.revision}`,
  })
}
