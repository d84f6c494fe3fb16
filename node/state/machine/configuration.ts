/**
 * The configuration in the replicated state: the active document, its revisions, and the commands that replace it. The
 * caches here (summaries, the prepared command) are local to a node and never affect an outcome.
 */
import { auditMessages, lines } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { about, verbatim } from '../../../messages/en/common.ts'
import { coded, messageAt, type Message } from '../../../messages/message.ts'
import { auditedChanges, diffDocuments, type Change } from '../../config/change/diff.ts'
import { keepManaged } from '../../config/change/managed.ts'
import { newerFields, type FieldLevel } from '../../config/levels.ts'
import { discoveryKeysOf } from '../../config/rules/discovery.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import {
  checkSteps,
  isValidated,
  validateDocument,
  type CheckResult,
  type ValidationResult,
} from '../../config/validate.ts'
import { parseSharing } from '../../config/parts.ts'
import { frozen } from '../../config/values/frozen.ts'
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import { sha256Hex, sha256Steps } from '../../config/values/sha256.ts'
import { done, quotedComment, verdict } from '../audit-content.ts'
import type { CommandOf, ReadCommand } from '../encoding/command.ts'
import { writerOf } from '../revisions/retention.ts'
import { withUpdates } from '../discovery.ts'
import { checkText, editLevel, editOf } from '../revisions/edit.ts'
import { applySplice, type Splice } from '../codec/splice.ts'
import { StoredRevision } from '../revisions/revision.ts'
import type { RevisionMeta } from '../revisions/history-records.ts'
import type { Parts } from '../encoding/snapshot.ts'
import type { Actor, Applied, Revision, Verdict } from '../types.ts'
import { storePersistenceNames } from '../persistence-names.ts'
import { recordChange } from '../managers.ts'
import { dropRemovedPools } from '../accounts/grants.ts'
import { same } from '../../config/values/same.ts'

/** The most lines of a diff, or names of a list, in one audit entry. */
export const maxDetailLines = 20
/** The most revisions whose summary is cached. */
const maxSummaries = 1000

type ConfigurationParts = Pick<
  Parts,
  'history' | 'revisions' | 'level' | 'discovery' | 'managers' | 'grants' | 'records' | 'appliedIndex'
>

/** Who makes a revision, when and why. */
interface RevisionOrigin {
  readonly actor: Actor
  readonly atEpochMs: number
  readonly comment: string
  /** The revision that a rollback returns to. */
  readonly rolledBackTo?: number
  readonly manager?: string
}

/** A command that replaces or schedules the configuration document, based on an expected revision. */
type DocumentCommand = Extract<ReadCommand, { readonly expectRevision: number }>

/** The validated document of the command that is applied next. */
interface Prepared {
  readonly command: ReadCommand
  readonly result: CheckResult
  /** The SHA-256 of the document's canonical text, in hexadecimal. */
  readonly hash: string
}

/** A validated configuration document, or the reason why its command is rejected. */
type Candidate =
  | { readonly ok: true; readonly document: ConfigurationDocument }
  | { readonly ok: false; readonly rejection: Verdict }

export class Configuration {
  readonly #parts: ConfigurationParts
  readonly #fieldLevels: readonly FieldLevel[]
  #document: ConfigurationDocument
  readonly #summaries = new Map<number, readonly Message[]>()
  /** This node's last proposed edit of the active revision. Its document is not validated again when it is applied. */
  #proposed: { readonly splice: Splice; readonly result: CheckResult } | undefined
  #prepared: Prepared | undefined

  /** @param fieldLevels for each newer configuration field, the cluster command level from which it is allowed */
  constructor(parts: ConfigurationParts, fieldLevels: readonly FieldLevel[]) {
    this.#parts = parts
    this.#fieldLevels = fieldLevels
    const text = parts.history.newestText
    this.#document = frozen(text === '' ? emptyDocument() : (JSON.parse(text) as ConfigurationDocument))
  }

  // Reading the configuration and its revisions

  /** The active document. Frozen. */
  get document(): ConfigurationDocument {
    return this.#document
  }

  /** The number of the active revision; 0: there is none yet. */
  get revision(): number {
    return this.#parts.history.newest
  }

  /** The newest revision; undefined when there is none yet. */
  get current(): Revision | undefined {
    const meta = this.#parts.revisions.at(-1)
    return meta === undefined ? undefined : new StoredRevision(meta, () => this.#document)
  }

  /** One revision; undefined when it does not exist or is no longer kept. */
  findRevision(revision: number): Revision | undefined {
    const meta = this.#parts.revisions.findLast((one) => one.revision === revision)
    return meta === undefined ? undefined : this.#stored(meta)
  }

  /** At most `limit` revisions below `before` (default: all), newest first. Documents are read on demand. */
  revisions(before: number | undefined, limit: number): Revision[] {
    const { revisions } = this.#parts
    const end = before === undefined ? revisions.length : revisions.findLastIndex((one) => one.revision < before) + 1
    const start = Math.max(0, end - limit)
    return revisions
      .slice(start, end)
      .toReversed()
      .map((meta) => this.#stored(meta))
  }

  #stored(meta: RevisionMeta): Revision {
    const { history } = this.#parts
    return new StoredRevision(
      meta,
      () => atOnce(parseSharing(history.text(meta.revision)!, this.#document)) as ConfigurationDocument,
    )
  }

  /** The cached summary of a revision. A revision is cached when this node applies it, or when `summary` is called. */
  cachedSummary(revision: number): readonly Message[] | undefined {
    return this.#summaries.get(revision)
  }

  /** What a revision changed. If not cached, compares two stored documents; empty if either is no longer kept. */
  summary(revision: number): readonly Message[] {
    const known = this.#summaries.get(revision)
    if (known !== undefined) return known
    const before = revision === 1 ? emptyDocument() : this.findRevision(revision - 1)?.document
    const after = before === undefined ? undefined : this.findRevision(revision)?.document
    if (before === undefined || after === undefined) return []
    const changes = summaryOf(before, after)
    this.#cacheSummary(revision, changes)
    return changes
  }

  #cacheSummary(revision: number, changes: readonly Message[]): void {
    this.#summaries.set(revision, changes)
    if (this.#summaries.size > maxSummaries) this.#summaries.delete(this.#summaries.keys().next().value!)
  }

  // Preparing a change on the node that proposes it

  /** Turns a change into a compact text edit, if it is based on the active revision and all nodes support edits. */
  shortestCommand(change: Parameters<typeof editOf>[0]): ReturnType<typeof editOf> {
    if (this.#parts.level < editLevel || change.expectRevision !== this.revision) return change
    const { document } = change
    const text = canonicalText(document)
    const command = editOf(change, this.#parts.history.newestText, text)
    if (command.kind === 'config-edit' && isValidated(document))
      this.#proposed = { splice: command.splice, result: { ok: true, document, text } }
    return command
  }

  // Applying commands

  /** Validates the next command's document in advance, so that applying it is quick. Has no visible effect. */
  *prepare(command: ReadCommand): Steps {
    this.#prepared = undefined
    if (!hasDocument(command) || command.expectRevision !== this.revision) return
    if (command.kind === 'config-rollback' && this.findRevision(command.toRevision) === undefined) return
    const result = yield* this.#check(command)
    yield
    this.#prepared = { command, result, hash: result.ok ? yield* sha256Steps(result.text) : '' }
    yield
    const { history, level } = this.#parts
    if (result.ok) yield* history.prepare(result.text, writerOf(command.actor, level), level)
    yield
  }

  *#check(command: DocumentCommand): Steps<CheckResult> {
    if ('document' in command) return yield* checkSteps(command.document, this.#document)
    if (command.kind === 'config-edit' && same(command.splice, this.#proposed?.splice)) return this.#proposed!.result
    const { history } = this.#parts
    const text =
      command.kind === 'config-edit'
        ? applySplice(history.newestText, command.splice)
        : history.text(command.toRevision)!
    return yield* checkText(text, this.#document)
  }

  /** Applies a configuration change, edit or rollback. A rejected command leaves the replicated state unchanged. */
  apply(command: CommandOf<'config-apply' | 'config-edit' | 'config-rollback'>): Applied {
    if (command.kind === 'config-rollback') return this.#conflict(command.expectRevision) ?? this.#rollBack(command)
    const candidate = this.candidate(command)
    return candidate.ok ? this.replace(candidate.document, command, '') : candidate.rejection
  }

  #rollBack(command: CommandOf<'config-rollback'>): Applied {
    const { toRevision, actor, atEpochMs, comment } = command
    if (this.findRevision(toRevision) === undefined)
      return verdict('not-found', clusterMessages.noRevision({ revision: toRevision }))
    // Validate the old revision again, because rules added since it was stored may reject it.
    const stored = this.candidate(command)
    if (!stored.ok) return stored.rejection
    const result = keepManaged(stored.document, this.#document)
    if (!result.ok) return invalidDocument(result)
    const heading = auditMessages.rolledBack({ revision: toRevision })
    return this.replace(result.document, { actor, atEpochMs, comment, rolledBackTo: toRevision }, heading)
  }

  /** Checks that a command is based on the active revision, and that its document is valid for every node's release. */
  candidate(command: DocumentCommand): Candidate {
    const conflict = this.#conflict(command.expectRevision)
    if (conflict !== undefined) return { ok: false, rejection: conflict }
    const checked = this.#prepared?.command === command ? this.#prepared.result : atOnce(this.#check(command))
    const result = this.#rejectNewerFields(checked)
    return result.ok ? result : { ok: false, rejection: invalidDocument(result) }
  }

  /** Rejects configuration fields that older nodes do not know, with the outcome code that those nodes would give. */
  #rejectNewerFields(result: ValidationResult): ValidationResult {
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

  /**
   * Activates a validated document. One that equals the active document creates no revision and no audit entry.
   * @param heading the first line of the audit entry; empty: none
   */
  replace(document: ConfigurationDocument, origin: RevisionOrigin, heading: Message | string): Applied {
    const changes = changesOf(this.#document, document)
    if (changes.length === 0) return verdict('ok', clusterMessages.revisionIdentical())
    const summary = summaryOf(this.#document, document)
    this.addRevision(document, origin)
    this.#cacheSummary(this.revision, summary)
    const action = origin.rolledBackTo === undefined ? 'config.apply' : 'config.rollback'
    const detail = lines([heading, quotedComment(origin.comment), ...changes])
    return done(action, detail, { revision: this.revision, actor: origin.actor })
  }

  /** Keeps the active revision as long as a user's, because a scheduled change is based on it. */
  keepActive(): void {
    this.#parts.history.keepNewest(this.#parts.level)
  }

  /** Stores a validated document as the next revision and activates it. The caller returns the audit entry. */
  addRevision(document: ConfigurationDocument, origin: RevisionOrigin): void {
    const parts = this.#parts
    const { result, hash: preparedHash } = this.#prepared ?? {}
    this.#prepared = this.#proposed = undefined
    const isPrepared = result?.ok === true && result.document === document
    const text = isPrepared ? result.text : canonicalText(document)
    const hash = isPrepared ? preparedHash! : sha256Hex(text)
    const dropped = new Set(parts.history.add(text, writerOf(origin.actor, parts.level), parts.level))
    parts.revisions.push({
      revision: parts.history.newest,
      author: origin.actor.name,
      from: origin.actor.from,
      atEpochMs: origin.atEpochMs,
      comment: origin.comment,
      rolledBackTo: origin.rolledBackTo ?? null,
      hash,
      ...(origin.manager !== undefined && { manager: origin.manager }),
    })
    if (origin.manager !== undefined) recordChange(parts.managers, origin.manager, this.#document, document)
    if (dropped.size > 0) parts.revisions = parts.revisions.filter(({ revision }) => !dropped.has(revision))
    storePersistenceNames(parts, this.#document, document)
    this.#document = frozen(document)
    dropRemovedPools(parts, document)
    if (parts.discovery.size > 0) parts.discovery = withUpdates(parts.discovery, [], discoveryKeysOf(document))
  }
}

/** The differences between two documents, as lines of an audit entry. */
export function changesOf(before: ConfigurationDocument, after: ConfigurationDocument): Message[] {
  return auditedChanges(before, after, maxDetailLines).map(lineOf)
}

/** The same differences with their values. This wording is not replicated, so it may differ between versions. */
function summaryOf(before: ConfigurationDocument, after: ConfigurationDocument): Message[] {
  return diffDocuments(before, after, maxDetailLines).map(lineOf)
}

const lineOf = (change: Change): Message => verbatim(messageAt(change, 'text'))

/** The outcome of a command whose document is invalid: the first problem, and the number of further ones. */
export function invalidDocument({ problems }: Extract<ValidationResult, { ok: false }>): Verdict {
  const first = problems[0]!
  const problem = about(first.field || clusterMessages.document(), messageAt(first, 'message'))
  const count = problems.length - 1
  return verdict('invalid', count === 0 ? problem : clusterMessages.moreProblems({ problem, count }))
}

function emptyDocument(): ConfigurationDocument {
  const result = validateDocument({})
  if (!result.ok) throw new Error('the empty document is not valid')
  return result.document
}

function hasDocument(command: ReadCommand): command is DocumentCommand {
  return 'expectRevision' in command
}
