/** Loads and runs the xDS server while the configuration has `xds`, and reports on it. */
import { coded, type Message } from '../../../../messages/message.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { TlsMaterial } from '../../../traffic/proxy/tls/material.ts'
import type { AppliedPools, ClusterServiceContext, Service } from '../../../services/context.ts'
import type { BootstrapRequest, XdsNode, XdsView } from '../api-schemas.ts'
import { xdsMessages } from '../messages/en.ts'
import type { BootstrapResult } from './access.ts'
import type { Inputs, Supervisor } from './supervisor.ts'
import { disk, waitingDisk } from '../../../base/disk/disk.ts'

const importSupervisor = waitingDisk.lazy(() => import('./supervisor.ts'))
const importAccess = disk.lazy(() => import('./access.ts'))

const statusTopic = 'xds-status'

export class XdsService implements Service {
  readonly #context: ClusterServiceContext
  readonly #inputs: Inputs = { settings: undefined, applied: undefined, keyPairs: [], leaderlessSinceMs: Infinity }
  #supervisor: Supervisor | undefined
  /** Why the last thread ended. */
  #failure = ''
  #isStopped = false

  constructor(context: ClusterServiceContext) {
    this.#context = context
    context.peers.listen(statusTopic, () => this.#ownView())
  }

  configure({ xds }: EffectiveDocument): void {
    this.#inputs.settings = xds
    if (xds !== undefined) return this.#supervisor?.sendSettings()
    this.#failure = ''
    void this.#stopThread()
  }

  useCertificates({ keyPairs }: TlsMaterial): void {
    this.#inputs.keyPairs = keyPairs
  }

  usePools(applied: AppliedPools): void {
    this.#inputs.applied = applied
    this.#supervisor?.sendPools()
  }

  healthChanged(pool: string): void {
    this.#supervisor?.healthChanged(pool)
  }

  useVips(_vips: unknown, hasLeader: boolean): void {
    this.#inputs.leaderlessSinceMs = hasLeader ? Infinity : Math.min(this.#inputs.leaderlessSinceMs, performance.now())
  }

  everySecond(): void {
    if (this.#supervisor !== undefined) this.#supervisor.everySecond()
    else if (this.#inputs.settings !== undefined) this.#startThread().catch((error: Error) => this.#fail(error))
  }

  async #startThread(): Promise<void> {
    const loaded = await importSupervisor()
    if (this.#isStopped || this.#inputs.settings === undefined) return
    this.#supervisor ??= new loaded.Supervisor(this.#context, this.#inputs, (error) => this.#fail(error))
  }

  /** The next second starts a new thread. Clients keep their resources meanwhile. */
  #fail({ message: reason, stack }: Error): void {
    this.#context.log('error', xdsMessages.failed({ reason }).text, { stack })
    this.#failure = reason
    void this.#stopThread()
  }

  async #stopThread(): Promise<void> {
    const supervisor = this.#supervisor
    this.#supervisor = undefined
    await supervisor?.stop()
  }

  problems(): readonly Message[] {
    const reason = this.#supervisor?.status?.error ?? this.#failure
    return [...(reason === '' ? [] : [xdsMessages.failed({ reason })]), ...(this.#supervisor?.problems ?? [])]
  }

  #ownView(): XdsNode {
    const { isListening = false, clientCount = 0, rejectingCount = 0, clients = [] } = this.#supervisor?.status ?? {}
    const [problem] = this.problems()
    let state: XdsNode['state'] = problem === undefined ? 'waiting' : 'failed'
    if (isListening) state = 'serving'
    if (this.#inputs.settings === undefined) state = 'off'
    return { node: this.#context.nodeId, state, ...coded('error', problem), clientCount, rejectingCount, clients }
  }

  async view(): Promise<XdsView> {
    if (this.#inputs.settings === undefined) return { nodes: [this.#ownView()], missing: [] }
    const { byNode, missing } = await this.#context.peers.query(statusTopic, null)
    const others = ([...byNode.values()] as XdsNode[]).filter((one) => Array.isArray(one?.clients))
    return { nodes: [this.#ownView(), ...others].sort((a, b) => (a.node < b.node ? -1 : 1)), missing }
  }

  async bootstrap(request: BootstrapRequest): Promise<BootstrapResult> {
    return (await importAccess()).bootstrapOf(this.#context, request)
  }

  metrics(page: Page): void {
    if (this.#inputs.settings === undefined) return
    const status = this.#supervisor?.status
    page.gauge('haechi_xds_up', 'Whether the xDS server listens.', Number(status?.isListening === true))
    if (status === undefined) return
    page.gauge('haechi_xds_clients', 'Authenticated xDS streams.', status.clientCount)
    page.gauge('haechi_xds_rejecting_clients', 'xDS streams with a rejected update.', status.rejectingCount)
    page.counter('haechi_xds_responses_total', 'xDS responses sent.', status.responses)
    page.counter('haechi_xds_nacks_total', 'xDS responses that clients rejected.', status.nacks)
    page.counter(
      'haechi_xds_refused_streams_total',
      'xDS streams that the server refused or ended.',
      Object.entries(status.ended).map(([reason, count]) => [{ reason }, count]),
    )
  }

  stop(): Promise<void> {
    this.#isStopped = true
    return this.#stopThread()
  }
}
