/** Consul Connect on one node: the shared watches of the sources that run here, the stored certificates, and the status. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { causeOf, coded, messageAt, type Message } from '../../../../messages/message.ts'
import { resultKey } from '../../../config/rules/discovery.ts'
import type { DiscoverySource } from '../../../config/schema/discovery.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { same } from '../../../config/values/same.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import type { MeshView } from '../api-schemas.ts'
import { defaultIdentity, type ConsulConnection } from '../schema.ts'
import type { ConsulContext } from './consul.ts'
import { certificateState, expiryMessage, meshMetrics, meshTroubles, sourceState } from './mesh-status.ts'
import { MeshStore } from './mesh-store.ts'
import { MeshWatch } from './mesh-watch.ts'
import { watchSidecars } from './sidecars.ts'

/** An unused certificate stays this long, because replaced members serve until their successors are checked. */
const lingerSeconds = 60

/** The errors of a request whose certificate a sidecar has refused. */
const refusedCauses = new Set(['no-member-available', 'member-tls-failed', 'member-closed'])

export class Connect {
  readonly #context: ServiceContext
  readonly #store: MeshStore
  readonly #watches = new Map<string, MeshWatch>()
  readonly #unusedSeconds = new Map<string, number>()
  /** The problems of the sources that run here, by result key. A cluster reads the replicated results instead. */
  readonly #problems = new Map<string, Message | string>()
  #sources: readonly { readonly pool: string; readonly key: string; readonly settings: DiscoverySource }[] = []
  /** Those that `#sources` use. */
  #connections: readonly ConsulConnection[] = []
  #lastTurn = Promise.resolve()
  #isStopped = false

  constructor(context: ServiceContext) {
    this.#context = context
    this.#store = new MeshStore(context)
    this.stateChanged()
  }

  configure({ pools, discovery }: EffectiveDocument): Promise<void> {
    this.#sources = pools.flatMap(({ name: pool, discover = [] }) =>
      discover
        .filter(({ connect }) => connect === true)
        .map((settings) => ({ pool, key: resultKey(pool, settings), settings })),
    )
    const keys = new Set(this.#sources.map(({ key }) => key))
    for (const key of this.#problems.keys()) if (!keys.has(key)) this.#problems.delete(key)
    const used = new Set(this.#sources.map(({ settings }) => settings.connection))
    this.#connections = discovery?.consul.filter(({ name }) => used.has(name)) ?? []
    return this.#store.refresh()
  }

  stateChanged(): void {
    void this.#store.refresh()
  }

  /** Runs a source with `connect`. */
  async watch(context: ConsulContext): Promise<void> {
    if (context.signal.aborted || this.#isStopped) return
    const note = (problem: Message | string = ''): void => {
      if (!context.signal.aborted) this.#problems.set(resultKey(context.pool, context.settings), problem)
    }
    const report: ConsulContext['report'] = (endpoints, problem, maxGraceMs) => {
      note(problem)
      context.report(endpoints, problem, maxGraceMs)
    }
    const fail: ConsulContext['fail'] = (problem) => {
      note(problem)
      context.fail(problem)
    }
    const pace = (): Promise<void> => (this.#lastTurn = this.#lastTurn.then(() => nextTurn()))
    try {
      await watchSidecars({ ...context, report, fail }, this.#watchOf(context), pace)
    } catch (error) {
      note(causeOf(error))
      throw error
    }
  }

  /** Retries failed writes, and removes what no source needs any more. */
  everySecond(): void {
    const isUsed = (connection: string): boolean => this.#connections.some(({ name }) => name === connection)
    for (const [connection, watch] of this.#watches) {
      if (watch.listeners.size > 0 || (isUsed(connection) && this.#context.cluster?.isLeader() !== false)) {
        void watch.save()
        continue
      }
      watch.stop()
      this.#watches.delete(connection)
    }
    for (const connection of this.#store.all.keys()) {
      const seconds = isUsed(connection) ? 0 : (this.#unusedSeconds.get(connection) ?? 0) + 1
      this.#unusedSeconds.set(connection, seconds)
      if (seconds < lingerSeconds) continue
      this.#unusedSeconds.delete(connection)
      void this.#store.put(connection, undefined)
    }
  }

  views(): MeshView[] {
    return this.#connections.map(({ name: connection, identity = defaultIdentity }) => {
      const sources = this.#sources
        .filter(({ settings }) => settings.connection === connection)
        .map(({ pool, key, settings: { name, service } }) => {
          const problem = this.#problemOf(key)
          return { pool, source: name, service: service!, state: sourceState(problem), ...coded('detail', problem) }
        })
      const stored = this.#store.all.get(connection)
      const view = { connection, identity, state: certificateState(stored?.leaf, sources, Date.now()), sources }
      if (stored === undefined) return { ...view, certificate: null }
      const { spiffeId, serialNumber, notBeforeEpochMs, notAfterEpochMs } = stored.leaf
      const roots = stored.roots.certificates.length
      return { ...view, certificate: { spiffeId, serialNumber, notBeforeEpochMs, notAfterEpochMs, roots } }
    })
  }

  /** None in `haechi run`, where they would only fail `/health`: a restart would lose the certificate. */
  troubles(): NodeTrouble[] {
    if (this.#context.cluster?.isCurrent() !== true) return []
    return this.views().flatMap((view) => meshTroubles(view, Date.now()))
  }

  poolFault(pool: string, cause: string): ReturnType<Required<Service>['poolFault']> {
    if (!refusedCauses.has(cause)) return undefined
    for (const { key, settings } of this.#sources.filter((source) => source.pool === pool)) {
      const setting = `pools/${pool}/discover/${settings.name}`
      const leaf = this.#store.all.get(settings.connection!)?.leaf
      if (leaf !== undefined && leaf.notAfterEpochMs <= Date.now())
        return { setting, detail: expiryMessage('expired', leaf) }
      const detail = this.#problemOf(key)
      if (detail && cause === 'no-member-available' && (leaf === undefined || sourceState(detail) === 'denied'))
        return { setting, detail }
    }
    return undefined
  }

  metrics(page: Page): void {
    if (this.#connections.length > 0) meshMetrics(page, this.views())
  }

  stop(): void {
    this.#isStopped = true
    for (const watch of this.#watches.values()) watch.stop()
  }

  #watchOf({ connection: { name, identity = defaultIdentity }, server }: ConsulContext): MeshWatch {
    const access = { connection: name, identity, server }
    const running = this.#watches.get(name)
    if (running !== undefined && same(running.access, access)) return running
    running?.stop()
    const watch = new MeshWatch(access, this.#store)
    this.#watches.set(name, watch)
    return watch
  }

  #problemOf(key: string): Message | string | undefined {
    const { cluster } = this.#context
    if (cluster === undefined) return this.#problems.get(key)
    const result = cluster.state().discovery.get(key)
    return result && messageAt(result, 'error')
  }
}
