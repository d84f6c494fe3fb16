/** The ways around guards that a document has. After a change, only the names that it affects are searched again. */
import { exposureMessages } from '../../../messages/en/exposure.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument, Listener } from '../../config/schema/document.ts'
import { unknownHost } from '../../config/sites/derived-guards.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { shortHash } from '../effects/acceptance.ts'
import { keepsExposure, visitChangedViews } from './changed-views.ts'
import type { GuardLoss } from './losses.ts'
import { Model } from './model.ts'
import { addLoss, guardKeyOf, type Opening } from './openings.ts'
import { describeGuard, ownerOf, placeOf, urlOf } from './texts.ts'
import { hasGuards, viewKey, type View } from './view.ts'
import { namesOfSite } from './samples.ts'
import { maxNeighbors, WaysAround } from './ways-around.ts'
import { addressesOf } from '../../config/values/listener-address.ts'
import type { Revision } from '../../config/revision/revision.ts'

export interface WayAround {
  /** It changes with the requests and with the kinds of guards that they avoid, but not with the names of routes. */
  readonly id: string
  /** Equal for the ways around one guard, also if several listeners have a copy of its route. */
  readonly cause: string
  readonly host: string
  readonly listener: string
  readonly url: string
  readonly guardedHosts: readonly string[]
  readonly guardedUrl: string
  readonly message: Message
}

export interface Survey {
  readonly revision: Revision
  /** By `viewKey`. */
  readonly ways: ReadonlyMap<string, readonly WayAround[]>
  /** The keys of the views for which a limit was reached. */
  readonly incomplete: ReadonlySet<string>
}

function causeOf({ guard, guarded }: GuardLoss): string {
  const { isSite, part } = ownerOf(guard)
  const place = isSite || part === '' ? guard.setting : `${part} ${guarded.probe.path}`
  return [place, guard.kind, guard.key, guard.values].join(' ')
}

function* waysThrough(view: View, search: WaysAround): Steps<WayAround[]> {
  const openings = new Map<string, Opening>()
  for (const loss of yield* search.existing(view))
    if (loss.guard.kind !== 'maintenance' && loss.guard.kind !== 'maxRequestBodyBytes')
      yield addLoss(openings, guardKeyOf(loss), loss)
  return [...Map.groupBy(openings.values(), ({ requests }) => requests)].map(([requests, group]) => {
    const { first, params } = group[0]!
    const kinds = [...new Set(group.map((one) => one.first.guard.kind))].sort()
    const guardedHosts = [...new Set(group.flatMap((one) => [...one.guardedHosts]))].sort()
    const main = describeGuard(first.guard)
    const guard = group.length === 1 ? main : exposureMessages.andMore({ guard: main, more: group.length - 1 })
    return {
      id: shortHash([requests, ...kinds, ...guardedHosts].join()),
      cause: [...new Set(group.map((one) => causeOf(one.first)))].sort().join(),
      ...placeOf(view),
      url: urlOf(first.open),
      guardedHosts,
      guardedUrl: urlOf(first.guarded),
      message: exposureMessages.wayAround({ ...params, guard }),
    }
  })
}

/** Whether each listener still has its name and address, which findings quote. */
function keepsListeners(before: ExpandedDocument, after: ExpandedDocument): boolean {
  const placesOf = (document: ExpandedDocument): Set<string> =>
    new Set(
      document.listeners
        .filter(isEnabled)
        .flatMap((one) => addressesOf(one, document).map((address) => `${one.name} ${address} ${one.port}`)),
    )
  return (
    (before.listeners === after.listeners && before.vips === after.vips) || placesOf(before).isSubsetOf(placesOf(after))
  )
}

/** The changed views, and all that are compared with them. */
function* affectedHosts(before: Model, after: Model): Steps<Map<Listener, Set<string>>> {
  const hosts = new Map<Listener, Set<string>>()
  const add = ({ listener, host }: Pick<View, 'listener' | 'host'>): void =>
    void hosts.set(listener, (hosts.get(listener) ?? new Set()).add(host))
  const changed = new Set<string>()
  const routes = new Map<string, readonly string[]>()
  yield* visitChangedViews(before, after, function* ({ view, former }): Steps {
    changed.add(viewKey(view))
    for (const one of [view, former ?? view]) {
      for (const servers of one.serversByRoute) routes.set(servers.join(), servers)
      for (const host of namesOfSite(one)) for (const listener of after.homesOf(host)) add({ listener, host })
    }
    yield add(view)
  })
  const isChanged = (view: View): boolean => changed.has(viewKey(view))
  const searched = new Set<string>()
  for (const list of routes.values()) {
    // Many pools may share a server, whose names are the same for each of them.
    const servers = new Set(list).difference(searched)
    if (servers.size === 0) continue
    for (const server of servers) searched.add(server)
    const first = yield* after.viewsReaching(servers, maxNeighbors)
    // Of the many names of a common service, only the first are compared with the others.
    const affectsAll =
      first.length >= maxNeighbors &&
      (first.some(isChanged) || (yield* before.viewsReaching(servers, maxNeighbors)).some(isChanged))
    for (const view of affectsAll ? yield* after.viewsReaching(servers, Infinity) : first) add(view)
  }
  return hosts
}

export function* surveyOf(revision: Revision, previous?: Survey): Steps<Survey> {
  const document = revision.expanded
  const base = previous !== undefined && keepsListeners(previous.revision.expanded, document) ? previous : undefined
  if (base !== undefined && keepsExposure(base.revision.expanded, document)) return { ...base, revision }
  if (!hasGuards(document)) return { revision, ways: new Map(), incomplete: new Set() }
  const model = yield* Model.of(revision)
  const affected = base && (yield* affectedHosts(yield* Model.of(base.revision), model))
  const [ways, incomplete] = [new Map(base?.ways), new Set(base?.incomplete)]
  const search = new WaysAround(model)
  for (const listener of affected?.keys() ?? model.listeners) {
    // A name that the listener does not list has at least the guards of an unknown host.
    const names = new Set([...model.namesOn(listener), unknownHost])
    for (const host of affected?.get(listener) ?? names) {
      const view = model.view(listener, host)
      const found = names.has(host) ? yield* waysThrough(view, search) : []
      if (found.length > 0) ways.set(viewKey(view), found)
      else ways.delete(viewKey(view))
      if (search.incomplete.delete(view)) incomplete.add(viewKey(view))
      else incomplete.delete(viewKey(view))
      yield
    }
  }
  return { revision, ways, incomplete }
}
