/** A worker's view of the OIDC providers: their plans, their sessions, and its requests to the main thread. */
import { randomUUID } from 'node:crypto'
import { Verdict, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { WorkerChannel } from '../../../traffic/proxy/runtime/channels.ts'
import type { Runtime } from '../../../traffic/proxy/runtime/runtime.ts'
import type { Gate } from '../../auth/filter/exports.ts'
import { loginChannel, sessionEndOf, type LoginChannel, type OidcPlan, type Outcome, type Question } from './channel.ts'
import { EndedSessions } from './ended-sessions.ts'
import { redirectToProvider, type NewLogin } from './replies.ts'
import { Sessions, type Session } from './sessions.ts'

/** A worker's requests that wait for one provider. Users without a session cannot take the others' share. */
const maxWaiting = { login: 256, refresh: 2048 } as const

export interface Provider {
  plan: OidcPlan
  sessions: Sessions
  readonly waiting: Record<keyof typeof maxWaiting, number>
}

const byRuntime = new WeakMap<Runtime, Providers>()

export class Providers {
  readonly #channel: WorkerChannel<LoginChannel>
  #byName = new Map<string, Provider>()
  /** By ticket. Tickets are random, because a worker may get outcomes that were meant for its predecessor. */
  readonly #waiting = new Map<string, (outcome: Outcome) => void>()
  #ended: EndedSessions | undefined

  static of(runtime: Runtime): Providers {
    const providers = byRuntime.get(runtime) ?? new Providers(runtime.channels.get(loginChannel))
    byRuntime.set(runtime, providers)
    return providers
  }

  private constructor(channel: WorkerChannel<LoginChannel>) {
    this.#channel = channel
    channel.onState = () => this.#update()
    channel.onMessage = (message) => this.#waiting.get(message.ticket)?.(message.outcome)
    this.#update()
  }

  /** The object follows later states. Undefined: the service has not published it. */
  get(name: string): Provider | undefined {
    return this.#byName.get(name)
  }

  /**
   * Pauses a request until the service has answered the question.
   * @param then not called if the client has left
   * @returns one of `Verdict`
   */
  ask(exchange: FilterExchange, gate: Gate, question: Question, then: (outcome: Outcome, head: Head) => void): number {
    const provider = this.get(gate.provider)
    const share = question.type === 'refresh' ? 'refresh' : 'login'
    if (provider === undefined || provider.waiting[share] >= maxWaiting[share])
      return gate.deny(exchange, 'unavailable')
    const { id } = exchange
    const ticket = randomUUID()
    provider.waiting[share]++
    this.#waiting.set(ticket, (outcome) => {
      provider.waiting[share]--
      this.#waiting.delete(ticket)
      const head = exchange.pausedHead(id)
      if (head !== undefined) then(outcome, head)
    })
    this.#channel.post({ ticket, provider: gate.provider, question })
    return Verdict.pause
  }

  /** Sends the browser to the provider, after a discovery if its metadata is missing. @returns one of `Verdict` */
  beginLogin(exchange: FilterExchange, head: Head, gate: Gate, login: NewLogin): number {
    const provider = this.get(gate.provider)
    if (provider?.plan.authorizationUrl !== undefined)
      return redirectToProvider(exchange, head, gate, provider.plan, login)
    return this.ask(exchange, gate, { type: 'discover' }, (_outcome, paused) =>
      redirectToProvider(exchange, paused, gate, provider!.plan, login),
    )
  }

  /** Ends a session on all workers and nodes, and at the provider. */
  logOut(provider: string, session: Session): void {
    const { id, refresh } = session
    const untilEpochMs = sessionEndOf(session, this.get(provider)!.plan)
    this.#ended!.add(id)
    this.#channel.post({ provider, logout: { id, token: refresh?.token, untilEpochMs } })
  }

  #update(): void {
    const before = this.#byName
    this.#byName = new Map()
    for (const [name, plan] of this.#channel.state?.oidc ?? []) {
      const ended = (this.#ended ??= new EndedSessions(this.#channel.state!.ended))
      const newSessions = (): Sessions => new Sessions(name, plan.sessionKey, ended)
      const provider = before.get(name) ?? { plan, sessions: newSessions(), waiting: { login: 0, refresh: 0 } }
      provider.plan = plan
      if (Buffer.compare(provider.sessions.key, plan.sessionKey) !== 0) provider.sessions = newSessions()
      this.#byName.set(name, provider)
    }
  }
}
