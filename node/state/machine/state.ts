/**
 * The replicated state machine: takes log entries in order, passes each command to its handler, and writes the audit
 * log. It is deterministic: any sequence of entries gives the same state on every node, byte for byte.
 */
import type { StoredText } from '../codec/stored-text.ts'
import { auditMessages } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { textOf, type Message } from '../../../messages/message.ts'
import type { Revision } from '../../config/revision/revision.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { sha256Hex } from '../../config/values/sha256.ts'
import type { Entry, Membership } from '../../../consensus/core/types.ts'
import { applyApiTokenCommand } from '../accounts/api-tokens.ts'
import { done, storedAt, verdict } from '../audit-content.ts'
import type { CommandResult } from '../bounded.ts'
import { applyCertificateCommand } from '../certificates.ts'
import { atLevel, decodeCommand, type CommandOf, type DecodeResult, type ReadCommand } from '../encoding/command.ts'
import { withUpdates, type DiscoveryResults } from '../discovery.ts'
import type { Records, RecordTable } from '../records.ts'
import type { Watch } from '../watches.ts'
import { applyChange, applyWatchCommand } from './watched-changes.ts'
import type { FileStore } from '../files.ts'
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import { commandLevel, LevelError } from '../level.ts'
import { membershipChange, readMembership } from '../encoding/membership.ts'
import { putProvider } from '../accounts/provider.ts'
import { applySecondFactorCommand } from '../accounts/second-factors.ts'
import type { SessionEntry } from '../session-store/session-entries.ts'
import { emptyParts, SnapshotReader, writeSnapshot, type Parts } from '../encoding/snapshot.ts'
import { applyUpdateCommand, type UpdateJob } from '../update-job.ts'
import type {
  Actor,
  Applied,
  AuditEntry,
  ClusterSecrets,
  DocumentChange,
  Grant,
  Outcome,
  HistoryEntry,
  Schedule,
  SessionUpdate,
  StoredApiToken,
  StoredCertificate,
  StoredProvider,
  StoredSecondFactor,
  StoredTicketKeys,
  StoredUser,
  Submission,
  Verdict,
} from '../types.ts'
import { Configuration, discoveryKeys } from './configuration.ts'
import { consumeJoinToken, createJoinToken, joinProblem, type JoinClaim } from './join-tokens.ts'
import { checkRaise, raiseLevel } from './raise-level.ts'
import { activate, restoreBackup } from './restore-backup.ts'
import { applySchedule, endSchedule, putSchedule } from './scheduled-changes.ts'
import { stateHash } from './state-hash.ts'
import { deleteUser, putUser } from './users.ts'
import { putManagers } from '../managers.ts'
import { deleteGrant, putGrant } from '../accounts/grants.ts'
import { isPassiveIn } from '../passive.ts'
import { rememberRemovals } from './removals.ts'

const maxPage = 1000
const system: Actor = { name: 'system', from: '', node: '' }
const ok: Verdict = { code: 'ok', detail: '' }

export interface Restoration {
  add(chunk: Uint8Array): void
  finish(): Steps<ClusterState>
}

export class ClusterState {
  readonly #parts: Parts
  readonly #supportedLevel: number
  readonly #configuration: Configuration
  /** The cached state hash. It is reset by every audit entry, and by the few hashed changes that are not audited. */
  #hash: string | undefined
  #sessionsApplied: ((updates: readonly SessionUpdate[], actor: Actor) => void) | undefined

  private constructor(parts: Parts, supportedLevel: number) {
    this.#parts = parts
    this.#supportedLevel = supportedLevel
    this.#configuration = new Configuration(parts)
  }

  /** The state before the first entry. Tests pass `supportedLevel` to imitate other versions. */
  static empty(supportedLevel: number = commandLevel): ClusterState {
    return new ClusterState(emptyParts(), supportedLevel)
  }

  /** Restores the state from the chunks of a `snapshot()`. Throws if it is damaged, or too new (`LevelError`). */
  static restore(chunks: Iterable<Uint8Array>, supportedLevel: number = commandLevel): ClusterState {
    const restoration = ClusterState.restoration(supportedLevel)
    for (const chunk of chunks) restoration.add(chunk)
    return atOnce(restoration.finish())
  }

  /** An incremental `restore`, so that a large state does not block the event loop. Throws like `restore`. */
  static restoration(supportedLevel: number = commandLevel): Restoration {
    const reader = new SnapshotReader(supportedLevel)
    return {
      add: (chunk) => reader.add(chunk),
      *finish() {
        const state = new ClusterState(reader.finish(), supportedLevel)
        yield* state.#configuration.load()
        return state
      },
    }
  }

  /** The state at the time of the call, in chunks of at most 256 KiB. Entries may be applied while they are read. */
  snapshot(): Iterable<Uint8Array> {
    return writeSnapshot(this.#parts)
  }

  /**
   * Applies the next log entry. Returns a command's outcome (with an empty `id` if it could not be decoded), or
   * undefined for other entries and for those already applied. Throws on a gap in the indexes, which is a bug in the
   * caller. Throws a `LevelError`, without any change, if the entry needs a newer version; the state is then stuck.
   */
  apply(entry: Entry): Outcome | undefined {
    return atOnce(this.applySteps(entry))
  }

  /** Like `apply`, but yields between steps. Only the last step changes the state; apply no other entry meanwhile. */
  *applySteps(entry: Entry): Steps<Outcome | undefined> {
    const parts = this.#parts
    if (entry.index <= parts.appliedIndex) return undefined
    if (entry.index !== parts.appliedIndex + 1)
      throw new Error(`entry ${entry.index} after ${parts.appliedIndex}: entries are missing`)
    const decoded = entry.type === 'command' ? decodeCommand(entry.data, this.#supportedLevel) : undefined
    if (decoded !== undefined) this.#assertUnderstood(entry.index, decoded)
    if (decoded?.ok === true) yield* this.#configuration.prepare(decoded.command)
    parts.appliedIndex = entry.index
    if (entry.type === 'membership') this.#applyMembership(entry)
    return decoded === undefined ? undefined : this.#applyCommand(entry.index, decoded)
  }

  /** What a revision changed, in English, if it is cached. Never compares documents, which may be large. */
  summary(revision: number): readonly string[] | undefined {
    return this.#configuration.cachedSummary(revision)?.map(({ text }) => text)
  }

  /** Describes what a revision changed, as translatable messages. */
  summaryCoded(revision: number): readonly Message[] {
    return this.#configuration.summary(revision)
  }

  /** Validates a change, and gives the entry to propose for it, or the reason why there is none. */
  entryOf(change: DocumentChange): Steps<Submission | Verdict> {
    return this.#configuration.entryOf(change)
  }

  #assertUnderstood(index: number, decoded: DecodeResult): void {
    if (!decoded.ok) {
      if (decoded.level !== undefined)
        throw new LevelError(clusterMessages.logEntry({ index }), decoded.level, this.#supportedLevel)
      return
    }
    const { command } = decoded
    // Throw if the cluster moves to a command level that this release lacks. All releases agree on whether it does.
    if (command.kind !== 'raise-level' || command.to <= this.#supportedLevel) return
    if (this.#parts.commandIds.get(command.id) !== undefined || checkRaise(this.#parts, command).code !== 'ok') return
    throw new LevelError(clusterMessages.clusterSince({ index }), command.to, this.#supportedLevel)
  }

  // Getters

  get appliedIndex(): number {
    return this.#parts.appliedIndex
  }

  /** The cluster's command level: the newest format version that Raft log entries may use (`../level.ts`). */
  get level(): number {
    return this.#parts.level
  }

  /** The cluster's id. Empty until the `init` command has been applied. */
  get clusterId(): string {
    return this.#parts.clusterId
  }

  /** The cluster's shared secrets. Undefined until the `init` command has been applied. */
  get secrets(): ClusterSecrets | undefined {
    return this.#parts.secrets
  }

  get membership(): Membership {
    return this.#parts.membership
  }

  /** The number of the active revision; 0: there is none yet. */
  get revision(): number {
    return this.#configuration.revision
  }

  /** The length of the active document's canonical text. */
  get documentLength(): number {
    return this.#parts.history.newestText.length
  }

  /** The long texts of old revisions and audit entries that are not compressed yet. */
  get uncompressedTexts(): StoredText[] {
    const { history, audit, auditMessages: messages } = this.#parts
    return [...history.uncompressedTexts, ...audit.texts, ...messages.texts].filter((text) => text.needsCompression)
  }

  /** The revision of `document`. It is older than the active one if this node cannot load that. */
  get loadedRevision(): number {
    return this.#configuration.loaded.revision
  }

  /** Why this node cannot load the active revision; undefined if it can. */
  get loadFailure(): Message | undefined {
    return this.#configuration.loaded.failure
  }

  /** The configuration of `loadedRevision`, in all its forms. */
  get active(): Revision {
    return this.#configuration.active
  }

  /** The stored form of `active`, in today's format. Frozen. It lacks the listeners and pools of sites. */
  get document(): ConfigurationDocument {
    return this.#configuration.document
  }

  /** Whether the cluster only stores its document (`../passive.ts`). */
  get isPassive(): boolean {
    return isPassiveIn(this.#parts.records.activation)
  }

  /** The newest revision; undefined when there is none yet. */
  get current(): HistoryEntry | undefined {
    return this.#configuration.current
  }

  /** One revision; undefined when it does not exist or is no longer kept. */
  findRevision(revision: number): HistoryEntry | undefined {
    return this.#configuration.findRevision(revision)
  }

  /** The document of a revision, read in steps. It shares its parts with `known`. Undefined: it is no longer kept. */
  documentSteps(revision: number, known?: ConfigurationDocument): Steps<ConfigurationDocument | undefined> {
    return this.#configuration.documentSteps(revision, known)
  }

  /** At most `limit` revisions below `before` (default: all), newest first. Documents are read on demand. */
  revisions(before: number | undefined, limit: number): HistoryEntry[] {
    return this.#configuration.revisions(before, Math.min(limit, maxPage))
  }

  /** At most `limit` audit entries, newest first; only those with an index below `before` when it is given. */
  audit(before: number | undefined, limit: number): AuditEntry[] {
    return this.#parts.audit.page(before, Math.min(limit, maxPage))
  }

  /** At most `limit` audit entries with an index above `after`, oldest first; only matching actions, if given. */
  auditSince(after: number, limit: number, actions?: RegExp): AuditEntry[] {
    return this.#parts.audit.since(after, limit, actions)
  }

  /** The number of kept audit entries with an index above `after`. */
  auditCountSince(after: number): number {
    return this.#parts.audit.countSince(after)
  }

  /** The translatable version of the detail of the audit entry at `index`, if one is kept. */
  auditMessage(index: number): Message | undefined {
    return this.#parts.auditMessages.get(index)
  }

  /** The number of audit entries ever made, including dropped ones. */
  get auditTotal(): number {
    return this.#parts.audit.total
  }

  /**
   * The outcomes of recent commands whose ids have this prefix. Omits frequent automatic commands, such as sessions.
   */
  commandResults(idPrefix: string): [string, CommandResult][] {
    return this.#parts.commandIds.withPrefix(idPrefix)
  }

  get users(): StoredUser[] {
    return [...this.#parts.users.values()]
  }

  user(name: string): StoredUser | undefined {
    return this.#parts.users.get(name)
  }

  /** Whether an unused join token has this hash. Does not check its expiry. */
  hasToken(secretHash: string): boolean {
    return this.#parts.tokens.has(secretHash)
  }

  /** Why a machine may not join with its token; undefined: it may. Does not check whether its name is taken. */
  joinProblem(claim: JoinClaim): Verdict | undefined {
    return joinProblem(this.#parts, claim)
  }

  certificate(name: string): StoredCertificate | undefined {
    return this.#parts.certificates.get(name)
  }

  /** The previous version of a certificate, if one is kept. */
  replacedCertificate(name: string): StoredCertificate | undefined {
    return this.#parts.certificates.replaced(name)
  }

  /** All certificates, sorted by name. Returns the same array until something changes. */
  get certificates(): readonly StoredCertificate[] {
    return this.#parts.certificates.list
  }

  /** The shared TLS session ticket key, if one has been created. Each rotation creates a new object. */
  get ticketKeys(): StoredTicketKeys | undefined {
    return this.#parts.ticketKeys
  }

  apiToken(id: string): StoredApiToken | undefined {
    return this.#parts.apiTokens.get(id)
  }

  /** All API tokens, oldest first. */
  get apiTokens(): readonly StoredApiToken[] {
    return this.#parts.apiTokens.list
  }

  /** The grants of application teams, sorted by name. Every change creates a new array. */
  get grants(): readonly Grant[] {
    return this.#parts.grants
  }

  /** The identity provider; undefined if none is configured. */
  get provider(): StoredProvider | undefined {
    return this.#parts.provider
  }

  secondFactor(user: string): StoredSecondFactor | undefined {
    return this.#parts.secondFactors.get(user)
  }

  schedule(id: string): Schedule | undefined {
    return this.#parts.schedules.get(id)
  }

  /** The pending and refused scheduled changes, ordered by due time. */
  get schedules(): readonly Schedule[] {
    return this.#parts.schedules.list
  }

  /** The running and recent watches of guarded and confirmed changes, newest first. */
  get watches(): readonly Watch[] {
    return this.#parts.watches
  }

  /** The managers of objects, by path. Some of the objects may have been removed. */
  get managers(): ReadonlyMap<string, string> {
    return this.#parts.managers
  }

  /** The running rolling update, or else the last one, if any. */
  get update(): UpdateJob | undefined {
    return this.#parts.update
  }

  get files(): Readonly<Pick<FileStore, 'list' | 'get' | 'replaced' | 'uploads' | 'refusal'>> {
    return this.#parts.files
  }

  records(table: RecordTable): Records {
    return this.#parts.records[table]
  }

  /** The results of service discovery. Every change creates a new object. */
  get discovery(): DiscoveryResults {
    return this.#parts.discovery
  }

  session(key: string): SessionEntry | undefined {
    return this.#parts.sessions.get(key)
  }

  get sessionCount(): number {
    return this.#parts.sessions.size
  }

  /** A hash of the session entries (16 hex digits), for comparing nodes. It is maintained incrementally. */
  get sessionsHash(): string {
    return this.#parts.sessions.hash
  }

  /** All session entries, least recently set first. The next `apply` invalidates the iterator. */
  sessions(): Iterable<SessionUpdate> {
    return this.#parts.sessions
  }

  /** Visits the session entries in resumable steps. See `SessionEntries.scan`. */
  scanSessions(from: number, slots: number, each: (update: SessionUpdate) => unknown): number {
    return this.#parts.sessions.scan(from, slots, each)
  }

  /** Sets the callback for each batch of session updates that is applied from the log. */
  watchSessions(applied: (updates: readonly SessionUpdate[], actor: Actor) => void): void {
    this.#sessionsApplied = applied
  }

  /** The hash by which nodes compare their replicated state. It is cached until the hashed data changes. */
  hash(sha256: (data: Uint8Array) => string = sha256Hex): string {
    return (this.#hash ??= stateHash(this.#parts, sha256))
  }

  // Applying entries

  #applyMembership(entry: Entry): void {
    const membership = readMembership(entry.data)
    if (membership === undefined) return
    const change = membershipChange(this.#parts.membership, membership, this.#parts.level)
    this.#parts.membership = membership
    this.#hash = undefined
    if (change !== undefined)
      this.#record(entry.index, this.#parts.lastEpochMs, system, change.action, change.detail, null)
  }

  #applyCommand(index: number, decoded: DecodeResult): Outcome {
    if (!decoded.ok) return { id: '', index, code: 'invalid', detail: decoded.detail, revision: this.revision }
    const { command } = decoded
    // Track frequent automatic commands separately, so that they do not evict user commands from duplicate detection.
    const ids =
      command.kind === 'sessions' ||
      command.kind === 'discovery' ||
      command.kind === 'records' ||
      command.kind === 'watch-progress' ||
      command.kind === 'file-chunk'
        ? this.#parts.sessionCommandIds
        : this.#parts.commandIds
    const before = ids.get(command.id)
    if (before !== undefined) {
      const code = before.code === 'ok' ? 'duplicate' : before.code
      const detail = clusterMessages.appliedBefore({ index: before.index, code: before.code })
      return { id: command.id, index, ...verdict(code, detail), revision: this.revision }
    }
    if (command.atEpochMs > this.#parts.lastEpochMs) this.#parts.lastEpochMs = command.atEpochMs
    const result = this.#audited(command, index, this.#execute(command, index))
    if (result.code === 'ok') rememberRemovals(this.#parts, command, index)
    ids.add(command.id, { index, code: result.code })
    return { id: command.id, index, ...result, revision: this.revision }
  }

  #execute(command: ReadCommand, index: number): Applied {
    const parts = this.#parts
    const configuration = this.#configuration
    if (command.level !== undefined && command.level > parts.level)
      return verdict('not-supported', clusterMessages.commandNeedsLevel({ level: command.level, current: parts.level }))
    switch (command.kind) {
      case 'init':
        return this.#init(command)
      case 'config-apply':
      case 'config-edit':
        return applyChange(parts, configuration, command)
      case 'watch-progress':
      case 'watch-end':
      case 'watch-dismiss':
        return applyWatchCommand(parts, command)
      case 'managers-put':
        return putManagers(parts.managers, configuration.document, command)
      case 'config-rollback':
        return configuration.apply(command)
      case 'grant-put':
        return putGrant(parts, configuration.active.expanded, command)
      case 'grant-delete':
        return deleteGrant(parts, command.name)
      case 'user-put':
        return putUser(parts, command)
      case 'user-delete':
        return deleteUser(parts, command)
      case 'token-create':
        return createJoinToken(parts, command)
      case 'token-consume':
        return consumeJoinToken(parts, command)
      case 'raise-level':
        return raiseLevel(parts, command)
      case 'audit':
        // Store the translatable message as it is: unlike the plain detail, it has no JSON line (see `entryDetail`).
        if (command.detailCoded !== undefined)
          parts.auditMessages.add({ ...command, index }, command.detailCoded, parts.level)
        return done(command.action, command.detail)
      case 'sessions':
        for (const update of command.entries) parts.sessions.apply(update)
        this.#sessionsApplied?.(command.entries, command.actor)
        return ok
      case 'discovery':
        parts.discovery = withUpdates(parts.discovery, command.updates, configuration.active.index(discoveryKeys))
        return ok
      case 'records':
        return parts.records[command.table].write(command.writes, index)
      case 'file-chunk':
      case 'file-abort':
      case 'file-put':
      case 'file-remove':
      case 'file-rollback':
        return parts.files.apply(command, command.atEpochMs, parts.level)
      case 'schedule-put':
        return putSchedule(parts, configuration, command)
      case 'schedule-apply':
        return applySchedule(parts, configuration, command)
      case 'schedule-refuse':
      case 'schedule-cancel':
        return endSchedule(parts, command)
      case 'certificate-put':
      case 'certificate-remove':
      case 'certificate-rollback':
      case 'ocsp-put':
      case 'revocations-put':
      case 'ticket-keys':
        this.#hash = undefined
        return applyCertificateCommand(parts, command, index)
      case 'api-token-create':
      case 'api-token-revoke':
      case 'api-token-used':
        return applyApiTokenCommand(parts, command)
      case 'provider-put':
        return putProvider(parts, command)
      case 'second-factor-put':
      case 'second-factor-remove':
      case 'second-factor-use':
        return applySecondFactorCommand(parts, command)
      case 'update-start':
      case 'update-step':
      case 'update-cancel': {
        const { job, ...applied } = applyUpdateCommand(parts.update, atLevel(command, parts.level))
        if (job !== undefined) parts.update = job
        this.#hash = undefined
        return applied
      }
      case 'activate':
        return activate(parts, configuration, command, index)
      case 'restore':
        return restoreBackup(parts, configuration, command, index)
      default:
        throw new Error(`unknown command ${JSON.stringify(command satisfies never)}`)
    }
  }

  #init(command: CommandOf<'init'>): Applied {
    const parts = this.#parts
    if (parts.clusterId !== '')
      return verdict('already-initialised', clusterMessages.alreadyInitialized({ id: parts.clusterId }))
    if (command.user.role !== 'administrator') return verdict('invalid', clusterMessages.firstUserRole())
    const candidate = this.#configuration.candidate(command)
    if (!candidate.ok) return candidate.rejection
    parts.clusterId = command.clusterId
    parts.secrets = command.secrets
    parts.users.set(command.user.name, command.user)
    const { actor, atEpochMs } = command
    this.#configuration.addRevision(candidate, { actor, atEpochMs, comment: 'first configuration' })
    const detail = auditMessages.init({ id: command.clusterId, user: command.user.name })
    return done('cluster.init', detail, { revision: this.revision })
  }

  // The audit log

  /** Writes the audit entry that a handler returned, if any. */
  #audited(command: ReadCommand, index: number, { audit, ...result }: Applied): Verdict {
    if (audit === undefined) return result
    const { action, actor = command.actor, revision = null } = audit
    this.#record(index, command.atEpochMs, actor, action, storedAt(audit, 'detail'), revision)
    return ok
  }

  #record(
    index: number,
    atEpochMs: number,
    actor: Actor,
    action: string,
    detail: Message | string,
    revision: number | null,
  ): void {
    const entry = { index, atEpochMs, actor, action, detail: textOf(detail), revision }
    this.#parts.audit.add(entry, this.level)
    if (typeof detail !== 'string') this.#parts.auditMessages.add(entry, detail, this.level)
    this.#hash = undefined
  }
}
