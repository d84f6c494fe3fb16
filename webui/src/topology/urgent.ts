/** Selects starting points in a configuration that is too large for one diagram. Pure. */
import type { Graph, Part } from './graph.ts'
import type { LiveParts } from './live.ts'

const atMost = 12

export interface Beginning {
  readonly part: Part
  readonly isWrong: boolean
}

/** Listeners that do not listen and pools with members down come first, then the listeners with most requests. */
export function urgentOf({ parts }: Graph, { listeners, pools }: LiveParts): Beginning[] {
  const rankOf = ({ kind, name }: Part): number => {
    if (kind === 'listener') {
      const now = listeners.get(name)
      return now === undefined ? 0 : now.problems.length > 0 ? Infinity : now.requestsPerSecond
    }
    const members = kind === 'pool' ? (pools.get(name)?.members ?? []) : []
    const down = members.filter(({ health }) => health === 'down')
    if (down.length > 0 && down.length === members.length) return Infinity
    return down.every(({ standby }) => standby) ? -1 : Number.MAX_VALUE
  }
  return parts
    .map((part) => ({ part, rank: rankOf(part) }))
    .filter(({ rank }) => rank >= 0)
    .toSorted((a, b) => (a.rank === b.rank ? 0 : b.rank - a.rank))
    .slice(0, atMost)
    .map(({ part, rank }) => ({ part, isWrong: rank >= Number.MAX_VALUE }))
}
