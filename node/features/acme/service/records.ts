/** The formats of the replicated `acme` records, and how they are sealed. */
import type { Message } from '../../../../messages/message.ts'
import type { Sealer } from '../../../traffic/certificates/seal.ts'
import type { AcmeDnsProvider } from '../schema.ts'
import type { Challenges } from '../../../traffic/proxy/runtime/challenges.ts'
import type { Records, RecordWrite, StoredRecord } from '../../../state/records.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import type { TxtRecord } from './dns/types.ts'
import type { RenewalWindow } from './protocol/types.ts'

/** The part of the replicated state that ACME reads. */
export type AcmeState = Pick<
  ClusterState,
  'active' | 'revision' | 'appliedIndex' | 'certificate' | 'certificates' | 'records'
>

export interface AccountRecord {
  readonly keyPem: string
  /** Absent until the CA has confirmed the account. */
  readonly url?: string | undefined
  /** The contact that the CA has. */
  readonly email?: string | undefined
  /** Since when the configuration has not had this account. */
  readonly unusedSinceEpochMs?: number | undefined
}

export interface NodeChallenges extends Challenges {
  /** DNS-01 records for the `dns` listeners. */
  readonly dns?: readonly TxtRecord[]
}

export interface OrderRecord {
  readonly orderDigest: string
  readonly url: string
  /** The key of the new certificate. */
  readonly keyPem: string
  /** What every node responds to. */
  readonly challenges?: NodeChallenges | undefined
  /** When the first attempt began. */
  readonly startedEpochMs?: number | undefined
  /** The CA's `expires`. */
  readonly expiresEpochMs?: number | undefined
  /** Since when the CA may have issued the certificate. */
  readonly finalizedEpochMs?: number | undefined
  /** A user asked for a renewal while this order was open. */
  readonly isRenewalRequested?: boolean
}

/** The provider is copied, so that the record can be removed after the provider has left the configuration. */
export interface PublishedTxt extends TxtRecord {
  readonly provider: AcmeDnsProvider
}

export interface FailureRecord {
  readonly settingsDigest: string
  /** Absent in the records of earlier releases. */
  readonly listenersDigest?: string
  readonly count: number
  /** The count when the backoff last started over. Absent: 0. */
  readonly resetAtCount?: number
  readonly reason: Message
  /** The end of the backoff. A renewal on demand skips it. */
  readonly backoffUntilEpochMs: number
  /** From `Retry-After`, or 0. A renewal on demand waits for it too. */
  readonly retryAfterEpochMs: number
}

export interface CertificateRecord {
  readonly order?: OrderRecord | undefined
  readonly failure?: FailureRecord | undefined
  /** The version in the certificate store that a user asked to replace; 0: there was none. */
  readonly requestedFor?: number | undefined
  readonly ari?: {
    readonly certificateId: string
    readonly window?: RenewalWindow | undefined
    readonly nextCheckEpochMs: number
    /** Temporary errors in a row. */
    readonly retries?: number
  }
  /** TXT records that may exist. They are removed when there is no order. */
  readonly txt?: readonly PublishedTxt[] | undefined
  readonly cleanup?: { readonly failures: number; readonly nextEpochMs: number } | undefined
}

interface Formats {
  readonly account: AccountRecord
  readonly certificate: CertificateRecord
  /** Written by the API on any node. The leader moves it into the certificate's record. */
  readonly request: { readonly requestedFor: number }
}
type Kind = keyof Formats

/** `value` is undefined if the record is missing or cannot be opened. `version` 0: it is missing. */
export interface Versioned<Value> {
  readonly value: Value | undefined
  readonly version: number
}

const opened = new WeakMap<StoredRecord, unknown>()

/** Reads the records of this node's replica, and prepares writes. */
export class AcmeRecords {
  readonly state: () => AcmeState
  readonly sealer: Sealer
  readonly #names = new Map<Kind, { table: Records; changes: number; names: readonly string[] }>()

  constructor(state: () => AcmeState, sealer: Sealer) {
    this.state = state
    this.sealer = sealer
  }

  names(kind: Kind): readonly string[] {
    const table = this.state().records('acme')
    const known = this.#names.get(kind)
    if (known?.table === table && known.changes === table.changes) return known.names
    const prefix = `${kind}/`
    const names = [...table.entries.keys()]
      .filter((key) => key.startsWith(prefix))
      .map((key) => key.slice(prefix.length))
    this.#names.set(kind, { table, changes: table.changes, names })
    return names
  }

  read<K extends Kind>(kind: K, name: string): Versioned<Formats[K]> {
    const key = `${kind}/${name}`
    const stored = this.state().records('acme').entries.get(key)
    if (stored === undefined) return { value: undefined, version: 0 }
    if (!opened.has(stored)) {
      const plain = this.sealer.open(`acme-record ${key}`, Buffer.from(stored.value, 'base64'))
      opened.set(stored, plain === undefined ? undefined : JSON.parse(Buffer.from(plain).toString()))
    }
    return { value: opened.get(stored) as Formats[K] | undefined, version: stored.version }
  }

  /** `null` removes the record. With `expect`, the write is refused unless the record has that version. */
  write<K extends Kind>(kind: K, name: string, value: Formats[K] | null, expect?: number): RecordWrite {
    const key = `${kind}/${name}`
    const sealed = value === null ? null : this.sealer.seal(`acme-record ${key}`, Buffer.from(JSON.stringify(value)))
    return { key, value: sealed && Buffer.from(sealed).toString('base64'), ...(expect === undefined ? {} : { expect }) }
  }
}
