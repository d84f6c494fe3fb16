/**
 * Mistakes in a document that can run, which no migration could correct without guessing. A new one is refused. One that
 * the cluster or a backup already has is a warning, so that it blocks neither other changes nor a restore.
 */
import { prependProblems } from '../rules/bgp.ts'
import { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Problem } from '../schema/document.ts'
import { reachableGuards } from './reachable-guards.ts'
import { redirectedGuards } from './redirected-guards.ts'
import { pathProblems } from './route-paths.ts'
import { coded } from '../../../messages/message.ts'
import { idleRouteFields } from '../rules/route-fields.ts'
import { olderTlsWarnings } from '../rules/tls-policy.ts'
import { checkDocument } from '../validate.ts'
import { featureRules } from '../feature-rules.ts'
import { secretFieldsOf } from '../schema/secrets.ts'
import { secretFault } from '../values/secret-fault.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { addressRanges } from './address-ranges.ts'
import { idlePoolFieldErrors, idlePoolFieldWarnings } from './idle-pool-fields.ts'
import { idleRules } from './idle-rules.ts'
import { emptyPaths, idleSiteSettings } from './idle-site-settings.ts'
import { literalVariableErrors } from './literal-variables.ts'
import { uncheckedPrimaries } from './unchecked-primaries.ts'
import { unusedBackups } from './unused-backups.ts'
import { siteGapsOf, unenforcedSiteErrors, unenforcedSiteWarnings } from './unenforced-sites.ts'
import { problemsOfExpanded } from '../expansion/origins.ts'
import { Revision } from '../revision/revision.ts'

/** Run these first where `submissionErrors` and `warningsOf` must not block the thread. */
export function* submissionSteps(draft: Revision): Steps {
  const { document } = yield* draft.expand()
  yield* siteGapsOf(draft)
  for (const { prepareSubmission } of featureRules)
    if (prepareSubmission !== undefined) yield* prepareSubmission(document)
}

/**
 * Why a document is refused. Sealed secrets are not examined.
 * @param applied the active revision; what it has already does not block other changes
 */
export function submissionErrors(revision: Revision, applied?: Revision): Problem[] {
  return problemsOf(revision, applied, () => allErrors(revision, applied))
}

/** The errors of the stored form, and what `check` finds in the expanded one. */
function problemsOf(
  { stored, expansion }: Revision,
  applied: Revision | undefined,
  check: (document: ExpandedDocument) => Problem[],
): Problem[] {
  const problems = [...literalVariableErrors(stored, applied?.stored), ...problemsOfExpanded(expansion, check)]
  return problems.slice(0, ProblemList.limit)
}

function allErrors(revision: Revision, applied?: Revision): Problem[] {
  const [document, current] = [revision.expanded, applied?.expanded]
  return [
    ...prependProblems(document, current),
    ...addressRanges(document, current),
    ...trafficErrors(revision, applied),
  ]
}

/** Why `haechi run` refuses a valid document. */
export function standaloneErrors(revision: Revision): Problem[] {
  return problemsOf(revision, undefined, (document) => [
    ...featureRules.flatMap((rules) => rules.standaloneErrors?.(document) ?? []),
    ...trafficErrors(revision),
  ])
}

function trafficErrors(revision: Revision, applied?: Revision): Problem[] {
  const [document, current] = [revision.expanded, applied?.expanded]
  const ofFeatures = featureRules.flatMap((rules) => [
    ...(rules.submissionErrors?.(document, current) ?? []),
    ...(rules.derivedErrors?.(document, problemsOfValue) ?? []),
  ])
  return [
    ...pathProblems(document, current),
    ...unenforcedSiteErrors(revision, applied),
    ...idlePoolFieldErrors(document, current),
    ...ofFeatures,
  ].slice(0, ProblemList.limit)
}

/** What is wrong or unwise in a document that is stored or accepted. Sealed secrets are not examined. */
export const warningsOf = (revision: Revision): Problem[] =>
  problemsOf(revision, undefined, () => allWarnings(revision))

function allWarnings(revision: Revision): Problem[] {
  const document = revision.expanded
  const errors = allErrors(revision)
  // A password of another system may really look like a variable, so only some features refuse that.
  const variables = secretFieldsOf(document).flatMap(({ field, text }) => {
    const fault = secretFault(text, false)
    const isNew = fault !== undefined && !errors.some((error) => error.field === field)
    return isNew ? { field, ...coded('message', fault) } : []
  })
  const ofFeatures = featureRules.flatMap((rules) => rules.warnings?.(document) ?? [])
  return [
    ...errors,
    ...variables,
    ...ofFeatures,
    ...routingWarnings(revision),
    ...olderTlsWarnings(document),
    ...uncheckedPrimaries(document),
    ...unusedBackups(document),
    ...idlePoolFieldWarnings(document),
  ].slice(0, ProblemList.limit)
}

function problemsOfValue(value: unknown): Problem[] {
  const result = checkDocument(value)
  return result.ok ? submissionErrors(new Revision(result.document)) : result.problems
}

/** The warnings about routes, sites and rules that do not do what they seem to. */
export const routeWarnings = (revision: Revision): Problem[] =>
  problemsOfExpanded(revision.expansion, () => routingWarnings(revision))

function routingWarnings(revision: Revision): Problem[] {
  const document = revision.expanded
  return [
    ...reachableGuards(document),
    ...redirectedGuards(document),
    ...unenforcedSiteWarnings(revision),
    ...emptyPaths(revision.stored),
    ...idleSiteSettings(document),
    ...idleRules(document),
    ...idleRouteFields(document),
  ]
}
