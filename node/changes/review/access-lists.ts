/** Access lists, compiled in steps because a list can have 150,000 prefixes. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { ConfigurationDocument, Listener } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { buildAddressSet, inAddressSet, type AddressSetData } from '../../traffic/proxy/shared/address-set.ts'
import { parseAddress } from '../../traffic/proxy/shared/address.ts'
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import type { Reply } from './model/assessment.ts'

const prefixesPerStep = 4000

/** A draft shares its unchanged lists with the active document, so each is compiled once. */
const compiled = new WeakMap<readonly string[], readonly AddressSetData[]>()

function* setsOf(prefixes: readonly string[]): Steps<readonly AddressSetData[]> {
  if (compiled.has(prefixes)) return compiled.get(prefixes)!
  const sets: AddressSetData[] = []
  for (let at = 0; at < prefixes.length; at += prefixesPerStep) {
    sets.push(buildAddressSet(prefixes.slice(at, at + prefixesPerStep)))
    yield
  }
  compiled.set(prefixes, sets)
  return sets
}

/** For the short lists inside a setting. */
export function isAmong(prefixes: readonly string[], client: string): boolean {
  if (prefixes.length === 0) return false
  const words = new Uint32Array(4)
  const family = parseAddress(client, words)
  return family !== 0 && atOnce(setsOf(prefixes)).some((set) => inAddressSet(set, family, words))
}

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
  const sets = new Map<string, readonly AddressSetData[]>()
  for (const { name, prefixes } of accessLists)
    if (allow.includes(name) || deny.includes(name)) sets.set(name, yield* setsOf(prefixes))
  const words = new Uint32Array(4)
  return (client) => {
    const family = parseAddress(client.replace(/%.*/, ''), words)
    const contains = (name: string): boolean =>
      family !== 0 && sets.get(name)!.some((set) => inAddressSet(set, family, words))
    const name = deny.find(contains) ?? (allow.length === 0 || allow.some(contains) ? undefined : allow)
    return name === undefined ? undefined : { status: 0, cause: reviewMessages.accessList({ name }) }
  }
}
