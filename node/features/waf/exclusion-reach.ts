/** Which sites an exclusion weakens if it names neither a route nor a host. Pure. */
import type { ExpandedDocument, Sections } from '../../config/schema/document.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { inheritsExclusions } from './site-settings.ts'

/** The first host of each site whose routes use the WAF of this listener. */
export function sitesSharingWaf({ listeners }: Sections<ExpandedDocument, 'listeners'>, name: string): string[] {
  const listener = listeners.find((one) => one.name === name)
  const inspected = (listener?.routes ?? []).filter(
    (route) =>
      isEnabled(route) &&
      route.redirect === undefined &&
      route.waf?.enabled !== false &&
      inheritsExclusions(listener!, route),
  )
  return [...new Set(inspected.flatMap(({ hosts }) => hosts[0]?.toLowerCase() ?? []))]
}
