/**
 * The policy of one request as a list of layers: each matching site, and after it each of its matching paths.
 * `../filters/resolve.ts` combines them with the listener and the route. Pure; workers load it.
 */
import { inheritedFields } from '../inheritance/fields.ts'
import { clearedBy, settingOf } from '../inheritance/inherit.ts'
import type { SitePath, SitePolicy } from '../schema/site.ts'
import { isEnabled, siteGuardNames } from '../values/guards.ts'
import { perPart } from '../values/per-part.ts'
import { pathKey } from '../values/site-path.ts'

export type PolicySettings = Omit<SitePath, 'path' | 'exact' | 'match' | 'description' | 'except'> &
  Pick<SitePolicy, 'errorPages'>

export interface Layer {
  /** `sites/shop`, or `sites/shop/paths//admin`. It names the layer's counters, which all listeners share. */
  readonly id: string
  readonly site: SitePolicy
  readonly path: SitePath | undefined
  /** The request is for an unknown host that reaches the site's servers. */
  readonly isDerived: boolean
  /** False: the request has another spelling of the path, or meets its conditions only as some servers read it, so the layer must not relax anything. */
  readonly isExact: boolean
  /** What is left of the settings after exceptions. */
  readonly settings: PolicySettings
}

export interface PathMatch {
  readonly path: SitePath
  readonly isExact: boolean
  /** The request met its conditions only before rules edited it, so the path has nothing but its guards. */
  readonly onlyGuards?: true
}

const guardKeys: ReadonlySet<string> = new Set([...siteGuardNames, 'status'])
const structuralKeys: ReadonlySet<string> = new Set([
  'name',
  'description',
  'hosts',
  'listeners',
  'formerPools',
  'openHosts',
  'paths',
  'path',
  'exact',
  'match',
  'except',
])

export const layerIdOf = (site: SitePolicy, path?: SitePath): string =>
  path === undefined ? `sites/${site.name}` : `sites/${site.name}/paths/${pathKey(path)}`

/** The site itself and its paths: everything of it that has settings. */
export const partsOf = (site: SitePolicy): PolicySettings[] => [site, ...(site.paths ?? [])]

/** Whether a site or path has more than its names. */
export const hasSettings = (part: PolicySettings): boolean =>
  Object.keys(part).some((key) => key === 'except' || (key !== 'clear' && !structuralKeys.has(key))) ||
  clearedBy(part).some((path) => inheritedFields[settingOf(path)]?.by === 'all')

export const hasPolicy = perPart((site: SitePolicy): boolean => partsOf(site).some(hasSettings))

/** The settings of a site or path that can refuse requests. */
export const siteGuardsOf = (part: PolicySettings): PolicySettings =>
  pick(part, (key, value) => guardKeys.has(key) && isEnabled(value))

function pick(part: object, keeps: (key: string, value: unknown) => boolean): PolicySettings {
  return Object.fromEntries(Object.entries(part).filter(([key, value]) => keeps(key, value)))
}

/**
 * The layers of one site.
 * @param paths those that match, the least specific first
 * @param isFormer the site has left the request's servers, or another site below its wildcard has them, so its maintenance does not concern them
 */
export function layersOf(
  site: SitePolicy,
  paths: readonly PathMatch[],
  isDerived: boolean,
  isFormer: boolean = false,
): Layer[] {
  return [{ path: undefined, isExact: true }, ...paths].map(({ path, isExact }, at) => {
    const lifted = new Set<string>(paths.slice(at).flatMap((one) => (one.isExact ? (one.path.except ?? []) : [])))
    if (isFormer) lifted.add('maintenance')
    const settings = pick(path ?? site, (key, value) => {
      if (structuralKeys.has(key) || lifted.has(key)) return false
      if (guardKeys.has(key)) return isEnabled(value)
      // Another spelling gets no cache or CORS rule, but cannot evade a header edit or a filter that is turned off.
      return !isDerived && paths[at - 1]?.onlyGuards !== true && (isExact || key === 'headers' || !isEnabled(value))
    })
    return { id: layerIdOf(site, path), site, path, isDerived, isExact, settings }
  })
}

/**
 * The layers of a rewritten request. Its new path adds guards and lifts none. Exceptions from a site's own guards hold
 * as the request arrived, so that they survive a rewrite to a front controller.
 */
export function layersAfterRewrite(before: readonly Layer[], after: readonly Layer[]): Layer[] {
  const kept = before.map((layer) => {
    const again = after.find(({ id }) => id === layer.id)
    if (again?.path === undefined) return layer
    return { ...layer, settings: { ...siteGuardsOf(again.settings), ...layer.settings } }
  })
  const added = after
    .filter((layer) => !before.some(({ id }) => id === layer.id))
    .map((layer) =>
      before.some(({ site }) => site.name === layer.site.name)
        ? { ...layer, isExact: false, settings: siteGuardsOf(layer.settings) }
        : layer,
    )
  return [...kept, ...added]
}
