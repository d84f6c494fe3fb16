/**
 * Writes and reads snapshots. A snapshot is a stream of records (u32 big-endian length, MessagePack `[tag, …]`), split
 * into chunks at arbitrary points. The last record counts the others, to detect truncation. Equal states give equal
 * bytes, except that one node may have compressed a text which another has not yet (`../codec/stored-text.ts`).
 */
import { clusterMessages } from '../../../messages/en/cluster.ts'
import type { Membership } from '../../../consensus/core/types.ts'
import { ApiTokenStore, readStoredApiToken } from '../accounts/api-tokens.ts'
import { AuditLog, AuditMessages } from '../audit/audit-log.ts'
import { CommandIds, stateLimits, type CommandResult } from '../bounded.ts'
import { CertificateStore, readStoredCertificate, readStoredTicketKeys } from '../certificates.ts'
import { encode, readActor, readPeer, readProvider, readSecrets, readUser, sessionLimits } from './command.ts'
import { readDiscoveryUpdate, type DiscoveryResult, type DiscoveryResults } from '../discovery.ts'
import { Fields, withPackedMessages } from '../codec/fields.ts'
import { FileStore } from '../files.ts'
import { DocumentHistory } from '../revisions/history.ts'
import { HistoryReader, historyRecords, type RevisionMeta } from '../revisions/history-records.ts'
import { commandLevel, LevelError } from '../level.ts'
import { decodeMsgpack, FormatError } from '../codec/msgpack.ts'
import { emptyRecords, readRecordWrite, recordTables, type RecordStore, type RecordTable } from '../records.ts'
import { readSecondFactor } from '../accounts/second-factors.ts'
import { readSchedule, Schedules } from '../revisions/schedules.ts'
import { decodeSessions, encodeSessions } from '../session-store/session-block.ts'
import { SessionEntries } from '../session-store/session-entries.ts'
import { readUpdateJob, type UpdateJob } from '../update-job.ts'
import { readWatch, type Watch } from '../watches.ts'
import type {
  AuditEntry,
  ClusterSecrets,
  Grant,
  OutcomeCode,
  StoredProvider,
  StoredSecondFactor,
  StoredTicketKeys,
  StoredUser,
} from '../types.ts'
import type { Managers } from '../managers.ts'
import { readGrant, readNames } from '../accounts/grants.ts'

/** Largest chunk of a snapshot, bytes. */
export const maxChunkBytes = 256 * 1024
const formatVersion = 1
const maxRecordBytes = 16 * 1024 * 1024
const batchSize = 1000

export interface StoredToken {
  readonly tokenId: string
  readonly secretHash: string
  readonly role: 'node' | 'witness'
  readonly expiresEpochMs: number
}

/** All parts of the replicated state. */
export interface Parts {
  appliedIndex: number
  /** The cluster's command level: the newest format version that Raft log entries may use (`../level.ts`). */
  level: number
  clusterId: string
  secrets: ClusterSecrets | undefined
  membership: Membership
  /** The time of the newest command, used for log entries that carry no time. */
  lastEpochMs: number
  /** The highest `generation` of any deleted user. New users start above it, so that old sessions stay invalid. */
  retiredGeneration: number
  readonly users: Map<string, StoredUser>
  readonly tokens: Map<string, StoredToken>
  history: DocumentHistory
  /** The metadata of each revision in `history`, oldest first. */
  revisions: RevisionMeta[]
  audit: AuditLog
  readonly auditMessages: AuditMessages
  readonly commandIds: CommandIds
  readonly sessionCommandIds: CommandIds
  readonly sessions: SessionEntries
  certificates: CertificateStore
  readonly apiTokens: ApiTokenStore
  /** Each user's TOTP second factor, by user name. */
  readonly secondFactors: Map<string, StoredSecondFactor>
  provider: StoredProvider | undefined
  ticketKeys: StoredTicketKeys | undefined
  readonly schedules: Schedules
  readonly managers: Managers
  /** Sorted by name. Replaced on every change. */
  grants: readonly Grant[]
  /** Newest first. Replaced on every change. */
  watches: readonly Watch[]
  /** The running rolling update, or else the last one. */
  update: UpdateJob | undefined
  discovery: DiscoveryResults
  readonly files: FileStore
  readonly records: Readonly<Record<RecordTable, RecordStore>>
}

export function emptyParts(): Parts {
  return {
    appliedIndex: 0,
    level: 1,
    clusterId: '',
    secrets: undefined,
    membership: { voters: [], learners: [] },
    lastEpochMs: 0,
    retiredGeneration: 0,
    users: new Map(),
    tokens: new Map(),
    history: new DocumentHistory(),
    revisions: [],
    audit: new AuditLog(),
    auditMessages: new AuditMessages(),
    commandIds: new CommandIds(stateLimits.commandIds),
    sessionCommandIds: new CommandIds(stateLimits.commandIds),
    sessions: new SessionEntries(stateLimits.sessions),
    certificates: new CertificateStore(),
    apiTokens: new ApiTokenStore(),
    secondFactors: new Map(),
    provider: undefined,
    ticketKeys: undefined,
    schedules: new Schedules(),
    managers: new Map(),
    grants: [],
    watches: [],
    update: undefined,
    discovery: new Map(),
    files: new FileStore(),
    records: emptyRecords(),
  }
}

/** Encodes a snapshot in chunks. Encoding is lazy, but log entries applied after this call do not affect the result. */
export function writeSnapshot(parts: Parts): Iterable<Uint8Array> {
  const { appliedIndex, level, clusterId, secrets, membership, lastEpochMs, retiredGeneration, audit } = parts
  const meta = {
    format: 'haechi-state',
    version: formatVersion,
    level,
    appliedIndex,
    clusterId,
    secrets: secrets ?? null,
    membership,
    lastEpochMs,
    retiredGeneration,
    auditDigest: audit.digest,
    auditTotal: audit.total,
  }
  const users = [...parts.users.values()]
  const tokens = [...parts.tokens.values()]
  const groups = parts.history.groups()
  const revisions = [...parts.revisions]
  const entries = audit.records()
  const messages = parts.auditMessages.records()
  const ids = parts.commandIds.entries()
  const sessionIds = parts.sessionCommandIds.entries()
  const sessions = parts.sessions.freeze()
  const certificates = parts.certificates.list
  const replaced = parts.certificates.allReplaced
  const { ticketKeys, provider, update, discovery, watches, grants } = parts
  const apiTokens = parts.apiTokens.list
  const secondFactors = [...parts.secondFactors.values()]
  const schedules = parts.schedules.list
  const managers = [...parts.managers]
  const files = parts.files.records()
  const tables = recordTables.map((table) => [table, [...parts.records[table].entries]] as const)

  function* records(): Generator<unknown[]> {
    yield ['meta', meta]
    for (const user of users) yield ['user', user]
    for (const token of tokens) yield ['token', token]
    yield* historyRecords(groups, revisions)
    yield* entries
    for (const batch of batches(ids)) yield ['ids', batch.map(([id, { index, code }]) => [id, index, code])]
    for (const batch of batches(sessionIds))
      yield ['session-ids', batch.map(([id, { index, code }]) => [id, index, code])]
    for (const batch of batches(sessions)) yield ['sessions', encodeSessions(batch)]
    for (const certificate of certificates) yield ['certificate', certificate]
    for (const certificate of replaced) yield ['replaced-certificate', certificate]
    if (ticketKeys !== undefined) yield ['ticket-keys', ticketKeys]
    for (const token of apiTokens) yield ['api-token', token]
    for (const factor of secondFactors) yield ['second-factor', factor]
    if (provider !== undefined) yield ['provider', provider]
    for (const schedule of schedules) yield ['schedule', withPackedMessages(schedule)]
    for (const watch of watches) yield ['watch', withPackedMessages(watch)]
    if (update !== undefined) yield ['update', { ...update, machines: update.machines.map(withPackedMessages) }]
    for (const [key, result] of discovery) yield ['discovery', withPackedMessages({ key, ...result })]
    for (const [table, stored] of tables) for (const [key, one] of stored) yield ['record', { table, key, ...one }]
    for (const batch of batches(managers)) yield ['managers', batch]
    for (const grant of grants) yield ['grant', grant]
    yield* files
    yield* messages
  }
  return { [Symbol.iterator]: () => chunks(records()) }
}

function* batches<T>(items: Iterable<T>): Generator<readonly T[]> {
  let batch: T[] = []
  for (const item of items) {
    batch.push(item)
    if (batch.length < batchSize) continue
    yield batch
    batch = []
  }
  if (batch.length > 0) yield batch
}

function* chunks(records: Iterable<unknown[]>): Generator<Uint8Array> {
  let chunk = new Uint8Array(maxChunkBytes)
  let used = 0
  let count = 0
  function* write(data: Uint8Array): Generator<Uint8Array> {
    for (let at = 0; at < data.length;) {
      const taken = Math.min(data.length - at, maxChunkBytes - used)
      chunk.set(data.subarray(at, at + taken), used)
      used += taken
      at += taken
      if (used === maxChunkBytes) {
        yield chunk
        chunk = new Uint8Array(maxChunkBytes)
        used = 0
      }
    }
  }
  function* record(value: unknown[]): Generator<Uint8Array> {
    const body = encode(value)
    if (body.length > maxRecordBytes) throw new Error(`a snapshot record has ${body.length} bytes`)
    const head = new Uint8Array(4)
    new DataView(head.buffer).setUint32(0, body.length)
    yield* write(head)
    yield* write(body)
  }
  for (const value of records) {
    yield* record(value)
    count++
  }
  yield* record(['end', count])
  if (used > 0) yield chunk.slice(0, used)
}

/**
 * The incremental inverse of `writeSnapshot`. Its methods throw unless the bytes are a complete snapshot in a known
 * format: this is the cluster's own data, and the node cannot continue without it. A `LevelError` means that the
 * snapshot needs a newer version.
 */
export class SnapshotReader {
  readonly #restorer: Restorer
  #pending: Uint8Array[] = []
  #have = 0
  #need = 4
  #head = true

  /** `supportedLevel` is the newest snapshot format version (the cluster's command level) that the reader accepts. */
  constructor(supportedLevel: number = commandLevel) {
    this.#restorer = new Restorer(supportedLevel)
  }

  /** Adds the next bytes, split anywhere. The reader may keep the chunk, so do not reuse it. */
  add(chunk: Uint8Array): void {
    this.#pending.push(chunk)
    this.#have += chunk.length
    while (this.#have >= this.#need) {
      const all = joined(this.#pending, this.#have)
      const taken = all.subarray(0, this.#need)
      const rest = all.subarray(this.#need)
      this.#pending = [rest]
      this.#have = rest.length
      if (this.#head) {
        this.#need = new DataView(taken.buffer, taken.byteOffset, 4).getUint32(0)
        if (this.#need > maxRecordBytes) throw new FormatError(`a snapshot record of ${this.#need} bytes`)
        this.#head = false
        continue
      }
      const record = decodeMsgpack(taken)
      if (!Array.isArray(record)) throw new FormatError('a snapshot record is not a list')
      this.#restorer.record(record)
      this.#need = 4
      this.#head = true
    }
  }

  finish(): Parts {
    if (this.#have > 0 || !this.#head) throw new FormatError('the snapshot ends inside a record')
    return this.#restorer.finish()
  }
}

function joined(parts: readonly Uint8Array[], length: number): Uint8Array {
  if (parts.length === 1) return parts[0]!
  const all = new Uint8Array(length)
  let at = 0
  for (const part of parts) {
    all.set(part, at)
    at += part.length
  }
  return all
}

class Restorer {
  readonly #supportedLevel: number
  readonly #discovery = new Map<string, DiscoveryResult>()
  readonly #parts: Parts = { ...emptyParts(), discovery: this.#discovery }
  readonly #history = new HistoryReader()
  #records = 0
  #ended = false

  constructor(supportedLevel: number) {
    this.#supportedLevel = supportedLevel
  }

  record(record: readonly unknown[]): void {
    if (this.#ended) throw new FormatError('a snapshot record after the end')
    const tag = record[0]
    if ((this.#records === 0) !== (tag === 'meta')) throw new FormatError('a snapshot starts with its meta record')
    const parts = this.#parts
    const fields = (): Fields => new Fields(record[1], String(tag))
    switch (tag) {
      case 'meta':
        this.#meta(fields())
        break
      case 'user': {
        const user = readUser(fields(), parts.level)
        parts.users.set(user.name, user)
        break
      }
      case 'token': {
        const token = record[1] as StoredToken
        parts.tokens.set(token.secretHash, token)
        break
      }
      case 'audit':
        parts.audit.restore(record[1] as AuditEntry)
        break
      case 'audit-message':
        parts.auditMessages.restore(record[1] as number, record[2] as string)
        break
      case 'audit-list':
        parts.audit.restoreList(record.slice(1))
        break
      case 'message-list':
        parts.auditMessages.restoreList(record.slice(1))
        break
      case 'ids':
        for (const [id, index, code] of record[1] as [string, number, OutcomeCode][])
          parts.commandIds.add(id, result(index, code))
        break
      case 'session-ids':
        for (const [id, index, code] of record[1] as [string, number, OutcomeCode][])
          parts.sessionCommandIds.add(id, result(index, code))
        break
      case 'sessions':
        if (!(record[1] instanceof Uint8Array)) throw new FormatError('the sessions of the snapshot are not bytes')
        decodeSessions(record[1], sessionLimits, (update) => parts.sessions.apply(update))
        break
      case 'certificate':
        parts.certificates.put(readStoredCertificate(fields()))
        break
      case 'replaced-certificate':
        parts.certificates.keep(readStoredCertificate(fields()))
        break
      case 'ticket-keys':
        parts.ticketKeys = readStoredTicketKeys(fields())
        break
      case 'api-token':
        parts.apiTokens.put(readStoredApiToken(fields()))
        break
      case 'provider':
        parts.provider = readProvider(fields())
        break
      case 'second-factor': {
        const factor = readSecondFactor(fields())
        parts.secondFactors.set(factor.user, factor)
        break
      }
      case 'schedule':
        parts.schedules.put(readSchedule(fields(), readActor))
        break
      case 'managers':
        for (const [path, manager] of record[1] as [string, string][]) parts.managers.set(path, manager)
        break
      case 'grant':
        parts.grants = [...parts.grants, { ...readGrant(fields()), removedPools: readNames(fields(), 'removedPools') }]
        break
      case 'watch':
        parts.watches = [...parts.watches, readWatch(fields())]
        break
      case 'update':
        parts.update = readUpdateJob(fields(), readActor)
        break
      case 'discovery': {
        const { key, endpoints, ...error } = readDiscoveryUpdate(record[1])
        this.#discovery.set(key, { endpoints: endpoints ?? [], ...error })
        break
      }
      case 'record':
        parts.records[fields().choice('table', recordTables)].write(
          [readRecordWrite(record[1])],
          fields().number('version'),
        )
        break
      case 'file':
      case 'replaced-file':
      case 'file-chunk':
        parts.files.restore(tag, fields())
        break
      case 'end':
        if (record[1] !== this.#records)
          throw new FormatError(`the snapshot has ${this.#records} records instead of ${String(record[1])}`)
        this.#ended = true
        break
      default:
        if (this.#history.add(record)) break
        throw new FormatError(`the snapshot record ${String(tag)} is not known: it was written by a newer version`)
    }
    this.#records++
  }

  #meta(fields: Fields): void {
    // Check the cluster's command level first: in a snapshot from a newer release, any other field may have changed.
    const level = fields.any('level') === undefined ? 1 : fields.number('level')
    if (fields.any('format') === 'haechi-state' && level > this.#supportedLevel)
      throw new LevelError(clusterMessages.snapshot(), level, this.#supportedLevel)
    if (fields.any('format') !== 'haechi-state' || fields.any('version') !== formatVersion) {
      const found = `${String(fields.any('format'))} ${String(fields.any('version'))}`
      throw new FormatError(`a snapshot of format ${found}; expected haechi-state ${formatVersion}`)
    }
    const parts = this.#parts
    const membership = fields.fields('membership')
    const peers = (key: string) => membership.list(key, 1000).map((peer) => readPeer(new Fields(peer, key)))
    parts.level = level
    parts.appliedIndex = fields.number('appliedIndex')
    parts.clusterId = fields.text('clusterId', 128)
    parts.secrets = fields.any('secrets') === null ? undefined : readSecrets(fields.fields('secrets'))
    parts.membership = { voters: peers('voters'), learners: peers('learners') }
    parts.lastEpochMs = fields.number('lastEpochMs')
    parts.retiredGeneration = fields.number('retiredGeneration')
    parts.audit = new AuditLog(fields.text('auditDigest', 64), fields.number('auditTotal'))
  }

  finish(): Parts {
    if (!this.#ended) throw new FormatError('the snapshot ends too early')
    return { ...this.#parts, ...this.#history.finish(this.#parts.level) }
  }
}

function result(index: number, code: OutcomeCode): CommandResult {
  return { index, code }
}
