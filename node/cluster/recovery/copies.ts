/** Rebuilds the replicated state from what is left of a member's logs, and finds the newest of several such copies. */
import { join } from 'node:path'
import { logFolders, readRemains, type Remains } from '../../../consensus/recovery/remains.ts'
import { LevelError } from '../../state/level.ts'
import { ClusterState } from '../../state/machine/state.ts'

export interface Copy {
  readonly state: ClusterState
  /** The term of the last applied entry; 0 for a snapshot whose record is lost. */
  readonly term: number
  /** The number of later entries that are known to have existed. */
  readonly unreadable: number
}

/** The newest state in the logs of a data directory. If its log `isWhole`, those that were set aside do not count. */
export async function readCopy(directory: string, clusterId: string, isWhole: boolean): Promise<Copy | undefined> {
  const copies: Copy[] = []
  for (const folder of isWhole ? ['log'] : await logFolders(directory)) {
    const remains = await readRemains(join(directory, folder))
    const bases = [...remains.snapshots.flatMap(restored), ClusterState.empty()]
    copies.push(...bases.map((state) => replayed(state, remains)))
  }
  return copies.filter(({ state }) => state.clusterId === clusterId).toSorted(newestFirst)[0]
}

/** Raft's order of logs, as far as the terms are known. */
export function newestFirst(a: Copy, b: Copy): number {
  return (a.term > 0 && b.term > 0 ? b.term - a.term : 0) || b.state.appliedIndex - a.state.appliedIndex
}

function restored(chunks: readonly Uint8Array[]): ClusterState[] {
  try {
    return [ClusterState.restore(chunks)]
  } catch (error) {
    if (error instanceof LevelError) throw error
    return []
  }
}

function replayed(state: ClusterState, { entries, terms, lastIndex }: Remains): Copy {
  let term = terms.get(state.appliedIndex) ?? 0
  for (;;) {
    const entry = entries.get(state.appliedIndex + 1)
    // A lower term marks an entry that a later leader had replaced.
    if (entry === undefined || entry.term < term) break
    state.apply(entry)
    term = entry.term
  }
  return { state, term, unreadable: Math.max(0, lastIndex - state.appliedIndex) }
}
