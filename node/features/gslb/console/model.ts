/** Edits of the `gslb` section, and the references inside it. Pure. */
import type { AnyDocument, ConfigurationDocument } from '../../../api/contract/types.ts'
import { sameValue } from '../../../../webui/src/draft/model/difference.ts'
import { withDefaults } from '../../../../webui/src/draft/model/metadata.ts'
import { freeName, withOptional } from '../../../../webui/src/draft/model/operations.ts'

export type Gslb = NonNullable<ConfigurationDocument['gslb']>
export type Site = Gslb['sites'][number]
export type Zone = Gslb['zones'][number]
export type BalancedName = Zone['names'][number]
export type Target = BalancedName['targets'][number]

export const gslbOf = (document: AnyDocument): Gslb => document.gslb ?? withDefaults('/gslb')

/** The document has no `gslb` while the section is empty. */
export const withGslb = (document: AnyDocument, gslb: Gslb): AnyDocument =>
  withOptional(document, 'gslb', sameValue(gslb, withDefaults('/gslb')) ? undefined : gslb)

export const newZone = (): Zone => withDefaults('/gslb/zones/[]', { name: '', nameServers: [] })
export const newTarget = (): Target => withDefaults('/gslb/zones/[]/names/[]/targets/[]', { address: '' })
export const newBalancedName = (zone: Zone): BalancedName =>
  withDefaults('/gslb/zones/[]/names/[]', { name: freeName('www', zone.names), targets: [newTarget()] })

/** The first site that is added is this cluster. */
export function addSite(gslb: Gslb): Gslb {
  const added = withDefaults('/gslb/sites/[]', { name: freeName('site', gslb.sites) })
  return { ...gslb, site: gslb.site ?? added.name, sites: [...gslb.sites, added] }
}

/** Targets keep a removed site's name, so that validation flags them. Removing the last site removes the secret. */
export function removeSite(gslb: Gslb, at: number): Gslb {
  const sites = gslb.sites.toSpliced(at, 1)
  if (sites.length === 0) return { sites, zones: gslb.zones }
  return withOptional({ ...gslb, sites }, 'site', sites.some(({ name }) => name === gslb.site) ? gslb.site : undefined)
}

/** Replaces a site. `site` and the targets follow a new name, unless either name is ambiguous. */
export function putSite(gslb: Gslb, at: number, site: Site): Gslb {
  const before = gslb.sites[at]!.name
  const next = { ...gslb, sites: gslb.sites.with(at, site) }
  const isAmbiguous = gslb.sites.some(({ name }, index) => index !== at && (name === before || name === site.name))
  if (before === site.name || isAmbiguous) return next
  const follow = <T extends { site?: string }>(one: T): T => (one.site === before ? { ...one, site: site.name } : one)
  const zones = gslb.zones.map((zone) => ({
    ...zone,
    names: zone.names.map((name) => ({ ...name, targets: name.targets.map(follow) })),
  }))
  return follow({ ...next, zones })
}

/** Resets the fields of the targets that only other policies read, because the form no longer shows them. */
export function withPolicy(name: BalancedName, policy: BalancedName['policy']): BalancedName {
  const { weight, countries, continents, sources } = newTarget()
  const reset = {
    ...(policy !== 'weighted' && { weight }),
    ...(policy !== 'geo' && { countries, continents }),
    ...(policy !== 'networks' && { sources }),
  }
  return { ...name, policy, targets: name.targets.map((target) => ({ ...target, ...reset })) }
}

/** `site`: undefined for a plain address. Only a plain address has a port, and only a site has listeners. */
export const withSite = (target: Target, site: string | undefined): Target =>
  withOptional(withOptional(target, 'site', site), site === undefined ? 'listener' : 'port', undefined)
