/**
 * The configuration in the replicated state: the active document, its revisions, and the commands that replace it. The
 * caches here (summaries, the prepared command) are local to a node and never affect an outcome.
 */
import { auditMessages, lines } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import type { Message } from '../../../messages/message.ts'
import { diffDocuments } from '../../config/change/diff.ts'
import { withFilledDefaults } from '../../config/format/replaced-groups.ts'
import { readStored } from '../../config/load.ts'
import { discoveryKeysOf } from '../../config/rules/discovery.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import { parseJson } from '../../base/json/parse.ts'
import { done, quotedComment, verdict } from '../audit-content.ts'
import type { CommandOf, ReadCommand } from '../encoding/command.ts'
import { writerOf } from '../revisions/retention.ts'
import { withUpdates } from '../discovery.ts'
import type { Stored } from '../old-entries/entries.ts'
import { lineOf, maxDetailLines } from '../revisions/proposed.ts'
import { StoredRevision } from '../revisions/revision.ts'
import type { RevisionMeta } from '../revisions/history-records.ts'
import type { Parts } from '../encoding/snapshot.ts'
import type { Actor, Applied, DocumentChange, HistoryEntry, Submission, Verdict } from '../types.ts'
import { storePersistenceNames } from '../persistence-names.ts'
import { commandLevel } from '../level.ts'
import { recordChange } from '../managers.ts'
import { dropRemovedPools } from '../accounts/grants.ts'
import { candidateOf, entryOf, firstProblem, type Candidate, type NextRevision, type OwnProposal } from './candidate.ts'
import { Revision } from '../../config/revision/revision.ts'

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

/** A command that creates, replaces or schedules the configuration document. */
type DocumentCommand = Extract<ReadCommand, { readonly expectRevision: number } | { readonly kind: 'init' }>

/** The newest revision that this node can load. */
interface Loaded {
  readonly revision: number
  readonly active: Revision
  /** Why it cannot load the active revision; undefined if that is this one. */
  readonly failure?: Message | undefined
}

export class Configuration {
  readonly #parts: ConfigurationParts
  #loaded: Loaded = { revision: 0, active: new Revision(emptyDocument()) }
  readonly #summaries = new Map<number, readonly Message[]>()
  readonly #own: OwnProposal = {}
  /** The result of the command that is applied next. */
  #prepared: { readonly command: ReadCommand; readonly candidate: Candidate } | undefined

  /** If `parts` come from a snapshot, run `load` next. */
  constructor(parts: ConfigurationParts) {
    this.#parts = parts
  }

  /** Loads the active revision, or else the newest one that this release can read. */
  *load(): Steps {
    let failure: Message | undefined
    for (const { revision } of this.#parts.revisions.toReversed()) {
      const result = yield* readStored(this.#parts.history.text(revision)!)
      if (result.ok) this.#loaded = { revision, active: new Revision(result.document) }
      if (result.ok) break
      failure ??= clusterMessages.notLoaded({ revision, problem: firstProblem(result) })
    }
    this.#loaded = { ...this.#loaded, failure }
    yield* this.active.expand()
  }

  // Reading the configuration and its revisions

  get loaded(): Loaded {
    return this.#loaded
  }

  /** The revision that this node serves. */
  get active(): Revision {
    return this.#loaded.active
  }

  /** Its stored form. Frozen. */
  get document(): ConfigurationDocument {
    return this.active.stored
  }

  /** The number of the active revision; 0: there is none yet. */
  get revision(): number {
    return this.#parts.history.newest
  }

  /** The newest revision; undefined when there is none yet. */
  get current(): HistoryEntry | undefined {
    const meta = this.#parts.revisions.at(-1)
    return meta === undefined ? undefined : new StoredRevision(meta, () => this.document)
  }

  /** One revision; undefined when it does not exist or is no longer kept. */
  findRevision(revision: number): HistoryEntry | undefined {
    const meta = this.#parts.revisions.findLast((one) => one.revision === revision)
    return meta === undefined ? undefined : this.#stored(meta)
  }

  /** At most `limit` revisions below `before` (default: all), newest first. Documents are read on demand. */
  revisions(before: number | undefined, limit: number): HistoryEntry[] {
    const { revisions } = this.#parts
    const end = before === undefined ? revisions.length : revisions.findLastIndex((one) => one.revision < before) + 1
    const start = Math.max(0, end - limit)
    return revisions
      .slice(start, end)
      .toReversed()
      .map((meta) => this.#stored(meta))
  }

  #stored(meta: RevisionMeta): HistoryEntry {
    return new StoredRevision(meta, () => atOnce(this.documentSteps(meta.revision))!)
  }

  /**
   * The document of a revision; undefined if it is no longer kept. One that cannot be loaded is given as it is stored,
   * so that an operator can still compare it.
   * @param known a similar document, with which the result shares its parts; default: the active one
   */
  *documentSteps(revision: number, known?: ConfigurationDocument): Steps<ConfigurationDocument | undefined> {
    const text = this.#parts.history.text(revision)
    if (text === undefined) return undefined
    const result = yield* readStored(text, known !== undefined && Object.isFrozen(known) ? known : this.document)
    return result.ok ? result.document : { ...emptyDocument(), ...(parseJson(text) as object) }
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

  /** On the node that proposes a change. */
  entryOf(change: DocumentChange): Steps<Submission | Verdict> {
    const { level, history } = this.#parts
    return entryOf(change, { ...this.#loaded, level, revision: this.revision, text: history.newestText }, this.#own)
  }

  // Applying commands

  /** Works out the next command's result in advance, so that applying it is quick. Has no visible effect. */
  *prepare(command: ReadCommand): Steps {
    this.#prepared = undefined
    if (!('expectRevision' in command)) return
    const candidate = yield* this.#candidate(command)
    this.#prepared = { command, candidate }
    const { history, level } = this.#parts
    if (candidate.ok) yield* history.prepare(candidate.text, writerOf(command.actor, level), level)
    yield
  }

  /** The revision that a command would create. */
  candidate(command: DocumentCommand): Candidate {
    const prepared = this.#prepared
    this.#prepared = undefined
    return prepared?.command === command ? prepared.candidate : atOnce(this.#candidate(command))
  }

  *#candidate(command: DocumentCommand): Steps<Candidate> {
    const { history, level } = this.#parts
    const rejection = command.kind === 'init' ? undefined : this.#conflict(command.expectRevision)
    if (rejection !== undefined) return { ok: false, rejection }
    if (command.kind === 'config-rollback' && this.findRevision(command.toRevision) === undefined) {
      const detail = clusterMessages.noRevision({ revision: command.toRevision })
      return { ok: false, rejection: verdict('not-found', detail) }
    }
    const stored: Stored = {
      // A new cluster has one node, and its command level is raised next.
      level: command.kind === 'init' ? Number.MAX_SAFE_INTEGER : level,
      text: (revision) => (revision === undefined ? history.newestText : history.text(revision)!),
      known: this.active,
    }
    return yield* candidateOf(command, stored, this.#own)
  }

  /** Applies a configuration change, edit or rollback. A rejected command leaves the replicated state unchanged. */
  apply(command: CommandOf<'config-apply' | 'config-edit' | 'config-rollback'>): Applied {
    const candidate = this.candidate(command)
    if (!candidate.ok) return candidate.rejection
    if (command.kind !== 'config-rollback') return this.replace(candidate, command, '')
    const { toRevision: revision } = command
    return this.replace(candidate, { ...command, rolledBackTo: revision }, auditMessages.rolledBack({ revision }))
  }

  #conflict(expectRevision: number): Verdict | undefined {
    if (expectRevision === this.revision) return undefined
    return verdict(
      'revision-conflict',
      clusterMessages.revisionConflict({ expected: expectRevision, current: this.revision }),
    )
  }

  /**
   * Activates a document. One that equals the active document creates no revision and no audit entry.
   * @param heading the first line of the audit entry; empty: none
   */
  replace(next: NextRevision, origin: RevisionOrigin, heading: Message | string): Applied {
    if (next.changes.length === 0) return verdict('ok', clusterMessages.revisionIdentical())
    const before = this.document
    this.addRevision(next, origin)
    if (next.loaded.ok) this.#cacheSummary(this.revision, summaryOf(before, this.document))
    const action = origin.rolledBackTo === undefined ? 'config.apply' : 'config.rollback'
    const detail = lines([heading, quotedComment(origin.comment), ...next.changes])
    return done(action, detail, { revision: this.revision, actor: origin.actor })
  }

  /** Keeps the active revision as long as a user's, because a scheduled change is based on it. */
  keepActive(): void {
    this.#parts.history.keepNewest(this.#parts.level)
  }

  /** Stores the active text again, as the next revision. The caller returns the audit entry. */
  repeatRevision(origin: RevisionOrigin): void {
    this.#store(this.#parts.history.newestText, this.#parts.revisions.at(-1)!.hash, origin)
    if (this.#loaded.failure === undefined) this.#activate(this.document)
  }

  /** Stores the next revision, and activates it if this node can load it. The caller returns the audit entry. */
  addRevision({ text, hash, loaded }: NextRevision, origin: RevisionOrigin): void {
    this.#store(text, hash, origin)
    if (loaded.ok) return this.#activate(loaded.document, origin.manager)
    const failure = clusterMessages.notLoaded({ revision: this.revision, problem: firstProblem(loaded) })
    this.#loaded = { ...this.#loaded, failure }
  }

  #store(text: string, hash: string, origin: RevisionOrigin): void {
    const parts = this.#parts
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
    if (dropped.size > 0) parts.revisions = parts.revisions.filter(({ revision }) => !dropped.has(revision))
  }

  #activate(document: ConfigurationDocument, manager?: string): void {
    const parts = this.#parts
    // During an upgrade, the same objects must count as changed on the nodes of both releases.
    const compared = (one: ConfigurationDocument) => (parts.level < commandLevel ? withFilledDefaults(one) : one)
    if (manager !== undefined) recordChange(parts.managers, manager, compared(this.document), compared(document))
    const active = this.active.next(document)
    storePersistenceNames(parts, this.active, active)
    this.#loaded = { revision: this.revision, active }
    dropRemovedPools(parts, active.expanded)
    if (parts.discovery.size > 0) parts.discovery = withUpdates(parts.discovery, [], active.index(discoveryKeys))
  }
}

/** An index, because each batch of results needs the keys, and a large site has hundreds of batches. */
export const discoveryKeys = ({ expanded }: Revision): ReadonlySet<string> => discoveryKeysOf(expanded)

/** The differences between two documents, with their values. Unlike the audit log's lines, they are not replicated. */
function summaryOf(before: ConfigurationDocument, after: ConfigurationDocument): Message[] {
  return diffDocuments(before, after, maxDetailLines).map(lineOf)
}

function emptyDocument(): ConfigurationDocument {
  const result = atOnce(readStored('{}'))
  if (!result.ok) throw new Error('the empty document is not valid')
  return result.document
}
