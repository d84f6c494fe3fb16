/** Counts the connections that former holders have kept since a pause, for every action that would reset them. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import type { Message } from '../../../messages/message.ts'
import type { VipView } from '../schemas.ts'

export interface KeptConnections {
  readonly node: string
  readonly connections: number
  /** Says that the action resets them. */
  readonly warning: Message
}

/** One entry for each node that keeps connections of `vips`, and that `isAffected` selects. */
export function keptConnections(
  vips: readonly Pick<VipView, 'draining'>[],
  isAffected: (node: string) => boolean = () => true,
): KeptConnections[] {
  const counts = new Map<string, number>()
  for (const { node, connections, unlimited } of vips.flatMap(({ draining = [] }) => draining))
    if (unlimited === true && connections > 0 && isAffected(node))
      counts.set(node, (counts.get(node) ?? 0) + connections)
  return [...counts].map(([node, connections]) => ({
    node,
    connections,
    warning: faultsMessages.resetsKept({ name: node, count: connections }),
  }))
}
