/** Why a restart or power-off of a machine could interrupt traffic. */
import { systemMessages } from '../../../../messages/en/system.ts'
import type { Message } from '../../../../messages/message.ts'
import type { ClusterOverview } from '../../../observe/schemas.ts'
import { keptConnections } from '../../../observe/takeover/kept-connections.ts'
import { stopWarnings } from '../../../observe/takeover/stop-warnings.ts'
import { interruptionBy } from '../../../operations/updates/order.ts'
import type { ClusterState } from '../../../state/machine/state.ts'

/** A machine that shuts down still looks healthy for a while. */
const stoppingMs = 60_000

export function stopRisks(id: string, overview: ClusterOverview, state: ClusterState): Message[] {
  const hasOther = overview.nodes.some(
    (node) => node.id !== id && node.role === 'node' && node.reachable && node.report !== null,
  )
  const stopping = state
    .audit(undefined, 200)
    .filter(({ action }) => action === 'system.restart' || action === 'system.power-off')
    .filter(({ atEpochMs }) => Date.now() - atEpochMs < stoppingMs)
    .map(({ detail }) => detail.split(':')[0]!)
    .find((name) => name !== id)
  return [
    hasOther ? (interruptionBy(id, overview) ?? []) : systemMessages.noOtherNode(),
    hasOther ? stopWarnings(id, overview) : [],
    keptConnections(overview.vips, (node) => node === id).map(({ warning }) => warning),
    state.update?.state === 'running' ? systemMessages.updateRunning() : [],
    stopping === undefined ? [] : systemMessages.otherStopping({ name: stopping }),
  ].flat()
}
