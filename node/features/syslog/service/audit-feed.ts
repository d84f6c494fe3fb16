/**
 * Feeds the audit log to the collectors. The replicated log is the queue: the leader sends from each collector's
 * position, and stores the positions in a record, from which the next leader continues.
 */
import { backoff } from '../../../../libc/backoff.ts'
import type { Reason } from '../../../../messages/reason.ts'
import type { ServiceCluster } from '../../../services/context.ts'
import type { AuditEntry } from '../../../state/types.ts'
import type { Counts } from '../api-schemas.ts'
import { endpointOf, withDefaults } from '../values.ts'

const key = 'audit-positions'
const batchLimits = { entries: 1000, characters: 1024 * 1024 } as const
const maxRetryMs = 60_000

interface Position {
  name: string
  endpoint: string
  /** The index of the last confirmed entry; 0: none. */
  index: number
  /** The number of entries that are confirmed, or had left the audit log before they could be sent. */
  count: number
}

interface Feed extends Position {
  sent: number
  dropped: number
  error: Reason
  failures: number
  /** `performance.now()` of the next attempt; Infinity while one runs. */
  dueMs: number
}

export interface AuditOutlet {
  isConnected(name: string): boolean
  /** Never rejects. @returns why the entries must be sent again, or '' */
  deliver(name: string, entries: readonly AuditEntry[]): Promise<Reason>
}

export class AuditFeed {
  readonly #cluster: ServiceCluster
  readonly #outlet: AuditOutlet
  #feeds: readonly Feed[] = []
  #isStoring = false

  constructor(cluster: ServiceCluster, outlet: AuditOutlet) {
    this.#cluster = cluster
    this.#outlet = outlet
  }

  /** Call once a second. */
  tick(nowMs: number): void {
    const stored = this.#cluster.state().records('syslog').entries.get(key)?.value ?? '[]'
    this.#follow(JSON.parse(stored) as Position[])
    if (!this.#cluster.isLeader()) return
    const positions = JSON.stringify(this.#feeds, ['name', 'endpoint', 'index', 'count'])
    if (positions !== stored && !this.#isStoring) void this.#store(positions)
    for (const feed of this.#feeds) {
      if (this.#waiting(feed) > 0 && feed.dueMs <= nowMs && this.#outlet.isConnected(feed.name))
        void this.#send(feed, nowMs)
    }
  }

  /** A collector keeps its position when either its name or its endpoint changes. */
  #follow(stored: readonly Position[]): void {
    const collectors = (this.#cluster.state().document.syslog?.collectors ?? [])
      .map(withDefaults)
      .filter(({ audit }) => audit)
    this.#feeds = collectors.map((collector) => {
      const [name, endpoint] = [collector.name, endpointOf(collector)]
      const find = <Known extends Position>(known: readonly Known[]): Known | undefined =>
        known.find((one) => one.name === name) ??
        known.find((one) => one.endpoint === endpoint && !collectors.some((other) => other.name === one.name))
      const feed: Feed = find(this.#feeds) ?? {
        name,
        endpoint,
        index: 0,
        count: 0,
        sent: 0,
        dropped: 0,
        error: '',
        failures: 0,
        dueMs: 0,
      }
      const position = find(stored)
      if (position !== undefined && position.index > feed.index) Object.assign(feed, position, { error: '' })
      return Object.assign(feed, { name, endpoint })
    })
  }

  #waiting({ count }: Feed): number {
    return this.#cluster.isLeader() ? this.#cluster.state().auditTotal - count : 0
  }

  async #send(feed: Feed, nowMs: number): Promise<void> {
    const state = this.#cluster.state()
    const before = state.auditTotal - state.auditCountSince(feed.index)
    if (feed.index > 0) feed.dropped += before - feed.count
    feed.count = before
    const entries = firstBatch(state.auditSince(feed.index, batchLimits.entries))
    if (entries.length === 0) return
    feed.dueMs = Infinity
    feed.error = await this.#outlet.deliver(feed.name, entries)
    feed.failures = feed.error === '' ? 0 : feed.failures + 1
    feed.dueMs = nowMs + backoff(500, feed.failures, maxRetryMs)
    if (feed.error !== '') return
    feed.sent += entries.length
    feed.index = entries.at(-1)!.index
    feed.count = before + entries.length
  }

  async #store(positions: string): Promise<void> {
    const actor = this.#cluster.systemActor
    const writes = [{ key, value: positions === '[]' ? null : positions }]
    this.#isStoring = true
    // After a failure, the next second tries again.
    await this.#cluster.submit({ kind: 'records', actor, table: 'syslog', writes }).catch(() => undefined)
    this.#isStoring = false
  }

  status(name: string): { readonly counts: Counts; readonly error: Reason } | undefined {
    const feed = this.#feeds.find((one) => one.name === name)
    if (feed === undefined) return undefined
    const waiting = this.#waiting(feed)
    return { counts: { sent: feed.sent, waiting, dropped: feed.dropped }, error: waiting === 0 ? '' : feed.error }
  }
}

function firstBatch(entries: readonly AuditEntry[]): readonly AuditEntry[] {
  let end = 0
  for (let size = 0; end < entries.length && size < batchLimits.characters; end++) size += entries[end]!.detail.length
  return entries.slice(0, end)
}
