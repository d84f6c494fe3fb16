/** Fills the revisions, the audit log and the command ids of a stopped node, far faster than its API could. */
import { randomUUID } from 'node:crypto'
import { openConsensus } from '../../../consensus/open.ts'
import type { ConfigurationDocument } from '../../../node/config/schema/document.ts'
import { stateLimits } from '../../../node/state/bounded.ts'
import { encodeCommand } from '../../../node/state/encoding/command.ts'
import { historyLimits } from '../../../node/state/revisions/history.ts'
import type { Command } from '../../../node/state/types.ts'
import { until } from '../../../testing/until.ts'
import { documentOf } from './sites.ts'

const inFlight = 250

type Without<Union, Key extends PropertyKey> = Union extends unknown ? Omit<Union, Key> : never
type Body = Without<Extract<Command, { kind: 'audit' | 'config-apply' }>, 'id' | 'actor' | 'atEpochMs'>

/**
 * Appends changes and audit entries of a person to the log. The node applies them when it starts.
 * @returns the revision after them
 */
export async function fillHistory(directory: string, revision: number): Promise<number> {
  const consensus = await openConsensus({
    directory,
    hooks: {
      committed: async () => undefined,
      restore: async (_meta, chunks) => {
        for await (const _ of chunks) continue
      },
      lease: () => undefined,
      closeFence: async () => undefined,
      transferRequested: async () => ({ ok: false, detail: 'only the history is filled here' }),
      changed: () => undefined,
      gossip: () => undefined,
    },
    log: () => undefined,
  })
  await until('the node leads', () => consensus.status().leader !== '', 60_000)
  const actor = { name: 'admin', from: '', node: consensus.status().id }
  const append = async (count: number, bodyOf: (index: number) => Body): Promise<void> => {
    for (let first = 0; first < count; first += inFlight) {
      const commands = Array.from({ length: inFlight }, (_, at) =>
        encodeCommand({ id: randomUUID(), actor, atEpochMs: Date.now(), ...bodyOf(first + at) }),
      )
      for (const result of await Promise.all(commands.map((data) => consensus.propose(data, 'normal'))))
        if (!result.ok) throw new Error(`the history could not be filled: ${result.detail}`)
    }
  }
  const { auditEntries } = stateLimits
  const { revisions } = historyLimits
  await append(auditEntries, () => ({ kind: 'audit', action: 'cache.purge', detail: `tag ${randomUUID()}` }))
  await append(auditEntries - revisions, () => ({ kind: 'audit', action: 'certificate.put', detail: randomUUID() }))
  // Smaller changes would fill the limits of count, but the stores would grow as the rounds replace them.
  await append(revisions, (index) => ({
    kind: 'config-apply',
    expectRevision: revision + index,
    document: documentOf(index) as ConfigurationDocument,
    comment: '',
  }))
  await consensus.stop()
  return revision + revisions
}
