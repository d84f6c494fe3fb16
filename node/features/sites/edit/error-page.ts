/** Sets and removes the error pages in a site's policy. Pure. */
import type { ErrorPage } from '../../../config/schema/http.ts'
import { without } from '../../../config/values/fields.ts'
import type { EditBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { changeEntry, namesBelow, ownEntries } from './entries.ts'

/** What visitors get when no server responds. */
const outageStatuses = [502, 503, 504]

export function setErrorPage(draft: SiteDraft, page: NonNullable<EditBody['errorPage']>): void {
  const { body, statuses: given } = page
  const { out, results } = draft
  const [entry, other] = ownEntries(draft)
  if (other !== undefined) return out.refuse('/errorPage', siteMessages.dividedPolicy())
  const present = entry?.errorPages ?? []
  const statuses = [...new Set(given ?? (body === '' ? present.flatMap((one) => one.statuses) : outageStatuses))]
  const old = present.find((one) => one.statuses.join() === statuses.join())
  const { contentType = old?.contentType, variables = old?.variables } = page
  const isSame = old?.body === body && old.contentType === contentType && old.variables === variables
  if (statuses.length === 0 || isSame) return
  const fields = {
    statuses,
    body,
    ...(contentType !== undefined && { contentType }),
    ...(variables !== undefined && { variables }),
  }
  const others = present
    .map((one) => ({ ...one, statuses: one.statuses.filter((status) => !statuses.includes(status)) }))
    .filter((one) => one.statuses.length > 0)
  const errorPages =
    body === '' ? others : [...others, { ...(old && without(old, 'variables')), ...fields } as ErrorPage]
  changeEntry(draft, (one) => (errorPages.length === 0 ? without(one, 'errorPages') : { ...one, errorPages }))
  const at = draft.stored.sites?.findIndex((one) => one.errorPages === errorPages)
  for (const field of ['statuses', 'body', 'contentType', 'variables'])
    out.trace(`/sites/${at}/errorPages/${others.length}/${field}`, `/errorPage/${field}`)
  const names = { statuses: statuses.map(String) }
  results.push(body === '' ? siteMessages.resultNoErrorPage(names) : siteMessages.resultErrorPage(names))
  const below = namesBelow(draft)
  if (below.length > 0) out.warnings.push(siteMessages.appliesBelow({ hosts: below.slice(0, 10) }))
}
