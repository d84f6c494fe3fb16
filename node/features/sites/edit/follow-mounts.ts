/** A guard that a site gets, or that becomes stricter, also holds where other sites mount its servers. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import { Model } from '../../../changes/exposure/model.ts'
import type { MountLoss } from '../../../changes/exposure/mounts.ts'
import { maxNeighbors, WaysAround } from '../../../changes/exposure/ways-around.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import type { SitePath, SitePolicy } from '../../../config/schema/site.ts'
import { siteGuardsOf } from '../../../config/sites/policy.ts'
import { isBelow } from '../../../config/sites/route-paths.ts'
import { checkSteps } from '../../../config/validate.ts'
import { same } from '../../../config/values/same.ts'
import { siteMessages } from '../messages/en.ts'
import { SiteDraft } from './draft.ts'
import { changeEntry, namesBelow, ownEntries, pathKey, withPath } from './entries.ts'
import { translated, withCopies } from './mounts.ts'

/** The empty path is the whole site. */
const partsIn = (stored: ConfigurationDocument, hosts: readonly string[]): SitePath[] =>
  ownEntries({ stored, hosts }).flatMap((entry) => [{ ...entry, path: '' }, ...(entry.paths ?? [])])

/** Call after a change of the site's policy is in the draft. `checkMounts` names the mounts that could not follow. */
export function* followMounts(draft: SiteDraft): Steps {
  const { original, hosts, out } = draft
  if (out.problems.length > 0 || draft.stored.sites === original.stored.sites) return
  const before = partsIn(original.stored, hosts)
  const guardsAt = (parts: readonly SitePath[], path: string): object =>
    siteGuardsOf(parts.find((part) => pathKey(part.path) === pathKey(path)) ?? { path })
  // The guards that a new mount has just got must not go back to the site that they come from.
  const isCopy = (path: string): boolean =>
    [...draft.forwardedPaths.keys()].some((mount) => isBelow(pathKey(path), pathKey(mount)))
  const changedIn = (stored: ConfigurationDocument): SitePath[] => {
    const after = partsIn(stored, hosts)
    return after.filter(({ path }) => !isCopy(path) && !same(guardsAt(before, path), guardsAt(after, path)))
  }
  // Most changes leave the guards alone, and need no check of the whole document here.
  if (changedIn(draft.stored).length === 0) return
  const checked = yield* checkSteps(draft.stored, original.revision)
  if (!checked.ok) return
  const changed = changedIn(checked.document)
  if (changed.length === 0) return
  const replaced = before.filter(({ path }) => changed.some((part) => pathKey(part.path) === pathKey(path)))
  let { document } = checked
  for (const loss of yield* mountsAround(yield* Model.of(original.revision.next(checked.document)), draft)) {
    const other = SiteDraft.of(original.revision.next(document), loss.open.view.host, draft.store)
    if (other === undefined || namesBelow(other).length > 0) continue
    // A name that only mounts the servers has its own reasons for the guards of the whole mount.
    const isOwner = !loss.guarded.view.mainServers.isDisjointFrom(loss.guarded.servers)
    const copiesOf = (parts: readonly SitePath[]): SitePath[] =>
      translated(
        parts.filter(({ path }) => isOwner || !isBelow(pathKey(loss.mappings[0].path), pathKey(path))),
        loss,
      )
    const paths = new Set<string>()
    changeEntry(other, (entry) =>
      withCopies(withoutCopies(entry, copiesOf(replaced), copiesOf(changed)), copiesOf(changed), paths),
    )
    if (paths.size === 0 || other.out.problems.length > 0) continue
    document = { ...document, sites: other.stored.sites! }
    draft.set({ sites: document.sites! })
    const params = { host: draft.host, paths: [...paths].map((path) => other.host + path) }
    out.steps.push(siteMessages.carriesGuards(params))
    draft.results.push(siteMessages.resultCarried(params))
  }
}

/** One way around the site's guards for each mount on another site. */
function* mountsAround(model: Model, { host, hosts }: SiteDraft): Steps<MountLoss[]> {
  const search = new WaysAround(model)
  const servers = new Set((yield* model.viewsOf(host)).flatMap((view) => [...view.servers]))
  const losses = new Map<string, MountLoss>()
  for (const view of yield* model.viewsReaching(servers, maxNeighbors)) {
    if (hosts.includes(view.host)) continue
    for (const loss of yield* search.byMounts(view))
      if (hosts.includes(loss.guarded.view.host)) losses.set(JSON.stringify([view.host, loss.mappings]), loss)
  }
  return [...losses.values()]
}

/** Removes the settings that are unedited copies of `old` and have a successor in `next`. */
function withoutCopies(entry: SitePolicy, old: readonly SitePath[], next: readonly SitePath[]): SitePolicy {
  let result = entry
  for (const copy of old) {
    const successor = next.findLast(({ path }) => path === copy.path) ?? {}
    const isOutdated = ([field, value]: [string, unknown]): boolean =>
      field !== 'path' && field in successor && same(value, copy[field as keyof SitePath])
    result = withPath(result, copy.path, (present) => {
      return Object.fromEntries(Object.entries(present).filter((setting) => !isOutdated(setting))) as SitePath
    })
  }
  return result
}
