/** The warnings of drafts and stored revisions. */
import { withOpenedPasswords } from '../../../traffic/certificates/passwords.ts'
import { sealerOf } from '../../../traffic/certificates/seal.ts'
import type { Problem } from '../../../config/schema/document.ts'
import { ProblemList } from '../../../config/schema/complete.ts'
import { routeWarnings, warningsOf } from '../../../config/submission/submission.ts'
import { siteGapsOf } from '../../../config/submission/unenforced-sites.ts'
import { same } from '../../../config/values/same.ts'
import type { NodeContext } from '../../core/context.ts'
import { inSlices, inTurn } from '../../../base/slices/slices.ts'
import type { CheckedChange } from '../../../changes/plan.ts'
import { redirectLoops } from '../../../changes/redirect-loops/loops.ts'
import { hasRole, type UserPrincipal } from '../../../changes/authorization/principal.ts'
import type { Revision } from '../../../config/revision/revision.ts'

export function draftWarnings(draft: Revision, context: NodeContext): Problem[] {
  return [...warningsOf(draft), ...redirectLoops(draft), ...context.memoryWarnings(draft)]
}

/** The warnings about routes that a change adds. Indexes may shift, so warnings are compared without them. */
export async function addedWarnings({ active, next }: Pick<CheckedChange, 'active' | 'next'>): Promise<Problem[]> {
  const [was, now] = [active.expanded, next.expanded]
  if (same(was.listeners, now.listeners) && same(was.sites, now.sites)) return []
  const after = await routeWarningsInTurn(next)
  if (after.length === 0) return []
  const before = Map.groupBy(await routeWarningsInTurn(active), keyOf)
  return after.filter((warning) => before.get(keyOf(warning))?.pop() === undefined).slice(0, ProblemList.limit)
}

const keyOf = ({ field, message }: Problem): string => `${field.replaceAll(/\/\d+/g, '')} ${message}`

async function routeWarningsInTurn(revision: Revision): Promise<Problem[]> {
  await inSlices(siteGapsOf(revision))
  return inTurn(() => routeWarnings(revision))
}

/** The index of a revision's warnings, by whether its secrets are opened. */
const knownWarnings = (): Map<boolean, readonly Problem[]> => new Map()

/** Only administrators get warnings about secrets: that a password looks like a variable would help to guess it. */
export function storedWarnings(revision: Revision, principal: UserPrincipal, context: NodeContext): readonly Problem[] {
  const opensSecrets = hasRole(principal, 'administrator')
  const warnings = revision.index(knownWarnings).getOrInsertComputed(opensSecrets, () => {
    const sealer = opensSecrets ? sealerOf(context.directory) : undefined
    return warningsOf(sealer ? revision.next(withOpenedPasswords(revision.stored, sealer, () => {})) : revision)
  })
  return [...warnings, ...redirectLoops(revision), ...context.memoryWarnings(revision)]
}
