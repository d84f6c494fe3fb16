/** Keeps this node's sample of requests, and collects those of the other nodes when a change is reviewed. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { sharedClockMs } from '../../../traffic/proxy/shared/clock.ts'
import type { RecordedRequest, ReplayChannel } from '../../../traffic/proxy/telemetry/replay-tap.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import type { Responses } from '../../../services/peers.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import type { Sample, SampledRequest } from '../model/request.ts'
import { byCurrentListeners } from './current-listeners.ts'
import { Reservoir, sampleSize, thin } from './reservoir.ts'
import { fromRows, toRows } from './wire.ts'

const topic = 'request-sample'
/** Reviews within this time share one query, which bounds the traffic between nodes. */
const reuseMs = 2000

const now = (): number => sharedClockMs(performance.now())

export class RequestSamples implements Service {
  readonly #context: ServiceContext
  readonly #reservoir = new Reservoir()
  #document: EffectiveDocument | undefined
  #query: { readonly atMs: number; readonly responses: Promise<Responses> } | undefined

  constructor(context: ServiceContext) {
    this.#context = context
    context.peers.listen(topic, () => toRows(this.#ownRequests(), now()))
  }

  start(): void {
    const channel = this.#context.channels.get<ReplayChannel>('replay')
    channel.onMessage = (_worker, requests) => this.add(requests)
    channel.publish(true)
  }

  configure(document: EffectiveDocument): void {
    this.#document = document
    // The other nodes' responses name the listeners of the previous revision.
    this.#query = undefined
  }

  add(requests: readonly RecordedRequest[]): void {
    this.#reservoir.add(requests)
  }

  everySecond(): void {
    this.#reservoir.expire(now())
    if (this.#query !== undefined && now() - this.#query.atMs > reuseMs) this.#query = undefined
  }

  /** The sample of the whole cluster. */
  async read(): Promise<Sample> {
    const { atMs, responses } = (this.#query ??= { atMs: now(), responses: this.#ask() })
    return inSlices(this.#merge(await responses, atMs))
  }

  /** Every write reads the sample, so it does not wait for a node that has stopped reporting. */
  async #ask(): Promise<Responses> {
    const { peers } = this.#context
    const reporting = new Set(this.#context.reports().map(({ id }) => id))
    const nodes = peers.otherNodes.filter((id) => reporting.has(id))
    const { byNode } = await peers.query(topic, null, undefined, nodes)
    return { byNode, missing: peers.otherNodes.filter((id) => !byNode.has(id)) }
  }

  #ownRequests(): readonly RecordedRequest[] {
    const requests = this.#reservoir.read()
    return this.#document === undefined ? requests : byCurrentListeners(requests, this.#document)
  }

  *#merge({ byNode, missing }: Responses, askedMs: number): Steps<Sample> {
    const missingNodes = [...missing]
    let requests = servedBy(this.#context.nodeId, this.#ownRequests())
    for (const [node, rows] of byNode) {
      yield
      const received = fromRows(rows, askedMs)
      if (received === undefined) missingNodes.push(node)
      else requests = thin(requests.concat(servedBy(node, received)), sampleSize)
    }
    yield
    requests = requests.toSorted((a, b) => a.atMs - b.atMs)
    const ageMs = now() - (requests[0]?.atMs ?? now())
    return { requests, missingNodes, minutes: Math.max(1, Math.round(ageMs / 60_000)) }
  }
}

const servedBy = (node: string, requests: readonly RecordedRequest[]): readonly SampledRequest[] =>
  requests.map((request) => ({ ...request, node }))
