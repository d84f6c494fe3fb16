/** Finds the last configuration changes in the log of a witness, which has no state machine to ask. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Consensus } from '../../../consensus/contract/consensus.ts'
import type { Entry } from '../../../consensus/core/types.ts'
import { isRevisionNote, noteOf, type RevisionNote, shownRevisions } from '../../base/ipc/fork.ts'
import { decodeMsgpack } from '../../state/codec/msgpack.ts'

/** Decoding a larger or a compressed command could delay a heartbeat, so those are left out. */
const maxCommandBytes = 128 * 1024
const kinds: readonly unknown[] = ['config-apply', 'config-edit', 'config-rollback', 'restore']

/** The newest first. Changes that were compacted into a snapshot are missing. */
export async function loggedRevisions(consensus: Pick<Consensus, 'status' | 'readLog'>): Promise<RevisionNote[]> {
  const { firstIndex, commitIndex } = consensus.status()
  let notes: RevisionNote[] = []
  for (let after = firstIndex - 1; after < commitIndex;) {
    const page = await consensus.readLog(after)
    if (!page.ok || page.entries.length === 0) break
    for (const entry of page.entries) {
      after = entry.index
      const note = entry.index <= commitIndex ? revisionIn(entry) : undefined
      if (note === undefined) continue
      // Of several commands that are based on one revision, only the first took effect.
      if (note.revision > (notes[0]?.revision ?? 0)) notes = [note, ...notes].slice(0, shownRevisions)
      await nextTurn()
    }
  }
  return notes
}

function revisionIn({ type, data }: Entry): RevisionNote | undefined {
  if (type !== 'command' || data.length > maxCommandBytes) return undefined
  if (!Buffer.from(data.buffer, data.byteOffset, data.length).includes('expectRevision')) return undefined
  try {
    const { kind, expectRevision, atEpochMs, actor, comment = '' } = decodeMsgpack(data) as Record<string, unknown>
    const note = {
      revision: Number(expectRevision) + 1,
      atEpochMs,
      author: (actor as { readonly name: unknown }).name,
      comment,
    }
    return kinds.includes(kind) && isRevisionNote(note) ? noteOf(note) : undefined
  } catch {
    // The nodes have skipped a malformed command, too.
    return undefined
  }
}
