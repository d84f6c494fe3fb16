/** Finds the sites that a draft changes, and the listeners on which that can matter. */
import { isDeepStrictEqual } from 'node:util'
import type { Steps } from '../../base/slices/steps.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { listenersUsing } from '../../config/schema/filter-settings.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { derivedGuardsOf } from '../../config/sites/derived-guards.ts'
import { layerIdOf } from '../../config/sites/policy.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { same } from '../../config/values/same.ts'
import { listsOf } from './access-lists.ts'
import { hasPathConditions, pathKey } from '../../config/values/site-path.ts'

export interface SiteChanges {
  /** The ids of the layers that are added, changed or removed. */
  readonly layers: ReadonlySet<string>
  /** Of the active document. */
  readonly listeners: readonly Listener[]
}

/** The settings of a site and of each path, by the id of their layer. */
function settingsById(site: SitePolicy | undefined): Map<string, Pick<SitePolicy, 'access'>> {
  if (site === undefined) return new Map()
  const { paths = [], ...settings } = site
  const own = { ...settings, order: paths.filter(hasPathConditions).map(pathKey) }
  const all = new Map<string, Pick<SitePolicy, 'access'>>([[layerIdOf(site), own]])
  for (const path of paths) all.set(layerIdOf(site, path), path)
  return all
}

/** @param changedLists names of access lists */
export function* siteChangesOf(
  active: EffectiveDocument,
  draft: EffectiveDocument,
  changedLists: ReadonlySet<string>,
): Steps<SiteChanges> {
  const [before, after] = [siteIndexOf(active.sites).byName, siteIndexOf(draft.sites).byName]
  const layers = new Set<string>()
  const sites: SitePolicy[] = []
  for (const name of new Set([...before.keys(), ...after.keys()])) {
    const versions = [before.get(name), after.get(name)]
    if (versions[0] === versions[1] && changedLists.size === 0) continue
    const [old, next] = [settingsById(versions[0]), settingsById(versions[1])]
    const ids = [...old.keys(), ...next.keys()].filter(
      (id) => !same(old.get(id), next.get(id)) || listsOf(next.get(id)?.access).some((list) => changedLists.has(list)),
    )
    for (const id of ids) layers.add(id)
    if (ids.length > 0) sites.push(...versions.filter((site) => site !== undefined))
    yield
  }
  const direct = new Set(
    listenersUsing(
      active,
      sites.map((site) => ({ site, path: undefined })),
    ),
  )
  // A change to another listener or a pool can put a site's guards before unknown hosts.
  const [was, is] = [(yield* derivedGuardsOf(active)).byListener, (yield* derivedGuardsOf(draft)).byListener]
  const listeners: Listener[] = []
  for (const listener of active.listeners) {
    if (direct.has(listener) || !isDeepStrictEqual(was.get(listener.name), is.get(listener.name)))
      listeners.push(listener)
    if (was.has(listener.name)) yield
  }
  return { layers, listeners }
}
