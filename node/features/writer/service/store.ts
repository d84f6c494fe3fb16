/** Reads and writes the selections: replicated records in a cluster, and memory in `haechi run`. */
import type { ServiceCluster } from '../../../services/context.ts'
import { activeMemberRecordsLevel, RecordStore, type Records, type RecordWrite } from '../../../state/records.ts'
import {
  lastServersOf,
  removedKey,
  selectionsOf,
  type LastServer,
  type Selection,
  type Selections,
} from '../../../state/active-members.ts'

/** The command that makes these writes, without its actor. */
export const commandOf = (writes: readonly RecordWrite[]) =>
  ({ kind: 'records', level: activeMemberRecordsLevel, table: 'active-members', writes }) as const

/** A write that is refused unless the pool's record still has the version `expect`. */
export function writeOf(pool: string, expect: number, selection: Omit<Selection, 'sinceEpochMs'>): RecordWrite {
  return { key: pool, expect, value: JSON.stringify({ ...selection, sinceEpochMs: Date.now() }) }
}

const maxRemoved = 32

export class SelectionStore {
  readonly #cluster: ServiceCluster | undefined
  readonly #local = new RecordStore()
  #parsed: { readonly records: Records; readonly changes: number; readonly selections: Selections } | undefined

  constructor(cluster: ServiceCluster | undefined) {
    this.#cluster = cluster
  }

  /** The same object until a record changes. */
  get selections(): Selections {
    const records = this.#records
    if (this.#parsed?.records === records && this.#parsed.changes === records.changes) return this.#parsed.selections
    const selections = new Map(selectionsOf(records))
    selections.delete(removedKey)
    this.#parsed = { records, changes: records.changes, selections }
    return selections
  }

  get #records(): Records {
    return this.#cluster?.state().records('active-members') ?? this.#local
  }

  /** Of removed pools, newest first. */
  get lastServers(): readonly LastServer[] {
    return lastServersOf(this.#records)
  }

  /** Adds to `lastServers`. */
  async remember(servers: readonly LastServer[]): Promise<void> {
    const older = this.lastServers.filter(([pool]) => !servers.some(([name]) => name === pool))
    const value = JSON.stringify({ pools: [...servers, ...older].slice(0, maxRemoved) })
    await this.write([{ key: removedKey, value, expect: this.#records.entries.get(removedKey)?.version ?? 0 }])
  }

  /** The result shows in `selections`. */
  async write(writes: readonly RecordWrite[]): Promise<void> {
    if (this.#cluster === undefined) this.#local.write(writes, this.#local.changes + 1)
    else await this.#cluster.submit({ ...commandOf(writes), actor: this.#cluster.systemActor })
  }
}
