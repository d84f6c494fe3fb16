/** The headers in which a listener passes SPIFFE ids. Pure. */
import type { Listener } from '../../config/schema/document.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import type { SiteNeeds } from '../../config/sites/site-needs.ts'

/** One spelling for the names that a member may take for the same header. */
export const normalName = (name: string): string => name.toLowerCase().replaceAll(/[_.]/g, '-')

/** A header counts even where `spiffe` is turned off, because members may still trust it. */
export function spiffeHeadersOf(
  listener: Listener,
  _document?: unknown,
  _memory?: unknown,
  sites?: SiteNeeds,
): readonly string[] {
  const names = new Set(sites?.spiffeHeaders.map(normalName))
  for (const { spiffe } of [listener, ...entriesWith(listener.routes, 'spiffe').map(([, route]) => route)])
    if (spiffe?.header !== undefined) names.add(normalName(spiffe.header))
  return [...names]
}
