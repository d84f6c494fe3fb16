/** Reports the hosts that leave an operator's maintenance although it continues, because its entry gets narrower. Pure. */
import { asDeclared } from '../../config/expansion/expand.ts'
import { reviewMessages } from '../../../messages/en/review.ts'
import { isOfSite, statesOf, type State } from '../../config/operational/states.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { maintenanceScopeOf } from '../../config/filters/maintenance.ts'
import { listenersOf } from '../../config/sites/reach.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { same } from '../../config/values/same.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'

const closedSites = (document: ExpandedDocument): State[] =>
  statesOf(asDeclared(document)).filter((state) => isOfSite(state) && state.mark.state !== undefined)

const entryOf = ({ document, owner }: State): SitePolicy => document.sites![owner[1] as number]!

export function narrowedMaintenance(before: ExpandedDocument, after: ExpandedDocument): Hazard[] {
  const byStart = Map.groupBy(closedSites(after), ({ mark }) => mark.sinceEpochMs)
  const changed = closedSites(before).flatMap((state) => {
    const old = entryOf(state)
    const next = byStart.get(state.mark.sinceEpochMs)?.map(entryOf) ?? []
    const isKept = next.some(({ hosts, listeners }) => same(hosts, old.hosts) && same(listeners, old.listeners))
    return next.length === 0 || isKept ? [] : namesOf(old)
  })
  if (changed.length === 0) return []
  const opened = maintenanceScopeOf(before).sites.difference(maintenanceScopeOf(after).sites)
  return [...new Set(changed)]
    .filter((host) => opened.has(host) && listenersOf(after, host).length > 0)
    .slice(0, maxHazards)
    .map((host) => ({
      kind: 'guard-removed',
      object: host,
      field: '/sites',
      isHard: true,
      message: reviewMessages.maintenanceNarrowed({ host }),
    }))
}
