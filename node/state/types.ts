/**
 * The replicated state machine's vocabulary: commands in, outcomes out. Commands are msgpack maps with a `kind`.
 * `apply` is total and deterministic: same log, same state, byte for byte, on every node; a command that does not fit
 * yields an outcome with a code and changes nothing but the dedupe record.
 */
import type { Coded, Message } from '../../messages/message.ts'
import type { ProposeResult } from '../../consensus/contract/consensus.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import type { NodeId, Peer } from '../../consensus/core/types.ts'
import type { DiscoveryUpdate } from './discovery.ts'
import type { FileCommand, FinishedUpload } from './files.ts'
import type { RecordTable, RecordWrite } from './records.ts'
import type { Splice } from './history.ts'
import type { Support } from './level.ts'
import type { UpdateMachine, UpdateStep } from './update-job.ts'

export type UserRole = 'viewer' | 'operator' | 'administrator'

/** Who did it: recorded in the audit log. */
export interface Actor {
  /** User name, or `system`. */
  readonly name: string
  /** Address of the client, or empty. */
  readonly from: string
  /** Node on which the request arrived. */
  readonly node: NodeId
}

interface Base {
  /** Unique per request (random UUID): a command seen twice is applied once. */
  readonly id: string
  readonly actor: Actor
  /** Wall-clock milliseconds since the epoch on the proposing node: for people, never for decisions. */
  readonly atEpochMs: number
  /** Level of the command (`level.ts`); absent: 1. */
  readonly level?: number
}

/** A `<field>Coded` is optional at every level: older versions ignore it, and it is proposed only from level 5 (`atLevel`). */
export type Command = Base &
  (
    | {
        readonly kind: 'init'
        readonly clusterId: string
        readonly user: StoredUser
        readonly secrets: ClusterSecrets
        readonly document: ConfigurationDocument
      }
    | {
        readonly kind: 'config-apply'
        readonly expectRevision: number
        readonly document: ConfigurationDocument
        readonly comment: string
      }
    /** The same for a few characters of the document's canonical text (`edit.ts`). Level 2. */
    | {
        readonly kind: 'config-edit'
        readonly expectRevision: number
        readonly splice: Splice
        readonly comment: string
      }
    | {
        readonly kind: 'config-rollback'
        readonly expectRevision: number
        readonly toRevision: number
        readonly comment: string
      }
    | {
        readonly kind: 'user-put'
        readonly user: StoredUser
        /** Generation of the record that the new one was made from. Level 2. */ readonly expectGeneration?: number
        /** There is no such user yet. Level 4. */ readonly expectNone?: true
      }
    | { readonly kind: 'user-delete'; readonly name: string }
    | {
        readonly kind: 'token-create'
        readonly tokenId: string
        readonly secretHash: string
        readonly role: 'node' | 'witness'
        readonly expiresEpochMs: number
      }
    /** One-time: succeeds for the first caller only. `nowEpochMs` is the leader-side clock of the checking node. */
    | {
        readonly kind: 'token-consume'
        readonly secretHash: string
        readonly peer: Peer
        readonly nowEpochMs: number
        /** Highest level that the joiner understands; absent: 1. */
        readonly commandLevel?: number
      }
    /** From now on commands of levels up to `to` may be in the log. `support`: what each member has announced. */
    | { readonly kind: 'raise-level'; readonly to: number; readonly support: readonly Support[] }
    | { readonly kind: 'audit'; readonly action: string; readonly detail: string; readonly detailCoded?: Message }
    | { readonly kind: 'sessions'; readonly entries: readonly SessionUpdate[] }
    /** Working data of automation (`records.ts`). No revision, and not in the audit log. Level 5. */
    | { readonly kind: 'records'; readonly table: RecordTable; readonly writes: readonly RecordWrite[] }
    /** Uploaded files (`files.ts`). Level 5. */
    | FileCommand
    /** Changed results of service discovery (`discovery.ts`). No revision, and not in the audit log. Level 5. */
    | { readonly kind: 'discovery'; readonly updates: readonly DiscoveryUpdate[] }
    /** Adds or replaces. `expect`: index of the entry that it replaces, 0: there is none yet; absent: whatever is there.
     *  `summary`: for the audit log; never anything of a key. Level 2, like all that follow unless they say otherwise. */
    | {
        readonly kind: 'certificate-put'
        readonly certificate: CertificateContent
        readonly summary: string
        readonly summaryCoded?: Message
        readonly expect?: number
      }
    | { readonly kind: 'certificate-remove'; readonly name: string; readonly expect?: number }
    /** Puts back the version that the one at index `expect` has replaced; the two change places. Level 3. */
    | {
        readonly kind: 'certificate-rollback'
        readonly name: string
        readonly expect: number
        readonly summary: string
        readonly summaryCoded?: Message
      }
    /** A fresh OCSP response of the key pair that was put at index `expect`. Made by itself every few hours: not in the audit log. */
    | { readonly kind: 'ocsp-put'; readonly name: string; readonly expect: number; readonly response: Uint8Array }
    /** The next key of TLS session tickets, sealed; its generation is `expectGeneration` + 1. */
    | { readonly kind: 'ticket-keys'; readonly expectGeneration: number; readonly sealed: Uint8Array }
    /** Level 2, like the two that follow. */
    | {
        readonly kind: 'api-token-create'
        readonly token: Omit<StoredApiToken, 'createdBy' | 'createdEpochMs' | 'usedEpochMs'>
      }
    | { readonly kind: 'api-token-revoke'; readonly token: string }
    /** At `atEpochMs`, for people. Sent now and then only, and not in the audit log. */
    | { readonly kind: 'api-token-used'; readonly token: string }
    /** Adds or replaces that of a user. Level 2, like the two that follow. */
    | { readonly kind: 'second-factor-put'; readonly factor: StoredSecondFactor }
    | { readonly kind: 'second-factor-remove'; readonly user: string }
    /** How users sign in through an identity provider; `null`: they do not. `expect`: version of what it replaces (`provider.ts`); absent: whatever is there.
     *  `summary`: for the audit log; never anything of the secret. Level 2. */
    | {
        readonly kind: 'provider-put'
        readonly provider: StoredProvider | null
        readonly expect?: string
        readonly summary?: string
        readonly summaryCoded?: Message
      }
    /** A code is used up: that of a time step, and all before it, or a recovery code (`step` is 0 then). `code-used`: it was before. */
    | {
        readonly kind: 'second-factor-use'
        readonly user: string
        readonly step: number
        readonly recoveryHash?: string
      }
    /** A change that waits for its time (`schedules.ts`); the document is based on `expectRevision`. Level 2, like all that follow. */
    | {
        readonly kind: 'schedule-put'
        readonly scheduleId: string
        readonly dueEpochMs: number
        readonly expectRevision: number
        readonly document: ConfigurationDocument
        readonly comment: string
      }
    /** Its time has come: `document` is what is applied, in the name of who scheduled it. */
    | {
        readonly kind: 'schedule-apply'
        readonly scheduleId: string
        readonly expectRevision: number
        readonly document: ConfigurationDocument
      }
    /** Its time has come, and it cannot be applied. It stays, with the reason, until somebody takes it away. */
    | {
        readonly kind: 'schedule-refuse'
        readonly scheduleId: string
        readonly reason: string
        readonly reasonCoded?: Message
      }
    | { readonly kind: 'schedule-cancel'; readonly scheduleId: string }
    /** A rolling update of the machines (`update-job.ts`); `version` of each is what it runs. Level 2, like the two that follow. */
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
    /** How far a machine is. Refused where it would begin its turn while another one has it. */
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
    /** What a backup brings, all of it or nothing. `expect` as in `certificate-put`. Users who are there already stay as they are.
     *  `summary`: where it comes from, for the audit log. */
    | {
        readonly kind: 'restore'
        readonly expectRevision: number
        readonly document: ConfigurationDocument
        readonly comment: string
        readonly certificates: readonly (CertificateContent & { readonly expect: number })[]
        readonly users: readonly StoredUser[]
        /** Of the users above; those of users who are there already change nothing. */
        readonly secondFactors: readonly StoredSecondFactor[]
        /** Level 5. */
        readonly files?: readonly FinishedUpload[]
        /** `null`: the one that is there stays, if any. */
        readonly provider: StoredProvider | null
        readonly summary: string
        readonly summaryCoded?: Message
      }
  )

export interface SessionUpdate {
  readonly key: string
  /** `pool/member` */
  readonly member: string
  /** Remaining lifetime, milliseconds; 0 deletes. */
  readonly ttlMs: number
}

export interface StoredUser {
  readonly name: string
  readonly role: UserRole
  /** `argon2id$m=…,t=…,p=…$salt$hash`, base64url. */
  readonly passwordHash: string
  /** The password must be changed at the next sign-in. */
  readonly mustChangePassword: boolean
  /** Raised at each password or role change: sessions signed before are void. */
  readonly generation: number
  /** Issuer and subject, for one who signs in through the identity provider and has no password. Level 2. */
  readonly external?: string
}

/** An OpenID provider. What is in the settings was checked by the node that proposed them. */
export interface StoredProvider {
  /** JSON (`node/api/provider-settings.ts`). */
  readonly settings: string
  /** The client secret, encrypted for the nodes of the cluster; empty: there is none. */
  readonly sealedSecret: Uint8Array
}

/** What a program signs in with. */
export interface StoredApiToken {
  /** Public; a part of the token, so that one that is found somewhere can be revoked. */
  readonly id: string
  /** SHA-256 of the token, hex: it has 256 random bits, so there is nothing to guess. */
  readonly secretHash: string
  readonly owner: string
  /** Unique among those of the owner. */
  readonly name: string
  /** Never above the owner's. */
  readonly role: UserRole
  readonly readOnly: boolean
  /** What it may be used for (`node/api/auth/guard.ts`); empty: everything. */
  readonly topics: readonly string[]
  /** The token may only register members in this pool. Level 5. */
  readonly pool?: string
  /** 0: never. */
  readonly expiresEpochMs: number
  readonly createdBy: string
  readonly createdEpochMs: number
  /** About when it was last used; 0: not yet. */
  readonly usedEpochMs: number
}

/** What a user has besides the password (RFC 6238). */
export interface StoredSecondFactor {
  readonly user: string
  /** The shared secret, encrypted for the nodes of the cluster (`node/certificates/seal.ts`). */
  readonly sealedSecret: Uint8Array
  /** HMAC-SHA-256 of each recovery code that is left, keyed with the shared secret, hex. */
  readonly recoveryHashes: readonly string[]
  /** Time step of the newest code that was used: neither it nor older ones are taken again. */
  readonly usedStep: number
  readonly sinceEpochMs: number
}

/** Made at `haechi init`; never leave the nodes. base64url. */
export interface ClusterSecrets {
  /** HMAC key of console sessions. */
  readonly sessionKey: string
}

/** A certificate of the store by its name, as proposed. Texts are PEM. */
export type CertificateContent =
  | {
      readonly kind: 'key-pair'
      readonly name: string
      /** The certificate, then its intermediates. */
      readonly chain: string
      /** The private key, encrypted for the nodes of the cluster (`node/certificates/seal.ts`). */
      readonly sealedKey: Uint8Array
      /** DER, RFC 6960; empty: none. */
      readonly ocspResponse: Uint8Array
      /** Fresh responses are fetched from the responder that the certificate names. */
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
  /** Raft index of the command that put it: its version. */
  readonly index: number
  readonly atEpochMs: number
}

/** The key of TLS session tickets that all nodes share. */
export interface StoredTicketKeys {
  /** 1 for the first key, rises by one. */
  readonly generation: number
  readonly sealed: Uint8Array
  /** Raft index. */
  readonly index: number
  readonly atEpochMs: number
}

export interface Revision {
  readonly revision: number
  readonly document: ConfigurationDocument
  readonly author: string
  readonly from: string
  readonly atEpochMs: number
  readonly comment: string
  /** Set when it was made by a roll back. */
  readonly rolledBackTo: number | null
  /** SHA-256 of the canonical document, hex. */
  readonly hash: string
}

/** A change of the configuration that waits for its time. */
export interface Schedule {
  readonly id: string
  /** Who has scheduled it, and will be the author of the revision. */
  readonly actor: Actor
  readonly atEpochMs: number
  /** When it is to be applied, by the clock of the node that leads then. */
  readonly dueEpochMs: number
  readonly comment: string
  /** That its document is based on. */
  readonly baseRevision: number
  /** Canonical text of the document, and its SHA-256, hex. */
  readonly text: string
  readonly hash: string
  /** Why it was not applied when its time came; empty: it waits. */
  readonly refusal: string
  /** Level 5. Not part of the hash. */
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
  /** Revision made by it, when it made one. */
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
  /** Some member's version does not understand it. */
  | 'not-supported'
  /** The certificate is not the one that was expected. */
  | 'certificate-changed'
  /** The identity provider's settings are not those that were expected. */
  | 'provider-changed'
  /** There is such a user already. */
  | 'user-exists'
  /** The code of a second factor is good only once. */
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
  /** Absent: the actor of the command. */
  readonly actor?: Actor
}
