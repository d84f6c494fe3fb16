/** The lists of exclusions in a document. */
import { concerns } from '../../config/inheritance/inherit.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { usesOf, type FilterPlace, type SettingsOf } from '../../config/schema/filter-settings.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import type { WafExclusion } from './schema.ts'
import { wafPartsAt } from './site-settings.ts'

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
export function exclusionLists(document: ExpandedDocument): ExclusionList[] {
  const uses = usesOf(document, 'waf')
  const ruleSetsOf = (found: typeof uses): string[] => [...new Set(found.map(({ settings }) => settings.ruleSet ?? ''))]
  const byOwner = Map.groupBy(uses, ({ path, site, route, listener }) => path ?? site ?? route ?? listener)
  const lists: ExclusionList[] = [...byOwner].map(([owner, found]) => ({
    ...found[0]!,
    exclusions: owner.waf?.exclusions ?? [],
    field: `${found[0]!.field}/exclusions`,
    ruleSets: ruleSetsOf(found),
  }))
  for (const [i, listener] of document.listeners.entries()) {
    const add = (field: string, exclusions: readonly WafExclusion[], route?: ExclusionList['route']): void => {
      const own = route !== undefined && concerns(route, 'waf') ? route : listener
      const all = [own, ...wafPartsAt(document, listener, route)].flatMap((owner) => byOwner.get(owner) ?? [])
      const [settings, ruleSets] = [all[0]?.settings, ruleSetsOf(all)]
      lists.push({ exclusions, field: `/listeners/${i}/${field}`, listener, route, settings, ruleSets })
    }
    const { defaultPoolWafExclusions, routes } = listener
    if (defaultPoolWafExclusions !== undefined) add('defaultPoolWafExclusions', defaultPoolWafExclusions)
    for (const [j, route] of entriesWith(routes, 'wafExclusions'))
      add(`routes/${j}/wafExclusions`, route.wafExclusions!, route)
  }
  return lists
}
