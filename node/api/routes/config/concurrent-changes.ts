/** Combines a request that has a base revision with the changes that others have made since. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { writersMessages } from '../../../../messages/en/writers.ts'
import { documentAt, type RebaseRules } from '../../../changes/rebase.ts'
import { managedProblems } from '../../../config/change/managed.ts'
import { pointerIn } from '../../../config/change/objects.ts'
import { conflictsOf, mergeDocuments, userChanges } from '../../../config/change/rebase.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { checkDocument, type ValidationResult } from '../../../config/validate.ts'
import { problem } from '../../contract/problems.ts'
import { baseOf } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { pathList } from '../../../changes/effects/managed-objects.ts'
import { submissionProblems } from '../../../changes/validation.ts'
import { hardEffectsOf } from '../../../changes/all-effects.ts'
import { managerOf } from '../../core/writer.ts'

interface Merged {
  /** A successor of the active document. It may omit the managed objects. */
  readonly result: ValidationResult
  readonly conflicts: readonly string[]
  /** Makes the fields of problems and effects refer to the written document. */
  readonly locate: <Item extends { readonly field?: string }>(items: readonly Item[]) => readonly Item[]
}

/** @param derivedFrom the revision from which the route has built `written`; default: the client has sent all of it */
export function mergeWithActive(
  request: FastifyRequest,
  context: NodeContext,
  written: ConfigurationDocument,
  derivedFrom?: number,
): Merged {
  const asWritten: Merged = { result: { ok: true, document: written }, conflicts: [], locate: (items) => items }
  const state = context.state()
  const base = baseOf(request)
  if (base === undefined || (derivedFrom ?? base.revision) === state.revision) return asWritten
  const origin = (derivedFrom === undefined ? undefined : documentAt(state, derivedFrom)) ?? base.document
  const problems = base.isExact || derivedFrom !== undefined ? managedProblems(written, origin) : []
  if (problems.length > 0) return { ...asWritten, result: { ok: false, problems } }
  const { document, conflicts } = mergeDocuments(origin, written, state.document)
  return {
    result: checkDocument(document, state.document),
    conflicts: base.isWhole ? userChanges(base.document, state.document).map(({ path }) => path) : conflicts,
    locate: (items) =>
      items.map((item) =>
        item.field === undefined ? item : { ...item, field: pointerIn(written, document, item.field) },
      ),
  }
}

/** The objects that have changed since the request's base revision, and that `next` would change again. */
export function overwrittenObjects(
  request: FastifyRequest,
  active: ConfigurationDocument,
  next: ConfigurationDocument,
): string[] {
  const base = baseOf(request)
  const theirs = base === undefined ? [] : userChanges(base.document, active)
  if (theirs.length === 0 || base?.isWhole === true) return theirs.map(({ path }) => path)
  return conflictsOf(userChanges(active, next), theirs)
}

export function objectConflict(reply: FastifyReply, context: NodeContext, paths: readonly string[]): FastifyReply {
  const detail = writersMessages.conflict({ revision: baseOf(reply.request)!.revision, paths: pathList(paths) })
  return problem(reply, 'revision-conflict', detail, { revision: context.state().revision })
}

/** How `submitChange` treats revisions that overtake the request. Undefined with If-Match. */
export function rebaseRulesOf(request: FastifyRequest, context: NodeContext): RebaseRules | undefined {
  const base = baseOf(request)
  const { strict = false } = request.query as { readonly strict?: boolean }
  return (
    base && {
      isWhole: base.isWhole,
      accepts: (document) => submissionProblems(document, context).length === 0,
      harms: async (active, next) =>
        strict && (await hardEffectsOf(active, next, true, context, managerOf(request))).effects.length > 0,
    }
  )
}
