/** The lists of exclusions in a document. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { usesOf, type FilterPlace, type SettingsOf } from '../../config/schema/filter-settings.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import type { WafExclusion } from './schema.ts'

export type ExclusionList = FilterPlace & {
  readonly exclusions: readonly WafExclusion[]
  /** JSON pointer of the list. */
  readonly field: string
  /** The settings that the list is a part of, or adds to. Undefined: the WAF is off there. */
  readonly settings: SettingsOf<'waf'> | undefined
}

/** Those of every `waf` that is on, then all `defaultPoolWafExclusions` and `wafExclusions`. */
export function exclusionLists(document: ConfigurationDocument): ExclusionList[] {
  const lists: ExclusionList[] = usesOf(document, 'waf').map((use) => ({
    ...use,
    exclusions: use.settings.exclusions,
    field: `${use.field}/exclusions`,
  }))
  for (const [i, listener] of document.listeners.entries()) {
    const add = (field: string, exclusions: readonly WafExclusion[], route?: ExclusionList['route']): void => {
      const waf = route?.waf ?? listener.waf
      const settings = waf?.enabled === false ? undefined : waf
      lists.push({ exclusions, field: `/listeners/${i}/${field}`, listener, route, settings })
    }
    const { defaultPoolWafExclusions, routes } = listener
    if (defaultPoolWafExclusions !== undefined) add('defaultPoolWafExclusions', defaultPoolWafExclusions)
    for (const [j, route] of entriesWith(routes, 'wafExclusions'))
      add(`routes/${j}/wafExclusions`, route.wafExclusions!, route)
  }
  return lists
}
