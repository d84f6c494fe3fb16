/**
 * Checks of a valid document that `validateDocument` cannot make, because stored documents must replay.
 * What a submission is refused for is a warning in a stored revision.
 */
import { prependProblems } from '../rules/bgp.ts'
import { ProblemList } from '../schema/complete.ts'
import type { ConfigurationDocument, Problem } from '../schema/document.ts'
import { pathProblems } from './route-paths.ts'
import { passwordProblems, secretWarnings } from './secrets.ts'

/**
 * Why a document is refused. Sealed secrets are not examined.
 * @param current the applied document; what it has already does not block other changes
 */
export function submissionErrors(document: ConfigurationDocument, current?: ConfigurationDocument): Problem[] {
  return [...prependProblems(document, current), ...pathProblems(document, current), ...passwordProblems(document)]
}

/** What is wrong or unwise in a document that is stored or accepted. Sealed secrets are not examined. */
export function warningsOf(document: ConfigurationDocument): Problem[] {
  return [...submissionErrors(document), ...secretWarnings(document)].slice(0, ProblemList.limit)
}
