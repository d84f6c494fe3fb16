/** Sends requests through a sandbox, so that V8 compiles the request path before clients need it. */
import { setTimeout as delay } from 'node:timers/promises'
import type { ListenerPlan, RouteTable } from '../route/table.ts'
import type { TransportName } from '../transport/names.ts'
import { Peers, type Protocol } from './peers.ts'
import { Sandbox } from './sandbox.ts'

export interface Pace {
  /** Rounds per protocol. A round has new connections, and its ports are closed when it ends. */
  readonly rounds: number
  readonly clients: number
  /** Requests per client and round. */
  readonly requests: number
  /** Further connections per client and round, with one request each. They resume the TLS session, as after a failover. */
  readonly reconnects: number
  /** After each round. */
  readonly pauseMs: number
  /** The time limit of a round. */
  readonly timeoutMs: number
}

export class WarmUp {
  readonly #table: RouteTable
  readonly #transport: TransportName
  /** The first rounds have their own sandbox. With a single sandbox, V8 would optimize for its closures. */
  #first: Sandbox | undefined
  #second: Sandbox | undefined

  /** @param table from `warmUpTable` */
  constructor(table: RouteTable, transport: TransportName) {
    this.#table = table
    this.#transport = transport
  }

  /**
   * Never rejects: the proxy also works without a warm-up.
   * @param takeTurn runs a round when no configured listener is being bound, or ends the warm-up with undefined
   * @returns the number of responses
   */
  async run(
    pace: Pace,
    takeTurn = (round: () => Promise<number>): Promise<number | undefined> => round(),
  ): Promise<number> {
    let responses = 0
    for (let round = 0; round < pace.rounds; round++) {
      for (const plan of this.#table.listeners) {
        const protocols = plan.tls?.alpn.filter((name) => name !== 'http/1.0') ?? ['plain']
        for (const protocol of protocols as Protocol[]) {
          // It fails without a free port, a descriptor or memory.
          const count = await takeTurn(() => this.#round(plan, protocol, pace, round).catch(() => 0))
          if (count === undefined) return responses
          responses += count
          if (pace.pauseMs > 0) await delay(pace.pauseMs, undefined, { ref: false })
        }
      }
    }
    return responses
  }

  async #round(plan: ListenerPlan, protocol: Protocol, pace: Pace, round: number): Promise<number> {
    const sandbox =
      round < 2
        ? (this.#first ??= new Sandbox(this.#table, this.#transport))
        : (this.#second ??= new Sandbox(this.#table, this.#transport))
    if (round === 1) sandbox.retainObjects()
    const peers = new Peers(sandbox.cookie)
    const { promise: interrupted, resolve } = Promise.withResolvers<void>()
    const timer = setTimeout((this.interrupt = resolve), pace.timeoutMs)
    try {
      const port = await sandbox.listen(plan, await peers.listen())
      const visits = Array.from({ length: pace.clients }, async () => {
        await peers.visit(port, protocol, pace.requests)
        for (let i = 0; i < pace.reconnects; i++) await peers.visit(port, protocol, 1, true)
      })
      const finished = await Promise.race([interrupted, Promise.all(visits)])
      // Not at the start, where it would delay readiness.
      if (finished !== undefined && round > 0) await peers.leave()
      return peers.responses
    } finally {
      clearTimeout(timer)
      peers.close()
      sandbox.close()
    }
  }

  /** Ends the current round early. */
  interrupt = (): void => undefined
}
