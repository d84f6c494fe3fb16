/** The entries of `paths` that give a mount a guard of the application that it shows. Pure. */
import { stringify } from 'yaml'
import type { Owner } from '../../config/filters/resolve.ts'
import { inheritedFields } from '../../config/inheritance/fields.ts'
import { withoutDefaults } from '../../config/inheritance/write.ts'
import type { Layer } from '../../config/sites/policy.ts'
import { hasConditions, matchesAllPaths } from '../../config/sites/route-hosts.ts'
import { isBelow, prefixOf, startsOf } from '../../config/sites/route-paths.ts'
import { isFields } from '../../config/values/fields.ts'
import { same } from '../../config/values/same.ts'
import { coversUrls, hasPathConditions, type PathSelector } from '../../config/values/site-path.ts'
import { isOfRule, type Guard } from './guards.ts'
import type { MountLoss } from './mounts.ts'
import { ownerOf } from './texts.ts'

/** A longer list of addresses is easier to copy from the file than from a message. */
const maxLength = 1000

/** In YAML, for one line each. Empty: a path cannot have this guard, such as an ordered rule. */
export function remedyFor(loss: MountLoss): string[] {
  const [layer, setting] = [layerOf(loss.guard), settingOf(loss.guard)]
  const source: PathSelector | undefined = layer ? (layer.path ?? { path: '/' }) : routePathOf(loss)
  const place = source && atMount(source, loss)
  if (setting === undefined || place === undefined) return []
  const exceptions = (layer?.site.paths ?? []).flatMap((one) => {
    const except = one.except?.filter((name) => name in setting) ?? []
    const moved = except.length > 0 && coversUrls(source!, one) ? atMount(one, loss) : undefined
    return moved === undefined || same(moved, place) ? [] : { ...moved, except }
  })
  const lines = [{ ...place, ...setting }, ...exceptions].map((part) =>
    stringify(part, { collectionStyle: 'flow', flowCollectionPadding: false, lineWidth: 0 }).trim(),
  )
  return lines.join().length > maxLength ? [] : lines
}

const layerOf = ({ filter, setting }: Guard): Layer | undefined =>
  [filter?.owner, ...(filter?.requiredBy ?? [])].find(
    (owner: Owner | undefined): owner is Layer => typeof owner === 'object' && owner.id === setting,
  )

function settingOf(guard: Guard): object | undefined {
  if (guard.kind === 'deny') return isOfRule(guard) ? undefined : { deny: true }
  if (guard.filter === undefined) return undefined
  const { name, settings } = guard.filter
  if (!isFields(settings)) return { [name]: settings }
  const given = Object.entries(withoutDefaults(inheritedFields[name] ?? {}, settings)).filter(([, value]) =>
    Array.isArray(value) ? value.length > 0 : value !== false,
  )
  // A path inherits the mode of its own site, which may only detect.
  return { [name]: { ...Object.fromEntries(given), ...(name === 'waf' && { mode: 'block' }) } }
}

/** The prefix that a guard of a listener or route covers. Undefined: the route has another condition. */
function routePathOf({ guard, guarded: { route, probe } }: MountLoss): PathSelector | undefined {
  if (ownerOf(guard).part === '' || route === undefined) return { path: '/' }
  if (hasConditions(route)) return undefined
  const path = matchesAllPaths(route) ? '/' : startsOf(route).find((start) => isBelow(probe.path, prefixOf(start)))
  return path === undefined ? undefined : { path }
}

/**
 * Where the mount shows a path of the guarded name. A prefix above the mounted part gives the mount itself.
 * Undefined: nowhere, or the path has conditions, whose header values a message must not quote.
 */
function atMount(source: PathSelector, { mappings: [guarded, open] }: MountLoss): PathSelector | undefined {
  const moved = (text: string | undefined, from: string, to: string): string | undefined => {
    if (text === undefined) return undefined
    if (isBelow(text.toLowerCase(), from.toLowerCase())) return to + text.slice(from.length)
    return !source.exact && isBelow(from.toLowerCase(), text.toLowerCase()) ? to : undefined
  }
  const start = source.exact ? source.path : prefixOf(source.path)
  const path = moved(moved(start, guarded.path, guarded.prefix), open.prefix, open.path)
  if (path === undefined || hasPathConditions(source)) return undefined
  return { path: path || '/', ...(source.exact && { exact: true }) }
}
