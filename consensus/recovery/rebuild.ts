/**
 * A recovery (`recovery.ts`) from a state that is not in this node's own, whole log: it replaces the log with one that
 * begins with a snapshot. The old log is set aside. After a crash, the node either is recovered or counts as damaged.
 */
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { loadIdentity, rewriteIdentity } from '../identity/identity.ts'
import { syncDirectory } from '../storage/durable-file.ts'
import { createLog, openLog } from '../storage/level.ts'
import { StorageError, type OwnerRecord } from '../storage/records.ts'
import { parseHostPort } from '../transport/address.ts'
import { demandRepair, endRepair } from './damage.ts'
import { appendRecovery, inGeneration, soleVoter, type Recovered, type Successor } from './recovery.ts'

export interface RebuildSource {
  readonly index: number
  /** At least the term of the entry at `index`. */
  readonly term: number
  readonly snapshot: Iterable<Uint8Array>
}

/** Rejects without changing the log if the node runs. */
export async function rebuildAlone(
  directory: string,
  { index, term, snapshot }: RebuildSource,
  commands: readonly Uint8Array[],
  { learners, generation }: Successor,
): Promise<Recovered> {
  const identity = loadIdentity(directory)
  const owner = { clusterId: identity.clusterId, nodeId: identity.id }
  const [log, fresh] = [join(directory, 'log'), join(directory, 'log.new')]
  using _port = await occupy(identity.address)
  await refuseIfInUse(log, owner)
  const membership = soleVoter(directory, identity, learners)
  await rm(fresh, { recursive: true, force: true })
  await createLog(fresh, owner, { term, vote: '' }, [])
  const storage = await openLog(fresh, owner)
  let recovered: Recovered
  try {
    const draft = storage.beginSnapshot()
    for (const chunk of snapshot) await draft.write(chunk)
    await draft.finish()
    await storage.adoptSnapshot(draft, { index, term, membership, bytes: draft.bytes }, { replaceLog: true })
    recovered = await appendRecovery(storage, membership, commands, generation)
  } finally {
    await storage.close()
  }
  const { aside } = await demandRepair(directory, 'haechi recover was interrupted', Date.now())
  if (existsSync(log)) await rename(log, join(directory, `${aside}-${generation}`))
  await rename(fresh, log)
  await syncDirectory(directory)
  await endRepair(directory)
  await rewriteIdentity(directory, inGeneration(identity, generation))
  return recovered
}

/** A node in repair has no lock on a log. Holding its port both detects it and keeps it from starting. */
async function occupy(address: string): Promise<Disposable> {
  const server = createServer((socket) => socket.destroy()).listen(parseHostPort(address))
  await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
    // Any other error means that the machine has a new address.
    if (error.code === 'EADDRINUSE') throw new Error(`${address} is in use by another process`)
  })
  return { [Symbol.dispose]: () => void server.close() }
}

async function refuseIfInUse(log: string, owner: OwnerRecord): Promise<void> {
  try {
    await (await openLog(log, owner)).close()
  } catch (error) {
    if (!(error instanceof StorageError) || error.kind !== 'damaged') throw error
  }
}
