/** Changes the host names of a site, and whatever else names them. Pure. */
import type { Listener } from '../../../config/schema/document.ts'
import { restricts } from '../../../config/sites/derived-guards.ts'
import { rulesFor } from '../../../config/sites/rule-effects.ts'
import { siteMessages } from '../messages/en.ts'
import { readHosts } from './addresses.ts'
import { updateOrder } from './certificates.ts'
import type { SiteDraft } from './draft.ts'
import { namesBelow, withParts } from './entries.ts'
import { updateExclusions } from './exclusion-hosts.ts'
import { retarget, warnOfFallThrough } from './left-names.ts'
import { rulesWithNames } from './rule-names.ts'

export function setNames(draft: SiteDraft, texts: readonly string[]): void {
  const { out, listeners, host: model } = draft
  const entry = draft.entry!
  const hosts = readHosts(texts, draft.main?.listener.port ?? 443, out)
  const added = hosts.filter((host) => !entry.hosts.includes(host))
  const removed = entry.hosts.filter((host) => !hosts.includes(host))
  const below = namesBelow({ document: draft.document, hosts: added }).filter((name) => !entry.hosts.includes(name))
  const withRules = <Owner extends Pick<Listener, 'rules' | 'responseRules'>>(owner: Owner): Owner =>
    (owner.rules ?? owner.responseRules) && added.length > 0
      ? { ...owner, ...rulesWithNames(owner, model, added) }
      : owner
  const gainsRules = (name: string): boolean =>
    listeners.some((one) => rulesFor(withRules(one).rules, name).length > rulesFor(one.rules, name).length)
  if (below.length > 0 && (restricts(entry) || below.some(gainsRules)))
    out.refuse('/hosts', siteMessages.wildcardCoversSites({ hosts: below.slice(0, 10) }))
  if (out.problems.length > 0) return

  const redirectFrom = entry.redirectFrom?.filter((host) => !hosts.includes(host))
  draft.edit(
    ({ redirectFrom: _names, ...rest }) => ({
      ...withParts(rest, withRules),
      hosts,
      ...(redirectFrom?.length && { redirectFrom }),
    }),
    '/hosts',
  )
  draft.editListeners(listeners, withRules)
  draft.hosts = hosts
  draft.host = hosts.includes(model) ? model : hosts[0]!
  retarget(draft, removed)
  updateExclusions(draft, listeners, model, added, removed)
  updateOrder(draft, added, removed)
  warnOfFallThrough(draft, removed, listeners)
  draft.results.push(siteMessages.resultNames({ hosts }))
}
