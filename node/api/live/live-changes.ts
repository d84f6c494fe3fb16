/**
 * Which listeners and pools have to be told of again: with thousands of members most stay as they are from one second to the next. Each is
 * told of every ten messages in any case, so that what was lost or compared wrongly does not stay. Pure but for what it remembers.
 */
import type { ClusterOverview } from '../contract/types.ts'

const messagesAtMost = 10

export class OverviewChanges {
  #revision = -1
  #listeners: readonly string[] = []
  #pools: readonly string[] = []
  #turn = 0

  /** The overview with only what changed since the last call; undefined when the configuration did: then all of it has to be told. */
  since(overview: ClusterOverview): ClusterOverview | undefined {
    const { revision, listeners, pools } = overview
    const [listenersBefore, poolsBefore, isSame] = [this.#listeners, this.#pools, revision === this.#revision]
    this.#revision = revision
    this.#listeners = listeners.map((listener) => JSON.stringify(listener))
    this.#pools = pools.map((pool) => JSON.stringify(pool))
    this.#turn = (this.#turn + 1) % messagesAtMost
    if (!isSame) return undefined
    const isNews = (now: readonly string[], before: readonly string[]) => (_: unknown, at: number) =>
      now[at] !== before[at] || at % messagesAtMost === this.#turn
    return {
      ...overview,
      listeners: listeners.filter(isNews(this.#listeners, listenersBefore)),
      pools: pools.filter(isNews(this.#pools, poolsBefore)),
    }
  }
}
