/** This node's right to use active members: which selections it may use, and until when. */
import type { ServiceCluster, ServiceContext } from '../../../services/context.ts'
import { preferredBy, type Selections } from '../../../state/active-members.ts'
import type { RecordWrite } from '../../../state/records.ts'
import { leaseMs } from './selection.ts'
import { writeOf, type SelectionStore } from './store.ts'

const selectionsTopic = 'single-active-selections'
const namedTopic = 'single-active-named'

type Entry = NonNullable<ReturnType<Selections['get']>>

/** Another node's selections, at its applied log index. */
interface Copy {
  readonly index: number
  readonly selections: readonly (readonly [pool: string, Entry])[]
}

interface Confirmation {
  readonly untilMs: number
  readonly untilEpochMs: number
  readonly mayBeStale?: boolean
}

function isCopy(value: unknown): value is Copy {
  const { index, selections } = (value ?? {}) as Partial<Copy>
  return typeof index === 'number' && Array.isArray(selections) && selections.every(Array.isArray)
}

const fromNow = (): Confirmation => ({ untilMs: performance.now() + leaseMs, untilEpochMs: Date.now() + leaseMs })

export class Lease {
  readonly #context: ServiceContext
  readonly #store: SelectionStore
  #last: Confirmation
  /** The node serves alone after a time without a lease, in which the cluster may have switched. */
  #isInDoubt = false
  /** A step of the wall clock looks like a pause, so a node that serves alone first waits for returned nodes. */
  #resumesAtMs = 0
  /** The operator's choices on a node that serves alone, until the cluster has stored them. */
  readonly #named = new Map<string, Entry>()
  readonly #writesToName: (pool: string, server: string) => RecordWrite[]
  #copy: Copy | undefined

  /** @param writesToName what is stored together with an operator's choice */
  constructor(
    context: ServiceContext,
    store: SelectionStore,
    writesToName: (pool: string, server: string) => RecordWrite[] = () => [],
  ) {
    const { cluster, peers } = context
    const endMs = cluster === undefined ? Infinity : 0
    this.#context = context
    this.#store = store
    this.#writesToName = writesToName
    this.#last = { untilMs: endMs, untilEpochMs: endMs }
    peers.listen(namedTopic, () => this.#named.size > 0)
    peers.listen(selectionsTopic, async (): Promise<Copy | null> => {
      if (cluster === undefined || !(await cluster.readBarrier()).ok) return null
      return { index: cluster.state().appliedIndex, selections: [...store.selections] }
    })
  }

  /** On the clock of `performance.now()`. The wall clock can only shorten the lease: it reveals a paused machine. */
  get untilMs(): number {
    return Date.now() < this.#last.untilEpochMs && performance.now() >= this.#resumesAtMs ? this.#last.untilMs : 0
  }

  get untilEpochMs(): number {
    return this.#last.untilEpochMs
  }

  get #isValid(): boolean {
    return performance.now() < this.untilMs
  }

  get selections(): Selections {
    if (this.#copy !== undefined && this.#context.cluster!.state().appliedIndex >= this.#copy.index)
      this.#copy = undefined
    const known = this.#isInDoubt ? [] : (this.#copy?.selections ?? this.#store.selections)
    return new Map([...known, ...this.#named])
  }

  /** The servers that an operator has named on this node, until the cluster has stored that. */
  get namedServers(): string[] {
    return [...this.#named.values()].map(({ active }) => active!)
  }

  /** Whether this node serves alone, and does not know the pool's active member. */
  needsOperator(pool: string): boolean {
    return this.#isValid && this.#last.mayBeStale === true && this.selections.get(pool)?.active === undefined
  }

  async name(pool: string, server: string): Promise<void> {
    // The quorum may have returned since the last renewal.
    await this.renew()
    if (this.needsOperator(pool)) this.#named.set(pool, { active: server, version: -1, sinceEpochMs: Date.now() })
  }

  async renew(): Promise<void> {
    const { cluster, peers } = this.#context
    if (cluster === undefined) return
    let confirmed = await this.#confirm(cluster)
    if (
      confirmed !== undefined &&
      !confirmed.mayBeStale &&
      (!this.#isValid || this.#isInDoubt || this.#named.size > 0)
    ) {
      this.#last = { ...this.#last, mayBeStale: false }
      // An operator's choice, on this node or another one, is newer than the records until it is stored.
      await this.#storeNamed()
      const { byNode } = await peers.query(namedTopic, null, 250)
      if (this.#named.size > 0 || [...byNode.values()].includes(true)) return
      confirmed = await this.#confirm(cluster)
    }
    if (confirmed === undefined || confirmed.untilMs < this.#last.untilMs) return
    const isAlone = confirmed.mayBeStale === true
    const staysAlone = isAlone && this.#last.mayBeStale === true && performance.now() < this.#last.untilMs
    if (!staysAlone) {
      this.#isInDoubt = isAlone && (this.#isInDoubt || !this.#isValid)
      this.#resumesAtMs = 0
    } else if (Date.now() >= this.#last.untilEpochMs) this.#resumesAtMs = performance.now() + leaseMs
    this.#last = confirmed
  }

  async #confirm(cluster: ServiceCluster): Promise<Confirmation | undefined> {
    const asked = fromNow()
    const { ok, code, mayBeStale = false } = await cluster.readBarrier(true)
    if (ok) return { ...asked, mayBeStale }
    return code === 'not-ready' ? this.#copyFromPeers() : undefined
  }

  /** A node with a stalled disk applies no entries, so another node passes the barrier for it. */
  async #copyFromPeers(): Promise<Confirmation | undefined> {
    const asked = fromNow()
    const { byNode } = await this.#context.peers.query(selectionsTopic, null)
    const copy = [...byNode.values()].find(isCopy)
    if (copy === undefined) return undefined
    if (copy.index > (this.#copy?.index ?? 0)) this.#copy = copy
    return asked
  }

  async #storeNamed(): Promise<void> {
    for (const [pool, { active }] of this.#named) {
      const differing = (): Entry | undefined => {
        const stored = this.#store.selections.get(pool)
        return stored !== undefined && preferredBy(stored)[0] !== active ? stored : undefined
      }
      const stored = differing()
      if (stored !== undefined)
        await this.#store.write([
          writeOf(pool, stored.version, { preferred: [active!] }),
          ...this.#writesToName(pool, active!),
        ])
      if (differing() === undefined) this.#named.delete(pool)
    }
  }
}
