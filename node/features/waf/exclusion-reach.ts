/** Which sites an exclusion weakens if it names neither a route nor a host. Pure. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { isEnabled } from '../../config/values/guards.ts'

/** The first host of each site whose routes use the WAF of this listener. */
export function sitesSharingWaf({ listeners }: Pick<ConfigurationDocument, 'listeners'>, name: string): string[] {
  const routes = listeners.find((listener) => listener.name === name)?.routes ?? []
  const inspected = routes.filter((route) => isEnabled(route) && (route.waf ?? route.redirect) === undefined)
  return [...new Set(inspected.flatMap(({ hosts }) => hosts[0]?.toLowerCase() ?? []))]
}
