/** Decides whether a valid document may become the next revision. The routes turn the decision into a response. */
import { apiMessages } from '../../messages/en/api.ts'
import type { Message } from '../../messages/message.ts'
import { withSealedPasswords } from '../traffic/certificates/passwords.ts'
import { diffDocuments, type Change } from '../config/change/diff.ts'
import { keepManaged, protectManaged } from '../config/change/managed.ts'
import { pairProblems } from '../config/rules/pair.ts'
import type { ConfigurationDocument, Pool, Problem } from '../config/schema/document.ts'
import { submissionErrors } from '../config/submission/submission.ts'
import { unknownFiles } from '../services/files/references.ts'
import { fieldProblem } from '../api/contract/coded.ts'
import type { NodeContext } from '../api/core/context.ts'
import { newerThanCluster } from '../api/routes/cluster/upgrade.ts'
import { unknownCertificates } from '../api/routes/config/certificates.ts'
import { isUnixAddress } from '../config/values/unix-address.ts'
import { addressMessages } from '../../messages/en/address.ts'
import { isManagementSocket } from '../traffic/health/probe/unix-socket.ts'
import { authorize } from './authorization/authorize.ts'
import { hasRole, type UserPrincipal } from './authorization/principal.ts'
import { entriesWhere, perPart } from '../config/values/per-part.ts'

/** Bounds the time that `managementSockets` takes on the main thread. */
const maxCheckedSockets = 500

/** The document to store, with its secrets sealed, or why it is refused. */
export type Decision =
  | {
      readonly document: ConfigurationDocument
      readonly changes: readonly Change[]
      readonly requested?: ConfigurationDocument
    }
  | { readonly forbidden: Message }
  /** `inBody`: the fields are those of the submitted document, so their lines can be found. */
  | { readonly problems: readonly Problem[]; readonly inBody?: boolean }

/** For a document that a user has written. */
export function decideChange(
  written: ConfigurationDocument,
  principal: UserPrincipal,
  dryRun: boolean,
  context: NodeContext,
): Decision {
  const current = context.state().document
  const isAdministrator = hasRole(principal, 'administrator')
  // Sealing reuses the stored form of an unchanged secret. Other roles are checked first, so they cannot test guesses.
  let denial = isAdministrator ? undefined : authorize(principal, current, written)
  if (denial !== undefined) return { forbidden: denial.forbidden }
  const whole = protectManaged(written, current)
  if (!whole.ok) return whole
  const document = dryRun
    ? sealedForPreview(whole.document, principal, context)
    : withSealedPasswords(whole.document, current, context.directory)
  const changes = diffDocuments(current, document)
  const problems = changes.length === 0 ? [] : submissionProblems(whole.document, context)
  if (isAdministrator && changes.length > 0) problems.push(...managementSockets(document))
  if (problems.length > 0) return { problems, inBody: true }
  if (!isAdministrator) return { document, changes, requested: written }
  denial = authorize(principal, current, document)
  return denial === undefined ? { document, changes } : { forbidden: denial.forbidden }
}

/** For the document of an earlier revision. */
export function decideRollback(
  target: ConfigurationDocument,
  principal: UserPrincipal,
  context: NodeContext,
): Decision {
  const current = context.state().document
  const next = keepManaged(target, current)
  if (!next.ok) return next
  const denial = authorize(principal, current, next.document)
  if (denial !== undefined) return { forbidden: apiMessages.unchanged({ cause: denial.skipped }) }
  const changes = diffDocuments(current, next.document)
  const problems = changes.length === 0 ? [] : unfitHere(next.document, context)
  return problems.length > 0 ? { problems } : { document: next.document, changes }
}

/**
 * Seals a document that is not applied now. Below the administrator role every clear secret counts as a new one,
 * because “nothing would change” would confirm a guess without leaving a trace.
 */
export function sealedForPreview(
  document: ConfigurationDocument,
  principal: UserPrincipal,
  context: NodeContext,
): ConfigurationDocument {
  const known = hasRole(principal, 'administrator') ? context.state().document : emptyDocument
  return withSealedPasswords(document, known, context.directory)
}

export const emptyDocument: ConfigurationDocument = { haechi: 1, vips: [], pools: [], listeners: [] }

/** What this cluster lacks for a valid document: certificates, files, a command level or a suitable membership. */
export function unfitHere(
  document: ConfigurationDocument,
  context: NodeContext,
  store: Parameters<typeof unknownCertificates>[1] = context.state(),
  files: Parameters<typeof unknownFiles>[1] = context.state().files.list,
): Problem[] {
  const membership = context.heart()?.consensus.membership ?? context.state().membership
  return [
    ...unknownCertificates(document, store),
    ...unknownFiles(document, files),
    ...unreadableUrls(document),
    ...newerThanCluster(document, context),
    ...pairProblems(document, membership),
  ]
}

/** Why a newly written document, not yet sealed, is refused. A stored one needs `unfitHere` only. */
export function submissionProblems(document: ConfigurationDocument, context: NodeContext): Problem[] {
  return [...unfitHere(document, context), ...submissionErrors(document, context.state().document)]
}

/** Not a rule of the document: versions of Node may parse URLs differently, and replicas must agree. */
function unreadableUrls({ alarms }: ConfigurationDocument): Problem[] {
  return (alarms?.webhooks ?? []).flatMap(({ url }, i) =>
    URL.canParse(url) ? [] : [fieldProblem(`/alarms/webhooks/${i}/url`, apiMessages.invalidUrl({ url }))],
  )
}

const poolsWithSockets = entriesWhere(
  perPart(({ members }: Pool) => members.some(({ address }) => isUnixAddress(address))),
)

/** For a clear error. Each connection is checked too, because files change and differ between nodes. */
function managementSockets({ pools }: ConfigurationDocument): Problem[] {
  const problems: Problem[] = []
  let left = maxCheckedSockets
  for (const [index, { members }] of poolsWithSockets(pools))
    for (const [position, { address }] of members.entries())
      if (isUnixAddress(address) && left-- > 0 && isManagementSocket(address))
        problems.push(fieldProblem(`/pools/${index}/members/${position}/address`, addressMessages.managementSocket()))
  return problems
}
