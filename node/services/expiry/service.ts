/** The register of deadlines and outside services: collects this node's entries, and merges those of the others. */
import { expiryOf } from '../../state/accounts/api-tokens.ts'
import { inSlices } from '../../base/slices/slices.ts'
import type { Dependency } from '../../observe/dependencies/dependency.ts'
import { type Entry, mergeEntries, nameOf, toReport, withKnownSuccesses } from '../../observe/dependencies/entry.ts'
import { type Finding, finding } from '../../observe/findings/finding.ts'
import { expiryMetric } from '../../observe/metrics/expiry-metric.ts'
import type { Page } from '../../observe/metrics/metrics.ts'
import type { NodeReport, ReportedDependency } from '../../observe/report.ts'
import type { ClusterServiceContext, Service } from '../context.ts'
import { withDiscoveryScope } from './discovery-scope.ts'
import { secretDateFinder, type SecretDates } from './secrets.ts'
import { type Renewal, type Store, storeEntries, tokenEntries } from './stored.ts'

/** The store is read again after this time even without a change, because renewal times move. */
const rereadMs = 60_000
/** The times in the report are this old at most. A failure or a repair is reported at once. */
const reportMs = 5000
const maxUnmatched = 20

type Context = Pick<ClusterServiceContext, 'nodeId' | 'log' | 'cluster' | 'sealer' | 'services' | 'reports'>

export class ExpiryService implements Service {
  readonly #context: Context
  readonly #findSecretDates: ReturnType<typeof secretDateFinder>
  readonly #sources: (() => readonly Dependency[])[] = []
  /** From the replicated state, so no node reports them. */
  #stored: readonly Dependency[] = []
  #tokens: readonly Dependency[] = []
  #secrets: SecretDates = { entries: [], unmatched: [] }
  #read: (Store & { readonly atEpochMs: number }) | undefined
  #isReading = false
  #entries: readonly Entry[] = []
  #report = { atMs: -Infinity, failing: '', dependencies: [] as readonly ReportedDependency[] }

  constructor(context: Context) {
    this.#context = context
    this.#findSecretDates = secretDateFinder(context.sealer)
  }

  /** For a part of the node that is no service, and so has no `dependencies` hook. */
  addSource(source: () => readonly Dependency[]): void {
    this.#sources.push(source)
  }

  /** Those of the whole cluster, at most a second old. */
  entries(): readonly Entry[] {
    return this.#entries
  }

  everySecond(): void {
    const { nodeId, cluster, services, reports } = this.#context
    const nowEpochMs = Date.now()
    // While the log is replayed, the state has certificates and tokens that were replaced long ago.
    if (cluster.isCurrent()) {
      this.#readStore(nowEpochMs)
      const state = cluster.state()
      const tokens = state.apiTokens.map((token) =>
        token.expiresEpochMs === 0 ? { ...token, expiresEpochMs: expiryOf(token, state.user(token.owner)) } : token,
      )
      this.#tokens = tokenEntries(tokens, nowEpochMs)
    }
    const collected = [...services.call('dependencies'), ...this.#sources.map((source) => source())].flat()
    const own = withKnownSuccesses(collected, this.#entries)
    const replicated = [...this.#stored, ...this.#secrets.entries, ...this.#tokens]
    const merged = mergeEntries(nodeId, [...own, ...replicated], reports(), nowEpochMs)
    this.#entries = merged.map((entry) => withDiscoveryScope(entry, cluster.state().active.expanded))
    const failing = this.#entries.filter(({ failingNodes }) => failingNodes?.length)
    const key = failing.map((entry) => `${nameOf(entry)} ${entry.failingNodes!.join()}`).join()
    const atMs = performance.now()
    if (key === this.#report.failing && atMs - this.#report.atMs < reportMs) return
    // A failure that this node's success has ended is still in the other node's report.
    const others = reports().flatMap(({ id, dependencies = [] }) => (id === nodeId ? [] : dependencies))
    const failingElsewhere = new Set(others.filter(({ isFailing }) => isFailing).map(nameOf))
    this.#report = { atMs, failing: key, dependencies: toReport(own, failingElsewhere) }
  }

  report(): Partial<NodeReport> {
    const { dependencies } = this.#report
    return dependencies.length === 0 ? {} : { dependencies }
  }

  advisories(): Finding[] {
    return this.#secrets.unmatched.slice(0, maxUnmatched).map((path) => finding('info', 'secret-date-unmatched', path))
  }

  metrics(page: Page): void {
    expiryMetric(page, this.#entries, Date.now())
  }

  #readStore(nowEpochMs: number): void {
    const { cluster, log } = this.#context
    const { certificates, active, provider } = cluster.state()
    const read = this.#read
    const isSame = read?.certificates === certificates && read.active === active && read.provider === provider
    if (this.#isReading || (isSame && Math.abs(nowEpochMs - read.atEpochMs) < rereadMs)) return
    this.#isReading = true
    this.#read = { certificates, active, provider, atEpochMs: nowEpochMs }
    void this.#readInSlices(this.#read, nowEpochMs)
      .catch((error: Error) => log('error', `expiry dates cannot be read: ${error.message}`, { stack: error.stack }))
      .finally(() => (this.#isReading = false))
  }

  async #readInSlices(store: Store, nowEpochMs: number): Promise<void> {
    const { services } = this.#context
    const renewalOf: Renewal = (kind, name) => {
      if (kind === 'revocation-list') return services.call('revocationDeadline', name).find((one) => one !== undefined)
      if (kind !== 'certificate') return undefined
      return { renewalDueEpochMs: services.call('renewalDue', kind, name).find((epochMs) => epochMs !== undefined) }
    }
    this.#stored = await inSlices(storeEntries(store, renewalOf, nowEpochMs))
    this.#secrets = await inSlices(this.#findSecretDates(store))
  }
}
