/**
 * A rule that leads to the servers of another site gets that site's guards, at the paths where the rule shows them.
 * `changes/exposure` finds the guards that are missing, and judges the result. Pure.
 */
import type { Message } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { keepsClientsOut } from '../../../changes/exposure/losses.ts'
import { Model } from '../../../changes/exposure/model.ts'
import type { MountLoss } from '../../../changes/exposure/mounts.ts'
import { describeGuard, exampleOf } from '../../../changes/exposure/texts.ts'
import { hasGuards } from '../../../changes/exposure/view.ts'
import { maxNeighbors, WaysAround } from '../../../changes/exposure/ways-around.ts'
import { inheritedFields } from '../../../config/inheritance/fields.ts'
import { inherit } from '../../../config/inheritance/inherit.ts'
import { shorterPaths } from '../../../config/inheritance/levels.ts'
import { withoutDefaults } from '../../../config/inheritance/write.ts'
import type { SettingsOf } from '../../../config/schema/filter-settings.ts'
import type { SitePath, SitePolicy } from '../../../config/schema/site.ts'
import { unknownHost } from '../../../config/sites/derived-guards.ts'
import { siteGuardsOf } from '../../../config/sites/policy.ts'
import { aliasesOf } from '../../../config/sites/reach.ts'
import { isBelow, prefixOf } from '../../../config/sites/route-paths.ts'
import { checkSteps } from '../../../config/validate.ts'
import { without } from '../../../config/values/fields.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'
import { SiteMoves } from './guard-moves.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { changeEntry, namesBelow, pathIn, pathKey, withPath } from './entries.ts'
import type { Revision } from '../../../config/revision/revision.ts'

type Guard = NonNullable<SitePath['except']>[number]

/** These say nothing about who may use an application, or only an administrator may copy them. */
const uncopied = ['maintenance', 'maxRequestBodyBytes', 'scripts'] as const

/** The name by which a user confirms that a rule may skip the guards of another site. */
const bypassNameOf = ({ guarded: { route, view } }: MountLoss): string => route?.name ?? view.listener.name

/** The ways around other sites' guards that lead through the site's rule for a path. */
function* lossesAt(model: Model, host: string, path: string): Steps<MountLoss[]> {
  const search = new WaysAround(model)
  const losses: MountLoss[] = []
  for (const view of yield* model.viewsOf(host)) losses.push(...(yield* search.byMounts(view)))
  return losses.filter(({ open }) => open.route?.paths.some((one) => prefixOf(one) === path))
}

/** Call after the rule is in the draft. `checkMounts` refuses the edit if a restriction is still missing. */
export function* carryGuards(draft: SiteDraft, path: string): Steps {
  if (!hasGuards(draft.original.document) || draft.out.problems.length > 0) return
  const checked = yield* checkSteps(draft.stored, draft.original.revision)
  if (!checked.ok) return
  const next = draft.original.revision.next(checked.document)
  const document = next.expanded
  const losses = yield* lossesAt(yield* Model.of(next), draft.host, path)
  // The site's own guards may happen to cover the mount, but they change without regard to the mounted application.
  const sites = document.sites?.filter(({ hosts }) => !hosts.every((host) => draft.hosts.includes(host)))
  if (sites !== undefined && sites.length < document.sites!.length)
    losses.push(...(yield* lossesAt(yield* Model.of(next.withExpanded({ ...document, sites })), draft.host, path)))
  const isConfirmed = (loss: MountLoss): boolean => draft.bypass.confirmed.includes(bypassNameOf(loss))
  for (const loss of losses.filter(isConfirmed)) draft.bypass.needed.add(bypassNameOf(loss))
  // The policy of a wildcard would apply to the sites below it too.
  if (namesBelow(draft).length > 0) return
  const sources = Map.groupBy(
    losses.filter((loss) => !isConfirmed(loss) && loss.guarded.view.host !== unknownHost),
    ({ guarded, mappings }) => JSON.stringify([guarded.view.host, mappings]),
  )
  for (const [loss] of sources.values()) {
    const paths = new Set<string>()
    for (const policy of policiesOf(next, loss!))
      changeEntry(draft, (entry) => withCopies(entry, translated(policy, loss!), paths))
    const params = { host: loss!.guarded.view.host, paths: [...paths] }
    if (paths.size > 0) draft.out.steps.push(siteMessages.carriesGuards(params))
    if (paths.size > 0) draft.results.push(siteMessages.resultCarried(params))
    yield
  }
}

/** The guarded name's entries, and what adoption would make of the guards on its routes. The empty path is the site. */
function policiesOf(revision: Revision, { guarded: { view, servers } }: MountLoss): SitePath[][] {
  const { host, listener, model, mainServers } = view
  const { moves } = new SiteMoves(revision, [...new Set([...aliasesOf(revision.expanded, host), host])])
  const policies = [
    ...model.sites.covering(host, listener.name).map((site) => [{ ...site, path: '' }, ...(site.paths ?? [])]),
    ...moves.map(({ parts }) => [...parts]),
  ]
  // A name that only mounts the servers has its own reasons for the guards of all its paths.
  const isOwner = !mainServers.isDisjointFrom(servers)
  return policies.map((parts) => parts.filter(({ path }) => isOwner || pathKey(path) !== ''))
}

/** The parts at the paths of the mount, the shortest first. Those for a parent path land on the mount itself. */
export function translated(
  parts: readonly SitePath[],
  { mappings: [guarded, open], guarded: { view } }: MountLoss,
): SitePath[] {
  const moved = (path: string | undefined, from: string, to: string): string | undefined => {
    if (path === undefined) return undefined
    if (isBelow(pathKey(path), pathKey(from))) return to + prefixOf(path).slice(from.length)
    return isBelow(pathKey(from), pathKey(path)) ? to : undefined
  }
  return parts
    .toSorted((a, b) => a.path.length - b.path.length)
    .flatMap((part) => {
      const path = moved(moved(part.path, guarded.path, guarded.prefix), open.prefix, open.path)
      const guards = without(siteGuardsOf(part), ...uncopied)
      // The copy inherits from another site, so it states what the original has inherited.
      if (guards.waf !== undefined) {
        const waf = inherit<SettingsOf<'waf'>>('waf', [
          view.listener,
          ...shorterPaths({ paths: parts }, part.path),
          part,
        ])!
        guards.waf = { mode: waf.mode, ...withoutDefaults(inheritedFields['waf']!, waf) }
      }
      return path === undefined ? [] : { ...guards, path: path || '/', ...(part.except && { except: part.except }) }
    })
}

/**
 * An exception is copied only where it lifts nothing but copies, and a setting that the entry has already stays.
 * @param changed collects the paths that get a guard
 */
export function withCopies(entry: SitePolicy, parts: readonly SitePath[], changed: Set<string>): SitePolicy {
  const merged = new Map<string, SitePath>()
  for (const part of parts) {
    const outer = merged.get(part.path)
    const lifted = [...(part.except ?? []), ...(part.except?.includes('deny') ? (['status'] as const) : [])]
    merged.set(part.path, outer ? { ...without(outer, ...lifted), ...without(part, 'except') } : part)
  }
  const isAbove = (outer: SitePath, path: string): boolean => outer.path !== path && isBelow(path, pathKey(outer.path))
  const own: SitePath[] = [{ ...entry, path: '' }, ...(entry.paths ?? [])]
  let next = entry
  for (const { path, except = [], ...guards } of merged.values()) {
    const liftsCopy = (guard: Guard): boolean =>
      [...merged.values()].some((one) => isAbove(one, path) && isEnabled(one[guard])) &&
      !own.some((one) => isAbove(one, path) && isEnabled(one[guard]))
    const lifted = except.filter(liftsCopy)
    const old = pathIn(next, path)
    next = withPath(next, path, (present) => ({
      ...guards,
      ...present,
      ...(guards.deny && { deny: true }),
      ...(lifted.length > 0 && { except: [...new Set([...(present.except ?? []), ...lifted])] }),
    }))
    if (Object.keys(guards).length > 0 && !same(old, pathIn(next, path))) changed.add(path)
  }
  return next
}

/**
 * Refuses a new rule that avoids a restriction, and names the mounts that avoid a new guard of the site.
 * @param statements collects each statement once
 */
export function* checkMounts(draft: SiteDraft, next: Revision, statements: Map<string, Message>): Steps {
  const { forwardedPaths, guardedPaths, host, hosts, bypass, out } = draft
  if (forwardedPaths.size + guardedPaths.length === 0 || !hasGuards(next.expanded)) return
  const model = yield* Model.of(next)
  // Imports refuse TRACE on the whole listener, which is no guard of one application.
  const restricts = (loss: MountLoss): boolean => keepsClientsOut(loss) && loss.open.probe.method !== 'TRACE'
  const textsOf = ({ guard, guarded, open }: MountLoss) => ({
    url: exampleOf(open),
    guard: describeGuard(guard),
    guarded: exampleOf(guarded),
  })
  for (const [path, field] of forwardedPaths) {
    const loss = (yield* lossesAt(model, host, path)).find(
      (one) => restricts(one) && !bypass.confirmed.includes(bypassNameOf(one)),
    )
    if (loss !== undefined)
      return out.refuse(field, siteMessages.mountOpens({ ...textsOf(loss), route: bypassNameOf(loss) }))
  }
  if (guardedPaths.length === 0) return
  const search = new WaysAround(model)
  const servers = new Set((yield* model.viewsOf(host)).flatMap((view) => [...view.servers]))
  for (const view of yield* model.viewsReaching(servers, maxNeighbors)) {
    const loss = (yield* search.byMounts(view)).find(
      (one) =>
        restricts(one) &&
        hosts.includes(one.guarded.view.host) &&
        guardedPaths.some((path) => isBelow(one.guarded.probe.path, path)),
    )
    if (loss === undefined) continue
    const { url, guard } = textsOf(loss)
    // One is enough: the findings list all.
    return void statements.set('mount', siteMessages.resultMountOpen({ url, guard }))
  }
}
