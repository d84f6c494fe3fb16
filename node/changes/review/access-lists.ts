/** The access lists that listeners, routes and sites name. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { ConfigurationDocument, Listener } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import type { AddressSetData } from '../../traffic/proxy/shared/address-set.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { isListed, setsOf } from '../../traffic/proxy/control/address-lists.ts'
import type { Reply } from './model/assessment.ts'

/** The names of the lists in an `access` setting. */
export const listsOf = (access: Listener['access']): string[] => [
  ...(access?.allowLists ?? []),
  ...(access?.denyLists ?? []),
]

/** The lists that any `access` setting names. */
export function* compiledListsOf(document: ConfigurationDocument): Steps<Map<string, readonly AddressSetData[]>> {
  const used = new Set(usesOf(document, 'access').flatMap(({ settings }) => listsOf(settings)))
  const sets = new Map<string, readonly AddressSetData[]>()
  for (const { name, prefixes } of document.accessLists ?? [])
    if (used.has(name)) sets.set(name, yield* setsOf(prefixes))
  return sets
}

/** @returns a function that gives the refusal of a client's connections, if they are refused */
export function* accessOf(
  { allow = [], deny = [] }: Listener,
  { accessLists = [] }: ConfigurationDocument,
): Steps<(client: string) => Reply | undefined> {
  const lists = new Map(accessLists.map(({ name, prefixes }) => [name, prefixes]))
  for (const name of [...allow, ...deny]) yield* setsOf(lists.get(name)!)
  return (client) => {
    const contains = (name: string): boolean => isListed(lists.get(name), client.replace(/%.*/, ''))
    const name = deny.find(contains) ?? (allow.length === 0 || allow.some(contains) ? undefined : allow)
    return name === undefined ? undefined : { status: 0, cause: reviewMessages.accessList({ name }) }
  }
}
