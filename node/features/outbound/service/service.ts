/** Sends the node's outbound requests directly or through the proxy, and counts the latter. */
import { causeOf, coded, MessageError } from '../../../../messages/message.ts'
import { useOutboundSender } from '../../../base/http-client/outbound.ts'
import { collectorRule } from '../../../base/http-client/responder-address.ts'
import { type Received, send, type SendOptions } from '../../../base/http-client/send.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { same } from '../../../config/values/same.ts'
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'
import { ContactRecord } from '../../../observe/dependencies/contact.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { BudgetService } from '../../../services/budget/service.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import type { OutboundTest } from '../api-schemas.ts'
import { isException } from '../../../config/values/proxy-exceptions.ts'
import { outboundMessages } from '../messages/en.ts'
import type { OutboundProxy } from '../schema.ts'
import { ProxyAccount } from './account.ts'
import { ProxyFailure, ProxyRefusal, type ProxyServer, sendViaProxy } from './via-proxy.ts'

const headRequest: SendOptions = {
  method: 'HEAD',
  headers: { 'user-agent': 'haechi' },
  allowed: collectorRule,
  timeoutMs: 5000,
  timeoutError: (ms) => new MessageError(outboundMessages.timeout({ seconds: ms / 1000 })),
}

/** What follows from one version of the settings. */
interface Route {
  readonly settings: OutboundProxy
  /** Undefined: the password cannot be read. */
  readonly server: ProxyServer | undefined
  readonly account: ProxyAccount
  readonly checks: Budget
}

export class OutboundService implements Service {
  readonly #context: ServiceContext
  readonly #budgets: Budgets
  #configured: OutboundProxy | undefined
  #route: Route | undefined
  #contact = new ContactRecord()
  /** Checks run only after a failure, to see the repair. They ask for the origin whose request has failed. */
  #failedOrigin: URL | undefined
  #requestsTotal = 0
  #failuresTotal = 0

  constructor(context: ServiceContext) {
    this.#context = context
    this.#budgets = context.services.get(BudgetService).budgets
    useOutboundSender((url, options) => this.#send(url, options))
  }

  configure({ outboundProxy }: EffectiveDocument): void {
    this.#configured = outboundProxy
  }

  everySecond(): void {
    const settings = this.#settings
    const route = settings && this.#routeOf(settings)
    const origin = this.#failedOrigin
    if (origin === undefined || this.#context.cluster?.state().isPassive === true) return
    if (this.#proxyFor(origin) === undefined) {
      this.#failedOrigin = undefined
      this.#contact = new ContactRecord()
    } else if (route?.account.allowsCheck === true)
      void route.checks.runIfDue(async () => {
        const { body } = await this.#send(origin, headRequest)
        body.destroy()
        return { result: 'ok' }
      })
  }

  dependencies(): Dependency[] {
    const settings = this.#settings
    if (settings === undefined) return []
    return [{ kind: 'outbound-proxy', name: URL.parse(settings.url)?.host ?? '', contact: this.#contact }]
  }

  /** ACME, OCSP and alarms follow the replicated state, which is ahead of `configure`. */
  get #settings(): OutboundProxy | undefined {
    const { cluster } = this.#context
    return cluster === undefined ? this.#configured : cluster.state().document.outboundProxy
  }

  #proxyFor(url: URL): OutboundProxy | undefined {
    const settings = this.#settings
    return settings === undefined || isException(url, settings.exceptions) ? undefined : settings
  }

  async #send(url: URL, options: SendOptions, isCommand = false): Promise<Received> {
    // Another service may send from its `configure`, before this one has got the same document.
    await Promise.resolve()
    const proxy = this.#proxyFor(url)
    if (proxy === undefined) return send(url, options)
    this.#requestsTotal++
    const route = this.#routeOf(proxy)
    try {
      return await this.#sendVia(route, url, options, isCommand)
    } catch (error) {
      this.#failuresTotal++
      if (error instanceof ProxyFailure && route === this.#route) {
        this.#failedOrigin = new URL(url.origin)
        if (error instanceof ProxyRefusal) this.#contact.refused(Date.now(), error.coded)
        else this.#contact.failed(Date.now(), error.coded)
      }
      throw error
    }
  }

  async #sendVia({ server, account }: Route, url: URL, options: SendOptions, isCommand: boolean): Promise<Received> {
    if (server === undefined) throw new ProxyRefusal(outboundMessages.secretUnreadable())
    if (!isCommand && !(await account.admit()))
      throw new ProxyRefusal(outboundMessages.credentialsPaused({ proxy: server.url.host }))
    try {
      return await sendViaProxy(server, url, options)
    } catch (error) {
      if (error instanceof ProxyRefusal) account.record('refused')
      throw error
    } finally {
      account.endTrial()
    }
  }

  #routeOf(settings: OutboundProxy): Route {
    if (this.#route !== undefined && same(this.#route.settings, settings)) return this.#route
    const { url, user, password, allowUnresolved = false } = settings
    const clear = password === undefined ? '' : openPassword(password, this.#context.sealer, 'outbound-proxy-password')
    const credential = password === undefined || clear === undefined ? undefined : `${user}:${clear}`
    const account = new ProxyAccount(this.#budgets, url, credential)
    const onAccepted = (): void => {
      account.record('ok')
      this.#failedOrigin = undefined
      this.#contact.succeeded(Date.now())
    }
    const headers =
      credential === undefined ? {} : { 'proxy-authorization': `Basic ${Buffer.from(credential).toString('base64')}` }
    const server = clear === undefined ? undefined : { url: new URL(url), allowUnresolved, onAccepted, headers }
    const checks = this.#budgets.of({
      service: url,
      task: JSON.stringify(['check', settings]),
      scope: 'node',
      intervalMs: 5000,
      minIntervalMs: 5000,
      maxBackoffMs: 60_000,
    })
    return (this.#route = { settings, server, account, checks })
  }

  /** Sends a HEAD request as the node's own clients would, also with a password that was refused. Never rejects. */
  async test(url: URL): Promise<OutboundTest> {
    const route = { node: this.#context.nodeId, proxied: this.#proxyFor(url) !== undefined }
    try {
      const { status, body } = await this.#send(url, headRequest, true)
      body.destroy()
      return { ...route, status, error: '' }
    } catch (error) {
      return {
        ...route,
        status: null,
        ...coded('error', causeOf(error) || String((error as NodeJS.ErrnoException).code)),
      }
    }
  }

  metrics(page: Page): void {
    if (this.#settings === undefined) return
    page.counter('haechi_outbound_proxy_requests_total', 'Requests for the outbound proxy.', this.#requestsTotal)
    page.counter(
      'haechi_outbound_proxy_failures_total',
      'Requests for the outbound proxy that got no response or were refused.',
      this.#failuresTotal,
    )
  }
}
