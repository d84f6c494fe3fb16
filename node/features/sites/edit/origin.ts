/** Finds the revision that added a site, which tells what came with it. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument, ExpandedDocument } from '../../../config/schema/document.ts'
import { hasRouting } from '../../../config/expansion/site-routes.ts'
import { siteNames } from '../../../config/sites/reach.ts'
import type { Revision } from '../../../config/revision/revision.ts'

/** The expanded documents before and after that revision. */
export interface Origin {
  readonly before: ExpandedDocument
  readonly after: ExpandedDocument
}

export interface History {
  readonly revision: number
  readonly active: Revision
  documentSteps(revision: number): Steps<ConfigurationDocument | undefined>
}

/** Reads few revisions: it goes back in doubling steps, and then bisects. Undefined: the revision is no longer kept. */
export function* originOf(history: History, hosts: readonly string[]): Steps<Origin | undefined> {
  let [absent, present] = [0, history.revision]
  for (let step = 1; present - absent > 1; step *= 2) {
    const revision = Math.max(present - step, Math.floor((absent + present) / 2))
    const document = yield* history.documentSteps(revision)
    yield
    if (document !== undefined && (yield* hasSite(history.active.next(document), hosts))) present = revision
    else absent = revision
    yield
  }
  const before = yield* history.documentSteps(absent)
  yield
  const after = yield* history.documentSteps(present)
  if (before === undefined || after === undefined) return undefined
  const [was, now] = [yield* history.active.next(before).expand(), yield* history.active.next(after).expand()]
  return { before: was.document, after: now.document }
}

function* hasSite(revision: Revision, hosts: readonly string[]): Steps<boolean> {
  const isOwn = (name: string): boolean => hosts.includes(name)
  if (revision.stored.sites?.some((entry) => entry.hosts.some(isOwn) && hasRouting(entry))) return true
  return siteNames((yield* revision.expand()).document).some(isOwn)
}
