/** Finds the settings that a node's memory cannot hold. The figures are those of docs/performance.md#sizing. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { coded } from '../../../messages/message.ts'
import { featureRules } from '../../config/feature-rules.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'

const mebibyte = 1024 * 1024
const memberBytes = 6.4 * 1024
const connectionBytes = { plain: 3.7 * 1024, tls: 32 * 1024 } as const
/** The default of `maxConnections`. It says nothing about the load that the operator expects. */
const defaultConnections = 10_000
const maxListenerWarnings = 10

export interface NodeMemory {
  readonly id: string
  readonly limitBytes: number
  readonly budgetBytes: number
  readonly workers?: number
}

/** What the processes take without a configuration. */
export function idleBytes(workers: number, isCluster: boolean): number {
  return ((isCluster ? 276 : 131) + 24 * Math.max(0, workers - 1)) * mebibyte
}

/** Compares with the smallest node, because any node may have to serve everything. */
export function memoryWarnings(document: ExpandedDocument, nodes: readonly NodeMemory[]): Problem[] {
  const [node] = nodes.toSorted((a, b) => a.budgetBytes - b.budgetBytes)
  if (node === undefined) return []
  const figures = (bytes: number) => ({
    node: node.id,
    needed: Math.ceil(bytes / mebibyte),
    available: Math.floor(node.budgetBytes / mebibyte),
    limit: Math.round(node.limitBytes / mebibyte),
  })
  const members = document.pools.reduce((sum, pool) => sum + pool.members.length, 0)
  const needs = [
    { field: '/pools', bytes: members * memberBytes },
    ...featureRules.flatMap((rules) => rules.memory?.(document, node.workers ?? 1) ?? []),
  ].sort((a, b) => b.bytes - a.bytes)
  const total = needs.reduce((sum, { bytes }) => sum + bytes, 0)
  // Listeners are not added up, because they rarely reach their limits together.
  const ofListeners = document.listeners.flatMap(({ maxConnections, tls, forward = 'proxy' }, index) => {
    const bytes = maxConnections * connectionBytes[tls === undefined ? 'plain' : 'tls']
    if (forward !== 'proxy' || maxConnections <= defaultConnections || bytes <= node.budgetBytes) return []
    const message = alarmsMessages.connectionsExceedMemory(figures(bytes))
    return { field: `/listeners/${index}/maxConnections`, ...coded('message', message) }
  })
  const ofSettings = {
    field: needs[0]!.field,
    ...coded('message', alarmsMessages.settingsExceedMemory(figures(total))),
  }
  return [...(total > node.budgetBytes ? [ofSettings] : []), ...ofListeners.slice(0, maxListenerWarnings)]
}
