/**
 * The configuration in the replicated state: the active document, its revisions, and the commands that replace it. Pure.
 * The caches here (summaries, the last check, a precomputed edit) are local to a node and never affect an outcome.
 */
import { auditMessages, lines } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { about, verbatim } from '../../../messages/en/common.ts'
import { coded, messageAt, type Message } from '../../../messages/message.ts'
import { diffDocuments } from '../../config/change/diff.ts'
import { keepManaged } from '../../config/change/managed.ts'
import { newerFields, type FieldLevel } from '../../config/levels.ts'
import { discoveryKeysOf } from '../../config/rules/discovery.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { checkDocument, validateDocument, type CheckResult, type ValidationResult } from '../../config/validate.ts'
import { sha256Hex } from '../../config/values/sha256.ts'
import { done, quotedComment, verdict } from '../audit-content.ts'
import type { CommandOf } from '../command.ts'
import { withUpdates } from '../discovery.ts'
import { edited, editLevel, editOf } from '../edit.ts'
import type { Splice } from '../history.ts'
import { frozen, StoredRevision } from '../revision.ts'
import type { Parts, RevisionMeta } from '../snapshot.ts'
import type { Actor, Applied, Revision, Verdict } from '../types.ts'

/** The most lines of a diff, or names of a list, in one audit entry. */
export const maxDetailLines = 20
/** The most revisions whose summary is cached. */
const maxSummaries = 1000

type ConfigurationParts = Pick<Parts, 'history' | 'revisions' | 'level' | 'discovery'>

/** Who makes a revision, when and why. */
interface RevisionOrigin {
  readonly actor: Actor
  readonly atEpochMs: number
  readonly comment: string
  /** The revision that a rollback returns to. */
  readonly rolledBackTo?: number
}

/** The canonical text of a document and its hash, where they are already computed. */
interface KnownText {
  readonly text: string
  readonly hash: string | undefined
}

/** The result of a proposed edit, computed before its log entry is applied. */
interface PrecomputedEdit {
  /** The document that was active then. */
  readonly base: ConfigurationDocument
  readonly splice: Splice
  readonly result: CheckResult
  /** SHA-256 of the new text, hex. */
  readonly hash: string
}

/** A document that may become active, or the outcome of the command that is rejected. */
type Candidate =
  | { readonly ok: true; readonly document: ConfigurationDocument }
  | { readonly ok: false; readonly rejection: Verdict }

export class Configuration {
  readonly #parts: ConfigurationParts
  readonly #fieldLevels: readonly FieldLevel[]
  #document: ConfigurationDocument
  readonly #summaries = new Map<number, readonly Message[]>()
  /** The last document that `check` found valid. */
  #checked: Extract<CheckResult, { ok: true }> | undefined
  #precomputed: PrecomputedEdit | undefined

  /** @param fieldLevels the command level that each newer field needs */
  constructor(parts: ConfigurationParts, fieldLevels: readonly FieldLevel[]) {
    this.#parts = parts
    this.#fieldLevels = fieldLevels
    const text = parts.history.newestText
    this.#document = frozen(text === '' ? emptyDocument() : (JSON.parse(text) as ConfigurationDocument))
  }

  // — reading —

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
    const { revisions } = this.#parts
    const meta = revisions[revision - (revisions[0]?.revision ?? 0)]
    return meta === undefined ? undefined : this.#stored(meta)
  }

  /** At most `limit` revisions, newest first; only those below `before` when it is given. Documents are read on demand. */
  revisions(before: number | undefined, limit: number): Revision[] {
    const { revisions } = this.#parts
    const oldest = revisions[0]?.revision ?? 0
    const end = before === undefined ? revisions.length : Math.max(0, Math.min(revisions.length, before - oldest))
    const start = Math.max(0, end - limit)
    return revisions
      .slice(start, end)
      .toReversed()
      .map((meta) => this.#stored(meta))
  }

  #stored(meta: RevisionMeta): Revision {
    const { history } = this.#parts
    return new StoredRevision(meta, () => JSON.parse(history.text(meta.revision)!) as ConfigurationDocument)
  }

  /** The cached summary of a revision. A revision is cached when this node applies it, or when `summary` is called. */
  cachedSummary(revision: number): readonly Message[] | undefined {
    return this.#summaries.get(revision)
  }

  /** What a revision changed. Without a cached summary, compares two stored documents; empty if either is no longer kept. */
  summary(revision: number): readonly Message[] {
    const known = this.#summaries.get(revision)
    if (known !== undefined) return known
    const before = revision === 1 ? emptyDocument() : this.findRevision(revision - 1)?.document
    const after = before === undefined ? undefined : this.findRevision(revision)?.document
    if (before === undefined || after === undefined) return []
    const changes = changesOf(before, after)
    this.#cacheSummary(revision, changes)
    return changes
  }

  #cacheSummary(revision: number, changes: readonly Message[]): void {
    this.#summaries.set(revision, changes)
    if (this.#summaries.size > maxSummaries) this.#summaries.delete(this.#summaries.keys().next().value!)
  }

  // — preparing a change on the node that proposes it —

  /** Validates a proposed document. If the returned document is then submitted, it is not parsed or serialized again. */
  check(value: unknown): CheckResult {
    const result = checkDocument(value, this.#document)
    if (result.ok) this.#checked = result
    return result
  }

  /** The change as an edit, if it expects the active revision and all members understand edits; otherwise unchanged. */
  shortestCommand(change: Parameters<typeof editOf>[0]): ReturnType<typeof editOf> {
    if (this.#parts.level < editLevel || change.expectRevision !== this.revision) return change
    const { document } = change
    return editOf(
      change,
      this.#parts.history.newestText,
      document === this.#checked?.document ? this.#checked.text : canonicalText(document),
    )
  }

  /**
   * Computes a proposed edit while the cluster commits it, so that applying it is quick. Has no visible effect.
   * @param document the proposed document from which the edit was derived
   * @param sha256 returns hex
   */
  precomputeEdit(
    { expectRevision, splice }: { readonly expectRevision: number; readonly splice: Splice },
    document: ConfigurationDocument,
    sha256: (data: Uint8Array) => string,
  ): void {
    if (expectRevision !== this.revision) return
    const checked = this.#checked
    this.#checked = undefined
    const result =
      document === checked?.document ? checked : edited(this.#parts.history.newestText, splice, this.#document)
    this.#precomputed = {
      base: this.#document,
      splice,
      result,
      hash: result.ok ? sha256(new TextEncoder().encode(result.text)) : '',
    }
  }

  // — commands —

  /** Applies one command. A rejected command leaves the replicated state unchanged. */
  apply(command: CommandOf<'config-apply' | 'config-edit' | 'config-rollback'>): Applied {
    if (command.kind === 'config-apply') {
      const candidate = this.candidate(command)
      return candidate.ok ? this.replace(candidate.document, command, '') : candidate.rejection
    }
    return (
      this.#conflict(command.expectRevision) ??
      (command.kind === 'config-edit' ? this.#edit(command) : this.#rollBack(command))
    )
  }

  #edit(command: CommandOf<'config-edit'>): Applied {
    const precomputed = this.#precomputed
    const isPrecomputed =
      precomputed !== undefined && precomputed.base === this.#document && sameSplice(precomputed.splice, command.splice)
    const checked = isPrecomputed
      ? precomputed.result
      : edited(this.#parts.history.newestText, command.splice, this.#document)
    this.#precomputed = undefined
    const result = this.#rejectNewerFields(checked)
    if (!result.ok) return invalidDocument(result)
    const known = checked.ok ? { text: checked.text, hash: isPrecomputed ? precomputed.hash : undefined } : undefined
    return this.replace(result.document, command, '', known)
  }

  #rollBack({ toRevision, actor, atEpochMs, comment }: CommandOf<'config-rollback'>): Applied {
    const text = this.#parts.history.text(toRevision)
    if (text === undefined) return verdict('not-found', clusterMessages.noRevision({ revision: toRevision }))
    // Validation rules that are newer than the document may reject it.
    const stored = this.#validate(JSON.parse(text))
    const result = stored.ok ? keepManaged(stored.document, this.#document) : stored
    if (!result.ok) return invalidDocument(result)
    const heading = auditMessages.rolledBack({ revision: toRevision })
    return this.replace(result.document, { actor, atEpochMs, comment, rolledBackTo: toRevision }, heading)
  }

  /** Checks that a command expects the active revision, and that its document is valid at the cluster's level. */
  candidate(command: { readonly expectRevision: number; readonly document: unknown }): Candidate {
    const conflict = this.#conflict(command.expectRevision)
    if (conflict !== undefined) return { ok: false, rejection: conflict }
    const result = this.#validate(command.document)
    return result.ok ? result : { ok: false, rejection: invalidDocument(result) }
  }

  #validate(document: unknown): ValidationResult {
    return this.#rejectNewerFields(validateDocument(document))
  }

  /** Rejects the fields that older members do not know, with the same outcome code as those members. */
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
  replace(
    document: ConfigurationDocument,
    origin: RevisionOrigin,
    heading: Message | string,
    known?: KnownText,
  ): Applied {
    const changes = changesOf(this.#document, document)
    if (changes.length === 0) return verdict('ok', clusterMessages.revisionIdentical())
    this.addRevision(document, origin, known)
    this.#cacheSummary(this.revision, changes)
    const action = origin.rolledBackTo === undefined ? 'config.apply' : 'config.rollback'
    const detail = lines([heading, quotedComment(origin.comment), ...changes])
    return done(action, detail, { revision: this.revision, actor: origin.actor })
  }

  /** Stores a validated document as the next revision and activates it. The caller returns the audit entry. */
  addRevision(document: ConfigurationDocument, origin: RevisionOrigin, known?: KnownText): void {
    const parts = this.#parts
    const text = known?.text ?? canonicalText(document)
    const hash = known?.hash ?? sha256Hex(new TextEncoder().encode(text))
    parts.history.add(text)
    parts.revisions.push({
      revision: parts.history.newest,
      author: origin.actor.name,
      from: origin.actor.from,
      atEpochMs: origin.atEpochMs,
      comment: origin.comment,
      rolledBackTo: origin.rolledBackTo ?? null,
      hash,
    })
    const dropped = parts.history.oldest - parts.revisions[0]!.revision
    if (dropped > 0) parts.revisions = parts.revisions.slice(dropped)
    this.#document = frozen(document)
    if (parts.discovery.size > 0) parts.discovery = withUpdates(parts.discovery, [], discoveryKeysOf(document))
  }
}

/** The differences between two documents, as lines of an audit entry. */
export function changesOf(before: ConfigurationDocument, after: ConfigurationDocument): Message[] {
  return diffDocuments(before, after, maxDetailLines).map((change) => verbatim(messageAt(change, 'text')))
}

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

function sameSplice(a: Splice, b: Splice): boolean {
  return a.keepStart === b.keepStart && a.keepEnd === b.keepEnd && a.insert === b.insert
}
