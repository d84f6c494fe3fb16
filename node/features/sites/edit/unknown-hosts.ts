/** The last step of every edit: it updates the routes that extend guards to unknown hosts. Pure. */
import { isExtension } from '../../../config/stored-copies/format/extensions.ts'
import { type EditedSite, withExtensions } from '../../../config/stored-copies/unknown-hosts.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'

const maxHeaderConditions = 16

export function extendGuards(draft: SiteDraft, edit: Partial<EditedSite> = {}): void {
  const { original, hosts, out } = draft
  if (out.problems.length > 0) return
  const site = { host: hosts[0], formerHosts: original.hosts, guards: draft.refusedPaths, ...edit }
  draft.document = withExtensions(original.document, draft.document, [site])
  for (const { name: listener, routes } of draft.document.listeners)
    if (routes.some((route) => isExtension(route) && (route.match?.headers.length ?? 0) > maxHeaderConditions))
      out.refuse('', siteMessages.tooManyNeighbors({ listener }))
}
