/** Merges the scans of several nodes into one page, and finds where each node continues. */
import { parseAccessLine } from './parse.ts'
import type { AccessEntry, Cursor, Scan } from './schemas.ts'

/** Takes a prefix of each scan, so that pages neither repeat nor skip a line, even among lines of the same time. */
export function mergeScans(
  scans: ReadonlyMap<string, Scan>,
  limit: number,
): { entries: AccessEntry[]; cursor: Cursor } {
  const queues = [...scans].map(([node, { matches, stop }]) => ({ node, matches: [...matches], stop }))
  const nextTime = ({ matches, stop }: (typeof queues)[number]): number => (matches[0] ?? stop)?.atEpochMs ?? -1
  const entries: AccessEntry[] = []
  while (entries.length < limit) {
    const [newest] = queues.sort((a, b) => nextTime(b) - nextTime(a))
    const match = newest?.matches.shift()
    // A node that stopped at a limit may have newer matches than those left of the others.
    if (newest === undefined || match === undefined) break
    const parsed = parseAccessLine(match.line)
    // A line may have the local time of its own node.
    if (parsed !== undefined) entries.push({ ...parsed, atEpochMs: match.atEpochMs, node: newest.node })
  }
  const cursor = queues.flatMap(({ node, matches, stop }) => {
    const before = matches[0]?.end ?? stop?.position
    return before === undefined ? [] : { node, before }
  })
  return { entries: entries.sort((a, b) => b.atEpochMs - a.atEpochMs), cursor }
}
