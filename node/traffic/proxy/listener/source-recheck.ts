/** Holds a connection that exceeds `maxConnectionsPerSource` only by another node's last report, until the next one. */
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import { recheckAfterMs } from '../shared/other-nodes.ts'
import type { Connection } from '../transport/transport.ts'
import { QueuedConnection } from './connection-queue.ts'

/**
 * The connection keeps its slot in `SourceConnections` meanwhile, which limits how many of a client's can wait.
 * @param outcome called once; a connection that is not admitted is closed
 */
export function recheckSource(
  runtime: Runtime,
  listener: ListenerRuntime,
  connection: Connection,
  sourceSlot: number,
  outcome: (isAdmitted: boolean) => void,
): QueuedConnection {
  let isWaiting = true
  const leave = (): boolean => {
    const wasWaiting = isWaiting
    isWaiting = false
    clearTimeout(timer)
    return wasWaiting
  }
  const waiting = new QueuedConnection({ runtime, listener, delete: leave }, connection, outcome)
  const timer = setTimeout(() => {
    if (listener.admission.isOverLimit(sourceSlot)) {
      runtime.observers.tap.refusals.add(listener.plan.name, connection.remoteAddress, 'source-connection-limit', 0)
      waiting.close('source-connection-limit')
    } else if (leave()) waiting.start()
  }, recheckAfterMs)
  return waiting
}
