/**
 * Up to 0.8.0, a request got the most specific WAF settings, and also the exclusions of its sites and paths that had the
 * same rule set. It never got those of a listener or route above these settings. Pure.
 */
import { inherit, type Level } from '../inheritance/inherit.ts'
import type { Chain } from '../inheritance/levels.ts'
import type { IsPolicy } from '../inheritance/replacement.ts'
import { sameValue } from '../values/compare.ts'
import type { Fields } from '../values/fields.ts'
import { isEnabled } from '../values/guards.ts'

/** The longest list that 0.8.0 opens. */
const maxExclusions = 256

const includes = (list: readonly Fields[], entry: Fields): boolean => list.some((other) => sameValue(entry, other))

/** The exclusions that a level adds to the settings `own` of a lower one. */
function exclusionsFor(own: Fields, level: Level, isPolicy: IsPolicy): readonly Fields[] {
  const { waf } = level as { readonly waf?: Fields }
  if (!isPolicy(level) || !isEnabled(waf) || waf!['ruleSet'] !== own['ruleSet']) return []
  return (waf!['exclusions'] as Fields[] | undefined) ?? []
}

/** The exclusion for each exact host name of a site. */
function limitedToHosts(exclusion: Fields, site: Level): Fields[] {
  const hosts = (site as { readonly hosts?: readonly string[] }).hosts?.filter((host) => !host.startsWith('*')) ?? []
  const named = (exclusion['host'] as string | undefined)?.toLowerCase()
  return hosts.filter((host) => named === undefined || named === host).map((host) => ({ ...exclusion, host }))
}

/**
 * A level that clears the exclusions of a listener or route clears those of its sites too, so it must repeat them.
 * A route that serves several sites repeats each site's exclusions only for its hosts.
 */
export function withSiteExclusions(name: string, own: Fields, chains: readonly Chain[], isPolicy: IsPolicy): Fields {
  if (name !== 'waf') return own
  const exclusions = [...(own['exclusions'] as Fields[])]
  for (const level of new Set(chains.flat())) {
    const ofLevel = exclusionsFor(own, level, isPolicy)
    if (ofLevel.length === 0 || exclusions.length >= maxExclusions) continue
    const isAlwaysAbove = chains.every((chain) => chain.includes(level))
    for (const exclusion of isAlwaysAbove ? ofLevel : ofLevel.flatMap((one) => limitedToHosts(one, level)))
      if (!includes(exclusions, exclusion)) exclusions.push(exclusion)
  }
  return { ...own, exclusions: exclusions.slice(0, maxExclusions) }
}

/** Whether a level may inherit a value of a WAF field from a chain, although 0.8.0 did not give it that value. */
export function isWafTolerated(
  field: string,
  inherited: unknown,
  level: Level,
  chain: Chain,
  isPolicy: IsPolicy,
): boolean {
  const own = inherit<Fields>('waf', [level])!
  const outer = inherit<Fields>('waf', chain)
  const blocks = isEnabled(outer) && outer!['mode'] === 'block'
  // A site or path that only detected did not override the blocking settings above it.
  if (blocks && own['mode'] === 'detect' && isPolicy(level)) return true
  const regainsRules = blocks && outer!['ruleSet'] !== undefined && own['ruleSet'] === undefined
  if (field === 'exclusions') {
    // The exclusions that tune a rule set come with it.
    if (regainsRules) return true
    const had = [...(own[field] as Fields[]), ...chain.flatMap((one) => exclusionsFor(own, one, isPolicy))]
    return (inherited as Fields[]).every((exclusion) => includes(had, exclusion))
  }
  if (!blocks) return false
  if (field === 'ruleSet') return regainsRules
  if (field === 'paranoiaLevel') return Number(inherited) > Number(own[field])
  return (field === 'anomalyThreshold' || field === 'maxArguments') && Number(inherited) < Number(own[field])
}
