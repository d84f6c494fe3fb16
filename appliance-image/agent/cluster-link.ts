/**
 * The agent's side of `node/operations/updates/agent-sync.ts`. It keeps the cluster's command level, so that the menu
 * can judge a rollback while the node is down, and the menu's audit entries until the cluster has recorded them.
 */
import { randomUUID } from 'node:crypto'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceFile } from '../../consensus/storage/durable-file.ts'
import type { ClusterNote, MenuAudit } from '../../node/operations/updates/agent-sync.ts'

const file = 'cluster-link.json'
/** Older entries remain only in the journal. */
const maxEntries = 100
/** A node that has stopped reporting an update must not block the menu. */
const updatingValidMs = 30_000

interface Stored {
  readonly clusterId: string
  readonly commandLevel: number
  readonly entries: readonly MenuAudit[]
}

export class ClusterLink {
  readonly #directory: string
  readonly #marker: string
  #updatingUntilMs = 0
  /** Serializes changes. */
  #last: Promise<unknown> = Promise.resolve()

  /** The file `marker` tells the node that audit entries are waiting. */
  constructor(directory: string, marker: string) {
    this.#directory = directory
    this.#marker = marker
  }

  get isUpdating(): boolean {
    return performance.now() < this.#updatingUntilMs
  }

  /** 0 if none was reported. */
  async commandLevel(): Promise<number> {
    return (await this.#read()).commandLevel
  }

  /** Durable when the promise resolves. */
  async audit(action: MenuAudit['action'], detail: string): Promise<void> {
    const entry = { id: randomUUID(), action, detail }
    await this.#change((stored) => ({ ...stored, entries: [...stored.entries, entry].slice(-maxEntries) }))
  }

  /** Resolves with the audit entries that are still waiting. */
  async sync({ clusterId, commandLevel, isUpdating, recorded }: ClusterNote): Promise<readonly MenuAudit[]> {
    this.#updatingUntilMs = isUpdating ? performance.now() + updatingValidMs : 0
    const next = await this.#change((stored) => ({
      clusterId,
      // A cluster's level never falls, but a witness may hear an earlier one from a node that is replaying its log.
      commandLevel: Math.max(commandLevel, stored.clusterId === clusterId ? stored.commandLevel : 0),
      entries: stored.entries.filter(({ id }) => id !== recorded),
    }))
    return next.entries
  }

  async #read(): Promise<Stored> {
    try {
      return JSON.parse(await readFile(join(this.#directory, file), 'utf8')) as Stored
    } catch {
      return { clusterId: '', commandLevel: 0, entries: [] }
    }
  }

  #change(change: (stored: Stored) => Stored): Promise<Stored> {
    const result = this.#last.then(async () => {
      const stored = await this.#read()
      const next = change(stored)
      const text = JSON.stringify(next)
      if (text !== JSON.stringify(stored)) await replaceFile(this.#directory, file, text, 0o600)
      await (next.entries.length > 0 ? writeFile(this.#marker, '') : rm(this.#marker, { force: true }))
      return next
    })
    this.#last = result.catch(() => undefined)
    return result
  }
}
