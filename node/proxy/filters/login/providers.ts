/** A worker's view of the OIDC providers: their plans, their sessions, and its requests to the main thread. */
import { randomUUID } from 'node:crypto'
import type { Exchange } from '../../http/exchange.ts'
import { Verdict } from '../../http/filter.ts'
import type { Head } from '../../http/message/head.ts'
import type { WorkerChannel } from '../../runtime/channels.ts'
import type { Runtime } from '../../runtime/runtime.ts'
import type { Gate } from '../auth/core/gate.ts'
import { loginChannel, type Callback, type LoginChannel, type OidcPlan, type Outcome } from './channel.ts'
import { Sessions } from './sessions.ts'

/** Requests of one worker that wait for one provider. */
const maxWaiting = 256

export interface Provider {
  plan: OidcPlan
  sessions: Sessions
  waiting: number
}

const byRuntime = new WeakMap<Runtime, Providers>()

export class Providers {
  readonly #channel: WorkerChannel<LoginChannel>
  #byName = new Map<string, Provider>()
  /** By ticket. Tickets are random, because a worker may get outcomes that were meant for its predecessor. */
  readonly #waiting = new Map<string, (outcome: Outcome) => void>()

  static of(runtime: Runtime): Providers {
    const providers = byRuntime.get(runtime) ?? new Providers(runtime.channels.get(loginChannel))
    byRuntime.set(runtime, providers)
    return providers
  }

  private constructor(channel: WorkerChannel<LoginChannel>) {
    this.#channel = channel
    channel.onState = () => this.#update()
    channel.onMessage = ({ ticket, outcome }) => this.#waiting.get(ticket)?.(outcome)
    this.#update()
  }

  /** The object follows later states. Undefined: the service has not published it. */
  get(name: string): Provider | undefined {
    return this.#byName.get(name)
  }

  /**
   * Pauses a request until the service has redeemed the callback or, without one, has tried a discovery.
   * @param then not called if the client has left
   * @returns one of `Verdict`
   */
  ask(
    exchange: Exchange,
    gate: Gate,
    callback: Callback | undefined,
    then: (outcome: Outcome, head: Head) => void,
  ): number {
    const provider = this.get(gate.provider)
    if (provider === undefined || provider.waiting >= maxWaiting) return gate.deny(exchange, 'unavailable')
    const { id } = exchange
    const ticket = randomUUID()
    provider.waiting++
    this.#waiting.set(ticket, (outcome) => {
      provider.waiting--
      this.#waiting.delete(ticket)
      const head = exchange.pausedHead(id)
      if (head !== undefined) then(outcome, head)
    })
    this.#channel.post({ ticket, provider: gate.provider, callback })
    return Verdict.pause
  }

  #update(): void {
    const before = this.#byName
    this.#byName = new Map()
    for (const [name, plan] of this.#channel.state?.oidc ?? []) {
      const provider = before.get(name) ?? { plan, sessions: new Sessions(name, plan.sessionKey), waiting: 0 }
      provider.plan = plan
      if (Buffer.compare(provider.sessions.key, plan.sessionKey) !== 0)
        provider.sessions = new Sessions(name, plan.sessionKey)
      this.#byName.set(name, provider)
    }
  }
}
