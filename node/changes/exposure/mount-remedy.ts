/** The entries of `paths` that give a mount a guard of the application that it shows. Pure. */
import { stringify } from 'yaml'
import type { Owner } from '../../config/filters/resolve.ts'
import { inheritedFields } from '../../config/inheritance/fields.ts'
import { withoutDefaults } from '../../config/inheritance/write.ts'
import type { Layer } from '../../config/sites/policy.ts'
import { hasConditions, matchesAllPaths } from '../../config/sites/route-hosts.ts'
import { isBelow, prefixOf, startsOf } from '../../config/sites/route-paths.ts'
import { isFields } from '../../config/values/fields.ts'
import { isOfRule, type Guard } from './guards.ts'
import type { MountLoss } from './mounts.ts'
import { ownerOf } from './texts.ts'

/** A longer list of addresses is easier to copy from the file than from a message. */
const maxLength = 1000

/** In YAML, for one line each. Empty: a path cannot have this guard, such as an ordered rule. */
export function remedyFor(loss: MountLoss): string[] {
  const layer = layerOf(loss.guard)
  const [setting, source] = [settingOf(loss.guard), layer ? prefixOf(layer.path?.path ?? '') : routePathOf(loss)]
  const path = source === undefined ? undefined : atMount(source, loss)
  if (setting === undefined || path === undefined) return []
  const exceptions = (layer?.site.paths ?? []).flatMap((one) => {
    const except = one.except?.filter((name) => name in setting) ?? []
    const moved = except.length > 0 && isBelow(one.path, source!) ? atMount(prefixOf(one.path), loss) : undefined
    return moved === undefined || moved === path ? [] : { path: moved, except }
  })
  const lines = [{ path, ...setting }, ...exceptions].map((part) =>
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
function routePathOf({ guard, guarded: { route, probe } }: MountLoss): string | undefined {
  if (ownerOf(guard).part === '' || route === undefined) return ''
  if (hasConditions(route)) return undefined
  return matchesAllPaths(route)
    ? ''
    : startsOf(route)
        .map(prefixOf)
        .find((start) => isBelow(probe.path, start))
}

/** Where the mount shows a path of the guarded name. A path above the mounted part gives the mount itself. */
function atMount(path: string, { mappings: [guarded, open] }: MountLoss): string | undefined {
  const moved = (text: string | undefined, from: string, to: string): string | undefined => {
    if (text === undefined) return undefined
    if (isBelow(text.toLowerCase(), from.toLowerCase())) return to + text.slice(from.length)
    return isBelow(from.toLowerCase(), text.toLowerCase()) ? to : undefined
  }
  const result = moved(moved(path, guarded.path, guarded.prefix), open.prefix, open.path)
  return result === '' ? '/' : result
}
