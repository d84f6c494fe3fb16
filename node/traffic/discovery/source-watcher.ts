/** Runs a source for each `discover` entry, and publishes in batches how their lists differ from the stored ones. */
import { hash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { discoveryMessages } from '../../../messages/en/discovery.ts'
import { causeOf, MessageError, type Message } from '../../../messages/message.ts'
import { StatusError } from '../../base/http-client/request.ts'
import { queryFields, resultKeysOf } from '../../config/rules/discovery.ts'
import { sourceDefaults, type DiscoverySource } from '../../config/schema/discovery.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { durationMs } from '../../config/values/duration.ts'
import { same } from '../../config/values/same.ts'
import { RefusedStream } from '../../observe/budget/refused-stream.ts'
import { ContactRecords } from '../../observe/dependencies/contact-records.ts'
import type { Dependency } from '../../observe/dependencies/dependency.ts'
import type { Log } from '../../observe/node-log/log.ts'
import {
  maxDiscoveryUpdates,
  type DiscoveryResult,
  type DiscoveryResults,
  type DiscoveryUpdate,
} from '../../state/discovery.ts'
import { sourceUpdate } from './source-update.ts'
import { openConnection, type Credentials } from './source/connection.ts'
import type { RegistrationContext, Source, SourceContext, Sources } from './source/source.ts'

export interface SourceWatcherOptions {
  readonly sources: Sources
  readonly log: Log
  /** Returns a new object after every change. */
  readonly credentials: () => Credentials
  /** Absent without a cluster. */
  readonly registrations?: Pick<RegistrationContext, 'records' | 'write'>
  readonly results: () => DiscoveryResults
  /** Stores the updates. Resolves with true once `results` has them; else they are published again later. */
  readonly publish: (updates: readonly DiscoveryUpdate[]) => Promise<boolean>
}

interface Latest {
  readonly endpoints: Parameters<SourceContext['report']>[0] | null
  readonly problem: Message | string | undefined
  readonly maxGraceMs: number
}

interface Watched {
  readonly pool: string
  settings: DiscoverySource
  /** Hash of the connection and its credentials. */
  readonly digest: string
  readonly controller: AbortController
  latest?: Latest
  /** The report and the stored result that were last found to be equal. */
  settled?: { readonly latest: Latest; readonly stored: DiscoveryResult | undefined }
}

const restartMs = { first: 500, last: 5000 } as const
/** How often credentials, grace periods and failed publications are looked at. */
const checkEveryMs = 1000
/** A batch is closed at this number of changed endpoints. The changes of one source are never split. */
const changesPerBatch = 2048
/** Sources that are started or stopped in one turn of the event loop. */
const tasksPerTurn = 100
const minPauseMs = 50

/**
 * The pause after a batch. Each batch costs every node a few passes over all members, so the pause grows with their
 * number, and the cost per change stays level. A change after a quiet period is published at once.
 */
function pauseMs(results: DiscoveryResults): number {
  let endpoints = 0
  for (const result of results.values()) endpoints += result.endpoints.length
  return Math.min(500, Math.max(minPauseMs, endpoints * 0.08))
}

const isSameQuery = (a: DiscoverySource, b: DiscoverySource): boolean =>
  a === b || (a.type === b.type && queryFields.every((name) => same(a[name], b[name])))

export class SourceWatcher {
  readonly #options: SourceWatcherOptions
  readonly #watched = new Map<string, Watched>()
  readonly #contacts = new ContactRecords()
  /** Starts and stops of sources, in order. */
  readonly #tasks: (() => void)[] = []
  #nextTasks: NodeJS.Immediate | undefined
  #document: ExpandedDocument | undefined
  #credentials: Credentials | undefined
  #checkTimer: NodeJS.Timeout | undefined
  #isPublishing = false
  #isDue = false
  /** A source has reported for the first time since the last batch. */
  #hasFirstReport = false

  constructor(options: SourceWatcherOptions) {
    this.#options = options
  }

  /** Runs the sources of this document from now on. Undefined: none, because another node runs them. */
  watch(document: ExpandedDocument | undefined): void {
    const credentials = this.#options.credentials()
    if (document === this.#document && credentials === this.#credentials) return
    this.#document = document
    this.#credentials = credentials
    const obsolete = new Map(this.#watched)
    const connections = new Map<string, { readonly source: Source<SourceContext>; readonly digest: string }>()
    for (const pool of document?.pools ?? []) {
      for (const [at, settings] of pool.discover?.entries() ?? []) {
        const key = resultKeysOf(pool)[at]!
        const connection = `${settings.type} ${settings.connection}`
        if (!connections.has(connection)) {
          const { source, inputs } = this.#prepare(settings, document!, credentials)
          connections.set(connection, { source, digest: hash('sha256', JSON.stringify(inputs)) })
        }
        const { source, digest } = connections.get(connection)!
        const running = this.#watched.get(key)
        if (running?.digest === digest && isSameQuery(running.settings, settings)) {
          running.settings = settings
          obsolete.delete(key)
          continue
        }
        const watched = { pool: pool.name, settings, digest, controller: new AbortController() }
        this.#watched.set(key, watched)
        this.#tasks.push(() => void this.#run(watched, source, pool.name, settings))
      }
    }
    for (const [key, watched] of obsolete) {
      this.#tasks.push(() => watched.controller.abort())
      if (this.#watched.get(key) === watched) this.#watched.delete(key)
    }
    this.#runTasks()
    clearInterval(this.#checkTimer)
    if (this.#watched.size === 0) return
    this.#checkTimer = setInterval(() => {
      this.watch(this.#document)
      this.#publishSoon()
    }, checkEveryMs).unref()
  }

  /** A connection fails if all its sources fail. It works for as long as one of them has its list. */
  dependencies(): Dependency[] {
    const remote = [...this.#watched.values()].filter(({ settings }) => settings.connection !== undefined)
    const byConnection = Map.groupBy(remote, ({ settings }) => `${settings.type} ${settings.connection}`)
    this.#contacts.retain([...byConnection.keys()])
    return [...byConnection].map(([key, sources]) => {
      const { settings, latest } = sources[0]!
      const contact = this.#contacts.of(key)
      if (sources.every((source) => source.latest?.endpoints === null))
        contact.failed(Date.now(), latest!.problem ?? '')
      else if (sources.some((source) => source.latest?.endpoints)) contact.succeeded(Date.now())
      return {
        kind: settings.type === 'consul' ? 'consul' : 'kubernetes',
        name: settings.connection!,
        contact,
        ownFinding: 'discovery-failing',
        affects: () => ({ pools: sources.map(({ pool }) => pool) }),
      }
    })
  }

  #runTasks(): void {
    clearImmediate(this.#nextTasks)
    for (const task of this.#tasks.splice(0, tasksPerTurn)) task()
    this.#nextTasks = this.#tasks.length === 0 ? undefined : setImmediate(() => this.#runTasks())
  }

  /** Binds the implementation to its connection. If that is not possible, the source fails with the reason. */
  #prepare(
    { type, connection: name }: DiscoverySource,
    { discovery }: ExpandedDocument,
    credentials: Credentials,
  ): { readonly source: Source<SourceContext>; readonly inputs: unknown } {
    const { sources, registrations } = this.#options
    const bind = <Inputs>(source: Source<SourceContext & Inputs> | undefined, inputs: Inputs | undefined) => {
      if (source === undefined || inputs === undefined) throw new MessageError(discoveryMessages.unavailable({ type }))
      return { source: (context: SourceContext) => source({ ...context, ...inputs }), inputs }
    }
    const remote = <Connection extends Parameters<typeof openConnection>[0]>(list: readonly Connection[] = []) => {
      const connection = list.find((one) => one.name === name)
      return connection && { connection, server: openConnection(connection, credentials) }
    }
    try {
      if (type === 'consul') return bind(sources.consul, remote(discovery?.consul))
      if (type === 'kubernetes') return bind(sources.kubernetes, remote(discovery?.kubernetes))
      return bind(sources.registration, registrations)
    } catch (error) {
      return { source: () => Promise.reject(error), inputs: causeOf(error) }
    }
  }

  async #run(watched: Watched, source: Source<SourceContext>, pool: string, settings: DiscoverySource): Promise<void> {
    const stopped = watched.controller.signal
    const refused = new RefusedStream()
    for (let delayMs: number = restartMs.first; !stopped.aborted; delayMs = Math.min(restartMs.last, 2 * delayMs)) {
      // Whatever an attempt leaves running ends with it.
      const attempt = new AbortController()
      const abort = (): void => attempt.abort()
      stopped.addEventListener('abort', abort)
      const { signal } = attempt
      const note = (endpoints: Latest['endpoints'], problem: Latest['problem'], maxGraceMs = 0): void => {
        if (signal.aborted) return
        this.#hasFirstReport ||= watched.latest === undefined
        watched.latest = { endpoints, problem, maxGraceMs }
        if (endpoints !== null) delayMs = restartMs.first
        this.#publishSoon()
      }
      const { log } = this.#options
      let status = 0
      try {
        await source({ pool, settings, signal, log, report: note, fail: (reason) => note(null, reason) })
      } catch (error) {
        if (error instanceof StatusError && !watched.latest?.endpoints) status = error.status
        note(null, causeOf(error))
      }
      stopped.removeEventListener('abort', abort)
      abort()
      const waitMs = Math.max(delayMs, refused.pauseAfter(status, performance.now()))
      await sleep(waitMs * (0.75 + Math.random() / 4), undefined, { signal: stopped, ref: false }).catch(() => {})
    }
  }

  #publishSoon(): void {
    this.#isDue = true
    if (this.#isPublishing) return
    this.#isPublishing = true
    void this.#publishWhileDue()
      .catch(({ message, stack }: Error) => this.#options.log('error', `discovery: ${message}`, { stack }))
      .finally(() => {
        this.#isPublishing = false
      })
  }

  async #publishWhileDue(): Promise<void> {
    // Reports that arrive together share a batch.
    await sleep(0)
    while (this.#isDue) {
      this.#isDue = this.#hasFirstReport = false
      const batch = this.#nextBatch()
      if (batch.length === 0) await this.#pause(minPauseMs)
      else if (await this.#options.publish(batch)) await this.#pause(pauseMs(this.#options.results()))
      else await sleep(checkEveryMs, undefined, { ref: false })
    }
  }

  /** Ends early for a new source, because its pool has no members until the first result is stored. */
  async #pause(totalMs: number): Promise<void> {
    for (let leftMs = totalMs; leftMs > 0; leftMs -= minPauseMs) {
      await sleep(Math.min(leftMs, minPauseMs), undefined, { ref: false })
      if (this.#hasFirstReport) return
    }
  }

  #nextBatch(): DiscoveryUpdate[] {
    const updates: DiscoveryUpdate[] = []
    let changes = 0
    for (const [key, watched] of Array.from(this.#watched)) {
      if (updates.length === maxDiscoveryUpdates || changes >= changesPerBatch) {
        this.#isDue = true
        break
      }
      const update = this.#updateOf(key, watched)
      if (update === undefined) continue
      updates.push(update)
      changes += (update.endpoints?.length ?? 0) + (update.removed?.length ?? 0)
      // It goes behind the others, so that busy sources do not starve them.
      this.#watched.delete(key)
      this.#watched.set(key, watched)
    }
    return updates
  }

  #updateOf(key: string, watched: Watched): DiscoveryUpdate | undefined {
    const { latest, settled } = watched
    const stored = this.#options.results().get(key)
    const isWaiting = stored?.emptySinceEpochMs !== undefined
    if (latest === undefined || (settled?.latest === latest && settled.stored === stored && !isWaiting))
      return undefined
    const grace = this.#document?.discovery?.emptyGrace ?? sourceDefaults.emptyGrace
    const graceMs = Math.min(latest.maxGraceMs, durationMs(grace))
    let update: DiscoveryUpdate | undefined
    try {
      const endpoints =
        typeof latest.endpoints === 'function' ? latest.endpoints(stored?.endpoints ?? []) : latest.endpoints
      update = sourceUpdate(key, stored, { endpoints, problem: latest.problem }, graceMs, Date.now())
    } catch (error) {
      update = sourceUpdate(key, stored, { endpoints: null, problem: causeOf(error) }, graceMs, Date.now())
    }
    if (update === undefined) watched.settled = { latest, stored }
    return update
  }
}
