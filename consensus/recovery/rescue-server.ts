/**
 * What `haechi recover` asks of the other members, over mutual TLS on the consensus port. It needs no leader and no log
 * stream, so it also works on a witness, during a repair and between generations.
 *
 *     GET /rescue/report        a `MemberReport`; any certificate of the cluster, so that a removed node learns of it
 *     GET /rescue/files[/PATH]  the names of the log's files, or one file; members only
 *     GET /rescue/ca.key        members that are nodes only
 */
import { X509Certificate } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { readFile } from 'node:fs/promises'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { TLSSocket } from 'node:tls'
import type { ConsensusStatus, QuorumStatus } from '../contract/consensus.ts'
import { find } from '../core/membership.ts'
import type { Membership, NodeId, Peer } from '../core/types.ts'
import type { Identity } from '../identity/identity.ts'
import { isKeyOf } from '../identity/file-checks.ts'
import { commonNameOf, pinnedFingerprint, verifiedPeer } from '../transport/trust.ts'
import { readMembersFile, readRepairMarker } from './damage.ts'
import { readReviewedIndex } from './generation-file.ts'
import { readRepairProgress } from './progress-file.ts'
import type { RepairProgress } from './survey.ts'
import { logFiles } from './remains.ts'

/** A later generation that a member follows only by an operator's choice (`follow.ts`). */
export interface DoubtedRecovery {
  readonly source: NodeId
  readonly address: string
  readonly reason: string
  /** Ties a consent to this encounter. It is no secret. */
  readonly token: string
}

export interface MemberReport {
  readonly generation: number
  /** See `generation-file.ts`. */
  readonly reviewedIndex?: number | undefined
  readonly doubted?: DoubtedRecovery | undefined
  /** Absent unless it lists the caller with its certificate. */
  readonly membership?: Membership | undefined
  /** Why the log does not count towards a majority; empty if it is whole. */
  readonly damage: string
  readonly hasAuthorityKey: boolean
  readonly term: number
  readonly lastIndex: number
  readonly commitIndex: number
  readonly leader: NodeId
  readonly hasLease: boolean
  readonly quorum?: QuorumStatus | undefined
  readonly storageError?: string | undefined
  readonly slowWriteMs?: number | undefined
  readonly isForked?: boolean
  readonly unlistedForks?: ConsensusStatus['unlistedForks']
  /** Set while the member waits for a repair. */
  readonly repair?: Pick<RepairProgress, 'state' | 'source'> | undefined
}

/** The `damage` of a log that was begun again, and does not yet have all that its member may have acknowledged. */
export const incomplete = 'it has not received the whole log yet'

export type RescueStatus = ConsensusStatus & { readonly isLogRestored: boolean }

export class RescueServer {
  readonly #directory: string
  readonly #identity: Identity
  readonly #ca: string
  readonly #status: () => RescueStatus | undefined
  readonly #lastKnown: Membership
  readonly #damage: string
  readonly #reviewedIndex: number | undefined
  readonly #doubted: (() => DoubtedRecovery | undefined) | undefined
  #authorityKey: Promise<string | undefined>

  /** `status` returns undefined while the log is being repaired. */
  constructor(
    directory: string,
    identity: Identity,
    ca: string,
    status: () => RescueStatus | undefined,
    doubted?: () => DoubtedRecovery | undefined,
  ) {
    this.#directory = directory
    this.#identity = identity
    this.#ca = ca
    this.#status = status
    this.#doubted = doubted
    this.#reviewedIndex = readReviewedIndex(directory, identity.generation ?? 0)
    this.#lastKnown = readMembersFile(directory) ?? identity.membership
    this.#damage = readRepairMarker(directory)?.reason ?? 'it is starting'
    this.#authorityKey = this.#readAuthorityKey()
  }

  /** The newest known members. A log that is still being received may list members that were removed since. */
  get membership(): Membership {
    const status = this.#status()
    if (status === undefined) return this.#lastKnown
    return status.isLogRestored ? status.membership : this.#identity.membership
  }

  /** Returns false if the request is not one of those above, or lacks a certificate of the cluster. */
  handle(request: IncomingMessage, response: ServerResponse): boolean {
    const path = /^\/rescue\/(.+)$/.exec(request.url ?? '')?.[1]
    if (path === undefined || request.method !== 'GET') return false
    const certificate = verifiedPeer(request.socket as TLSSocket, new X509Certificate(this.#ca))
    if (certificate === undefined) return false
    const named = find(this.membership, commonNameOf(certificate) ?? '')
    const caller = named?.fingerprint === pinnedFingerprint(certificate) ? named : undefined
    this.#respond(path, caller, response).catch(() => response.destroy())
    return true
  }

  async #respond(path: string, caller: Peer | undefined, response: ServerResponse): Promise<unknown> {
    if (path === 'report') return response.end(JSON.stringify(await this.#report(caller !== undefined)))
    if (caller === undefined || (path === 'ca.key' && caller.role !== 'node')) return response.writeHead(403).end()
    if (path === 'ca.key') return response.end((await this.#currentAuthorityKey()) ?? '')
    const files = await logFiles(this.#directory)
    if (path === 'files') return response.end(JSON.stringify(files))
    const file = files.find((name) => path === `files/${name}`)
    if (file === undefined) return response.writeHead(404).end()
    return pipeline(createReadStream(join(this.#directory, file)), response)
  }

  async #report(isMember: boolean): Promise<MemberReport> {
    const status = this.#status()
    return {
      generation: this.#identity.generation ?? 0,
      reviewedIndex: this.#reviewedIndex,
      doubted: isMember ? this.#doubted?.() : undefined,
      membership: isMember ? this.membership : undefined,
      damage: status === undefined ? this.#damage : status.isLogRestored ? '' : incomplete,
      hasAuthorityKey: (await this.#currentAuthorityKey()) !== undefined,
      term: status?.term ?? 0,
      lastIndex: status?.lastIndex ?? 0,
      commitIndex: status?.commitIndex ?? 0,
      leader: status?.leader ?? '',
      hasLease: (status?.leaseRemainingMs ?? 0) > 0,
      quorum: status?.quorum,
      storageError: status?.storageError,
      slowWriteMs: status?.slowWriteMs,
      isForked: status?.fork !== undefined,
      unlistedForks: isMember ? status?.unlistedForks : undefined,
      repair: status === undefined ? this.#repair() : undefined,
    }
  }

  #repair(): MemberReport['repair'] {
    const { state = 'repairing', source } = readRepairProgress(this.#directory) ?? {}
    return { state, ...(source === undefined ? {} : { source }) }
  }

  /** Reads the disk only while the key is missing, so a stalled disk does not delay a report. */
  #currentAuthorityKey(): Promise<string | undefined> {
    return (this.#authorityKey = this.#authorityKey.then((key) => key ?? this.#readAuthorityKey()))
  }

  async #readAuthorityKey(): Promise<string | undefined> {
    if (this.#identity.role !== 'node') return undefined
    const key = await readFile(join(this.#directory, 'ca.key'), 'utf8').catch(() => '')
    return isKeyOf(this.#ca, key) ? key : undefined
  }
}
