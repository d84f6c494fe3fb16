/** Measures from the lab's client when each of many VIPs serves. */
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { Lab } from '../lab/lab.ts'
import { ports } from '../lab/plan.ts'

const program = fileURLToPath(new URL('measure/vip-sweep-client.ts', import.meta.url))

export interface Sweep {
  /** Until the last two VIPs of the list have responded. A node takes VIPs over in the order of the list. */
  readonly lastMs: number
  /** Until every VIP has responded to a request made after that. It includes the time for all these requests. */
  readonly allMs: number
}

/** Starts the client, which ends with the lab. The returned function runs one sweep, and rejects after `limitMs`. */
export function startSweeper(
  lab: Lab,
  vips: readonly { readonly address: string }[],
): (limitMs?: number) => Promise<Sweep> {
  const addresses = vips.map(({ address }) => address)
  const client = lab.host('client').spawn([process.execPath, program, String(ports.listener), ...addresses])
  const lines = createInterface(client.stdout!)[Symbol.asyncIterator]()
  return async (limitMs = 60_000) => {
    const beganMs = performance.now()
    const timer = setTimeout(() => client.kill(), limitMs)
    const timeOf = async (which: string): Promise<number> => {
      if ((await lines.next()).done === true) throw new Error(`no response from ${which}`)
      return Math.round(performance.now() - beganMs)
    }
    client.stdin!.write('\n')
    const sweep = { lastMs: await timeOf('the last VIPs'), allMs: await timeOf('some VIPs') }
    clearTimeout(timer)
    return sweep
  }
}
