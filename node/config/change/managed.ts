/**
 * Objects with `managedBy` belong to a Kubernetes controller. They come last in their lists, and a user's change
 * neither edits nor removes them. Pure.
 */
import { coded, type Message } from '../../../messages/message.ts'
import { poolsOfRoutes } from '../rules/pool-maps.ts'
import { ProblemList } from '../schema/complete.ts'
import type { AnyDocument, ConfigurationDocument, ExpandedDocument, Problem, Route } from '../schema/document.ts'
import { checkDocument, type ValidationResult } from '../validate.ts'
import { same } from '../values/same.ts'
import { poolReferencesOf } from '../schema/certificate-names.ts'
import { changesMessages } from '../../../messages/en/changes.ts'
import { entriesWith } from '../values/per-part.ts'
import type { WrittenFilters } from '../schema/filter-settings.ts'
import { vipNamesOf } from '../values/listener-address.ts'
import { problemsOfExpanded } from '../expansion/origins.ts'
import { siteNames } from '../expansion/expanded-site.ts'
import type { Revision } from '../revision/revision.ts'

/** The lists whose objects a controller can manage. */
const objectLists = ['vips', 'pools', 'listeners', 'accessLists'] as const
/** The same, in `authProviders`. */
const providerLists = ['basic', 'forward'] as const
type TopList = (typeof objectLists)[number]
type ProviderList = (typeof providerLists)[number]
/** `certificates` is in `acme`. */
type List = TopList | ProviderList | 'certificates'
type Providers = NonNullable<ConfigurationDocument['authProviders']>
const allLists: readonly List[] = [...objectLists, ...providerLists, 'certificates']
const isProviderList = (list: List): list is ProviderList => list === 'basic' || list === 'forward'
const pointerOf = (list: List): string =>
  isProviderList(list) ? `/authProviders/${list}` : list === 'certificates' ? '/acme/certificates' : `/${list}`

export type ObjectLists = { readonly [Key in TopList]: Readonly<NonNullable<ConfigurationDocument[Key]>> } & {
  readonly [Key in ProviderList]?: Readonly<Providers[Key]>
} & { readonly certificates?: Readonly<NonNullable<ConfigurationDocument['acme']>['certificates']> }

interface Named {
  readonly name: string
  readonly managedBy?: string
}

function objectsOf(document: AnyDocument, list: List): readonly Named[] {
  if (list === 'certificates') return document.acme?.certificates ?? []
  return (isProviderList(list) ? document.authProviders?.[list] : document[list]) ?? []
}
const hasManaged = (document: ConfigurationDocument): boolean =>
  allLists.some((list) => entriesWith(objectsOf(document, list), 'managedBy').length > 0)

/** The Kubernetes connection that a `managedBy` value names. */
export function connectionOfOwner(managedBy: string): string {
  // Several times faster than `split`, and each change asks this of every object.
  const start = managedBy.indexOf('/') + 1
  const end = managedBy.indexOf('/', start)
  return start === 0 ? '' : managedBy.slice(start, end < 0 ? undefined : end)
}

/** Names of the Kubernetes connections that have a controller. */
export function controllersOf({ discovery }: ConfigurationDocument): string[] {
  return (discovery?.kubernetes ?? []).filter(({ controller }) => controller !== undefined).map(({ name }) => name)
}

/** Whether a name in the certificate store is that of a copied Secret, or of a controller's ACME order. */
export const isManagedCertificate = (name: string): boolean => /^k8s-(secret|acme)-[a-z0-9-]+-[0-9a-f]{12}$/.test(name)

/** The managed objects whose `managedBy` passes the test. */
export function managedObjects(document: ConfigurationDocument, test: (managedBy: string) => boolean): ObjectLists {
  const passes = ({ managedBy }: Named): boolean => managedBy !== undefined && test(managedBy)
  return {
    vips: document.vips.filter(passes),
    pools: document.pools.filter(passes),
    listeners: document.listeners.filter(passes),
    accessLists: (document.accessLists ?? []).filter(passes),
    ...(document.acme && { certificates: document.acme.certificates.filter(passes) }),
    ...(document.authProviders && {
      basic: document.authProviders.basic.filter(passes),
      forward: document.authProviders.forward.filter(passes),
    }),
  }
}

/** The document with `parts` as its only managed objects, sorted by name. Not validated. */
export function withManaged(
  document: ConfigurationDocument,
  parts: readonly Partial<Record<List, readonly Named[]>>[],
): Record<string, unknown> {
  const result: Record<string, unknown> = { ...document }
  let providers: Record<string, readonly Named[]> | undefined
  for (const list of allLists) {
    const before = objectsOf(document, list)
    const managed = parts.flatMap((part) => part[list] ?? []).sort((a, b) => (a.name < b.name ? -1 : 1))
    const after = [...before.filter(({ managedBy }) => managedBy === undefined), ...managed]
    if (list === 'certificates') {
      if (document.acme !== undefined) result['acme'] = { ...document.acme, certificates: after }
      continue
    }
    if (isProviderList(list)) {
      if (managed.length > 0 || after.length < before.length)
        providers = { ...document.authProviders, ...providers, [list]: after }
      continue
    }
    // `accessLists` has no default, so a document that never had one must not get an empty list.
    if (after.length > 0 || list !== 'accessLists') result[list] = after
    else if (before.length > 0) delete result[list]
  }
  if (providers === undefined) return result
  if (Object.values(providers).some(({ length }) => length > 0)) result['authProviders'] = providers
  else delete result['authProviders']
  return result
}

/** What the users have written. It is valid on its own, because their objects cannot refer to managed ones. */
export const withoutManaged = (document: ConfigurationDocument): ConfigurationDocument =>
  withManaged(document, []) as ConfigurationDocument

/**
 * `next` with `current`'s managed objects instead of its own. Objects of a controller absent from `next` are removed.
 * @param adopt keep `next`'s objects of a controller that is new here, for a restore into an empty cluster
 */
export function keepManaged(next: ConfigurationDocument, current: Revision, adopt = false): ValidationResult {
  const document = withKeptManaged(next, current.stored, adopt)
  return document === next ? { ok: true, document: next } : checkDocument(document, current)
}

/** The result of `keepManaged`, not validated. */
export function withKeptManaged(next: ConfigurationDocument, current: ConfigurationDocument, adopt = false): unknown {
  if (!hasManaged(next) && !hasManaged(current)) return next
  const [wanted, running] = [controllersOf(next), controllersOf(current)]
  const added = adopt ? wanted.filter((name) => !running.includes(name)) : []
  const kept = managedObjects(current, (owner) => wanted.includes(connectionOfOwner(owner)))
  const adopted = managedObjects(next, (owner) => added.includes(connectionOfOwner(owner)))
  return withManaged(next, [kept, adopted])
}

/** As `keepManaged`, for a document that a user has written: it may omit managed objects or repeat them unchanged. */
export function protectManaged(next: ConfigurationDocument, current: Revision): ValidationResult {
  const problems = managedProblems(current.next(next), current.stored)
  return problems.length > 0 ? { ok: false, problems } : keepManaged(next, current)
}

/** Where a user's document edits, adds or uses managed objects. */
export function managedProblems(next: Revision, current: ConfigurationDocument): Problem[] {
  if (!hasManaged(next.stored) && !hasManaged(current)) return []
  return problemsOfExpanded(next.expansion, (expanded) => managedUses(expanded, current))
}

function managedUses(next: ExpandedDocument, current: ConfigurationDocument): Problem[] {
  const problems: Problem[] = []
  const add = (field: string, message: Message): void => void problems.push({ field, ...coded('message', message) })
  const managed = managedObjects(current, () => true)
  const byName = (list: List): Map<string, Named> => new Map((managed[list] ?? []).map((one) => [one.name, one]))
  const known = {
    vips: byName('vips'),
    pools: byName('pools'),
    listeners: byName('listeners'),
    accessLists: byName('accessLists'),
    certificates: byName('certificates'),
    basic: byName('basic'),
    forward: byName('forward'),
  }
  for (const list of allLists) {
    for (const [index, object] of objectsOf(next, list).entries()) {
      const before = known[list].get(object.name)
      if (before !== undefined && !same(before, object))
        add(`${pointerOf(list)}/${index}`, changesMessages.readOnly({ name: object.name, owner: before.managedBy! }))
      else if (before === undefined && object.managedBy !== undefined)
        add(`${pointerOf(list)}/${index}/managedBy`, changesMessages.markerReserved())
    }
  }
  const usedByFilters = ({ auth, access }: WrittenFilters): (Named | undefined)[] => [
    known.basic.get(auth?.provider ?? '') ?? known.forward.get(auth?.provider ?? ''),
    ...[...(access?.allowLists ?? []), ...(access?.denyLists ?? [])].map((name) => known.accessLists.get(name)),
  ]
  const usedByRoute = (route: Route): (Named | undefined)[] => [
    ...poolsOfRoutes([route], next).map((name) => known.pools.get(name)),
    ...usedByFilters(route),
  ]
  // A reference would keep the controller from removing the object.
  for (const [index, listener] of next.listeners.entries()) {
    if (listener.managedBy !== undefined) continue
    const used = [
      ...vipNamesOf(listener).map((name) => known.vips.get(name)),
      ...(listener.tls?.certificates ?? []).map((name) => known.certificates.get(name)),
      ...[listener.pool ?? '', ...poolsOfRoutes(listener.routes, next)].map((name) => known.pools.get(name)),
      ...[...(listener.allow ?? []), ...(listener.deny ?? []), ...(listener.clientAddress?.trustedLists ?? [])].map(
        (name) => known.accessLists.get(name),
      ),
      ...[listener, ...listener.routes].flatMap(usedByFilters),
    ].find((object) => object !== undefined)
    if (used === undefined) continue
    const route = listener.routes.findIndex((one) => siteNames.has(one) && usedByRoute(one).includes(used))
    add(
      `/listeners/${index}${route < 0 ? '' : `/routes/${route}`}`,
      changesMessages.managedReference({ name: used.name, owner: used.managedBy! }),
    )
  }
  for (const [index, site] of next.sites?.entries() ?? []) {
    const used = [
      ...(site.listeners ?? []).map((name) => known.listeners.get(name)),
      ...[site, ...(site.paths ?? [])].flatMap(usedByFilters),
    ].find((object) => object !== undefined)
    if (used !== undefined)
      add(`/sites/${index}`, changesMessages.managedReference({ name: used.name, owner: used.managedBy! }))
  }
  for (const { text: pool, field, parent } of poolReferencesOf(next)) {
    if ('managedBy' in (parent as object)) continue
    const owner = known.pools.get(pool)?.managedBy
    if (owner !== undefined) add(field, changesMessages.managedPool({ name: pool, owner }))
  }
  return problems.slice(0, ProblemList.limit)
}
