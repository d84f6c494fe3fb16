/** What the rules, the service and the filter share. */
import type { ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { entriesWith } from '../../config/values/per-part.ts'

export type StaticSettings = NonNullable<Route['static']>

interface StaticUse {
  readonly settings: StaticSettings
  readonly listener: Listener
  readonly route: Route
  /** JSON pointer of the settings. */
  readonly field: string
}

/** Every route that serves files. */
export function staticUses({ listeners }: ExpandedDocument): StaticUse[] {
  return listeners.flatMap((listener, i) =>
    entriesWith(listener.routes, 'static').map(([j, route]) => ({
      settings: route.static!,
      listener,
      route,
      field: `/listeners/${i}/routes/${j}/static`,
    })),
  )
}

export const dotSegment = /(?:^|\/)\.\.?(?:\/|$)/
