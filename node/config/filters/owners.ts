/** Who can set a filter, and the types of its complete settings. */
import type { Listener } from '../schema/document.ts'
import type { FilterName } from '../schema/filter-settings.ts'
import type { Layer } from '../sites/policy.ts'

type CoreName = 'rateLimit' | 'headers' | 'rewriteResponse' | 'maxRequestBodyBytes'

/** The fields that a listener, a route, a site and a path can all set, and a path's `deny`. */
export type SettingName = FilterName | CoreName | 'deny'

type AllSettings = Pick<Listener, FilterName | CoreName> & { readonly deny?: boolean }

/** With what is inherited, and with defaults. */
export type Settings<Name extends SettingName> = NonNullable<AllSettings[Name]>

/** The fields of an owner as they are written, in a document or in a worker's plan. */
export type FilterOwner = { readonly [Name in SettingName]?: unknown } & {
  readonly clear?: readonly string[] | undefined
  readonly respond?: { readonly status?: number } | undefined
}

export type Owner = 'listener' | 'route' | Layer

/** An owner that sets a filter, or clears a part of it. */
export interface OwnedLevel {
  readonly owner: Owner
  readonly fields: FilterOwner
}
