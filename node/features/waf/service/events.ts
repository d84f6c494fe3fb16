/** The WAF's events. Nodes copy them to each other, so that they survive a failover. */
import { randomBytes } from 'node:crypto'
import type { ServiceContext } from '../../../services/context.ts'
import { SharedEvents } from '../../../services/shared-events.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import type { WorkerEvent } from '../filter/protocol.ts'
import { WafEvent, type WafEventFilter } from './views.ts'
import { disk } from '../../../base/disk/disk.ts'

const importSchemaCheck = disk.lazy(() => import('typebox/schema'))

const limits = { events: 2000, characters: 4 * 1024 * 1024 }
const maxListed = 1000
/** A response to another node must fit into one gossip message. */
const maxResponseBytes = 200_000

export class WafEvents {
  readonly #context: ServiceContext
  readonly #shared: SharedEvents

  constructor(context: ServiceContext) {
    this.#context = context
    this.#shared = new SharedEvents('waf-event-copies', context.peers, limits)
    // Older nodes neither send nor keep copies. They ask each node for its own events, and are asked for theirs.
    context.peers.listen('waf-events', async (_from, filter) => {
      let bytes = 0
      const events = await inSlices(this.#find(filter as WafEventFilter, context.nodeId))
      return events.filter((event) => (bytes += Buffer.byteLength(JSON.stringify(event))) <= maxResponseBytes)
    })
  }

  add(events: readonly WorkerEvent[]): void {
    for (const event of events) {
      const own: WafEvent = { node: this.#context.nodeId, ...event }
      this.#shared.add(randomBytes(12).toString('base64'), `${event.action} ${event.listener}`, own)
    }
  }

  everySecond(): void {
    this.#shared.everySecond()
  }

  /** Newest first. @param reported what other nodes have responded, which may repeat the copies */
  async list(filter: WafEventFilter, reported: readonly WafEvent[]): Promise<WafEvent[]> {
    const { Check } = await importSchemaCheck()
    const stored = await inSlices(this.#find(filter, undefined, (event) => Check(WafEvent, event)))
    const known = new Set(stored.map((event) => JSON.stringify(event)))
    const all = [...stored, ...reported.filter((event) => !known.has(JSON.stringify(event)))]
    return all.sort((a, b) => b.time - a.time).slice(0, filter.limit)
  }

  *#find(filter: WafEventFilter, node: string | undefined, isValid?: (event: unknown) => boolean): Steps<WafEvent[]> {
    const { listener, route, client, rule, limit = maxListed } = filter
    const found: WafEvent[] = []
    for (const { json } of this.#shared.newestFirst()) {
      const event = JSON.parse(json) as WafEvent
      const matches =
        (node ?? event.node) === event.node &&
        (listener ?? event.listener) === event.listener &&
        (route ?? event.route) === event.route &&
        (client ?? event.client) === event.client &&
        isValid?.(event) !== false &&
        (rule === undefined || event.rules.some(({ id }) => id === rule))
      if (matches && found.push(event) >= limit) break
      yield
    }
    return found
  }
}
