/** Whether a monitor's URL is in maintenance, even for a node that may pass the maintenance page. Pure. */
import type { ExpandedDocument } from '../../../config/schema/document.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { maintenanceIn } from '../../../observe/usage/maintenance.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { SiteMatcher } from '../../../traffic/proxy/route/site-matcher.ts'
import type { Monitor } from '../schema.ts'
import { hasPathConditions } from '../../../config/values/site-path.ts'

export function targetsMaintenance(document: ExpandedDocument, { url: text, listener = '' }: Monitor): boolean {
  const url = URL.parse(text)
  if (url === null) return false
  if (maintenanceIn(document).sites.has(url.hostname)) return true
  // Without a listener, only the sites that hold on all listeners match.
  const matcher = new SiteMatcher({ name: listener, routes: [], normalizePath: 'match' }, siteIndexOf(document.sites))
  const policy = matcher.policyAt(url.hostname, undefined, ascii(url.pathname), 0, url.pathname.length)
  const layers = typeof policy === 'object' ? policy.layers : []
  return layers.some(({ settings, path }) => settings.maintenance !== undefined && !hasPathConditions(path ?? {}))
}
