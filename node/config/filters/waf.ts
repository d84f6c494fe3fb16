/**
 * The WAF is a guard, so no owner can weaken the mode that another one requires. But it inspects a request only once,
 * so its settings are inherited like those of any other filter. Pure.
 */
import { inherit } from '../inheritance/inherit.ts'
import { isEnabled } from '../values/guards.ts'
import type { FilterOwner, OwnedLevel, Owner, Settings } from './owners.ts'

type Waf = Settings<'waf'>

interface CombinedWaf {
  readonly settings: Waf
  readonly owner: Owner
  /** The owners that each make it block. */
  readonly requiredBy: readonly Owner[]
}

/** `settings` is what holds at this level, with what it inherits. */
type WafLevel = OwnedLevel & { readonly settings: Waf | undefined }

const inheritedBy = (levels: readonly Pick<OwnedLevel, 'fields'>[]): Waf | undefined =>
  inherit<Waf>(
    'waf',
    levels.map(({ fields }) => fields),
  )

const isExact = ({ owner }: OwnedLevel): boolean => typeof owner === 'string' || owner.isExact
const isOff = ({ fields }: OwnedLevel): boolean => fields.waf !== undefined && !isEnabled(fields.waf)

/**
 * A route that turns the WAF off lifts the listener's, and only `except` lifts that of a site or path. A listener whose
 * WAF is off still passes its settings on, such as the rule set.
 */
function activeLevels(all: readonly OwnedLevel[]): { levels: WafLevel[]; inactive: OwnedLevel[] } {
  const isLifted = all.some((level) => typeof level.owner === 'string' && isOff(level))
  const inactive = all.filter(({ owner }) => isLifted && owner === 'listener')
  const active = all.filter((level) => !isOff(level) && !inactive.includes(level))
  const levels = active.map((level, at) => ({
    ...level,
    settings: inheritedBy([...inactive, ...active.slice(0, at).filter(isExact), level]),
  }))
  return { levels, inactive }
}

/** Only a route can change the mode that its listener requires. */
function blockingOwners(levels: readonly WafLevel[]): Owner[] {
  const owners = levels.filter(({ owner, settings }) => owner !== 'listener' && settings?.mode === 'block')
  const ofRoute = levels.filter(({ owner }) => typeof owner === 'string')
  const listenerBlocks =
    ofRoute[0]?.owner === 'listener' &&
    inheritedBy(ofRoute)?.mode === 'block' &&
    !owners.some(({ owner }) => owner === 'route')
  return [...(listenerBlocks ? ['listener' as const] : []), ...owners.map(({ owner }) => owner)]
}

/**
 * @param all the owners that set or clear `waf`, the least specific first
 * @returns one entry, or none if the WAF is off
 */
export function combinedWaf(all: readonly OwnedLevel[]): CombinedWaf[] {
  const { levels, inactive } = activeLevels(all)
  if (levels.every(({ fields }) => fields.waf === undefined)) return []
  const requiredBy = blockingOwners(levels)
  const mode = requiredBy.length > 0 ? 'block' : 'detect'
  const hasMode = ({ owner, settings }: WafLevel): boolean => owner === 'route' || settings?.mode === mode
  // The settings of a site or path that only detects have not been tuned for blocking, so only its exclusions count.
  const isTuned = (level: WafLevel): boolean => typeof level.owner === 'string' || hasMode(level) || mode === 'detect'
  // Another spelling of a path gets its settings only if nothing else gives the request a WAF in this mode.
  const respelled = levels.filter((level) => !isExact(level) && hasMode(level))
  const fallback = levels.some((level) => isExact(level) && hasMode(level)) ? undefined : respelled.at(-1)
  const used = levels.filter((level) => isExact(level) || level === fallback)
  const tuned = used.filter(isTuned)
  const ruleSet = inheritedBy([...inactive, ...tuned])?.ruleSet
  const exclusionsOf = ({ fields, settings }: WafLevel): FilterOwner =>
    settings?.ruleSet === ruleSet ? { waf: { ruleSet, exclusions: (fields.waf as Waf | undefined)?.exclusions } } : {}
  const result = inheritedBy([
    ...inactive,
    ...used.map((level) => (isTuned(level) ? level : { fields: exclusionsOf(level) })),
  ])
  const owner = tuned.at(-1)?.owner
  if (result === undefined || owner === undefined) return []
  if (result.mode === mode && respelled.length === 0) return [{ settings: result, owner, requiredBy }]
  // Otherwise another spelling can only make it stricter.
  const bounds = [result, ...respelled.map(({ settings }) => settings!)]
  const paranoiaLevel = Math.max(...bounds.map((one) => one.paranoiaLevel))
  const anomalyThreshold = Math.min(...bounds.map((one) => one.anomalyThreshold))
  return [{ settings: { ...result, mode, paranoiaLevel, anomalyThreshold }, owner, requiredBy }]
}
