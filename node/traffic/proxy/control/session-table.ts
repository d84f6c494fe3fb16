/** The main thread's session table. It is created when the first pool needs it, and never freed. */
import { randomBytes } from 'node:crypto'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { maxSessionEntries } from '../../../config/schema/persistence.ts'
import { SessionKeeper } from '../../../state/sessions/keeper.ts'
import { allocateSessions, ticksPerSecond } from '../../../state/sessions/table.ts'
import type { ProxyOptions } from './proxy.ts'
import type { RouteTable } from '../route/table.ts'
import { PersistenceGroups } from './persistence-groups.ts'
import { ScopeNumbers } from './scope-numbers.ts'

/** A refill scans all entries of the cluster, so the members that discovery adds within this time share one. */
const refillGapMs = 5000

export class KeptSessions {
  readonly secret: Uint8Array
  /** Undefined until a pool needs it. */
  keeper: SessionKeeper | undefined
  buffer: SharedArrayBuffer | undefined
  readonly #groups = new PersistenceGroups()
  readonly #scopes = new ScopeNumbers()
  readonly #options: ProxyOptions
  readonly #workers: number
  #timer: NodeJS.Timeout | undefined
  #refilledMs = -Infinity
  #refillTimer: NodeJS.Timeout | undefined

  constructor(options: ProxyOptions, workers: number) {
    this.secret = options.persistenceSecret ?? randomBytes(32)
    this.#options = options
    this.#workers = workers
  }

  /** Adds the numbers that the pools and their members have in the session table. */
  extend(document: EffectiveDocument, table: RouteTable): RouteTable {
    return this.#scopes.extend(this.#groups.extend(document, table))
  }

  /** Call before the last extended table takes effect. `made`: passes new memory to the workers. `isEdit`: only members changed. */
  configure(made: (buffer: SharedArrayBuffer) => void, isEdit = false): void {
    const pools = this.#scopes.kept
    if (pools.length > 0 && this.keeper === undefined) this.#make(made)
    if (this.keeper?.configure([...pools, ...this.#groups.kept]) !== true) return
    const waitMs = isEdit ? this.#refilledMs + refillGapMs - performance.now() : 0
    if (waitMs <= 0) this.#refill()
    else this.#refillTimer ??= setTimeout(() => this.#refill(), waitMs).unref()
  }

  #refill(): void {
    clearTimeout(this.#refillTimer)
    this.#refillTimer = undefined
    this.#refilledMs = performance.now()
    this.#options.sessionsWanted?.()
  }

  #make(made: (buffer: SharedArrayBuffer) => void): void {
    const buffer = allocateSessions(maxSessionEntries, this.#workers)
    const { replicate, log } = this.#options
    const onFull = (pool: string): void =>
      log('warn', `the session table of pool ${pool} is full, and drops old entries; raise persistence.maxEntries`)
    const keeper = new SessionKeeper(
      { buffer, workers: this.#workers, secret: this.secret, replicate, onFull },
      performance.now(),
    )
    this.buffer = buffer
    this.keeper = keeper
    this.#timer = setInterval(() => keeper.tick(performance.now()), 1000 / ticksPerSecond)
    this.#timer.unref()
    made(buffer)
  }

  stop(): void {
    clearInterval(this.#timer)
    clearTimeout(this.#refillTimer)
  }
}
