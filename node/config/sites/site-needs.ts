/**
 * What sites need of a whole listener, such as the removal of identity headers on all its routes. Most changes of a site
 * leave this the same, and so keep the listeners' plans. Pure.
 */
import type { Steps } from '../../base/slices/steps.ts'
import { concerns } from '../inheritance/inherit.ts'
import type { SitePolicy } from '../schema/site.ts'
import { partsOf } from './policy.ts'
import { isEnabled } from '../values/guards.ts'
import { perPart } from '../values/per-part.ts'

/** No list has duplicates. */
export interface SiteNeeds {
  /** The filters that some site uses, among those that affect other routes. */
  readonly filters: readonly (typeof listenerWideFilters)[number][]
  readonly providers: readonly string[]
  /** Those whose identity headers the listener's members may trust. Left out: all. */
  readonly trustedProviders?: readonly string[]
  readonly spiffeHeaders: readonly string[]
  /** A pattern of SPIFFE ids, with the CA that its site names. */
  readonly spiffeIds: readonly { readonly pattern: string; readonly authority: string | undefined }[]
  readonly hostAuthorities: readonly (readonly [host: string, authority: string])[]
  readonly chainLimitedHosts: readonly string[]
  readonly rateKeys: readonly { readonly header: string; readonly value: string | undefined }[]
  readonly cacheKeys: readonly { readonly key: NonNullable<SitePolicy['cache']>['key'] }[]
}

const listenerWideFilters = ['ban', 'compression', 'scripts', 'waf'] as const
const sitesPerStep = 256

/** The CAs whose client certificates a site or its paths ask for. */
export const authoritiesOf = (site: SitePolicy): string[] =>
  partsOf(site).flatMap(({ access }) => (isEnabled(access) ? (access?.clientAuthority ?? []) : []))

export function needsOf(site: SitePolicy): SiteNeeds {
  const parts = partsOf(site)
  const [authority] = authoritiesOf(site)
  return {
    filters: listenerWideFilters.filter((name) => parts.some((part) => isEnabled(part[name]))),
    providers: parts.flatMap(({ auth }) => auth?.provider ?? []),
    spiffeHeaders: parts.flatMap(({ spiffe }) => spiffe?.header ?? []),
    spiffeIds: parts
      .flatMap(({ spiffe }) => (isEnabled(spiffe) ? (spiffe?.allow?.[0] ?? []) : []))
      .map((pattern) => ({ pattern, authority })),
    hostAuthorities: authority === undefined ? [] : site.hosts.map((host) => [host.toLowerCase(), authority]),
    chainLimitedHosts: parts.some(({ access }) => isEnabled(access) && access?.maxIntermediates !== undefined)
      ? site.hosts
      : [],
    rateKeys: parts.flatMap(({ rateLimit: { header = '', value } = {} }) =>
      header === '' && value === undefined ? [] : { header: header.toLowerCase(), value },
    ),
    cacheKeys: parts.flatMap((part) => {
      const { enabled, key } = part.cache ?? {}
      return concerns(part, 'cache') && (enabled !== false || key !== undefined) ? { key } : []
    }),
  }
}

/** One item of one list, by a text that is equal for equal ones. */
type Item = readonly [text: string, need: { readonly list: string; readonly value: unknown }]

const itemsOf = perPart((site: SitePolicy): Item[] =>
  Object.entries(needsOf(site)).flatMap(([list, values]: [string, unknown[]]) =>
    values.map((value): Item => [list + JSON.stringify(value), { list, value }]),
  ),
)

function combine(items: Iterable<Item>): SiteNeeds | undefined {
  const distinct = new Map(items)
  if (distinct.size === 0) return undefined
  const needs = needsOf({ name: '', hosts: [] })
  for (const text of [...distinct.keys()].sort()) {
    const { list, value } = distinct.get(text)!
    ;(needs[list as keyof SiteNeeds] as unknown[]).push(value)
  }
  return needs
}

/** @returns the needs by the name of an HTTP listener; undefined: there are none */
export function* needsByListener(sites: readonly SitePolicy[]): Steps<(listener: string) => SiteNeeds | undefined> {
  const onAll = new Map<string, Item[1]>()
  const onNamed = new Map<string, Item[]>()
  for (const [index, site] of sites.entries()) {
    const items = itemsOf(site)
    if (site.listeners === undefined) for (const item of items) onAll.set(...item)
    for (const name of site.listeners ?? []) {
      onNamed.getOrInsert(name, []).push(...items)
    }
    if (index % sitesPerStep === 0) yield
  }
  const common = combine(onAll)
  const own = new Map<string, SiteNeeds | undefined>()
  for (const [name, items] of onNamed) {
    own.set(name, combine([...onAll, ...items]))
    yield
  }
  return (listener) => own.get(listener) ?? common
}
