/**
 * Closes this node's ends of connections lost with a VIP. They would keep their member connections open.
 * And if the VIP came back, a stale socket would take the packets of a newer connection from the same client port, and
 * no reset would be sent for it.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { listConnections, resetConnections } from '../../../vip/handover/connections.ts'
import type { VipStatus } from '../../../vip/kernel/types.ts'
import type { Log } from '../../observe/node-log/log.ts'

/** At most 5,000 per second, because the members have to close their ends while they serve the new holder. */
const connectionsPerStep = 100
const stepMs = 20

export interface StaleConnectionsOptions {
  readonly log: Log
  readonly closeHttp3: (address: string) => Promise<unknown>
}

export class StaleConnections {
  readonly #options: StaleConnectionsOptions
  /** The VIPs that this node neither holds nor drains, and whether their connections were closed since. */
  #released = new Map<string, boolean>()
  /** The VIPs that were to be closed at the last call. */
  #suspected: ReadonlySet<string> = new Set()

  constructor(options: StaleConnectionsOptions) {
    this.#options = options
  }

  useStatus(vips: readonly VipStatus[]): void {
    const released = vips.filter(({ state, drain }) => state !== 'held' && state !== 'acquiring' && drain === undefined)
    this.#released = new Map(released.map(({ address }) => [address, this.#released.get(address) ?? false]))
  }

  /**
   * Call it every second. A VIP is closed at the second call, because after a pause its drain begins only a moment
   * after the new holder is heard.
   * @param heldElsewhere While no other node holds a VIP, this node may get it back, and its connections go on.
   */
  async close(heldElsewhere: readonly string[]): Promise<void> {
    const { log, closeHttp3 } = this.#options
    const stale = heldElsewhere.filter((vip) => this.#released.get(vip) === false)
    const vips = stale.filter((vip) => this.#suspected.has(vip))
    this.#suspected = new Set(stale)
    if (vips.length === 0) return
    for (const vip of vips) this.#released.set(vip, true)
    try {
      await Promise.all(vips.map(closeHttp3))
      for (const [vip, connections] of await listConnections(vips, true)) {
        if (connections.length === 0) continue
        log('info', `closing ${connections.length} connections to ${vip}, which another node holds`)
        const isWanted = (): boolean => this.#released.get(vip) === true
        for (let at = 0; at < connections.length && isWanted(); at += connectionsPerStep) {
          await resetConnections(connections.slice(at, at + connectionsPerStep), isWanted)
          await sleep(stepMs)
        }
      }
    } catch (error) {
      log('warn', `connections to VIPs of other nodes could not be closed: ${(error as Error).message}`)
    }
  }
}
