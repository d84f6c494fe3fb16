/** Discovery for `haechi run`: keeps the results in memory, and applies them. */
import { discoveryKeysOf } from '../../config/rules/discovery.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import type { Log } from '../../observe/node-log/log.ts'
import { withUpdates, type DiscoveryResults, type DiscoveryUpdate } from '../../state/discovery.ts'
import type { ActiveMembers } from './active-members.ts'
import type { Expansion } from './expand.ts'

export interface StandaloneDiscoveryOptions {
  readonly log: Log
  readonly members: ActiveMembers
  /** Starts the lookups and sources of a document, which call `publish`. Undefined: stops them. */
  readonly discover: (document: EffectiveDocument | undefined) => void
  /** Applies an expanded document after the members have changed. */
  readonly apply: (document: EffectiveDocument) => Promise<unknown>
}

/** Longest wait for the first lookups of a document's names. */
const firstLookupMs = 5000

export class StandaloneDiscovery {
  readonly #options: StandaloneDiscoveryOptions
  results: DiscoveryResults = new Map()
  #configured: EffectiveDocument | undefined
  #wanted: ReadonlySet<string> = new Set()
  #onResults: (() => void) | undefined
  #working: Promise<unknown> = Promise.resolve()
  #isRefreshQueued = false

  constructor(options: StandaloneDiscoveryOptions) {
    this.#options = options
  }

  async publish(updates: readonly DiscoveryUpdate[]): Promise<boolean> {
    this.results = withUpdates(this.results, updates, this.#wanted)
    this.#onResults?.()
    this.refresh()
    return true
  }

  /** The state of each name, by pool. */
  get sources(): Expansion['sources'] {
    return this.#configured === undefined
      ? new Map()
      : this.#options.members.view(this.#configured, this.results).sources
  }

  /** Waits for the first lookups of new names, then calls `apply` with the expanded document. */
  configure<T>(document: EffectiveDocument, apply: (expanded: EffectiveDocument) => Promise<T>): Promise<T> {
    return this.#inTurn(async () => {
      this.#wanted = discoveryKeysOf(document)
      this.results = withUpdates(this.results, [], this.#wanted)
      this.#options.discover(document)
      const { promise, resolve } = Promise.withResolvers<void>()
      const timer = setTimeout(resolve, firstLookupMs)
      this.#onResults = () => this.results.size === this.#wanted.size && resolve()
      this.#onResults()
      await promise
      clearTimeout(timer)
      this.#configured = document
      return apply(this.#options.members.update(document, this.results))
    })
  }

  stop(): void {
    this.#options.discover(undefined)
    this.#configured = undefined
  }

  refresh(): void {
    if (this.#isRefreshQueued) return
    this.#isRefreshQueued = true
    this.#inTurn(async () => {
      this.#isRefreshQueued = false
      if (this.#configured === undefined) return
      await this.#options.apply(this.#options.members.update(this.#configured, this.results))
    }).catch(({ message }: Error) => this.#options.log('error', `discovered members were not applied: ${message}`))
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#working.then(work)
    this.#working = done.catch(() => undefined)
    return done
  }
}
