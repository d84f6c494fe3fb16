/** Clients that only wait during a drill, and how long after the fault they learn that their connection is gone. */
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { pauseToleranceMs } from '../../node/observe/takeover/draining.ts'
import { seedDocument } from '../lab/cluster.ts'
import type { Lab, LabHost } from '../lab/lab.ts'
import { ports } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import type { WaitingFigures } from './measure/figures.ts'
import type { WaitingResult } from './measure/waiting-client.ts'

/** From the fault to the reset of the last waiting client. */
export const maxResetMs = pauseToleranceMs() + 1000

export interface WaitingClients {
  /** Closes the connections. @throws Error if one of them ended before the fault */
  stop(faultMs: number): Promise<WaitingFigures>
  abandon(): void
}

/** The lab's document, with room for this many clients beside the probe. Undefined: the default limit has room. */
export function waitingDocument(lab: Lab, count: number): Record<string, unknown> | undefined {
  if (count <= 5000) return undefined
  const document = seedDocument(lab)
  const listeners = (document.listeners as object[]).map((listener) => ({ ...listener, maxConnections: 2 * count }))
  return { ...document, listeners }
}

/** Resolves when each of `count` connections to the lab's HTTP listener at `vip` has the head of a response. */
export function startWaiting(client: LabHost, vip: string, count: number): Promise<WaitingClients> {
  const program = fileURLToPath(new URL('measure/waiting-client.ts', import.meta.url))
  const start = async (): Promise<WaitingClients | string> => {
    const argv = [process.execPath, program, vip, String(ports.listener), String(count)]
    const child = client.spawn(argv, { stdio: ['pipe', 'pipe', 'inherit'] })
    const input = child.stdin!.on('error', () => undefined)
    const lines = createInterface({ input: child.stdout! })[Symbol.asyncIterator]()
    const first = String((await lines.next()).value)
    if (first !== 'ready') return first
    return {
      abandon: () => void input.end(),
      async stop(faultMs) {
        input.end()
        const { hanging, firstEndMs, lastEndMs } = JSON.parse(String((await lines.next()).value)) as WaitingResult
        if ((firstEndMs ?? Infinity) < faultMs) throw new Error('a waiting connection ended before the fault')
        return { connections: count, hanging, reset_ms: hanging > 0 ? null : Math.round(lastEndMs! - faultMs) }
      },
    }
  }
  return waitFor('the waiting clients', start, { timeoutMs: 60_000, everyMs: 200 })
}
