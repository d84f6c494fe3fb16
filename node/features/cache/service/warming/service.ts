/** Cache warming: tells the other nodes what this one serves, and has a worker fetch what they serve most often. */
import type { EffectiveDocument } from '../../../../config/schema/document.ts'
import type { Page } from '../../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../../traffic/proxy/control/channels.ts'
import type { Service, ServiceContext } from '../../../../services/context.ts'
import type { Outcome, WarmingChannel } from '../../filter/warming/channel.ts'
import { defaultWarmRequestsPerSecond } from '../../values.ts'
import { readActivity } from './activity.ts'
import { Ranking } from './ranking.ts'

type WarmingStatus = Record<'wanted' | 'warm' | 'stored' | 'failed', number>

/** Of all workers together. */
const samplesPerSecond = 200
const checksPerSecond = 500
/** All workers share the cache, so one does the fetching. */
const fetchingWorker = 0

export class CacheWarmingService implements Service {
  readonly #context: ServiceContext
  readonly #channel: ServiceChannel<WarmingChannel>
  readonly #requests = { stored: 0, failed: 0 }
  /** Undefined: warming is off. */
  #ranking: Ranking | undefined
  #maxObjects = 0
  #requestsPerSecond = 0

  constructor(context: ServiceContext) {
    this.#context = context
    this.#channel = context.channels.get<WarmingChannel>('cache-warming')
    this.#channel.onMessage = (_worker, message) => {
      if ('activity' in message) context.peers.broadcast('cache-activity', message.activity)
      else for (const outcome of message.outcomes) this.#record(outcome)
    }
    context.peers.listen('cache-activity', (_from, body) => this.#receive(body))
    context.peers.listen('cache-warming-status', () => this.status())
  }

  configure({ cacheStore }: EffectiveDocument): void {
    const wasOn = this.#maxObjects > 0
    this.#maxObjects = cacheStore?.warmObjects ?? 0
    this.#requestsPerSecond = cacheStore?.warmRequestsPerSecond ?? defaultWarmRequestsPerSecond
    const isOn = this.#maxObjects > 0
    if (isOn === wasOn) return
    if (isOn && this.#context.cluster === undefined)
      return this.#context.log('warn', 'cacheStore.warmObjects has no effect without a cluster')
    this.#ranking = isOn ? new Ranking() : undefined
    this.#channel.publish(isOn ? { samplesPerSecond: samplesPerSecond / this.#channel.workers } : undefined)
  }

  #receive(body: unknown): void {
    if (this.#ranking === undefined) return
    const { hits, urls, subtrees } = readActivity(body)
    for (const [object, count] of hits) this.#ranking.add(object, count)
    if (urls.length + subtrees.length > 0) this.#channel.send(fetchingWorker, { type: 'invalidate', urls, subtrees })
  }

  #record(outcome: Outcome): void {
    if (outcome.result === 'stored' || outcome.result === 'failed') this.#requests[outcome.result]++
    this.#ranking?.record(outcome, performance.now())
  }

  everySecond(): void {
    const objects = this.#ranking?.rank(this.#maxObjects, performance.now()).slice(0, checksPerSecond) ?? []
    if (objects.length > 0)
      this.#channel.send(fetchingWorker, { type: 'fetch', objects, requests: this.#requestsPerSecond })
  }

  status(): WarmingStatus {
    return { wanted: 0, warm: 0, ...this.#ranking?.counts(performance.now()), ...this.#requests }
  }

  async clusterStatus(): Promise<{ enabled: boolean; nodes: (WarmingStatus & { node: string })[]; missing: string[] }> {
    if (this.#ranking === undefined) return { enabled: false, nodes: [], missing: [] }
    const { nodeId, peers } = this.#context
    const { byNode, missing } = await peers.query('cache-warming-status', null)
    const nodes = [[nodeId, this.status()] as const, ...byNode].map(([node, status]) => {
      const count = (name: keyof WarmingStatus): number => Number((status as WarmingStatus | null)?.[name]) || 0
      return { node, wanted: count('wanted'), warm: count('warm'), stored: count('stored'), failed: count('failed') }
    })
    return { enabled: true, nodes: nodes.sort((a, b) => (a.node < b.node ? -1 : 1)), missing: [...missing] }
  }

  metrics(page: Page): void {
    if (this.#ranking === undefined) return
    const { wanted, warm, stored, failed } = this.status()
    page.gauge('haechi_cache_warming_objects', 'Popular objects of other nodes, by their state in this cache.', [
      [{ state: 'warm' }, warm],
      [{ state: 'missing' }, wanted - warm],
    ])
    page.counter('haechi_cache_warming_requests_total', 'Requests of cache warming, by result.', [
      [{ result: 'stored' }, stored],
      [{ result: 'failed' }, failed],
    ])
  }
}
