/** Follows the roots, Haechi's certificate and its intentions, once for all sources of a connection. */
import { setTimeout as sleep } from 'node:timers/promises'
import { causeOf, type Message } from '../../../../messages/message.ts'
import { same } from '../../../config/values/same.ts'
import { type Server, StatusError } from '../../../base/http-client/request.ts'
import { RefusedStream } from '../../../observe/budget/refused-stream.ts'
import { trustDomainOf } from '../../../base/x509/spiffe-id.ts'
import { consulMessages } from '../messages/en.ts'
import {
  intentionsQuery,
  leafQuery,
  rootsQuery,
  type Intentions,
  type Leaf,
  type MeshQuery,
  type Roots,
} from './mesh-queries.ts'
import { expiryMessage } from './mesh-status.ts'
import type { MeshStore } from './mesh-store.ts'
import { followQuery } from './query.ts'

/** The last value stays during a failure. Both fields are absent until the first query has ended. */
interface Followed<Value> {
  value?: Value
  problem?: Message | undefined
}

export interface MeshAccess {
  readonly connection: string
  readonly identity: string
  readonly server: Server
}

const retryMs = { first: 500, last: 5000 } as const

export class MeshWatch {
  readonly access: MeshAccess
  /** Called after each change, and on `stop`. */
  readonly listeners = new Set<() => void>()
  readonly #store: MeshStore
  readonly #controller = new AbortController()
  readonly #roots: Followed<Roots> = {}
  readonly #leaf: Followed<Leaf> = {}
  readonly #intentions: Followed<Intentions> = {}
  #storeProblem: Message | undefined
  #isSaving = false

  constructor(access: MeshAccess, store: MeshStore) {
    this.access = access
    this.#store = store
    void this.#follow(rootsQuery, this.#roots)
    void this.#follow(leafQuery(access.identity), this.#leaf)
    void this.#follow(intentionsQuery(access.identity), this.#intentions)
  }

  /** Undefined until a certificate is stored and the first query for intentions has ended. */
  get trustDomain(): string | undefined {
    if ((this.#intentions.value ?? this.#intentions.problem) === undefined) return undefined
    return this.#store.all.get(this.access.connection)?.roots.trustDomain
  }

  get intentions(): Intentions | undefined {
    return this.#intentions.value
  }

  get problem(): Message | undefined {
    return this.#roots.problem ?? this.#leaf.problem ?? this.#storeProblem ?? this.#intentions.problem
  }

  get isStopped(): boolean {
    return this.#controller.signal.aborted
  }

  stop(): void {
    this.#controller.abort()
    this.#notify()
  }

  /** Stores what has changed. Roots are followed even while no new certificate can be obtained. */
  async save(): Promise<void> {
    const { connection } = this.access
    const stored = this.#store.all.get(connection)
    const roots = this.#roots.value ?? stored?.roots
    // An agent that is cut off from its servers may return an expired certificate from its cache.
    const fetched = this.#leaf.value
    const expired = fetched && fetched.notAfterEpochMs <= Date.now() ? expiryMessage('expired', fetched) : undefined
    const leaf = expired === undefined ? (fetched ?? stored?.leaf) : (stored?.leaf ?? fetched)
    if (this.#isSaving || this.isStopped || roots === undefined || leaf === undefined) return
    const isStored = (): boolean => same(this.#store.all.get(connection), { leaf, roots })
    const { trustDomain } = roots
    const isConsistent = trustDomainOf(leaf.spiffeId) === trustDomain
    const isDue = isConsistent && !isStored()
    if (isDue) {
      this.#isSaving = true
      await this.#store.put(connection, { leaf, roots })
      this.#isSaving = false
    }
    const before = this.#storeProblem
    const cause = isConsistent ? consulMessages.notStored() : consulMessages.otherDomain({ trustDomain })
    this.#storeProblem = isStored() ? expired : consulMessages.watchFailed({ cause })
    if (isDue || before?.text !== this.#storeProblem?.text) this.#notify()
  }

  async #follow<Value>(query: MeshQuery<Value>, followed: Followed<Value>): Promise<void> {
    const { signal } = this.#controller
    const refused = new RefusedStream()
    for (let delayMs: number = retryMs.first; !signal.aborted; delayMs = Math.min(retryMs.last, 2 * delayMs)) {
      let lastBody: string | undefined
      let status = 0
      try {
        await followQuery(this.access.server, query, signal, ({ body }) => {
          if (body === lastBody) return
          lastBody = body
          followed.value = query.read(body)
          followed.problem = undefined
          delayMs = retryMs.first
          void this.save()
          this.#notify()
        })
      } catch (error) {
        if (error instanceof StatusError && lastBody === undefined) status = error.status
        const before = followed.problem
        followed.problem = consulMessages.watchFailed({ cause: causeOf(error) })
        if (followed.problem.text !== before?.text) this.#notify()
      }
      const waitMs = Math.max(delayMs, refused.pauseAfter(status, performance.now()))
      await sleep(waitMs, undefined, { signal, ref: false }).catch(() => undefined)
    }
  }

  #notify(): void {
    for (const listener of this.listeners) listener()
  }
}
