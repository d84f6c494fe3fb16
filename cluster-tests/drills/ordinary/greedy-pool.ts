/** An application's database pool that always wants more connections than a limit allows, all from one address. */
import { connect, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { monotonicMs } from '../measure/clock.ts'
import { patienceMs } from './browser.ts'
import type { BreakRecord } from './records.ts'
import { clientAddresses, limits, vip, type Limit, type Site } from './sites.ts'

const retryMs: number = 500
const pingEveryMs: number = 1000
/** Used in turn. Short lives free slots for the holder, and long ones leave connections on the other node. */
const lifetimesMs: readonly number[] = [3000, 90_000, 7000, 30_000]

export class GreedyPool {
  readonly #site: Site
  readonly #onBreak: (record: BreakRecord) => void
  readonly #sockets = new Set<Socket>()
  #admitted: number = 0
  #isClosed: boolean = false

  /** A connection that is refused or left waiting is no break. One that the server has greeted must last. */
  constructor(site: Site, limit: Limit, onBreak: (record: BreakRecord) => void) {
    this.#site = site
    this.#onBreak = onBreak
    for (let i = 0; i < 1.5 * limits[limit]; i++) void this.#reconnect()
  }

  close(): void {
    this.#isClosed = true
    for (const socket of this.#sockets) socket.destroy()
  }

  async #reconnect(): Promise<void> {
    while (!this.#isClosed) {
      await this.#useConnection()
      await delay(retryMs)
    }
  }

  #useConnection(): Promise<void> {
    const socket = connect({ host: vip, port: this.#site.port, localAddress: clientAddresses[0]!, noDelay: true })
    this.#sockets.add(socket)
    let [endpoint, lastDataMs, endMs] = ['', monotonicMs(), Infinity]
    const isSilent = (): boolean => monotonicMs() - lastDataMs > patienceMs
    socket.once('data', (greeting: Buffer) => {
      endpoint = greeting.toString()
      endMs = monotonicMs() + lifetimesMs[this.#admitted++ % lifetimesMs.length]!
    })
    socket.on('data', () => (lastDataMs = monotonicMs())).on('error', () => {})
    const timer = setInterval(() => {
      if (isSilent()) socket.destroy()
      else if (monotonicMs() >= endMs) socket.end()
      else if (endpoint !== '') socket.write('x')
    }, pingEveryMs)
    return new Promise((resolve) =>
      socket.on('close', () => {
        clearInterval(timer)
        this.#sockets.delete(socket)
        const atMs = isSilent() ? lastDataMs + pingEveryMs : monotonicMs()
        if (endpoint !== '' && atMs < endMs && !this.#isClosed)
          this.#onBreak({ site: this.#site.name, type: 'limited', endpoint, atMs, isSilent: isSilent() })
        resolve()
      }),
    )
  }
}
