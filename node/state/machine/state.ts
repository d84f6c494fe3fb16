/**
 * The replicated state machine. Entries of the log go in, one by one; what the cluster has agreed on comes out. Pure, total
 * and deterministic: the same entries give the same state on every node, byte for byte, whatever is in them.
 */
import { auditMessages, lines, roleName } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { about, clauses, verbatim } from '../../../messages/en/common.ts'
import { filesMessages } from '../../../messages/en/filters/files.ts'
import { coded, messageAt, textOf, type Message, type Parameter } from '../../../messages/message.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import { diffDocuments } from '../../config/change/diff.ts'
import { keepManaged } from '../../config/change/managed.ts'
import { discoveryKeysOf } from '../../config/rules/discovery.ts'
import { fieldLevels, newerFields, type FieldLevel } from '../../config/levels.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { sha256Hex } from '../../config/values/sha256.ts'
import { checkDocument, validateDocument, type CheckResult, type ValidationResult } from '../../config/validate.ts'
import type { Entry, Membership } from '../../../consensus/core/types.ts'
import { applyApiTokenCommand } from '../api-tokens.ts'
import { storedAt, verdict } from '../audit-content.ts'
import { stateLimits, type Fate } from '../bounded.ts'
import { applyCertificateCommand, certificateLevel } from '../certificates.ts'
import { decodeCommand, type DecodeResult, type ReadCommand, atLevel } from '../command.ts'
import { withUpdates, type DiscoveryResults } from '../discovery.ts'
import type { Records, RecordTable } from '../records.ts'
import { edited, editLevel, editOf } from '../edit.ts'
import type { FileStore } from '../files.ts'
import type { Splice } from '../history.ts'
import { commandLevel, lacking, LevelError, messageLevel, supportText } from '../level.ts'
import { membershipChange, readMembership } from '../membership.ts'
import { providerVersion } from '../provider.ts'
import { frozen, StoredRevision } from '../revision.ts'
import { applySecondFactorCommand } from '../second-factors.ts'
import { instantText } from '../schedules.ts'
import type { SessionEntry } from '../session-entries.ts'
import {
  emptyParts,
  SnapshotReader,
  writeSnapshot,
  type Parts,
  type RevisionMeta,
  type StoredToken,
} from '../snapshot.ts'
import { applyUpdateCommand, type UpdateJob } from '../update-job.ts'
import type {
  Actor,
  Applied,
  AuditEntry,
  ClusterSecrets,
  Outcome,
  Revision,
  Schedule,
  SessionUpdate,
  StoredApiToken,
  StoredCertificate,
  StoredProvider,
  StoredSecondFactor,
  StoredTicketKeys,
  StoredUser,
  Verdict,
} from '../types.ts'

/** Lines of a diff that go into the audit log. */
const maxDetailLines = 20
const maxPage = 1000
/** Revisions of which it is remembered what they have changed. */
const maxSummaries = 1000
const system: Actor = { name: 'system', from: '', node: '' }

type CommandOf<K extends ReadCommand['kind']> = Extract<ReadCommand, { kind: K }>
type JoinClaim = Pick<CommandOf<'token-consume'>, 'secretHash' | 'peer' | 'nowEpochMs' | 'commandLevel'>
const ok: Verdict = { code: 'ok', detail: '' }

function changesOf(before: ConfigurationDocument, after: ConfigurationDocument): Message[] {
  return diffDocuments(before, after, maxDetailLines).map((change) => verbatim(messageAt(change, 'text')))
}

/** The canonical text of a document, where it is known already, and its hash. */
interface KnownText {
  readonly text: string
  readonly hash: string | undefined
}

/** What an edit of the document in force leads to, worked out before it came. */
interface Foreseen {
  readonly document: ConfigurationDocument
  readonly splice: Splice
  readonly result: CheckResult
  /** SHA-256 of the new text, hex. */
  readonly hash: string
}

export class ClusterState {
  readonly #parts: Parts
  readonly #understood: number
  readonly #fieldLevels: readonly FieldLevel[]
  #document: ConfigurationDocument
  #hash: string | undefined
  readonly #summaries = new Map<number, readonly Message[]>()
  /** The last document that was checked here and found valid. */
  #checked: Extract<CheckResult, { ok: true }> | undefined
  #foreseen: Foreseen | undefined
  #sessionApplied: ((update: SessionUpdate) => void) | undefined

  private constructor(parts: Parts, understood: number, levels: readonly FieldLevel[] = fieldLevels) {
    this.#parts = parts
    this.#understood = understood
    this.#fieldLevels = levels
    const text = parts.history.newestText
    this.#document = frozen(text === '' ? emptyDocument() : (JSON.parse(text) as ConfigurationDocument))
  }

  /** The state before the first entry: revision 0 with an empty document, no users. `understood`: the highest level of commands
   *  that it takes, and `levels`: of which its fields are, for tests of other versions. */
  static empty(understood: number = commandLevel, levels: readonly FieldLevel[] = fieldLevels): ClusterState {
    return new ClusterState(emptyParts(), understood, levels)
  }

  /** From the chunks of `snapshot()`, however they are cut. Throws when they are damaged or of a newer version (`LevelError`). */
  static restore(chunks: Iterable<Uint8Array>, understood: number = commandLevel): ClusterState {
    const restoration = ClusterState.restoration(understood)
    for (const chunk of chunks) restoration.add(chunk)
    return restoration.finish()
  }

  /** The same, piece by piece: a large state comes back in many short turns. Both methods throw as `restore` does. */
  static restoration(understood: number = commandLevel): { add(chunk: Uint8Array): void; finish(): ClusterState } {
    const reader = new SnapshotReader(understood)
    return { add: (chunk) => reader.add(chunk), finish: () => new ClusterState(reader.finish(), understood) }
  }

  /** The whole state as chunks of at most 256 KiB. Fixed at the call: entries may be applied while they are read. */
  snapshot(): Iterable<Uint8Array> {
    return writeSnapshot(this.#parts)
  }

  /**
   * Applies the next entry of the log. The outcome of a command (its `id` is empty when the bytes were no command), or
   * undefined for other entries and for entries that were applied before. Throws when entries are missing in between, which is
   * a bug of the caller; and a `LevelError`, having changed nothing, for an entry that only a newer version understands: this
   * state has come to its end then, and will throw the same again.
   */
  apply(entry: Entry): Outcome | undefined {
    const parts = this.#parts
    if (entry.index <= parts.appliedIndex) return undefined
    if (entry.index !== parts.appliedIndex + 1)
      throw new Error(`entry ${entry.index} after ${parts.appliedIndex}: entries are missing`)
    const decoded = entry.type === 'command' ? decodeCommand(entry.data, this.#understood) : undefined
    if (decoded !== undefined) this.#assertUnderstood(entry.index, decoded)
    parts.appliedIndex = entry.index
    if (entry.type === 'membership') this.#applyMembership(entry)
    return decoded === undefined ? undefined : this.#applyCommand(entry.index, decoded)
  }

  /** What a revision has changed, in English, where this node has seen it come: so nobody has to compare large documents for it. */
  summary(revision: number): readonly string[] | undefined {
    return this.#summaries.get(revision)?.map(({ text }) => text)
  }

  /**
   * The summary of a revision as messages. Compares two stored documents where `summary` is undefined, and caches the result.
   * Empty when the revision or the one before it is no longer kept.
   */
  summaryCoded(revision: number): readonly Message[] {
    const known = this.#summaries.get(revision)
    if (known !== undefined) return known
    const before = revision === 1 ? emptyDocument() : this.revision_(revision - 1)?.document
    const after = before === undefined ? undefined : this.revision_(revision)?.document
    if (before === undefined || after === undefined) return []
    const changes = changesOf(before, after)
    this.#cacheSummary(revision, changes)
    return changes
  }

  #cacheSummary(revision: number, changes: readonly Message[]): void {
    this.#summaries.set(revision, changes)
    if (this.#summaries.size > maxSummaries) this.#summaries.delete(this.#summaries.keys().next().value!)
  }

  /** Validates what may become the next document. Submitted as it comes from here, it is neither read nor written out again. */
  check(value: unknown): CheckResult {
    const result = checkDocument(value, this.#document)
    if (result.ok) this.#checked = result
    return result
  }

  /** The shortest command for a change: an edit, where this is the revision that it expects and all members know edits. */
  shortened(change: Parameters<typeof editOf>[0]): ReturnType<typeof editOf> {
    if (this.level < editLevel || change.expectRevision !== this.revision) return change
    const { document } = change
    return editOf(
      change,
      this.#parts.history.newestText,
      document === this.#checked?.document ? this.#checked.text : canonicalText(document),
    )
  }

  /**
   * Works out an edit that has been proposed, while the cluster decides on it: `apply` then has little left to do. Changes nothing that can be seen.
   * @param document what the edit was made of
   * @param sha256 hex
   */
  foresee(
    { expectRevision, splice }: { readonly expectRevision: number; readonly splice: Splice },
    document: ConfigurationDocument,
    sha256: (data: Uint8Array) => string,
  ): void {
    if (expectRevision !== this.revision) return
    const checked = this.#checked
    this.#checked = undefined
    const result =
      document === checked?.document ? checked : edited(this.#parts.history.newestText, splice, this.#document)
    this.#foreseen = {
      document: this.#document,
      splice,
      result,
      hash: result.ok ? sha256(new TextEncoder().encode(result.text)) : '',
    }
  }

  #assertUnderstood(index: number, decoded: DecodeResult): void {
    if (!decoded.ok) {
      if (decoded.level !== undefined)
        throw new LevelError(clusterMessages.logEntry({ index }), decoded.level, this.#understood)
      return
    }
    const { command } = decoded
    // A raise that is refused is refused by every version alike.
    if (command.kind !== 'raise-level' || command.to <= this.#understood) return
    if (this.#parts.commandIds.get(command.id) !== undefined || this.#raiseVerdict(command).code !== 'ok') return
    throw new LevelError(clusterMessages.clusterSince({ index }), command.to, this.#understood)
  }

  // — what was agreed on —

  get appliedIndex(): number {
    return this.#parts.appliedIndex
  }

  /** Highest level of commands that may be in the log (`level.ts`). */
  get level(): number {
    return this.#parts.level
  }

  /** Empty before `init`. */
  get clusterId(): string {
    return this.#parts.clusterId
  }

  /** Undefined before `init`. */
  get secrets(): ClusterSecrets | undefined {
    return this.#parts.secrets
  }

  get membership(): Membership {
    return this.#parts.membership
  }

  /** Number of the configuration in force; 0: none has been made yet. */
  get revision(): number {
    return this.#parts.history.newest
  }

  /** The configuration in force. Frozen. */
  get document(): ConfigurationDocument {
    return this.#document
  }

  /** The newest revision; undefined when there is none yet. */
  get current(): Revision | undefined {
    const meta = this.#parts.revisions.at(-1)
    return meta === undefined ? undefined : new StoredRevision(meta, () => this.#document)
  }

  /** One revision; undefined when it does not exist or is not kept any more. */
  revision_(revision: number): Revision | undefined {
    const { revisions } = this.#parts
    const meta = revisions[revision - (revisions[0]?.revision ?? 0)]
    return meta === undefined ? undefined : this.#stored(meta)
  }

  /** At most `limit` revisions, newest first; only those below `before` when it is given. Documents are read on demand. */
  revisions(before: number | undefined, limit: number): Revision[] {
    const { revisions } = this.#parts
    const oldest = revisions[0]?.revision ?? 0
    const end = before === undefined ? revisions.length : Math.max(0, Math.min(revisions.length, before - oldest))
    const start = Math.max(0, end - Math.min(limit, maxPage))
    return revisions
      .slice(start, end)
      .toReversed()
      .map((meta) => this.#stored(meta))
  }

  /** At most `limit` audit entries, newest first; only those with an index below `before` when it is given. */
  audit(before: number | undefined, limit: number): AuditEntry[] {
    return this.#parts.audit.page(before, Math.min(limit, maxPage))
  }

  /** The detail of the audit entry at `index` as a message, where one is kept. */
  auditMessage(index: number): Message | undefined {
    return this.#parts.auditMessages.get(index)
  }

  /** Audit entries ever made, those included that are not kept any more. */
  get auditTotal(): number {
    return this.#parts.audit.total
  }

  /** What became of commands whose ids begin so, of the last 10,000; those of sessions are not among them. */
  fates(idPrefix: string): [string, Fate][] {
    return this.#parts.commandIds.beginningWith(idPrefix)
  }

  get users(): StoredUser[] {
    return [...this.#parts.users.values()]
  }

  user(name: string): StoredUser | undefined {
    return this.#parts.users.get(name)
  }

  /** Whether a join token with this hash is unused; its expiry is not looked at. */
  hasToken(secretHash: string): boolean {
    return this.#parts.tokens.has(secretHash)
  }

  certificate(name: string): StoredCertificate | undefined {
    return this.#parts.certificates.get(name)
  }

  /** The version that the certificate in force has replaced; undefined: none is kept. */
  replacedCertificate(name: string): StoredCertificate | undefined {
    return this.#parts.certificates.replaced(name)
  }

  /** All, the names in order. The same list, with the same entries in it, until something changes. */
  get certificates(): readonly StoredCertificate[] {
    return this.#parts.certificates.list
  }

  /** Undefined until the first are made. Another object for each generation. */
  get ticketKeys(): StoredTicketKeys | undefined {
    return this.#parts.ticketKeys
  }

  apiToken(id: string): StoredApiToken | undefined {
    return this.#parts.apiTokens.get(id)
  }

  /** The oldest first. */
  get apiTokens(): readonly StoredApiToken[] {
    return this.#parts.apiTokens.list
  }

  /** Undefined: all users have passwords. */
  get provider(): StoredProvider | undefined {
    return this.#parts.provider
  }

  secondFactor(user: string): StoredSecondFactor | undefined {
    return this.#parts.secondFactors.get(user)
  }

  schedule(id: string): Schedule | undefined {
    return this.#parts.schedules.get(id)
  }

  /** Changes that wait for their time, and those that were refused when it came; the next one first. */
  get schedules(): readonly Schedule[] {
    return this.#parts.schedules.list
  }

  /** The rolling update that is under way, else the last one; undefined: there was none. */
  get update(): UpdateJob | undefined {
    return this.#parts.update
  }

  get files(): Readonly<Pick<FileStore, 'list' | 'get' | 'uploads' | 'refusal'>> {
    return this.#parts.files
  }

  records(table: RecordTable): Records {
    return this.#parts.records[table]
  }

  /** What service discovery has found for the document's names. Another object after every change. */
  get discovery(): DiscoveryResults {
    return this.#parts.discovery
  }

  session(key: string): SessionEntry | undefined {
    return this.#parts.sessions.get(key)
  }

  get sessionCount(): number {
    return this.#parts.sessions.size
  }

  /** Equal on nodes that have the same session entries, 16 hexadecimal digits. Kept up with each change: costs nothing to ask. */
  get sessionsHash(): string {
    return this.#parts.sessions.hash
  }

  /** All session entries, the least recently set first. Not to be kept across `apply`. */
  sessions(): Iterable<SessionUpdate> {
    return this.#parts.sessions
  }

  /** Those in at most `slots` places, to be gone on with later (`SessionEntries.scan`). */
  scanSessions(from: number, slots: number, each: (update: SessionUpdate) => unknown): number {
    return this.#parts.sessions.scan(from, slots, each)
  }

  /** From now on `applied` is told of each session update that an entry of the log brings. */
  watchSessions(applied: (update: SessionUpdate) => void): void {
    this.#sessionApplied = applied
  }

  /**
   * One hash over what nodes must agree on, to compare them: cluster, revision and document, members, users, unused join
   * tokens, certificates, and the whole audit log from its first entry on. Not part of it: the applied index and the command ids, which
   * move with every entry, and sessions. Cheap while none of it changes.
   */
  hash(sha256: (data: Uint8Array) => string = sha256Hex): string {
    if (this.#hash !== undefined) return this.#hash
    const {
      clusterId,
      revisions,
      membership,
      users,
      tokens,
      audit,
      certificates,
      ticketKeys,
      apiTokens,
      secondFactors,
      provider,
      level,
    } = this.#parts
    // Nodes of a version that knows no certificates come to the same hash as long as there can be none.
    const later: unknown[] =
      level < certificateLevel
        ? []
        : [
            certificates.digest(sha256),
            ticketKeys?.index ?? 0,
            apiTokens.agreed(),
            [...secondFactors.keys()],
            provider?.settings ?? '',
          ]
    const scheduled = this.schedules.flatMap(({ id, hash, refusal }) => [id, hash, refusal])
    if (scheduled.length > 0) later.push(scheduled)
    const { update } = this.#parts
    if (update !== undefined) later.push([update.id, update.state, update.machines.map(({ step }) => step)])
    this.#hash = sha256(
      new TextEncoder().encode(
        JSON.stringify([
          'haechi-state-1',
          clusterId,
          this.revision,
          revisions.at(-1)?.hash ?? '',
          membership,
          [...users.values()],
          [...tokens.keys()],
          audit.total,
          audit.digest,
          ...later,
        ]),
      ),
    )
    return this.#hash
  }

  #stored(meta: RevisionMeta): Revision {
    const { history } = this.#parts
    return new StoredRevision(meta, () => JSON.parse(history.text(meta.revision)!) as ConfigurationDocument)
  }

  // — entries —

  #applyMembership(entry: Entry): void {
    const membership = readMembership(entry.data)
    if (membership === undefined) return
    const change = membershipChange(this.#parts.membership, membership)
    this.#parts.membership = membership
    this.#hash = undefined
    if (change !== undefined)
      this.#record(entry.index, this.#parts.lastEpochMs, system, change.action, change.detail, null)
  }

  #applyCommand(index: number, decoded: DecodeResult): Outcome {
    if (!decoded.ok) return { id: '', index, code: 'invalid', detail: decoded.detail, revision: this.revision }
    const { command } = decoded
    // Frequent automatic commands must not push the ids of users' commands out of their window.
    const ids =
      command.kind === 'sessions' ||
      command.kind === 'discovery' ||
      command.kind === 'records' ||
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
    const result = this.#execute(command, index)
    ids.add(command.id, { index, code: result.code })
    return { id: command.id, index, ...result, revision: this.revision }
  }

  #execute(command: ReadCommand, index: number): Verdict {
    if (command.level !== undefined && command.level > this.#parts.level) {
      return verdict(
        'not-supported',
        clusterMessages.commandNeedsLevel({ level: command.level, current: this.#parts.level }),
      )
    }
    switch (command.kind) {
      case 'init':
        return this.#init(command, index)
      case 'config-apply':
        return this.#configApply(command, index)
      case 'config-edit':
        return this.#configEdit(command, index)
      case 'config-rollback':
        return this.#configRollback(command, index)
      case 'user-put':
        return this.#userPut(command, index)
      case 'user-delete':
        return this.#userDelete(command, index)
      case 'token-create':
        return this.#tokenCreate(command, index)
      case 'token-consume':
        return this.#tokenConsume(command, index)
      case 'raise-level':
        return this.#raiseLevel(command, index)
      case 'audit':
        // The message omits what the detail holds for programs (`entryDetail`), so it keeps its own text.
        if (command.detailCoded !== undefined) this.#keepMessage(index, command.detailCoded)
        return this.#change(command, index, command.action, command.detail)
      case 'sessions':
        for (const update of command.entries) {
          this.#parts.sessions.apply(update)
          this.#sessionApplied?.(update)
        }
        return ok
      case 'discovery':
        this.#parts.discovery = withUpdates(this.#parts.discovery, command.updates, discoveryKeysOf(this.#document))
        return ok
      case 'records':
        return this.#parts.records[command.table].write(command.writes, index)
      case 'file-chunk':
      case 'file-abort':
      case 'file-put':
      case 'file-remove':
        return this.#audited(command, index, this.#parts.files.apply(command, command.atEpochMs))
      case 'schedule-put':
        return this.#schedulePut(command, index)
      case 'schedule-apply':
        return this.#scheduleApply(command, index)
      case 'schedule-refuse':
      case 'schedule-cancel':
        return this.#scheduleEnd(command, index)
      case 'certificate-put':
      case 'certificate-remove':
      case 'certificate-rollback':
      case 'ocsp-put':
      case 'ticket-keys': {
        const applied = applyCertificateCommand(this.#parts, command, index)
        this.#hash = undefined
        return this.#audited(command, index, applied)
      }
      case 'api-token-create':
      case 'api-token-revoke':
      case 'api-token-used':
        return this.#audited(command, index, applyApiTokenCommand(this.#parts, command))
      case 'provider-put': {
        const { provider, expect, summary } = command
        if (expect !== undefined && expect !== providerVersion(this.#parts.provider))
          return verdict('provider-changed', clusterMessages.providerChanged())
        this.#parts.provider = provider ?? undefined
        const fallback = provider === null ? auditMessages.providerRemoved() : auditMessages.providerSet()
        const detail = summary === undefined ? fallback : storedAt({ ...command, summary }, 'summary')
        return this.#change(command, index, 'provider.put', detail)
      }
      case 'second-factor-put':
      case 'second-factor-remove':
      case 'second-factor-use':
        return this.#audited(command, index, applySecondFactorCommand(this.#parts, command))
      case 'update-start':
      case 'update-step':
      case 'update-cancel': {
        const { job, ...applied } = applyUpdateCommand(this.#parts.update, atLevel(command, this.level))
        if (job !== undefined) this.#parts.update = job
        this.#hash = undefined
        return this.#audited(command, index, applied)
      }
      case 'restore':
        return this.#restoreBackup(command, index)
      default:
        throw new Error(`unknown command ${JSON.stringify(command satisfies never)}`)
    }
  }

  #audited(command: ReadCommand, index: number, { audit, ...result }: Applied): Verdict {
    return audit === undefined ? result : this.#change(command, index, audit.action, storedAt(audit, 'detail'))
  }

  /** Writes the audit entry of a change that has been made. */
  #change(
    command: ReadCommand,
    index: number,
    action: string,
    detail: Message | string,
    revision: number | null = null,
  ): Verdict {
    this.#record(index, command.atEpochMs, command.actor, action, detail, revision)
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
    this.#parts.audit.add({ index, atEpochMs, actor, action, detail: textOf(detail), revision })
    if (typeof detail !== 'string') this.#keepMessage(index, detail)
    this.#hash = undefined
  }

  #keepMessage(index: number, message: Message): void {
    this.#parts.auditMessages.add(index, JSON.stringify(message), this.level >= messageLevel)
  }

  #init(command: CommandOf<'init'>, index: number): Verdict {
    const parts = this.#parts
    if (parts.clusterId !== '')
      return verdict('already-initialised', clusterMessages.alreadyInitialized({ id: parts.clusterId }))
    if (command.user.role !== 'administrator') return verdict('invalid', clusterMessages.firstUserRole())
    // Of any level: a cluster begins with all that its first node's version has, and is raised to that next.
    const result = validateDocument(command.document)
    if (!result.ok) return invalidDocument(result)
    parts.clusterId = command.clusterId
    parts.secrets = command.secrets
    parts.users.set(command.user.name, command.user)
    this.#addRevision(result.document, command, 'first configuration', null)
    return this.#change(
      command,
      index,
      'cluster.init',
      auditMessages.init({ id: command.clusterId, user: command.user.name }),
      this.revision,
    )
  }

  // — the level —

  /** Depends on the log alone, not on what this version understands: all nodes must come to the same. */
  #raiseVerdict(command: CommandOf<'raise-level'>): Verdict {
    if (command.to <= this.#parts.level)
      return verdict('ok', clusterMessages.levelReached({ level: this.#parts.level }))
    const missing = lacking(this.#parts.membership, command.support, command.to)
    return missing.length === 0 ? ok : verdict('not-supported', clauses(missing))
  }

  #raiseLevel(command: CommandOf<'raise-level'>, index: number): Verdict {
    const { level } = this.#parts
    const result = this.#raiseVerdict(command)
    if (result.code !== 'ok' || command.to <= level) return result
    this.#parts.level = command.to
    return this.#change(
      command,
      index,
      'cluster.raise-level',
      lines([auditMessages.levelRaised({ from: level, to: command.to }), supportText(command.support)]),
    )
  }

  // — configuration —

  #configApply(command: CommandOf<'config-apply'>, index: number): Verdict {
    const conflict = this.#conflict(command.expectRevision)
    if (conflict !== undefined) return conflict
    const result = this.#validated(command.document)
    if (!result.ok) return invalidDocument(result)
    return this.#replaceDocument(result.document, command, index, 'config.apply', '', null)
  }

  #configEdit(command: CommandOf<'config-edit'>, index: number): Verdict {
    const conflict = this.#conflict(command.expectRevision)
    if (conflict !== undefined) return conflict
    const foreseen = this.#foreseen
    const isForeseen =
      foreseen !== undefined && foreseen.document === this.#document && sameSplice(foreseen.splice, command.splice)
    const checked = isForeseen
      ? foreseen.result
      : edited(this.#parts.history.newestText, command.splice, this.#document)
    this.#foreseen = undefined
    const result = this.#allowed(checked)
    if (!result.ok) return invalidDocument(result)
    const text = checked.ok ? { text: checked.text, hash: isForeseen ? foreseen.hash : undefined } : undefined
    return this.#replaceDocument(result.document, command, index, 'config.apply', '', null, text)
  }

  #configRollback(command: CommandOf<'config-rollback'>, index: number): Verdict {
    const conflict = this.#conflict(command.expectRevision)
    if (conflict !== undefined) return conflict
    const text = this.#parts.history.text(command.toRevision)
    if (text === undefined) return verdict('not-found', clusterMessages.noRevision({ revision: command.toRevision }))
    // A version of the rules that is newer than the document may refuse it.
    const stored = this.#validated(JSON.parse(text))
    const result = stored.ok ? keepManaged(stored.document, this.#document) : stored
    if (!result.ok) return invalidDocument(result)
    const lead = auditMessages.rolledBack({ revision: command.toRevision })
    return this.#replaceDocument(result.document, command, index, 'config.rollback', lead, command.toRevision)
  }

  #restoreBackup(command: CommandOf<'restore'>, index: number): Verdict {
    const conflict = this.#conflict(command.expectRevision)
    if (conflict !== undefined) return conflict
    const result = this.#validated(command.document)
    if (!result.ok) return invalidDocument(result)
    const parts = this.#parts
    const certificates = parts.certificates.copy()
    for (const { expect, ...certificate } of command.certificates) {
      const { name } = certificate
      if (expect !== (certificates.get(name)?.index ?? 0))
        return verdict('certificate-changed', clusterMessages.certificateChanged({ name }))
      const refusal = certificates.refusal(certificate)
      if (refusal !== undefined) return verdict('invalid', clusterMessages.aboutCertificate({ name, reason: refusal }))
      certificates.replace({ ...certificate, index, atEpochMs: command.atEpochMs }, parts.level)
    }
    const users = command.users.filter(
      ({ name }, at, all) => !parts.users.has(name) && all.findIndex((other) => other.name === name) === at,
    )
    if (parts.users.size + users.length > stateLimits.users)
      return verdict('invalid', clusterMessages.userLimit({ max: stateLimits.users }))
    const { files = [] } = command
    const unfit = parts.files.refusalOfUploads(files)
    if (unfit !== undefined) return verdict('invalid', unfit)
    const changes = changesOf(this.#document, result.document)
    if (changes.length + files.length + users.length + command.certificates.length === 0 && command.provider === null)
      return verdict('ok', clusterMessages.restoreIdentical())
    // From here on nothing is refused any more.
    parts.certificates = certificates
    for (const upload of files) parts.files.finish(upload, command.atEpochMs)
    for (const user of users)
      parts.users.set(user.name, { ...user, generation: Math.max(user.generation, this.#lowestGenerationOfNew) })
    for (const factor of command.secondFactors)
      if (users.some(({ name }) => name === factor.user)) parts.secondFactors.set(factor.user, factor)
    if (command.provider !== null) parts.provider = command.provider
    if (changes.length > 0) this.#addRevision(result.document, command, command.comment, null)
    const detail = [
      storedAt(command, 'summary'),
      command.comment === '' ? '' : `“${command.comment}”`,
      ...listed(auditMessages.certificates, command.certificates),
      ...listed(
        filesMessages.restored,
        files.map(({ file }) => file),
      ),
      ...listed(auditMessages.users, users),
      command.provider === null ? '' : auditMessages.provider(),
      ...changes,
    ]
    return this.#change(command, index, 'cluster.restore', lines(detail), changes.length === 0 ? null : this.revision)
  }

  /** A field that older members do not have is refused here as it is by them, with the same code. */
  #validated(document: unknown): ValidationResult {
    return this.#allowed(validateDocument(document))
  }

  #allowed(result: ValidationResult): ValidationResult {
    const newer = result.ok ? newerFields(result.document, this.#parts.level, this.#fieldLevels) : []
    if (newer.length === 0) return result
    return {
      ok: false,
      problems: newer.map(({ field, level }) => ({
        field,
        ...coded('message', clusterMessages.needsLevel({ level, current: this.#parts.level })),
      })),
    }
  }

  #conflict(expectRevision: number): Verdict | undefined {
    if (expectRevision === this.revision) return undefined
    return verdict(
      'revision-conflict',
      clusterMessages.revisionConflict({ expected: expectRevision, current: this.revision }),
    )
  }

  #replaceDocument(
    document: ConfigurationDocument,
    command: CommandOf<'config-apply'> | CommandOf<'config-edit'> | CommandOf<'config-rollback'>,
    index: number,
    action: string,
    lead: Message | string,
    rolledBackTo: number | null,
    known?: KnownText,
  ): Verdict {
    const changes = changesOf(this.#document, document)
    if (changes.length === 0) return verdict('ok', clusterMessages.revisionIdentical())
    this.#addRevision(document, command, command.comment, rolledBackTo, known)
    this.#cacheSummary(this.revision, changes)
    const comment = command.comment === '' ? '' : `“${command.comment}”`
    const detail = lines([lead, comment, ...changes])
    return this.#change(command, index, action, detail, this.revision)
  }

  #addRevision(
    document: ConfigurationDocument,
    command: ReadCommand,
    comment: string,
    rolledBackTo: number | null,
    known?: KnownText,
  ): void {
    const parts = this.#parts
    const text = known?.text ?? canonicalText(document)
    const hash = known?.hash ?? sha256Hex(new TextEncoder().encode(text))
    parts.history.add(text)
    parts.revisions.push({
      revision: parts.history.newest,
      author: command.actor.name,
      from: command.actor.from,
      atEpochMs: command.atEpochMs,
      comment,
      rolledBackTo,
      hash,
    })
    const gone = parts.history.oldest - parts.revisions[0]!.revision
    if (gone > 0) parts.revisions = parts.revisions.slice(gone)
    this.#document = frozen(document)
    if (parts.discovery.size > 0) parts.discovery = withUpdates(parts.discovery, [], discoveryKeysOf(document))
    this.#hash = undefined
  }

  // — changes that wait —

  #schedulePut(command: CommandOf<'schedule-put'>, index: number): Verdict {
    const { schedules } = this.#parts
    const { scheduleId: id, dueEpochMs, comment, actor, atEpochMs, expectRevision: baseRevision } = command
    const conflict = this.#conflict(baseRevision)
    if (conflict !== undefined) return conflict
    const result = this.#validated(command.document)
    if (!result.ok) return invalidDocument(result)
    const changes = changesOf(this.#document, result.document)
    if (changes.length === 0) return verdict('invalid', clusterMessages.noChange())
    const text = canonicalText(result.document)
    const refusal = schedules.refusal({ id, text })
    if (refusal !== undefined) return verdict('invalid', refusal)
    schedules.put({
      id,
      actor,
      atEpochMs,
      dueEpochMs,
      comment,
      baseRevision,
      text,
      hash: sha256Hex(new TextEncoder().encode(text)),
      refusal: '',
    })
    const detail = [
      auditMessages.scheduled({ id, time: instantText(dueEpochMs) }),
      comment === '' ? '' : `“${comment}”`,
      ...changes,
    ]
    return this.#change(command, index, 'schedule.put', lines(detail))
  }

  #scheduleApply(command: CommandOf<'schedule-apply'>, index: number): Verdict {
    const { schedules } = this.#parts
    const schedule = schedules.get(command.scheduleId)
    if (schedule === undefined || schedule.refusal !== '') return noSchedule(command.scheduleId)
    const conflict = this.#conflict(command.expectRevision)
    if (conflict !== undefined) return conflict
    const result = this.#validated(command.document)
    if (!result.ok) return invalidDocument(result)
    schedules.remove(schedule.id)
    this.#hash = undefined
    const { actor, comment, id, dueEpochMs } = schedule
    const lead = auditMessages.scheduledAs({ id, time: instantText(dueEpochMs) })
    const before = this.revision
    const replaced = this.#replaceDocument(
      result.document,
      { ...command, kind: 'config-apply', actor, comment },
      index,
      'config.apply',
      lead,
      null,
    )
    return this.revision === before
      ? this.#change(command, index, 'schedule.needless', about(lead, auditMessages.scheduleNeedless()))
      : replaced
  }

  #scheduleEnd(command: CommandOf<'schedule-refuse'> | CommandOf<'schedule-cancel'>, index: number): Verdict {
    const { schedules } = this.#parts
    const schedule = schedules.get(command.scheduleId)
    if (schedule === undefined || (command.kind === 'schedule-refuse' && schedule.refusal !== ''))
      return noSchedule(command.scheduleId)
    const subject = auditMessages.schedule({
      id: schedule.id,
      user: schedule.actor.name,
      time: instantText(schedule.dueEpochMs),
    })
    if (command.kind === 'schedule-cancel') {
      schedules.remove(schedule.id)
      return this.#change(command, index, 'schedule.cancel', subject)
    }
    const reason = storedAt(command, 'reason')
    const refusalCoded = this.level >= messageLevel ? command.reasonCoded : undefined
    schedules.put({ ...schedule, refusal: command.reason, ...(refusalCoded === undefined ? {} : { refusalCoded }) })
    return this.#change(command, index, 'schedule.refuse', about(subject, reason))
  }

  // — users —

  #userPut(command: CommandOf<'user-put'>, index: number): Verdict {
    const { users } = this.#parts
    const { user } = command
    const known = users.get(user.name)
    if (command.expectGeneration !== undefined && known?.generation !== command.expectGeneration)
      return verdict('not-found', clusterMessages.userChanged({ user: user.name }))
    if (command.expectNone === true && known !== undefined)
      return verdict('user-exists', clusterMessages.userExists({ user: user.name }))
    if (known === undefined && users.size >= stateLimits.users)
      return verdict('invalid', clusterMessages.tooManyUsers({ max: stateLimits.users }))
    if (known !== undefined && known.external !== user.external)
      return verdict('invalid', clusterMessages.otherIdentity({ user: user.name }))
    if (known?.role === 'administrator' && user.role !== 'administrator' && this.#lastAdministrator(user.name)) {
      return verdict('last-administrator', clusterMessages.lastAdministrator({ user: user.name }))
    }
    // Sessions name the generation: it must rise with every change of what they rest on, also when two changes were made
    // from the same reading, and must not come back with a namesake.
    const credentials = known !== undefined && (known.passwordHash !== user.passwordHash || known.role !== user.role)
    const lowest = known === undefined ? this.#lowestGenerationOfNew : known.generation + (credentials ? 1 : 0)
    users.set(user.name, { ...user, generation: Math.max(user.generation, lowest) })
    this.#parts.apiTokens.ownerIs(user.name, user.role)
    const detail = auditMessages.user({ user: user.name, what: userChanges(known, user) })
    return this.#change(command, index, 'user.put', detail)
  }

  /** Sessions of a deleted namesake stay void. */
  get #lowestGenerationOfNew(): number {
    const { retiredGeneration } = this.#parts
    return retiredGeneration > 0 ? retiredGeneration + 1 : 0
  }

  #userDelete(command: CommandOf<'user-delete'>, index: number): Verdict {
    const parts = this.#parts
    const known = parts.users.get(command.name)
    if (known === undefined) return verdict('not-found', clusterMessages.noUser({ user: command.name }))
    if (known.role === 'administrator' && this.#lastAdministrator(command.name)) {
      return verdict('last-administrator', clusterMessages.lastAdministrator({ user: command.name }))
    }
    parts.users.delete(command.name)
    parts.apiTokens.ownerIs(command.name, undefined)
    parts.secondFactors.delete(command.name)
    parts.retiredGeneration = Math.max(parts.retiredGeneration, known.generation)
    return this.#change(
      command,
      index,
      'user.delete',
      auditMessages.userDeleted({ user: command.name, role: roleName(known.role) }),
    )
  }

  /** Whether no other administrator has a password: who comes through the identity provider stands outside when that fails. */
  #lastAdministrator(name: string): boolean {
    if (this.user(name)?.external !== undefined) return false
    return !this.users.some(
      (user) => user.role === 'administrator' && user.name !== name && user.external === undefined,
    )
  }

  // — join tokens —

  #tokenCreate(command: CommandOf<'token-create'>, index: number): Verdict {
    const { tokens } = this.#parts
    const { tokenId, secretHash, role, expiresEpochMs } = command
    if (tokens.has(secretHash)) return verdict('invalid', clusterMessages.joinTokenExists())
    tokens.set(secretHash, { tokenId, secretHash, role, expiresEpochMs } satisfies StoredToken)
    if (tokens.size > stateLimits.tokens) tokens.delete(tokens.keys().next().value!)
    return this.#change(command, index, 'token.create', auditMessages.joinToken({ id: tokenId, role: roleName(role) }))
  }

  /** Why a machine may not join with its token, whatever its name; undefined: it may. */
  joinProblem({ secretHash, peer, nowEpochMs, commandLevel: understood = 1 }: JoinClaim): Verdict | undefined {
    const token = this.#parts.tokens.get(secretHash)
    if (token === undefined) return verdict('token-invalid', clusterMessages.joinTokenUnknown())
    if (nowEpochMs >= token.expiresEpochMs) return verdict('token-invalid', clusterMessages.joinTokenExpired())
    if (token.role !== peer.role)
      return verdict(
        'token-invalid',
        clusterMessages.joinTokenRole({ role: roleName(token.role), other: roleName(peer.role) }),
      )
    if (understood < this.#parts.level) {
      return verdict(
        'not-supported',
        clusterMessages.joinerTooOld({ node: peer.id, understood, level: this.#parts.level }),
      )
    }
    return undefined
  }

  #tokenConsume(command: CommandOf<'token-consume'>, index: number): Verdict {
    const { tokens, membership } = this.#parts
    const { peer } = command
    const problem = this.joinProblem(command)
    if (problem !== undefined) return problem
    if ([...membership.voters, ...membership.learners].some((known) => known.id === peer.id)) {
      return verdict('invalid', clusterMessages.nodeExists({ node: peer.id }))
    }
    const { tokenId } = tokens.get(command.secretHash)!
    tokens.delete(command.secretHash)
    const detail = auditMessages.joinTokenUsed({
      id: tokenId,
      node: peer.id,
      role: roleName(peer.role),
      address: peer.address,
    })
    return this.#change(command, index, 'token.use', detail)
  }
}

function emptyDocument(): ConfigurationDocument {
  const result = validateDocument({})
  if (!result.ok) throw new Error('the empty document is not valid')
  return result.document
}

function noSchedule(id: string): Verdict {
  return verdict('not-found', clusterMessages.noSchedule({ id }))
}

/** One line with names, for the audit log. */
function listed(
  line: (params: { readonly names: Parameter }) => Message,
  items: readonly { readonly name: string }[],
): Message[] {
  if (items.length === 0) return []
  const names = items.slice(0, maxDetailLines).map(({ name }) => name)
  const count = items.length - names.length
  return [line({ names: count === 0 ? names : auditMessages.andMore({ names, count }) })]
}

/** What `user-put` has changed, for the audit log. */
function userChanges(known: StoredUser | undefined, user: StoredUser): Message[] {
  if (known === undefined) return [auditMessages.userAdded({ role: roleName(user.role) })]
  const changes: Message[] = []
  if (known.role !== user.role)
    changes.push(auditMessages.changed({ before: roleName(known.role), after: roleName(user.role) }))
  if (known.passwordHash !== user.passwordHash) changes.push(auditMessages.passwordChanged())
  if (changes.length > 0) return changes
  return [user.generation > known.generation ? auditMessages.sessionsEnded() : auditMessages.unchanged()]
}

function invalidDocument({ problems }: Extract<ValidationResult, { ok: false }>): Verdict {
  const first = problems[0]!
  const problem = about(first.field || clusterMessages.document(), messageAt(first, 'message'))
  const count = problems.length - 1
  return verdict('invalid', count === 0 ? problem : clusterMessages.moreProblems({ problem, count }))
}

function sameSplice(a: Splice, b: Splice): boolean {
  return a.keepStart === b.keepStart && a.keepEnd === b.keepEnd && a.insert === b.insert
}
