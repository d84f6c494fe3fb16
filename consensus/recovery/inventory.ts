/** Finds out, without changing anything, what each member of a cluster has left. It runs outside the node's processes. */
import { join } from 'node:path'
import { find, isVoter } from '../core/membership.ts'
import type { Membership, Peer } from '../core/types.ts'
import { certificateFingerprint } from '../identity/identity.ts'
import type { IntactFiles } from '../identity/spare.ts'
import { openLog } from '../storage/level.ts'
import { StorageError } from '../storage/storage.ts'
import { readMembersFile, readRepairMarker } from './damage.ts'
import { withCopyOf } from './remains.ts'
import { askForReport } from './rescue-client.ts'
import { incomplete, type MemberReport } from './rescue-server.ts'

export interface SurveyedMember {
  readonly peer: Peer
  readonly voter: boolean
  /** Only the local member can be known to be `stopped`. An `older-version` runs, but cannot report. */
  readonly state: 'running' | 'stopped' | 'older-version' | 'unreachable'
  readonly report?: MemberReport
}

export interface Survey {
  readonly self: SurveyedMember
  /** Includes `self`. */
  readonly members: readonly SurveyedMember[]
  /** The newest one that any member knows. */
  readonly membership: Membership
  readonly generation: number
  /** The newest whole log does not list this machine. */
  readonly isRemoved: boolean
}

type Found = Omit<SurveyedMember, 'voter'>

/**
 * `salvageMembers` is called only if no file lists the members. Rejects if the local log cannot be judged, for example
 * because a later version wrote it.
 */
export async function surveyCluster(
  directory: string,
  files: IntactFiles,
  salvageMembers: () => Promise<Membership | undefined>,
): Promise<Survey> {
  const { identity, credentials } = files
  const { id, role, address, apiAddress } = identity
  const own: Peer = { id, role, address, apiAddress, fingerprint: certificateFingerprint(credentials.certificate) }
  const ask = async (peer: Peer): Promise<Found> => {
    // No fingerprint is required, because the local record of the peer may be outdated.
    for (const at of new Set([peer.address, identity.peerAddresses?.[peer.id] ?? peer.address])) {
      const report = await askForReport(credentials, { id: peer.id, address: at })
      if (report === 'older-version') return { peer, state: report }
      if (report !== 'unreachable') return { peer: { ...peer, address: at }, state: 'running', report }
    }
    return { peer, state: 'unreachable' }
  }
  let self = await ask(own)
  if (self.state === 'unreachable') self = { peer: own, state: 'stopped', report: await readReport(directory, files) }
  const found = new Map([[id, self]])
  let membership = self.report?.membership ?? readMembersFile(directory) ?? identity.membership
  if (membership.voters.length === 0) membership = (await salvageMembers()) ?? membership
  let reports: MemberReport[]
  const unasked = (): Peer[] => everyPeer(membership).filter((peer) => !found.has(peer.id))
  do {
    for (const member of await Promise.all(unasked().map(ask))) found.set(member.peer.id, member)
    reports = [...found.values()].flatMap(({ report }) => report ?? []).toSorted(newestFirst)
    membership = reports.find((report) => report.membership?.voters.length)?.membership ?? membership
  } while (unasked().length > 0)

  const members = [...found.values()]
    .filter(({ peer }) => peer.id === id || find(membership, peer.id) !== undefined)
    .map(({ peer, ...rest }) => ({
      ...rest,
      peer: peer.id === id ? own : { ...find(membership, peer.id)!, address: peer.address },
      voter: isVoter(membership, peer.id),
    }))
  const [newest] = reports
  const record = find(membership, id)
  const isListed = record !== undefined && (record.fingerprint ?? own.fingerprint) === own.fingerprint
  const isRejected = newest !== undefined && newest.leader !== '' && newest.membership === undefined
  const isRemoved = isRejected || (!isListed && membership.voters.length > 0)
  return { self: members[0]!, members, membership, generation: newest?.generation ?? 0, isRemoved }
}

const everyPeer = ({ voters, learners }: Membership): Peer[] => [...voters, ...learners]

function newestFirst(a: MemberReport, b: MemberReport): number {
  const rank = ({ damage, leader }: MemberReport): number => (damage !== '' ? 0 : leader === '' ? 1 : 2)
  return b.generation - a.generation || rank(b) - rank(a) || b.lastIndex - a.lastIndex
}

/** The report of a member that does not run. */
async function readReport(directory: string, { identity, authorityKey }: IntactFiles): Promise<MemberReport> {
  const report: MemberReport = {
    generation: identity.generation ?? 0,
    membership: readMembersFile(directory) ?? identity.membership,
    damage: readRepairMarker(directory)?.reason ?? '',
    hasAuthorityKey: authorityKey !== undefined,
    term: 0,
    lastIndex: 0,
    commitIndex: 0,
    leader: '',
    hasLease: false,
  }
  if (report.damage !== '') return report
  try {
    const log = join(directory, 'log')
    const owner = { clusterId: identity.clusterId, nodeId: identity.id }
    const storage = await withCopyOf(log, async (copy) => {
      const opened = await openLog(copy, owner).catch((error: Error) => {
        throw Object.assign(error, { message: error.message.replaceAll(copy, log) })
      })
      await opened.close()
      return opened
    })
    const { lastIndex, commitIndex, hardState } = storage
    const generation = Math.max(report.generation, storage.generation)
    const lastTerm = storage.takeLoaded().at(-1)?.term ?? storage.snapshot?.term ?? 0
    const { demotedAtIndex = 1, restoreTerm = lastTerm } = identity
    const isRestored = (lastTerm - restoreTerm || lastIndex - demotedAtIndex) >= 0
    const damage = isRestored || generation > report.generation ? '' : incomplete
    const membership = damage === '' ? storage.membershipAt(lastIndex) : identity.membership
    return { ...report, generation, membership, damage, term: hardState.term, lastIndex, commitIndex }
  } catch (error) {
    if (!(error instanceof StorageError) || error.kind !== 'damaged') throw error
    return { ...report, damage: error.message }
  }
}
