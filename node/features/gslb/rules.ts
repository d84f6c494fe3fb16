/** What the `gslb` section and the `dns` listeners must fulfil beyond their shape. Pure. */
import { gslbMessages } from './messages/en.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { gslbLimits, type GslbZone } from './schema.ts'
import { canonicalName } from '../../config/values/zone-name.ts'
import { ipv6OnlySites } from './rules/families.ts'
import { checkDnsListeners } from './rules/listener.ts'
import { checkSites } from './rules/sites.ts'
import { checkTargets } from './rules/targets.ts'
import { ZoneCheck } from './rules/zone.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import type { ConfiguredPort } from '../../config/values/port-use.ts'

export const gslbRules: FeatureRules = {
  check: checkGslb,
  warnings: ipv6OnlySites,
  ports: reportPorts,
  notTestable: { dns: gslbMessages.notTestable() },
}

/** Behind NAT, a node listens on all addresses instead. Only that node can tell, so this is not assumed. */
function reportPorts({ gslb }: ExpandedDocument): ConfiguredPort[] {
  if (gslb === undefined || gslb.sites.length < 2) return []
  return gslb.sites.flatMap(({ name, addresses, port }, index): ConfiguredPort[] =>
    name === gslb.site
      ? addresses.map((address) => ({ field: `/gslb/sites/${index}/port`, transport: 'TCP', address, port }))
      : [],
  )
}

function checkGslb(document: ExpandedDocument, out: ProblemList): void {
  checkDnsListeners(document, out)
  const { gslb } = document
  if (gslb === undefined) return
  checkSites(gslb, document, out)
  if (!isWithinLimits(gslb.zones, out)) return
  const names = gslb.zones.map(({ name }) => canonicalName(name))
  const apexes = new Set(names)
  for (const [index, zone] of gslb.zones.entries()) {
    const field = `/gslb/zones/${index}`
    const name = names[index]!
    const first = names.indexOf(name)
    if (first < index) out.add(`${field}/name`, rulesMessages.nameTaken({ name, field: `/gslb/zones/${first}` }))
    new ZoneCheck(zone, field, apexes, out).run()
    for (const [at, balanced] of zone.names.entries()) checkTargets(balanced, `${field}/names/${at}`, document, out)
  }
}

function isWithinLimits(zones: readonly GslbZone[], out: ProblemList): boolean {
  const targets = zones.flatMap(({ names }) => names.flatMap((name) => name.targets))
  const totals = [
    [zones.reduce((sum, { records }) => sum + records.length, 0), gslbLimits.records, 'records'],
    [targets.length, gslbLimits.targets, 'targets'],
    [targets.reduce((sum, { sources }) => sum + sources.length, 0), gslbLimits.networks, 'sources'],
  ] as const
  const exceeded = totals.filter(([count, max]) => count > max)
  for (const [count, max, list] of exceeded) out.add('/gslb/zones', gslbMessages.tooMany({ list, count, max }))
  return exceeded.length === 0
}
