/**
 * Connects a node's session table to the cluster. Committed entries are written to the table, and local ones are
 * replicated. The replicated state has no clock, so the leader proposes the deletion of expired entries.
 */
import { hostScopesOf, scopeNamesIn } from '../../config/change/persistence-names.ts'
import type { ClusterState } from '../machine/state.ts'
import { persistenceNamesOf } from '../persistence-names.ts'
import type { SessionKeeper, SessionTableCounters, SessionUpdate } from './keeper.ts'
import { parseEntryKey } from './keys.ts'
import { SessionReplication, type SessionReplicationOptions } from './replication.ts'

export interface ClusterSessionsOptions {
  /** Returns the local session table's manager. Undefined until a pool needs session persistence. */
  readonly keeper: () => SessionKeeper | undefined
  readonly state: () => ClusterState
  readonly leads: () => boolean
  /** Whether this node holds VIPs, and the other one holds none. */
  readonly servesInsteadOf: (node: string) => boolean
  readonly propose: SessionReplicationOptions['propose']
  /** Resolves with true once this node has applied everything that is committed, or with false if it cannot. */
  readonly catchUp: () => Promise<boolean>
}

export interface ClusterSessionCounters extends SessionTableCounters {
  /** Updates that did not reach the other nodes. */
  readonly notReplicatedTotal: number
}

/** Slots of the replicated state that are scanned in one step. */
const slice = 2000
/** While entries are evicted, the scan covers up to this many slots a second. */
const maxSlots = 20_000

export class ClusterSessions {
  readonly #options: ClusterSessionsOptions
  readonly #replication: SessionReplication
  /** Where the next scan for expired entries starts. */
  #cursor = 0
  /** Identifies the running `refill`, so that a superseded one stops. 0 if none is running. */
  #refill = 0
  #refills = 0

  constructor(options: ClusterSessionsOptions) {
    this.#options = options
    this.#replication = new SessionReplication({
      propose: options.propose,
      withoutReplaced: async (entries) =>
        (await options.catchUp()) ? entries.filter((update) => this.#isCurrent(update)) : undefined,
    })
  }

  /** Whether the client's entry is still as this update left it. After a failover, the new holder may have changed it. */
  #isCurrent({ key, member, ttlMs }: SessionUpdate): boolean {
    const live = this.#options.keeper()?.memberOf(key)
    if (ttlMs === 0) return live === undefined
    // The table is empty for a while after a snapshot.
    return member === (live ?? this.#options.state().session(key)?.member ?? member)
  }

  /** Replicates an entry that this node has set. */
  replicate(update: SessionUpdate): void {
    this.#replication.add(update)
  }

  /** Subscribes to the session changes of a state. Call it for each new state object. */
  watch(state: ClusterState): void {
    state.watchSessions((updates, { name, node }) => {
      const keeper = this.#options.keeper()
      if (keeper === undefined) return
      // What a former holder wrote before a pause or partition can reach the log after the new holder's choices.
      const mayBeOutdated = name === 'system' && this.#options.servesInsteadOf(node)
      for (const update of updates)
        if (mayBeOutdated) keeper.applyUnlessLocal(update)
        else keeper.apply(update)
    })
  }

  /** Rebuilds the table after the replicated state was replaced by a snapshot. */
  restored(): void {
    this.watch(this.#options.state())
    this.#cursor = 0
    this.#options.keeper()?.clear()
    this.refill()
  }

  /** Copies missing replicated sessions into the local table, in small steps. Skips unknown pools and members. */
  refill(): void {
    if (this.#options.keeper() === undefined) return
    const mine = ++this.#refills
    this.#refill = mine
    let from = 0
    const next = (): void => {
      const keeper = this.#options.keeper()
      if (this.#refill !== mine || keeper === undefined) return
      from = this.#options.state().scanSessions(from, slice, (update) => keeper.restore(update))
      if (from >= 0) setImmediate(next)
      else this.#refill = 0
    }
    setImmediate(next)
  }

  /** On the leader, deletes expired, evicted and orphaned entries. A full scan of a large state takes five minutes at most. */
  everySecond(): void {
    const keeper = this.#options.keeper()
    if (keeper === undefined || this.#refill !== 0 || !this.#options.leads()) return
    const state = this.#options.state()
    // Use the replicated configuration: the local table's may be older than an entry, which would then look orphaned.
    const used = new Set<string>()
    const names = persistenceNamesOf(state)
    for (const { name, persistence } of state.active.expanded.pools) {
      if (persistence === undefined) continue
      for (const scope of [names.get(name) ?? name, ...scopeNamesIn(hostScopesOf(names).get(name))])
        used.add(`${scope}/${persistence.type}`)
      if (persistence.group !== undefined) used.add(`@${persistence.group}/${persistence.type}`)
    }
    const orphaned = (key: string): boolean => {
      const parsed = parseEntryKey(key)
      return parsed === undefined || !used.has(`${parsed.pool}/${parsed.type}`)
    }
    const surplus = keeper.fullPools.length === 0 ? 0 : Math.min(maxSlots, state.sessionCount - keeper.size)
    const slots = Math.max(slice, Math.ceil(state.sessionCount / 300), surplus)
    for (let looked = 0; looked < slots; looked += slice) {
      this.#cursor = state.scanSessions(this.#cursor, slice, ({ key, member }) => {
        if (!keeper.expired(key) && !orphaned(key)) return
        this.#replication.add({ key, member, ttlMs: 0 })
      })
      if (this.#cursor < 0) {
        this.#cursor = 0
        break
      }
    }
  }

  get counters(): ClusterSessionCounters | undefined {
    const counters = this.#options.keeper()?.counters
    return counters === undefined ? undefined : { ...counters, notReplicatedTotal: this.#replication.dropped }
  }

  stop(): void {
    this.#refill = 0
    this.#replication.stop()
  }
}
