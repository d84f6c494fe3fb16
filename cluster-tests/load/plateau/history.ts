/** Fills the revisions, the audit log and the command ids of a stopped node, far faster than its API could. */
import { randomUUID } from 'node:crypto'
import { openConsensus } from '../../../consensus/open.ts'
import type { ConfigurationDocument } from '../../../node/config/schema/document.ts'
import { stateLimits } from '../../../node/state/bounded.ts'
import { encodeCommand } from '../../../node/state/encoding/command.ts'
import { historyLimits } from '../../../node/state/revisions/history.ts'
import type { Command } from '../../../node/state/types.ts'
import { until } from '../../../testing/until.ts'

const inFlight = 250

/**
 * Appends changes and audit entries of a person to the log. The node applies them when it starts.
 * @returns the revision after them
 */
export async function fillHistory(
  directory: string,
  revision: number,
  document: ConfigurationDocument,
): Promise<number> {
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
  const changesFrom = stateLimits.auditEntries - historyLimits.revisions
  const commandOf = (index: number): Command => {
    const base = { id: randomUUID(), actor, atEpochMs: Date.now() }
    if (index < changesFrom) return { ...base, kind: 'audit', action: 'certificate.put', detail: `name ${base.id}` }
    const changed = { ...document, failedRequests: { retentionDays: 1 + (index % 7) } }
    const expectRevision = revision + index - changesFrom
    return { ...base, kind: 'config-apply', expectRevision, document: changed, comment: `change ${index}` }
  }
  for (let first = 0; first < stateLimits.auditEntries; first += inFlight) {
    const commands = Array.from({ length: inFlight }, (_, at) => encodeCommand(commandOf(first + at)))
    for (const result of await Promise.all(commands.map((data) => consensus.propose(data, 'normal'))))
      if (!result.ok) throw new Error(`the history could not be filled: ${result.detail}`)
  }
  await consensus.stop()
  return revision + historyLimits.revisions
}
