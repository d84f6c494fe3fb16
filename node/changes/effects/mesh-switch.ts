/** Reports the pools that are empty while their Consul sources switch to sidecars. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { configuredNameOf } from '../../config/values/host-name.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'
import type { LivePool } from './pool-availability.ts'

export function meshSwitches(before: ExpandedDocument, after: ExpandedDocument, live: readonly LivePool[]): Hazard[] {
  const sources = new Map(entriesWith(before.pools, 'discover').map(([, { name, discover }]) => [name, discover]))
  const views = new Map(sources.size === 0 ? [] : live.map(({ name, members }) => [name, members]))
  const hazards: Hazard[] = []
  for (const [at, { name: pool, discover = [] }] of entriesWith(after.pools, 'discover')) {
    const wasPlain = (source: string): boolean =>
      sources.get(pool)?.some(({ name, connect }) => name === source && connect !== true) === true
    const switched = discover.filter(({ name, connect }) => connect === true && wasPlain(name)).map(({ name }) => name)
    if (switched.length === 0) continue
    const up = views.get(pool)?.filter(({ health }) => health === 'up') ?? []
    if (up.length === 0 || !up.every(({ name }) => switched.includes(configuredNameOf(name)))) continue
    const message = reviewMessages.meshSwitch({ pool, source: switched.join(', ') })
    // The sidecars may be ready, and then the gap is short.
    hazards.push({ kind: 'risky-setting', object: pool, field: `/pools/${at}/discover`, isHard: false, message })
    if (hazards.length === maxHazards) break
  }
  return hazards
}
