/** The lists of exclusions in a document. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { usesOf, type FilterPlace, type SettingsOf } from '../../config/schema/filter-settings.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import type { WafExclusion } from './schema.ts'
import { siteWafsAt } from './site-settings.ts'

export type ExclusionList = FilterPlace & {
  readonly exclusions: readonly WafExclusion[]
  /** JSON pointer of the list. */
  readonly field: string
  /** The settings that the list is a part of, or adds to. Undefined: the WAF is off there. */
  readonly settings: SettingsOf<'waf'> | undefined
  /** The rule sets that must load the list. The installed one has the empty name. */
  readonly ruleSets: readonly string[]
}

/** Those of every `waf` that is on, then all `defaultPoolWafExclusions` and `wafExclusions`. */
export function exclusionLists(document: ConfigurationDocument): ExclusionList[] {
  const lists: ExclusionList[] = usesOf(document, 'waf').map((use) => ({
    ...use,
    exclusions: use.settings.exclusions,
    field: `${use.field}/exclusions`,
    ruleSets: [use.settings.ruleSet ?? ''],
  }))
  for (const [i, listener] of document.listeners.entries()) {
    const add = (field: string, exclusions: readonly WafExclusion[], route?: ExclusionList['route']): void => {
      const waf = route?.waf ?? listener.waf
      const all = [
        ...(waf === undefined || waf.enabled === false ? [] : [waf]),
        ...siteWafsAt(document, listener, route),
      ]
      const ruleSets = [...new Set(all.map(({ ruleSet = '' }) => ruleSet))]
      lists.push({ exclusions, field: `/listeners/${i}/${field}`, listener, route, settings: all[0], ruleSets })
    }
    const { defaultPoolWafExclusions, routes } = listener
    if (defaultPoolWafExclusions !== undefined) add('defaultPoolWafExclusions', defaultPoolWafExclusions)
    for (const [j, route] of entriesWith(routes, 'wafExclusions'))
      add(`routes/${j}/wafExclusions`, route.wafExclusions!, route)
  }
  return lists
}
