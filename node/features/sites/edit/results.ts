/** Checks what an edit of a site's policy means beside the other guards, and states its results. Pure. */
import type { Message } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { checkAllowedClients } from './allowed-clients.ts'
import { stateCoverage } from './coverage.ts'
import type { SiteDraft } from './draft.ts'
import { checkMounts } from './mounts.ts'
import type { Revision } from '../../../config/revision/revision.ts'

/**
 * Adds the first fault to the draft's problems.
 * @param next the draft's document after validation, expanded
 */
export function* resultsOf(draft: SiteDraft, next: Revision): Steps<Message[]> {
  const statements = new Map<string, Message>()
  yield* checkAllowedClients(draft, next)
  yield* checkMounts(draft, next, statements)
  if (draft.out.problems.length > 0) return []
  yield* stateCoverage(draft, next, statements)
  draft.out.warnings.push(...statements.values())
  return [...draft.results, ...statements.values()]
}
