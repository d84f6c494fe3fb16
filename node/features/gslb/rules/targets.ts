/** The targets of a balanced name can be checked, and have only the settings that its policy uses. Pure. */
import { gslbMessages } from '../messages/en.ts'
import { geoMessages } from '../../geo/exports.ts'
import { rulesMessages } from '../../../../messages/en/rules.ts'
import type { ProblemList } from '../../../config/schema/complete.ts'
import type { ExpandedDocument, Pool } from '../../../config/schema/document.ts'
import type { GslbName, GslbTarget } from '../schema.ts'
import { checkNetwork } from '../../../config/values/cidr.ts'
import { countryCodes } from '../../../config/values/countries.ts'
import { checkPoolHealth } from '../../../config/rules/health.ts'
import { unknownName } from '../../../config/rules/wording.ts'
import { checkHostAddress } from './sites.ts'

const selectors = { countries: 'geo', continents: 'geo', sources: 'networks' } as const

export function checkTargets(name: GslbName, field: string, document: ExpandedDocument, out: ProblemList): void {
  const { policy, targets, healthCheck } = name
  if (policy === 'geo' && document.geoDatabases?.country === undefined)
    out.add(`${field}/policy`, geoMessages.needsDatabase({ database: 'country' }))
  if (targets.length === 0) out.add(`${field}/targets`, gslbMessages.emptyList())
  checkPoolHealth({ healthCheck, members: [] } as Partial<Pool> as Pool, field, out)
  if (healthCheck.type === 'script') out.add(`${field}/healthCheck/type`, gslbMessages.noScripts())
  if (healthCheck.address !== undefined) checkHostAddress(healthCheck.address, `${field}/healthCheck/address`, out)
  for (const [index, target] of targets.entries()) {
    const at = `${field}/targets/${index}`
    const { address } = target
    checkHostAddress(address, `${at}/address`, out)
    if (targets.findIndex((other) => other.address === address) < index)
      out.add(`${at}/address`, gslbMessages.targetTwice({ address }))
    checkHealthSource(target, name, at, document, out)
    checkSelectors(target, name, at, out)
  }
}

function checkHealthSource(
  { site, listener, port }: GslbTarget,
  { policy, healthCheck }: GslbName,
  at: string,
  { gslb, listeners }: ExpandedDocument,
  out: ProblemList,
): void {
  if (site === undefined) {
    if (listener !== undefined) out.add(`${at}/site`, gslbMessages.listenerNeedsSite())
    else if (policy === 'latency') out.add(`${at}/site`, gslbMessages.latencyNeedsSite())
    else if (healthCheck.type !== 'none' && (port ?? healthCheck.port) === undefined)
      out.add(`${at}/port`, gslbMessages.portMissing())
    return
  }
  const sites = gslb!.sites.map(({ name }) => name)
  if (!sites.includes(site)) out.add(`${at}/site`, unknownName(gslbMessages.site(), site, sites))
  if (port !== undefined) out.add(`${at}/port`, rulesMessages.eitherOr({ one: 'site', other: 'port' }))
  if (listener === undefined) return void out.add(`${at}/listener`, gslbMessages.siteNeedsListener())
  // The listeners of other sites are not in this document.
  const own = listeners.map(({ name }) => name)
  if (site === gslb!.site && !own.includes(listener))
    out.add(`${at}/listener`, unknownName(rulesMessages.listener(), listener, own))
}

function checkSelectors(target: GslbTarget, { policy }: GslbName, at: string, out: ProblemList): void {
  for (const key of ['countries', 'continents', 'sources'] as const)
    if (target[key].length > 0 && policy !== selectors[key])
      out.add(`${at}/${key}`, gslbMessages.needsPolicy({ policy: selectors[key] }))
  if (target.weight > 1 && (policy === 'failover' || policy === 'latency'))
    out.add(`${at}/weight`, gslbMessages.weightUnused({ policy }))
  for (const [index, code] of target.countries.entries()) {
    if (code.toUpperCase() === 'UK') out.add(`${at}/countries/${index}`, geoMessages.unitedKingdom())
    else if (!countryCodes.has(code.toUpperCase()))
      out.add(`${at}/countries/${index}`, geoMessages.unknownCountry({ code }))
  }
  for (const [index, source] of target.sources.entries()) checkNetwork(source, `${at}/sources/${index}`, out)
}
