/** Finds the active-active VIPs whose clients would suffer because a node is drained or loses its routers. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import { channels } from '../../../vip/bgp/bird-config.ts'
import type { ConfigurationDocument, EffectiveDocument, ExpandedDocument } from '../../config/schema/document.ts'
import type { ClusterOverview, NodeView } from '../../observe/schemas.ts'
import { withdrawalWarning } from '../../observe/takeover/announcers.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'

type Bgp = ConfigurationDocument['bgp']

const isDrained = (bgp: Bgp, id: string): boolean =>
  bgp?.nodes?.some(({ name, drain }) => name === id && drain) === true

/** The names of the routers that get a node's routes of an address family. */
function routersOf(bgp: Bgp, id: string, family: 4 | 6): string[] {
  const routers = bgp?.neighbors.filter((one) => one.nodes?.includes(id) !== false && channels(one).includes(family))
  return routers?.map(({ name }) => name) ?? []
}

/** A BGP session that the change adds has not been tried, and counts as working. */
export function withdrawnVips(
  before: ExpandedDocument,
  after: EffectiveDocument,
  { nodes, vips }: Pick<ClusterOverview, 'nodes' | 'vips'>,
): Hazard[] {
  if (before.bgp === undefined) return []
  const isUsed = (vip: string): boolean => vipListeners(after).of(vip).length > 0
  const kept = new Set(after.vips.flatMap(({ name, mode }) => (mode === 'active-active' && isUsed(name) ? name : [])))
  return ([4, 6] as const)
    .flatMap((family) => {
      const announces = (bgp: Bgp, id: string): boolean => !isDrained(bgp, id) && routersOf(bgp, id, family).length > 0
      const starts = ({ id, report }: NodeView): boolean => {
        if (report === null || announces(before.bgp, id) || !announces(after.bgp, id)) return false
        const stateOf = (router: string): string | undefined =>
          report.bgp?.routers.find(({ name }) => name === router)?.state
        return routersOf(after.bgp, id, family).some((router) => (stateOf(router) ?? 'established') === 'established')
      }
      const staying = new Set(nodes.flatMap(({ id }) => (announces(after.bgp, id) ? id : [])))
      const stopping = nodes.filter(({ id }) => announces(before.bgp, id) && !staying.has(id))
      if (stopping.length === 0 || nodes.some(starts)) return []
      return vips.flatMap((vip): Hazard[] => {
        const { name, address } = vip
        if (!kept.has(name) || address.includes(':') !== (family === 6)) return []
        const [reason] = stopping.flatMap(({ id }) => withdrawalWarning(vip, id, (node) => staying.has(node)) ?? [])
        if (reason === undefined) return []
        const message = reviewMessages.vipWithdrawn({ name, reason })
        return [{ kind: 'vip-withdrawn', object: name, field: '/bgp', isHard: true, identity: '', message }]
      })
    })
    .slice(0, maxHazards)
}
