/**
 * Brings a member into a later generation of its cluster: one that `haechi recover --readmit` began, or one that the
 * member had belonged to before its disk was reverted. The member sets its own log aside and repairs it like a
 * damaged one. A recovered clone has the real node's keys, so in case of doubt the member waits for an operator.
 */
import { randomUUID } from 'node:crypto'
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { ConsensusOptions, LiveCredentials } from '../contract/consensus.ts'
import { find } from '../core/membership.ts'
import type { Membership, NodeId } from '../core/types.ts'
import { loadIdentity, rewriteIdentity } from '../identity/identity.ts'
import { replaceFile } from '../storage/durable-file.ts'
import { formatHostPort, parseHostPort } from '../transport/address.ts'
import { demandRepair, forkedPrefix, MembersFile, readRepairMarker } from './damage.ts'
import { writeReviewedIndex } from './generation-file.ts'
import { askForReport } from './rescue-client.ts'
import type { DoubtedRecovery } from './rescue-server.ts'

export interface LaterGeneration {
  readonly generation: number
  readonly membership: Membership
  readonly reviewedIndex: number | undefined
}

/** What a member would give up. */
export interface OwnHistory {
  readonly leader: NodeId
  readonly knownCommitIndex: number
}

interface Options {
  readonly directory: string
  readonly credentials: LiveCredentials
  readonly log: ConsensusOptions['log']
  readonly generation: number
  readonly members: () => Membership
  readonly history: OwnHistory
  /** Called once, for a later generation that lists this member. */
  readonly follow: (later: LaterGeneration) => void
  /** Called at each encounter with a later generation that this member does not follow. */
  readonly onDoubt?: ((id: NodeId, host: string) => void) | undefined
}

const consentFile = 'follow.consent'
/** A peer that has not redialed for this long is gone, and needs no choice. */
const doubtMs = 15_000

export const recoveredElsewhere = 'the cluster was recovered with haechi recover, and continues from another log'

/** Decides whether to follow the peers of another generation. */
export class GenerationWatcher {
  readonly #options: Options
  readonly #asking = new Set<NodeId>()
  readonly #doubts = new Map<string, { readonly doubt: DoubtedRecovery; readonly untilMs: number }>()
  #isFollowing = false

  constructor(options: Options) {
    this.#options = options
  }

  get doubted(): DoubtedRecovery | undefined {
    return [...this.#doubts.values()].find(({ untilMs }) => performance.now() < untilMs)?.doubt
  }

  /** Call for every rejected stream. The peers keep dialing, so each decision is soon made again. */
  async met(id: NodeId, host: string): Promise<void> {
    if (this.#isFollowing || this.#asking.has(id)) return
    this.#asking.add(id)
    const later = await this.#ask(id, host).finally(() => this.#asking.delete(id))
    if (later === undefined || this.#isFollowing) return
    this.#isFollowing = true
    this.#options.follow(later)
  }

  async #ask(id: NodeId, host: string): Promise<LaterGeneration | undefined> {
    const { credentials, members, history } = this.#options
    // The record pins the certificate, because a removed node has the CA's key. The peer may have moved to `host`.
    const peer = find(members(), id)
    const recorded = parseHostPort(peer?.address ?? '')
    if (peer === undefined || recorded === undefined) return undefined
    // The recorded address comes first: while the real node responds, a clone is not even offered.
    for (const address of new Set([peer.address, formatHostPort({ ...recorded, host })])) {
      const report = await askForReport(credentials.current, { ...peer, address })
      if (report === 'unreachable') continue
      if (report === 'older-version') break
      const { generation, membership, damage, reviewedIndex } = report
      if (damage !== '' || membership === undefined || generation <= this.#options.generation) break
      const { leader, knownCommitIndex } = history
      const reason = [
        ...(address === peer.address ? [] : [`it knows ${id} at ${peer.address}`]),
        ...(leader === '' ? [] : [`its own cluster works, led by ${leader}`]),
        ...(knownCommitIndex > (reviewedIndex ?? Infinity) ? ['it has committed entries that the recovery lacks'] : []),
      ].join('; ')
      if (reason === '') return { generation, membership, reviewedIndex }
      if (!(await this.#hasConsent(generation, { source: id, address, reason }))) {
        this.#options.onDoubt?.(id, host)
        break
      }
      // The choice also holds for the members that meet this one, unless they have more to lose.
      return { generation, membership, reviewedIndex: Math.max(reviewedIndex ?? 0, knownCommitIndex) }
    }
    return undefined
  }

  /** Reports the doubt, and returns whether an operator has responded to it. */
  async #hasConsent(generation: number, found: Omit<DoubtedRecovery, 'token'>): Promise<boolean> {
    const { directory, log } = this.#options
    const { source, address, reason } = found
    const now = performance.now()
    for (const [key, { untilMs }] of this.#doubts) if (now >= untilMs) this.#doubts.delete(key)
    const key = `${source} ${address} ${generation}`
    if (!this.#doubts.has(key))
      log(
        'error',
        `${source} at ${address} belongs to a recovered cluster, which this machine does not follow: ${reason}. If that is a test copy, power it off. Otherwise run haechi recover`,
      )
    const token = this.#doubts.get(key)?.doubt.token ?? randomUUID()
    this.#doubts.set(key, { doubt: { ...found, token }, untilMs: now + doubtMs })
    return (await readFile(join(directory, consentFile), 'utf8').catch(() => '')) === token
  }
}

/** Lets the running member follow the recovery that it has reported, and no other. */
export async function consentToFollow(directory: string, { token }: DoubtedRecovery): Promise<void> {
  await replaceFile(directory, consentFile, token)
}

/** Call while consensus is stopped. The marker comes first, so the old log is never used in the new generation. */
export async function enterGeneration(directory: string, later: LaterGeneration): Promise<void> {
  const { generation, membership, reviewedIndex } = later
  if (readRepairMarker(directory) === undefined)
    await demandRepair(directory, recoveredElsewhere, Date.now(), forkedPrefix)
  const members = new MembersFile(directory)
  members.remember(membership)
  await members.settled()
  if (reviewedIndex !== undefined) await writeReviewedIndex(directory, generation, reviewedIndex)
  await rm(join(directory, consentFile), { force: true })
  await rewriteIdentity(directory, { ...loadIdentity(directory), generation })
}
