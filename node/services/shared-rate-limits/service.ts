/** Carries the usage of rate limits with `scope: cluster` between this node's workers and the other nodes. */
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import type { Page } from '../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../traffic/proxy/control/channels.ts'
import {
  maxBatchKeys,
  RateUsage,
  usageEveryMs,
  usageWords,
  type RateChannel,
} from '../../traffic/proxy/shared/rate-usage.ts'
import type { ServiceContext, Service } from '../context.ts'
import type { Peers } from '../peers.ts'
import { perPart } from '../../config/values/per-part.ts'
import { sitePartsWith } from '../../config/schema/site-parts.ts'

const topic = 'rates'
const keyBytes = usageWords * Int32Array.BYTES_PER_ELEMENT

const hasClusterLimit = perPart((listener: Listener) =>
  [listener, ...listener.routes].some(({ rateLimit }) => rateLimit?.scope === 'cluster'),
)

export class RateService implements Service {
  readonly #peers: Peers
  readonly #channel: ServiceChannel<RateChannel>
  readonly #tokens = { sent: 0, received: 0, dropped: 0 }
  /** Undefined while no limit has `scope: cluster`. */
  #usage: RateUsage | undefined
  #timer: NodeJS.Timeout | undefined
  #nextWorker = 0

  constructor({ channels, peers }: Pick<ServiceContext, 'channels' | 'peers'>) {
    this.#peers = peers
    this.#channel = channels.get<RateChannel>(topic)
    this.#channel.onMessage = (_worker, usage) => this.#collect(usage)
    peers.listen(topic, (_from, body) => this.#receive(body))
  }

  configure(document: EffectiveDocument): void {
    const isUsed =
      document.listeners.some(hasClusterLimit) ||
      sitePartsWith(document, 'rateLimit').some(({ owner }) => owner.rateLimit?.scope === 'cluster')
    this.#usage = isUsed ? (this.#usage ?? new RateUsage(4 * maxBatchKeys)) : undefined
  }

  metrics(page: Page): void {
    if (this.#usage === undefined) return
    page.counter(
      'haechi_rate_limit_sync_tokens_total',
      'Tokens of cluster-wide rate limits that were sent to other nodes, received from them, or dropped from a full batch.',
      Object.entries(this.#tokens).map(([result, tokens]) => [{ result }, tokens]),
    )
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#usage = undefined
  }

  #collect({ batch, droppedTokens }: RateChannel['toService']): void {
    if (this.#usage === undefined || this.#peers.otherNodes.length === 0) return
    this.#tokens.dropped += droppedTokens
    for (let at = 0; at < batch.length; at += usageWords)
      this.#usage.add(batch[at]!, batch[at + 1]!, batch[at + 2]!, batch[at + 3]!)
    this.#timer ??= setTimeout(() => this.#send(), usageEveryMs).unref()
  }

  #send(): void {
    this.#timer = undefined
    if (this.#usage === undefined) return
    const { batch, droppedTokens } = this.#usage.drain()
    this.#tokens.sent += tokensIn(batch)
    this.#tokens.dropped += droppedTokens
    this.#peers.broadcast(topic, Buffer.from(batch.buffer))
  }

  /** A worker charges the buckets, because their locks may block and the main thread must not. */
  #receive(body: unknown): void {
    if (this.#usage === undefined || !(body instanceof Uint8Array)) return
    if (body.length % keyBytes !== 0 || body.length > maxBatchKeys * keyBytes) return
    const batch = new Int32Array(new Uint8Array(body).buffer)
    this.#tokens.received += tokensIn(batch)
    this.#nextWorker = (this.#nextWorker + 1) % this.#channel.workers
    this.#channel.send(this.#nextWorker, batch)
  }
}

function tokensIn(batch: Int32Array): number {
  let tokens = 0
  for (let at = usageWords - 1; at < batch.length; at += usageWords) tokens += batch[at]!
  return tokens
}
