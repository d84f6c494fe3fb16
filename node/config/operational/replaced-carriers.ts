/** Makes room for a part's site whose hosts are in an entry that exists only for an operator's maintenance. Pure. */
import type { ConfigurationDocument } from '../schema/document.ts'
import { isFields } from '../values/fields.ts'
import { isOfSite, statesOf, withoutOwner } from './states.ts'

const listOf = (owner: unknown, field: string): unknown[] =>
  isFields(owner) && Array.isArray(owner[field]) ? owner[field] : []

/**
 * `base` without such entries. Their states then follow the hosts, as they do for a complete file.
 * @param parts not validated
 */
export function withoutReplacedCarriers(base: object, parts: readonly unknown[]): object {
  const document = base as ConfigurationDocument
  if (document.operationalState === undefined) return base
  const given = parts
    .flatMap((part) => listOf(part, 'sites'))
    .map((site) => new Set(listOf(site, 'hosts').map((host) => String(host).toLowerCase())))
  return statesOf(document)
    .filter((state) => isOfSite(state) && state.declared === undefined)
    .map(({ owner }) => owner[1] as number)
    .filter((at) => given.some((hosts) => hosts.isSupersetOf(new Set(document.sites![at]!.hosts))))
    .toSorted((a, b) => b - a)
    .reduce((result, at) => withoutOwner(result, ['sites', at]), document)
}
