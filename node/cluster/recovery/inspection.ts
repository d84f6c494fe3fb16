/** Collects what `haechi recover` decides on: the survey, and the members' copies if a recovery needs them. */
import { setTimeout as sleep } from 'node:timers/promises'
import { loadCredentials, loadIdentity } from '../../../consensus/identity/identity.ts'
import { readIntactFiles, type IntactFiles } from '../../../consensus/identity/spare.ts'
import { readMembersFile } from '../../../consensus/recovery/damage.ts'
import { withScratch } from '../../../consensus/recovery/remains.ts'
import { fetchLogFiles } from '../../../consensus/recovery/rescue-client.ts'
import { surveyCluster, type Survey, type SurveyedMember } from '../../../consensus/recovery/inventory.ts'
import { adviseRecovery, adviseWithoutIdentity, adviseWithoutLoss, type Advice, type Source } from './advice.ts'
import { newestFirst, readCopy, type Copy } from './copies.ts'

/** How long a member that has just started needs to reach the others, and to report that. */
const connectMs = 3000

export type NamedCopy = Copy & Source

interface Copies {
  /** Newest first. */
  readonly found: readonly NamedCopy[]
  /** The members whose files could not be fetched, with the reason if they respond. */
  readonly unread: readonly string[]
}

export class Inspection {
  readonly directory: string
  readonly files: IntactFiles
  readonly survey: Survey
  #copies: Promise<Copies> | undefined

  private constructor(directory: string, files: IntactFiles, survey: Survey) {
    this.directory = directory
    this.files = files
    this.survey = survey
  }

  /** Only advice, if the directory lacks the identity or the keys that a survey needs. */
  static async of(directory: string): Promise<Inspection | Advice> {
    const files = readIntactFiles(directory)
    if (files !== undefined) {
      const salvage = async () => (await readCopy(directory, files.identity.clusterId, false))?.state.membership
      let survey = await surveyCluster(directory, files, salvage)
      if (mayBeConnecting(survey)) survey = await sleep(connectMs).then(() => surveyCluster(directory, files, salvage))
      return new Inspection(directory, files, survey)
    }
    let id: string | undefined
    let problem = `identity.json, the certificates and node.key in ${directory} do not belong together`
    try {
      id = loadIdentity(directory).id
      loadCredentials(directory)
    } catch (error) {
      problem = (error as Error).message
    }
    const nodes = readMembersFile(directory)?.voters.filter((peer) => peer.role === 'node' && peer.id !== id) ?? []
    return adviseWithoutIdentity(
      problem,
      id,
      nodes.map((peer) => peer.id),
    )
  }

  async advice(): Promise<Advice> {
    const advice = adviseWithoutLoss(this.survey)
    if (advice !== undefined) return advice
    const { found, unread } = await this.copies()
    return adviseRecovery(this.survey, found[0], unread)
  }

  copies(): Promise<Copies> {
    return (this.#copies ??= this.#readCopies())
  }

  /** Reads a copy of any member's data directory. */
  async copyIn(directory: string): Promise<NamedCopy | undefined> {
    const copy = await readCopy(directory, this.files.identity.clusterId, false)
    return copy && named(copy, directory)
  }

  async #readCopies(): Promise<Copies> {
    const { members } = this.survey
    const found: { member: SurveyedMember; copy: NamedCopy }[] = []
    const unread: string[] = []
    for (const member of members) {
      const { id } = member.peer
      try {
        const copy = member.report && (await this.#copyOf(member))
        if (copy !== undefined) found.push({ member, copy: named(copy, id) })
        if (member.report === undefined) unread.push(id)
      } catch (error) {
        if (member === this.survey.self) throw error
        unread.push(`${id} (${(error as Error).message})`)
      }
    }
    // Among equal copies, every member must name the same one, and the one that needs the least work.
    const merit = ({ peer, report }: SurveyedMember): number =>
      (members.some((other) => other.report?.repair?.source === peer.id) ? 4 : 0) +
      (report!.damage === '' ? 2 : 0) +
      (peer.role === 'node' ? 1 : 0)
    found.sort(
      (a, b) =>
        b.member.report!.generation - a.member.report!.generation ||
        newestFirst(a.copy, b.copy) ||
        merit(b.member) - merit(a.member) ||
        a.copy.name.localeCompare(b.copy.name),
    )
    return { found: found.map(({ copy }) => copy), unread }
  }

  #copyOf(member: SurveyedMember): Promise<Copy | undefined> {
    const { identity, credentials } = this.files
    const isWhole = member.report!.damage === ''
    if (member === this.survey.self) return readCopy(this.directory, identity.clusterId, isWhole)
    return withScratch(async (scratch) => {
      await fetchLogFiles(credentials, member.peer, scratch)
      return readCopy(scratch, identity.clusterId, isWhole)
    })
  }
}

/** A repair that waits although all members run may be about to need no recovery. */
function mayBeConnecting({ members }: Survey): boolean {
  return (
    members.every(({ state }) => state === 'running') &&
    members.some(({ report }) => report?.repair?.state === 'waiting')
  )
}

function named(copy: Copy, name: string): NamedCopy {
  const { revision, atEpochMs, author } = copy.state.current!
  const time = new Date(atEpochMs).toISOString().slice(0, 19).replace('T', ' ')
  return { ...copy, name, revision, origin: `${time} UTC, by ${author}` }
}
