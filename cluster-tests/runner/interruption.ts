/**
 * Ends a run on Ctrl-C without leaving its labs. Nodes run in sessions of their own, so the terminal's signal does not
 * reach them. The running batches end as after a crash, which removes what they made, and no further step starts.
 */
import { setMaxListeners } from 'node:events'
import type { Report } from './report.ts'

const controller: AbortController = new AbortController()
export const interruption: AbortSignal = controller.signal
setMaxListeners(0, interruption)

/** The second signal of a kind ends the runner at once. */
export function handleInterruptions(report: Report): void {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(signal, () => {
      report.fail(`the run was interrupted by ${signal}`)
      controller.abort()
    })
  }
}
