/**
 * Changes the selections. A switch has two writes: the first withdraws the active member, and the second names its
 * successor once no node can have a connection left. Both are conditional, so several nodes may try at once.
 */
import type { Pool } from '../../../config/schema/document.ts'
import type { AppliedPools, ServiceContext } from '../../../services/context.ts'
import { preferredBy, serverOf } from '../../../state/active-members.ts'
import type { RecordWrite } from '../../../state/records.ts'
import type { Gates } from './gates.ts'
import { bestMember, expiryMs } from './selection.ts'
import { writeOf, type SelectionStore } from './store.ts'

const topic = 'single-active-released'
const queryMs = 250

const hasSameServers = (a: Pool, b: Pool): boolean => a.members.map(serverOf).join() === b.members.map(serverOf).join()

export class Switcher {
  readonly #context: ServiceContext
  readonly #store: SelectionStore
  readonly #gates: Gates
  /** By selection version: when this node first saw it. No lease for an earlier one has begun since. */
  #seenMs = new Map<number, number>()
  #nodes: readonly string[] = []
  /** A removed node is not asked, so its lease must expire. One may have left just before this process started. */
  #departureMs: number

  constructor(context: ServiceContext, store: SelectionStore, gates: Gates) {
    this.#context = context
    this.#store = store
    this.#gates = gates
    this.#departureMs = context.cluster === undefined ? -Infinity : performance.now()
    context.peers.listen(topic, () => this.#released())
  }

  /** The switches for which this node has closed all its connections, as `POOL VERSION`. */
  #released(): string[] {
    return [...this.#store.selections]
      .filter(([pool, { active }]) => active === undefined && this.#gates.isIdle(pool))
      .map(([pool, { version }]) => `${pool} ${version}`)
  }

  /** Notes new selections and removed nodes. Every node does, so that it can continue a switch of another one. */
  observe(): void {
    const nowMs = performance.now()
    const versions = [...this.#store.selections.values()].map(({ version }) => version)
    this.#seenMs = new Map(versions.map((version) => [version, this.#seenMs.get(version) ?? nowMs]))
    const nodes = this.#context.peers.otherNodes
    if (this.#nodes.some((node) => !nodes.includes(node))) this.#departureMs = nowMs
    this.#nodes = nodes
  }

  /**
   * Adds and removes records with their pools. A renamed or re-created pool prefers the server that it had.
   * @param before the pools of earlier configurations; their members tell several renamed pools apart
   */
  async reconcile(pools: readonly Pool[], before: readonly Pool[]): Promise<void> {
    const { selections, lastServers } = this.#store
    const names = new Set(pools.map(({ name }) => name))
    const removed = [...selections].filter(([name]) => !names.has(name))
    const inheritedBy = (pool: Pool): string[] => {
      const alike = removed.filter(([name]) => before.some((old) => old.name === name && hasSameServers(old, pool)))
      const renamed = [...alike, ...removed].flatMap(([, selection]) => preferredBy(selection))
      const earlier = [...lastServers.filter(([name]) => name === pool.name), ...lastServers]
      return [...new Set([...renamed, ...earlier.map(([, server]) => server)])]
    }
    const writes = [
      ...removed.map(([key, { version }]) => ({ key, value: null, expect: version })),
      ...pools
        .filter(({ name }) => !selections.has(name))
        .map((pool) => writeOf(pool.name, 0, { preferred: inheritedBy(pool) })),
    ]
    const last = removed.flatMap(([name, selection]) =>
      preferredBy(selection)
        .slice(0, 1)
        .map((server) => [name, server] as const),
    )
    if (last.length > 0) await this.#store.remember(last)
    if (writes.length > 0) await this.#store.write(writes)
  }

  /**
   * Takes the next step for each pool whose best member is not the active one.
   * @returns whether a switch waits for connections to close
   */
  async advance(
    pools: readonly Pool[],
    healthOf: AppliedPools['healthOf'],
    decides: (pool: string) => boolean,
  ): Promise<boolean> {
    const withdrawals: RecordWrite[] = []
    const activations: RecordWrite[] = []
    for (const { name, members } of pools) {
      const selection = this.#store.selections.get(name)
      if (selection === undefined) continue
      const preferred = preferredBy(selection)
      const best = bestMember(members, preferred, (member) => healthOf(name, member.name) ?? 'checking')
      if (best === undefined || serverOf(best) === selection.active || !decides(name)) continue
      if (selection.active === undefined) activations.push(writeOf(name, selection.version, { active: serverOf(best) }))
      else withdrawals.push(writeOf(name, selection.version, { preferred }))
    }
    const safe = activations.length === 0 ? [] : await this.#safeAmong(activations)
    if (withdrawals.length + safe.length > 0) await this.#store.write([...withdrawals, ...safe])
    return safe.length < activations.length
  }

  /** The activations for which every node has confirmed the withdrawal, or has lost its lease. */
  async #safeAmong(activations: readonly RecordWrite[]): Promise<RecordWrite[]> {
    const { byNode, missing } = await this.#context.peers.query(topic, null, queryMs)
    this.observe()
    const nowMs = performance.now()
    const responses = [this.#released(), ...byNode.values()]
    const hasAllNodes = missing.length === 0 && nowMs - this.#departureMs >= expiryMs
    return activations.filter(({ key, expect }) => {
      const isConfirmed = responses.every(
        (released) => Array.isArray(released) && released.includes(`${key} ${expect}`),
      )
      return (hasAllNodes && isConfirmed) || nowMs - (this.#seenMs.get(expect!) ?? nowMs) >= expiryMs
    })
  }
}
