/**
 * The types of the replicated state machine: commands, outcomes and stored data. Commands are MessagePack maps with a
 * `kind`. Applying them is deterministic: the same log gives the same state on every node. A rejected command gets an
 * outcome code, and changes nothing except the record of command ids.
 */
import type { CreateOnly } from './create-only.ts'
import type { Coded, Message } from '../../messages/message.ts'
import type { ProposeResult } from '../../consensus/contract/consensus.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import type { NodeId, Peer } from '../../consensus/core/types.ts'
import type { DiscoveryUpdate } from './discovery.ts'
import type { FileCommand, FinishedUpload } from './files.ts'
import type { RecordTable, RecordWrite, TableWrites } from './records.ts'
import type { Splice } from './codec/splice.ts'
import type { Support } from './level.ts'
import type { UpdateMachine, UpdateStep } from './update-job.ts'
import type { WatchCommand, WatchFields } from './watches.ts'
import type { ManagerRecord, ManagersCommand } from './managers.ts'

export type UserRole = 'viewer' | 'operator' | 'administrator'

export type Right = 'members' | 'maintenance' | 'canary' | 'purge'

/** Rights on sites and pools, and who holds them (`accounts/grants.ts`). */
export interface GrantContent {
  readonly name: string
  readonly rights: readonly Right[]
  /** Lowercase host names. */
  readonly sites: readonly string[]
  readonly pools: readonly string[]
  readonly users: readonly string[]
  readonly groups: readonly string[]
  /** `owner/name`. */
  readonly tokens: readonly string[]
}

export interface Grant extends GrantContent {
  /** Former entries of `pools`. They are reported until the grant is replaced. */
  readonly removedPools: readonly string[]
}

/** The author of a command, for the audit log. */
export interface Actor {
  /** User name, or `system`. */
  readonly name: string
  /** Address of the client, or empty. */
  readonly from: string
  /** Node on which the request arrived. */
  readonly node: NodeId
}

/** The result of a change, as its proposer has validated it (`revisions/proposed.ts`). */
export interface Proposed {
  /** Makes the new text from that of the expected revision. A typical edit has a few bytes, and a document megabytes. */
  readonly splice: Splice
  /** The SHA-256 of the new text, in hexadecimal. */
  readonly hash: string
  /** The lines of the audit entry, as a JSON list of messages. Those nest too deeply for the log's encoding. */
  readonly changes: string
}

/** A command's document: whole up to command level 10, and from then on as its proposer's result. */
type Content = { readonly document: ConfigurationDocument } | { readonly proposed: Proposed }

interface Base {
  /** Unique per request (random UUID): a command seen twice is applied once. */
  readonly id: string
  readonly actor: Actor
  /** The proposer's wall-clock time. For display only: it never decides an outcome. */
  readonly atEpochMs: number
  /**
   * In the log: the cluster's command level (`level.ts`) when the command was proposed. Default: 1.
   * In a submission: set it only if the command needs more than `oldestPeer`'s level.
   */
  readonly level?: number
}

/** A Raft command. Its `…Coded` fields are optional translatable messages. */
export type Command = Base &
  (
    | (Content & {
        readonly kind: 'init'
        readonly clusterId: string
        readonly user: StoredUser
        readonly secrets: ClusterSecrets
      })
    | (WatchFields &
        Content & {
          readonly kind: 'config-apply'
          /** The tool that makes the change (`managers.ts`). */
          readonly manager?: string
          readonly expectRevision: number
          readonly comment: string
        })
    /** Up to command level 10: like `config-apply`, with only the changed part of the document's text. */
    | (WatchFields & {
        readonly kind: 'config-edit'
        readonly manager?: string
        readonly expectRevision: number
        readonly splice: Splice
        readonly comment: string
      })
    | {
        readonly kind: 'config-rollback'
        readonly expectRevision: number
        readonly toRevision: number
        readonly comment: string
        /** Absent up to command level 10, where each node works out the result. */
        readonly proposed?: Proposed
      }
    | ManagersCommand
    | ({ readonly kind: 'grant-put'; readonly grant: GrantContent } & CreateOnly)
    | { readonly kind: 'grant-delete'; readonly name: string }
    | {
        readonly kind: 'user-put'
        readonly user: StoredUser
        /** The command is refused unless the stored user's `generation` has this value. */
        readonly expectGeneration?: number
        /** The command is refused if the user already exists. */
        readonly expectNone?: true
      }
    | { readonly kind: 'user-delete'; readonly name: string }
    | {
        readonly kind: 'token-create'
        readonly tokenId: string
        readonly secretHash: string
        readonly role: 'node' | 'witness'
        readonly expiresEpochMs: number
      }
    /** Uses up a join token; only the first attempt succeeds. `nowEpochMs` is the clock of the checking node. */
    | {
        readonly kind: 'token-consume'
        readonly secretHash: string
        readonly peer: Peer
        readonly nowEpochMs: number
        /** The highest command level (replication format version) that the joining machine supports. Default: 1. */
        readonly commandLevel?: number
      }
    /** Raises the cluster's command level to `to`. `support` lists the highest level that each node supports. */
    | { readonly kind: 'raise-level'; readonly to: number; readonly support: readonly Support[] }
    | { readonly kind: 'audit'; readonly action: string; readonly detail: string; readonly detailCoded?: Message }
    | { readonly kind: 'sessions'; readonly entries: readonly SessionUpdate[] }
    /** Writes key-value records (`records.ts`), without a revision or an audit entry. */
    | { readonly kind: 'records'; readonly table: RecordTable; readonly writes: readonly RecordWrite[] }
    /** The commands that upload and remove files (`files.ts`). */
    | FileCommand
    /** The commands of guarded and confirmed changes (`watches.ts`). */
    | WatchCommand
    /** Updates service discovery results (`discovery.ts`), without a revision or an audit entry. */
    | { readonly kind: 'discovery'; readonly updates: readonly DiscoveryUpdate[] }
    /**
     * Adds or replaces a certificate. `expect`: the log index of the version to replace; 0: none may exist; absent:
     * any. `summary` goes into the audit log, and must contain no key material.
     */
    | {
        readonly kind: 'certificate-put'
        readonly certificate: CertificateContent
        readonly summary: string
        readonly summaryCoded?: Message
        readonly expect?: number
      }
    | { readonly kind: 'certificate-remove'; readonly name: string; readonly expect?: number }
    /** Swaps a certificate with its previous version, if the current one has log index `expect`. */
    | {
        readonly kind: 'certificate-rollback'
        readonly name: string
        readonly expect: number
        readonly summary: string
        readonly summaryCoded?: Message
      }
    /** Stores an OCSP response, if the certificate still has log index `expect`. Not audited. */
    | { readonly kind: 'ocsp-put'; readonly name: string; readonly expect: number; readonly response: Uint8Array }
    /** Replaces an authority's revocation lists, if it still has log index `expect`. Not audited. */
    | { readonly kind: 'revocations-put'; readonly name: string; readonly expect: number; readonly revocations: string }
    /** Stores the next TLS session ticket key, encrypted, as generation `expectGeneration` + 1. */
    | { readonly kind: 'ticket-keys'; readonly expectGeneration: number; readonly sealed: Uint8Array }
    /** Creates an API token. */
    | {
        readonly kind: 'api-token-create'
        readonly token: Omit<StoredApiToken, 'createdBy' | 'createdEpochMs' | 'usedEpochMs'>
      }
    | { readonly kind: 'api-token-revoke'; readonly token: string }
    /** Records `atEpochMs` as the token's last use, for display. Sent only occasionally, and not in the audit log. */
    | { readonly kind: 'api-token-used'; readonly token: string }
    /** Adds or replaces a user's second factor. */
    | { readonly kind: 'second-factor-put'; readonly factor: StoredSecondFactor }
    | { readonly kind: 'second-factor-remove'; readonly user: string }
    /**
     * Sets the identity provider, or removes it (`null`). `expect`: the version to replace (`accounts/provider.ts`); absent:
     * any. `summary` goes into the audit log, and must not contain the secret.
     */
    | {
        readonly kind: 'provider-put'
        readonly provider: StoredProvider | null
        readonly expect?: string
        readonly summary?: string
        readonly summaryCoded?: Message
      }
    /** Uses up the TOTP codes up to `step`, or a recovery code (`step` is then 0). A reuse fails with `code-used`. */
    | {
        readonly kind: 'second-factor-use'
        readonly user: string
        readonly step: number
        readonly recoveryHash?: string
      }
    /** Schedules a configuration change based on `expectRevision`. */
    | (Content & {
        readonly kind: 'schedule-put'
        readonly scheduleId: string
        readonly dueEpochMs: number
        readonly expectRevision: number
        readonly comment: string
        readonly accept?: string
      })
    /** Applies the document of a schedule that is due, in the name of the user who scheduled it. */
    | (Content & { readonly kind: 'schedule-apply'; readonly scheduleId: string; readonly expectRevision: number })
    /** Records why a due scheduled change could not be applied. It stays listed until it is cancelled. */
    | {
        readonly kind: 'schedule-refuse'
        readonly scheduleId: string
        readonly reason: string
        readonly reasonCoded?: Message
      }
    | { readonly kind: 'schedule-cancel'; readonly scheduleId: string }
    /** Starts a rolling update, listing each machine's current version. */
    | {
        readonly kind: 'update-start'
        readonly updateId: string
        readonly version: string
        readonly sha256: string
        readonly bytes: number
        readonly allowDowngrade: boolean
        readonly allowInterruption: boolean
        readonly machines: readonly Pick<UpdateMachine, 'id' | 'role' | 'version'>[]
      }
    /** Reports a machine's update progress. Refused if it would start installing while another machine still is. */
    | {
        readonly kind: 'update-step'
        readonly updateId: string
        readonly machine: string
        readonly step: UpdateStep
        readonly percent: number
        readonly text: string
        readonly textCoded?: Message
      }
    | { readonly kind: 'update-cancel'; readonly updateId: string }
    /** Makes a passive cluster active. */
    | { readonly kind: 'activate' }
    /**
     * Restores a backup atomically; only `firstUser` replaces a user. `expect` is as in `certificate-put`. `summary`
     * names the backup's origin in the audit log.
     */
    | (Content & {
        readonly kind: 'restore'
        readonly expectRevision: number
        readonly comment: string
        readonly certificates: readonly (CertificateContent & { readonly expect: number })[]
        readonly users: readonly StoredUser[]
        /** The second factors of `users`. Those of existing users are ignored. */
        readonly secondFactors: readonly StoredSecondFactor[]
        /** The backup's files, already uploaded in chunks. */
        readonly files?: readonly FinishedUpload[]
        /** The sealed secrets of earlier clusters' persistence cookies. */
        readonly cookieSecrets?: string
        /** New records of the table `signing-requests`. */
        readonly signingRequests?: readonly RecordWrite[]
        /** Records of the table `active-members`. */
        readonly activeMembers?: readonly RecordWrite[]
        readonly managers?: readonly ManagerRecord[]
        /** Existing grants stay as they are. */
        readonly grants?: readonly GrantContent[]
        /** The one of `users` who replaces the cluster's unused first administrator. */
        readonly firstUser?: string
        /** The second factor of a first administrator who keeps the present password. */
        readonly firstUserFactor?: StoredSecondFactor
        /** Their `baseRevision` becomes the restored revision. */
        readonly schedules?: readonly Schedule[]
        /** Existing records stay as they are. */
        readonly records?: TableWrites
        /** Makes the cluster passive. */
        readonly passive?: true
        /** `null` keeps the current provider, if any. */
        readonly provider: StoredProvider | null
        readonly summary: string
        readonly summaryCoded?: Message
      })
  )

export interface SessionUpdate {
  readonly key: string
  /** The backend server that the session sticks to, as `pool/member`. */
  readonly member: string
  /** Remaining lifetime, milliseconds; 0 deletes. */
  readonly ttlMs: number
}

export interface StoredUser {
  readonly name: string
  readonly role: UserRole
  /** The password hash, as `argon2id$m=…,t=…,p=…$salt$hash` with base64url values. */
  readonly passwordHash: string
  /** The password must be changed at the next sign-in. */
  readonly mustChangePassword: boolean
  /** Incremented at each password or role change, which invalidates earlier sessions. */
  readonly generation: number
  /** The issuer and subject of a passwordless user who signs in through the identity provider. */
  readonly external?: string
  /** The directory no longer confirms the user, whose sessions and API tokens are refused. */
  readonly suspended?: true
  /** An external viewer's groups, as far as grants named them at the last check. */
  readonly groups?: readonly string[]
}

/** An OpenID provider. The proposing node has validated its settings. */
export interface StoredProvider {
  /** The provider's settings as JSON (see `node/api/auth/provider-claims.ts`). */
  readonly settings: string
  /** The client secret, encrypted for the nodes of the cluster; empty: there is none. */
  readonly sealedSecret: Uint8Array
}

export interface StoredApiToken {
  /** The token's public id. It is part of the token text, so that a leaked token can be identified and revoked. */
  readonly id: string
  /** SHA-256 of the token, hex. A fast hash is enough, because the token has 256 random bits. */
  readonly secretHash: string
  readonly owner: string
  /** The token's name, unique among its owner's tokens. */
  readonly name: string
  /** The token's role, which is never higher than its owner's. */
  readonly role: UserRole
  readonly readOnly: boolean
  /** The API topics that the token may use (`node/api/auth/guard.ts`); empty: all. */
  readonly topics: readonly string[]
  /** If set, the token may only register members in this pool. */
  readonly pool?: string
  /** When the token expires; 0 if it never does. */
  readonly expiresEpochMs: number
  readonly createdBy: string
  readonly createdEpochMs: number
  /** The approximate time of the last use; 0: never used. */
  readonly usedEpochMs: number
  /** Its owner was a viewer with a grant when it was created. It has the grants that its owner has now. */
  readonly inheritsGrants?: true
}

/** A user's TOTP second factor (RFC 6238). */
export interface StoredSecondFactor {
  readonly user: string
  /** The shared secret, encrypted for the nodes of the cluster (`node/traffic/certificates/seal.ts`). */
  readonly sealedSecret: Uint8Array
  /** HMAC-SHA-256 of each recovery code that is left, keyed with the shared secret, hex. */
  readonly recoveryHashes: readonly string[]
  /** The time step of the newest used code. Codes of this step and of earlier ones are refused. */
  readonly usedStep: number
  readonly sinceEpochMs: number
}

/** Secrets that `haechi init` generates, in base64url. They never leave the cluster's nodes. */
export interface ClusterSecrets {
  /** HMAC key of console sessions. */
  readonly sessionKey: string
}

/** A named certificate, as it is proposed. Its strings are PEM. */
export type CertificateContent =
  | {
      readonly kind: 'key-pair'
      readonly name: string
      /** The certificate, then its intermediates. */
      readonly chain: string
      /** The private key, encrypted for the nodes of the cluster (`node/traffic/certificates/seal.ts`). */
      readonly sealedKey: Uint8Array
      /** The OCSP response to staple, in DER (RFC 6960). Empty if there is none. */
      readonly ocspResponse: Uint8Array
      /** Whether OCSP responses are fetched automatically from the certificate's responder. */
      readonly ocspFetch: boolean
    }
  | {
      readonly kind: 'authority'
      readonly name: string
      readonly certificates: string
      /** Revocation lists; empty: none. */
      readonly revocations: string
    }

export type StoredCertificate = CertificateContent & {
  /** The Raft index of the command that stored it, which serves as its version. */
  readonly index: number
  readonly atEpochMs: number
  /** It has brought back the certificate that its predecessor had replaced. */
  readonly isReturn?: true
}

/** The key of TLS session tickets that all nodes share. */
export interface StoredTicketKeys {
  /** The key's sequence number: 1 for the first key, and one more with each rotation. */
  readonly generation: number
  readonly sealed: Uint8Array
  /** The Raft log index of the command that stored this key. */
  readonly index: number
  readonly atEpochMs: number
}

export interface HistoryEntry {
  readonly revision: number
  readonly document: ConfigurationDocument
  readonly author: string
  readonly from: string
  readonly atEpochMs: number
  readonly comment: string
  /** The revision that a rollback returned to; null for other changes. */
  readonly rolledBackTo: number | null
  /** The tool that made it, such as `terraform`. */
  readonly manager?: string | undefined
  /** SHA-256 of the canonical document, hex. */
  readonly hash: string
}

/** A scheduled configuration change. */
export interface Schedule {
  readonly id: string
  /** The user who scheduled it, and who will be the author of the revision. */
  readonly actor: Actor
  readonly atEpochMs: number
  /** When to apply it, by the clock of whichever node leads at that time. */
  readonly dueEpochMs: number
  readonly comment: string
  /** The revision on which its document is based. */
  readonly baseRevision: number
  /** Canonical text of the document, and its SHA-256, hex. */
  readonly text: string
  readonly hash: string
  /** The hard effects that its author has accepted: ids separated by commas, or `all`. From command level 11. */
  readonly accept?: string
  /** Why it was not applied when it was due; empty while it is pending. */
  readonly refusal: string
  /** `refusal` as a translatable message. Stored from command level 5, and left out of the state hash. */
  readonly refusalCoded?: Message
}

export interface AuditEntry {
  /** Raft index of the entry: unique and ordered. */
  readonly index: number
  readonly atEpochMs: number
  readonly actor: Actor
  /** Such as `config.apply`, `config.rollback`, `user.put`, `node.add`, `session.sign-in`. */
  readonly action: string
  readonly detail: string
  /** The revision that the action created, if any. */
  readonly revision: number | null
}

export type OutcomeCode =
  | 'ok'
  | 'revision-conflict'
  | 'not-found'
  | 'invalid'
  | 'token-invalid'
  | 'already-initialised'
  | 'last-administrator'
  | 'duplicate'
  /** Some node's version does not support the command. */
  | 'not-supported'
  /** The certificate has changed since the version that the command expected. */
  | 'certificate-changed'
  /** The identity provider's settings have changed since the version that the command expected. */
  | 'provider-changed'
  /** A user with this name already exists. */
  | 'user-exists'
  /** A grant or file with this name already exists. */
  | 'name-taken'
  /** The second-factor code has already been used. */
  | 'code-used'

/** Whether a command was accepted, and why not. Only the code is stored. */
export interface Verdict extends Coded<'detail'> {
  readonly code: OutcomeCode
}

export interface Outcome extends Verdict {
  readonly id: string
  readonly index: number
  /** Current revision after the command. */
  readonly revision: number
}

/** A command without the fields that `submit` adds. */
export type Submission = Command extends infer C ? (C extends Command ? Omit<C, 'id' | 'atEpochMs'> : never) : never

/** A change as its writer gives it. `ClusterState.entryOf` turns it into a submission. */
export type DocumentChange =
  | Extract<Submission, { readonly expectRevision: number; readonly document: unknown }>
  | (Extract<Submission, { readonly kind: 'config-rollback' }> & { readonly document: ConfigurationDocument })

/** The result of a proposal: applied here (with its outcome), or refused by consensus. */
export type SubmitResult =
  | { readonly ok: true; readonly outcome: Outcome }
  | { readonly ok: false; readonly refusal: Extract<ProposeResult, { ok: false }> }

/** The result of a command that one part of the state has applied. */
export interface Applied extends Verdict {
  /** What goes into the audit log; absent: nothing. */
  readonly audit?: { readonly action: string } & Coded<'detail'> & AuditAttribution
}

export interface AuditAttribution {
  /** The revision that the command created; absent: none. */
  readonly revision?: number
  /** The user to name in the audit entry. Default: the command's author. */
  readonly actor?: Actor
}
