/** For tests: makes a change of a site as the API does, without a node. */
import type { Message } from '../../../../messages/message.ts'
import { atOnce, type Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateInput } from '../../../config/typed.ts'
import type { RemovalQuery } from '../api-schemas.ts'
import { SiteDraft } from '../edit/draft.ts'
import { followMounts } from '../edit/follow-mounts.ts'
import type { History, Origin } from '../edit/origin.ts'
import { removeSite } from '../edit/removal.ts'
import { resultsOf } from '../edit/results.ts'
import type { CertificateStore } from '../edit/certificate-choice.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

export type Change = (draft: SiteDraft) => Steps<unknown> | void

export interface Outcome {
  readonly draft: SiteDraft
  /** As stored. */
  readonly document: ConfigurationDocument
  readonly results: readonly Message[]
}

export function valid(input: unknown): ConfigurationDocument {
  const read = validateInput(input)
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  return read.document
}

/** @throws `FIELD CODE` of each problem, if the change is refused. The cause has their messages. */
export function outcomeOf(
  before: ConfigurationDocument,
  host: string,
  store: CertificateStore,
  change: Change,
): Outcome {
  const draft = SiteDraft.of(revisionOf(before), host, store)!
  const { out } = draft
  const steps = change(draft)
  if (steps !== undefined) atOnce(steps)
  atOnce(followMounts(draft))
  const read = out.problems.length === 0 ? validateInput(draft.stored, { known: revisionOf(before) }) : undefined
  if (read?.ok === false) out.problems.push(...read.problems.map((one) => out.inRequest(one)))
  const results = read?.ok ? atOnce(resultsOf(draft, revisionOf(read.document))) : []
  if (read?.ok && out.problems.length === 0) return { draft, document: read.document, results }
  const cause = out.problems.map(({ message }) => message).join(' ')
  throw new Error(out.problems.map(({ field, messageCoded }) => `${field} ${messageCoded?.code}`).join(), { cause })
}

export const removal =
  (query: RemovalQuery = {}, origin?: Origin): Change =>
  (draft) =>
    removeSite(draft, { ...query, origin, isAdministrator: true })

/** @param documents the revisions from 1 on */
export const historyOf = (documents: readonly ConfigurationDocument[]): History => ({
  revision: documents.length,
  active: revisionOf(documents.at(-1)!),
  *documentSteps(revision) {
    yield
    return documents[revision - 1]
  },
})
