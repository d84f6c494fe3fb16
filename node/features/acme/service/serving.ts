/** Whether the CA would reach a node that has the challenges. Pure. */
import type { ExpandedDocument } from '../../../config/schema/document.ts'
import type { NodeReport } from '../../../observe/report.ts'
import { vipListeners } from '../../../config/schema/vip-listeners.ts'

export type ServingReport = Pick<NodeReport, 'id' | 'revisionInForce' | 'challengesIndex'> & {
  readonly vips: readonly Pick<NodeReport['vips'][number], 'name' | 'state'>[]
}

/** The log index of the challenges, and the revision that has their listeners. */
interface Needed {
  readonly index: number
  readonly revision: number
}

/** The nodes that do not respond to the challenges yet. */
export function nodesBehind(reports: readonly ServingReport[], { index, revision }: Needed): ServingReport[] {
  return reports.filter(
    ({ challengesIndex = 0, revisionInForce }) => challengesIndex < index || revisionInForce < revision,
  )
}

export const holdsVip = ({ vips }: ServingReport): boolean => vips.some(({ state }) => state === 'held')

/**
 * Whether the listeners of this protocol have their VIPs, which they lose during a failover. A CA may choose any VIP
 * that a listener names. A wildcard listener needs one of its VIPs.
 */
export function areVipsHeld(
  reports: readonly ServingReport[],
  document: ExpandedDocument,
  protocol: 'http' | 'https' | 'dns',
): boolean {
  const held = new Set(
    reports.flatMap(({ vips }) => vips.filter(({ state }) => state === 'held').map(({ name }) => name)),
  )
  const index = vipListeners(document)
  const unserved = index.ofAny(document.vips.map(({ name }) => name)).difference(index.ofAny([...held]))
  const unheld = document.vips.flatMap(({ name }) => (held.has(name) ? [] : index.boundTo(name)))
  return ![...unserved, ...unheld].some((listener) => listener.protocol === protocol)
}
