/**
 * The listeners and pools that a live client needs again. A few unchanged ones are repeated in rotation, so that a
 * client that has missed a change recovers. Pure.
 */
import { isSameData } from '../../observe/rows/diff.ts'
import type { ClusterOverview } from '../contract/types.ts'

/** A rotation takes this many messages, or more if one would otherwise repeat more than `maxRepeated` items. */
const rotationMessages = 10
const maxRepeated = 50

/**
 * `overview` without the listeners and pools that are the same in `before`, which must be of the same revision.
 * @param turn counts the messages
 */
export function changesSince(before: ClusterOverview, overview: ClusterOverview, turn: number): ClusterOverview {
  const changed = <Item>(old: readonly Item[], items: readonly Item[]): Item[] => {
    const period = Math.max(rotationMessages, Math.ceil(items.length / maxRepeated))
    return items.filter((item, at) => at % period === turn % period || !isSameData(item, old[at]))
  }
  return {
    ...overview,
    listeners: changed(before.listeners, overview.listeners),
    pools: changed(before.pools, overview.pools),
  }
}
