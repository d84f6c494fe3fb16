/** Sends the node's outbound requests directly or through the proxy, and counts the latter. */
import { causeOf, coded, MessageError } from '../../../../messages/message.ts'
import { useOutboundSender } from '../../../base/http-client/outbound.ts'
import { collectorRule } from '../../../base/http-client/responder-address.ts'
import { type Received, send, type SendOptions } from '../../../base/http-client/send.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { same } from '../../../config/values/same.ts'
import { CheckedContact } from '../../../observe/dependencies/checked-contact.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import type { OutboundTest } from '../api-schemas.ts'
import { isException } from '../../../config/values/proxy-exceptions.ts'
import { outboundMessages } from '../messages/en.ts'
import type { OutboundProxy } from '../schema.ts'
import { ProxyFailure, ProxyRefusal, type ProxyServer, sendViaProxy } from './via-proxy.ts'

/** The proxy's user may be an account of a directory, which repeated refusals would lock. */
const refusedPauseMs = 4 * 3600_000

export class OutboundService implements Service {
  readonly #context: ServiceContext
  #configured: OutboundProxy | undefined
  /** Checks run only after a failure, to see the repair. They ask for the origin whose request has failed. */
  #contact = new CheckedContact(Infinity)
  #failedOrigin: URL | undefined
  #requestsTotal = 0
  #failuresTotal = 0

  constructor(context: ServiceContext) {
    this.#context = context
    useOutboundSender((url, options) => this.#send(url, options))
  }

  configure({ outboundProxy }: ConfigurationDocument): void {
    if (!same(outboundProxy, this.#configured)) this.#contact.settingsChanged()
    this.#configured = outboundProxy
  }

  everySecond(): void {
    const origin = this.#failedOrigin
    if (origin === undefined || this.#context.cluster?.state().isPassive === true) return
    this.#contact.checkIfDue(async () => {
      if (this.#proxyFor(origin) !== undefined) return void (await this.test(origin))
      this.#failedOrigin = undefined
      this.#contact = new CheckedContact(Infinity)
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

  async #send(url: URL, options: SendOptions): Promise<Received> {
    // Another service may send from its `configure`, before this one has got the same document.
    await Promise.resolve()
    const proxy = this.#proxyFor(url)
    if (proxy === undefined) return send(url, options)
    this.#requestsTotal++
    try {
      return await sendViaProxy(this.#serverOf(proxy), url, options)
    } catch (error) {
      this.#failuresTotal++
      if (error instanceof ProxyFailure) this.#failedOrigin = new URL(url.origin)
      if (error instanceof ProxyRefusal) this.#contact.refused(error.coded, refusedPauseMs)
      else if (error instanceof ProxyFailure) this.#contact.failed(error.coded)
      throw error
    }
  }

  #serverOf({ url, user, password, allowUnresolved = false }: OutboundProxy): ProxyServer {
    const onAccepted = (): void => {
      this.#failedOrigin = undefined
      this.#contact.succeeded()
    }
    if (password === undefined) return { url: new URL(url), allowUnresolved, onAccepted, headers: {} }
    const clear = openPassword(password, this.#context.sealer, 'outbound-proxy-password')
    if (clear === undefined) throw new ProxyRefusal(outboundMessages.secretUnreadable())
    return {
      url: new URL(url),
      allowUnresolved,
      onAccepted,
      headers: { 'proxy-authorization': `Basic ${Buffer.from(`${user}:${clear}`).toString('base64')}` },
    }
  }

  /** Sends a HEAD request as the node's own clients would. Never rejects. */
  async test(url: URL): Promise<OutboundTest> {
    const route = { node: this.#context.nodeId, proxied: this.#proxyFor(url) !== undefined }
    try {
      const { status, body } = await this.#send(url, {
        method: 'HEAD',
        headers: { 'user-agent': 'haechi' },
        allowed: collectorRule,
        timeoutMs: 5000,
        timeoutError: (ms) => new MessageError(outboundMessages.timeout({ seconds: ms / 1000 })),
      })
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
