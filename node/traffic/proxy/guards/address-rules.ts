/** The decision of allow and deny lists, for a listener's connections and for the `access` filter. Pure. */
import type { AddressSetData } from '../shared/address-set.ts'
import { compiledSets, isInSets } from './address-lists.ts'
import type { GuardContext } from './guard.ts'

type Sets = readonly AddressSetData[]

/** Undefined: there is no such list. An empty allow list allows nobody. */
export interface AddressRules {
  readonly allow: Sets | undefined
  readonly deny: Sets | undefined
}

export type AddressSettings = {
  readonly [Field in 'allowSources' | 'denySources' | 'allowLists' | 'denyLists']?: readonly string[] | undefined
}

export function addressRulesOf(settings: AddressSettings, accessList: GuardContext['accessList']): AddressRules {
  const setsOf = (sources: readonly string[] = [], lists: readonly string[] = []): Sets | undefined =>
    sources.length + lists.length === 0 ? undefined : [...compiledSets(sources), ...lists.flatMap(accessList)]
  return {
    allow: setsOf(settings.allowSources, settings.allowLists),
    deny: setsOf(settings.denySources, settings.denyLists),
  }
}

/** The list that refuses a client; empty: it is admitted. Both lists refuse an address that cannot be read. */
export function refusingList({ allow, deny }: AddressRules, address: string): 'allow' | 'deny' | '' {
  if (deny !== undefined && isInSets(deny, address, true)) return 'deny'
  return allow === undefined || isInSets(allow, address) ? '' : 'allow'
}
