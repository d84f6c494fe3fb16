/** Keeps the kernel's ban table equal to the node's, with one run of nft at a time. */
import { abuseMessages } from '../../messages/en.ts'
import type { Message } from '../../../../../messages/message.ts'
import type { Log } from '../../../../observe/node-log/log.ts'
import type { Nftables } from '../../../../services/context.ts'
import { banTable, removeTable, replaceTable, updateElements, type KernelListener } from './ruleset.ts'
import { keyOf, type BanEntry, type BanTable } from './table.ts'

const retryMs = 10_000

export class KernelBans {
  readonly #nftables: Nftables
  readonly #table: BanTable
  readonly #log: Log
  #listeners: readonly KernelListener[] = []
  readonly #changed = new Map<string, BanEntry>()
  /** The whole table must be written. At first too, because an earlier process may have left one. */
  #isStale = true
  #error: Message | undefined
  #retryAtMs = 0
  #running: Promise<void> | undefined

  constructor(nftables: Nftables, table: BanTable, log: Log) {
    this.#nftables = nftables
    this.#table = table
    this.#log = log
  }

  /** Why the kernel does not enforce the bans; undefined: it does. */
  get problem(): Message | undefined {
    return this.#error ?? (this.#isStale ? abuseMessages.kernelPending() : undefined)
  }

  configure(listeners: readonly KernelListener[]): void {
    if (JSON.stringify(listeners) === JSON.stringify(this.#listeners)) return
    this.#listeners = listeners
    this.#isStale = true
    this.#retryAtMs = 0
  }

  changed(entry: BanEntry): void {
    if (this.#listeners.length > 0) this.#changed.set(keyOf(entry), entry)
  }

  /** Writes what has changed, unless a run is under way. Also restores a table that another program has removed. */
  sync(): Promise<void> {
    return (this.#running ??= this.#write().finally(() => (this.#running = undefined)))
  }

  async stop(): Promise<void> {
    this.configure([])
    await this.#running
    await this.sync()
  }

  async #write(): Promise<void> {
    const nowMs = performance.now()
    const listeners = this.#listeners
    if (nowMs < this.#retryAtMs || (listeners.length === 0 && !this.#isStale)) return
    const exists = this.#nftables.tableExists(banTable)
    const changed = [...this.#changed.values()]
    this.#changed.clear()
    if (exists && !this.#isStale) {
      const script = updateElements(listeners, changed, nowMs)
      if (script === '' || (await this.#nftables.commit(script)) === undefined) return
    }
    this.#isStale = true
    const script = listeners.length === 0 ? removeTable : replaceTable(listeners, this.#table.active(nowMs), nowMs)
    const previous = this.#error
    const error = listeners.length === 0 && !exists ? undefined : await this.#nftables.commit(script)
    this.#error = error
    if (listeners !== this.#listeners) return
    this.#isStale = error !== undefined
    if (error === undefined) return
    this.#retryAtMs = nowMs + retryMs
    if (error.text !== previous?.text) this.#log('warn', `bans are enforced by the proxy only: ${error.text}`)
  }
}
