/** Finds the revision that added a site, which tells what came with it. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { expansionSteps } from '../../../config/expansion/expand.ts'
import { hasRouting } from '../../../config/expansion/site-routes.ts'
import { siteNames } from '../../../config/sites/reach.ts'

/** The expanded documents before and after that revision. */
export interface Origin {
  readonly before: ConfigurationDocument
  readonly after: ConfigurationDocument
}

export interface History {
  readonly revision: number
  documentSteps(revision: number): Steps<ConfigurationDocument | undefined>
}

/** Reads few revisions: it goes back in doubling steps, and then bisects. Undefined: the revision is no longer kept. */
export function* originOf(history: History, hosts: readonly string[]): Steps<Origin | undefined> {
  let [absent, present] = [0, history.revision]
  for (let step = 1; present - absent > 1; step *= 2) {
    const revision = Math.max(present - step, Math.floor((absent + present) / 2))
    const document = yield* history.documentSteps(revision)
    yield
    if (document !== undefined && (yield* hasSite(document, hosts))) present = revision
    else absent = revision
    yield
  }
  const before = yield* history.documentSteps(absent)
  yield
  const after = yield* history.documentSteps(present)
  return before && after && { before: yield* expanded(before), after: yield* expanded(after) }
}

function* expanded(stored: ConfigurationDocument): Steps<ConfigurationDocument> {
  return (yield* expansionSteps(stored)).document
}

function* hasSite(stored: ConfigurationDocument, hosts: readonly string[]): Steps<boolean> {
  const isOwn = (name: string): boolean => hosts.includes(name)
  if (stored.sites?.some((entry) => entry.hosts.some(isOwn) && hasRouting(entry))) return true
  return siteNames(yield* expanded(stored)).some(isOwn)
}
