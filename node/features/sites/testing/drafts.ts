/** For tests: makes a change of a site as the API does, without a node. */
import type { Message } from '../../../../messages/message.ts'
import { atOnce, type Steps } from '../../../base/slices/steps.ts'
import { effectOf, withAcceptance } from '../../../changes/effects/acceptance.ts'
import { exposureHazards } from '../../../changes/exposure/effects.ts'
import { convertSites } from '../../../config/adoption/convert.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateInput } from '../../../config/typed.ts'
import type { RemovalQuery } from '../api-schemas.ts'
import { SiteDraft } from '../edit/draft.ts'
import type { History } from '../edit/previous.ts'
import { removeSite } from '../edit/removal.ts'
import { checkAllowedClients } from '../edit/allowed-clients.ts'
import { bypassedOwners } from '../edit/bypass.ts'
import { namesBelow } from '../edit/entries.ts'
import { certificateFinder, type CertificateStore } from '../edit/certificate-choice.ts'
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
  const read = out.problems.length === 0 ? validateInput(draft.stored, { known: revisionOf(before) }) : undefined
  if (read?.ok === false) out.problems.push(...read.problems.map((one) => out.inRequest(one)))
  if (read?.ok) atOnce(checkAllowedClients(draft, revisionOf(read.document)))
  if (read?.ok && out.problems.length === 0) return { draft, document: read.document, results: draft.results }
  const cause = out.problems.map(({ message }) => message).join(' ')
  throw new Error(out.problems.map(({ field, messageCoded }) => `${field} ${messageCoded?.code}`).join(), { cause })
}

/** The hard effects about guards that would stop the change, as `KIND: TEXT`. */
export function openingsOf({ draft, document }: Outcome): string[] {
  return atOnce(exposureHazards(draft.original.revision, revisionOf(document), []))
    .map((hazard) => withAcceptance(effectOf(hazard), { bypass: bypassedOwners(draft) }))
    .flatMap(({ isHard, isAccepted, kind, text }) => (isHard && !isAccepted ? `${kind}: ${text}` : []))
}

/** As after `site adopt`, but the guards stay on the routes of the entry. */
export function converted(
  document: ConfigurationDocument,
  host: string,
  store: CertificateStore,
): ConfigurationDocument {
  const draft = SiteDraft.of(revisionOf(document), host, store)!
  const certificateOf = certificateFinder(draft.document, store)
  return atOnce(convertSites(draft.revision, [host, ...namesBelow(draft)], certificateOf)).document
}

export const removal =
  (query: RemovalQuery = {}): Change =>
  (draft) =>
    removeSite(draft, { ...query, isAdministrator: true })

/** @param documents the revisions from 1 on */
export const historyOf = (documents: readonly ConfigurationDocument[]): History => ({
  revision: documents.length,
  *documentSteps(revision) {
    yield
    return documents[revision - 1]
  },
})
