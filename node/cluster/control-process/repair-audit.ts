/** Audits the repair of a log. The child submits the entry once there is a leader (`child/serve-alone.ts`). */
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import type { RepairRecord } from '../../../consensus/contract/consensus.ts'
import { readPlainFile, replaceFile } from '../../../consensus/storage/durable-file.ts'
import { auditMessages } from '../../../messages/en/audit.ts'

export const pendingAuditFile = 'pending-audit.json'

/** Call only before the child starts, because it then owns the file. */
export async function auditRepair(directory: string, node: string, record: RepairRecord): Promise<void> {
  const detail = auditMessages.logRepaired({ node, ...record })
  const entry = { id: randomUUID(), actor: { name: 'system', from: '', node }, action: 'node.change', detail }
  await replaceFile(directory, pendingAuditFile, JSON.stringify([...pendingEntries(directory), entry]), 0o600)
}

function pendingEntries(directory: string): unknown[] {
  try {
    return [...(JSON.parse(readPlainFile(join(directory, pendingAuditFile))) as unknown[])]
  } catch {
    return []
  }
}
