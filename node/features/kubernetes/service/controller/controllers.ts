/** Runs the configured controllers on the leader, one pass at a time, and stores their status. */
import { ContactRecords } from '../../../../observe/dependencies/contact-records.ts'
import type { Dependency } from '../../../../observe/dependencies/dependency.ts'
import { discoveryMessages } from '../../../../../messages/en/discovery.ts'
import { causeOf, MessageError, textOf, type Message, messageAt } from '../../../../../messages/message.ts'
import { openPassword } from '../../../../traffic/certificates/passwords.ts'
import type { Sealer } from '../../../../traffic/certificates/seal.ts'
import { controllersOf, isManagedCertificate } from '../../../../config/change/managed.ts'
import { certificateNamesOf } from '../../../../config/schema/certificate-names.ts'
import type { KubernetesConnection } from '../../schema.ts'
import { same } from '../../../../config/values/same.ts'
import type { Page } from '../../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../../observe/report.ts'
import type { ClusterOverview } from '../../../../observe/schemas.ts'
import { validNamesIn } from '../../../../changes/effects/uncovered-hosts.ts'
import { VipPlacement } from '../../../../changes/effects/vip-placement.ts'
import { inSlices } from '../../../../base/slices/slices.ts'
import type { ClusterServiceContext, Service } from '../../../../services/context.ts'
import type { ClusterState } from '../../../../state/machine/state.ts'
import { kubernetesMessages } from '../../messages/en.ts'
import { createClient } from '../client/client.ts'
import type { KubernetesAccess } from '../client/types.ts'
import { commit, Controller, controllerActor, type Host } from './controller.ts'
import { logHardEffects } from './effects.ts'
import { Pacing } from './pacing.ts'
import { statusWrites, type PassResult } from './status-writes.ts'
import { kubernetesMetrics, kubernetesStatus, kubernetesTroubles, statusOf, storedStatus, withError } from './status.ts'

/** A pass for a change of Haechi's own state, which is mostly the controller's last revision, waits for a pause. */
const quietMs = 1000
/** Without changes, a pass repeats warnings that are due. */
const resyncMs = 60_000
const retryMs = 5000

export class KubernetesControllers implements Service {
  readonly #context: ClusterServiceContext
  readonly #host: Host
  readonly #running = new Map<string, { readonly controller: Controller; readonly access: KubernetesAccess }>()
  readonly #contacts = new ContactRecords()
  readonly #pacing = new Pacing()
  #isActive = false
  #isDirty = false
  /** Set from when a pass is scheduled until it ends. */
  #isBusy = false
  #lastPassMs = -Infinity
  #nextPassMs = 0
  /** What the last tick saw, compared by identity. */
  #seen: readonly unknown[] = []
  #pools: ClusterOverview['pools'] = []

  constructor(context: ClusterServiceContext) {
    this.#context = context
    this.#host = {
      ...context.cluster,
      selfId: context.nodeId,
      logEffects: (connection, before, after) =>
        logHardEffects(before, after, {
          pools: this.#pools,
          validNames: validNamesIn(context.cluster.state(), Date.now()),
          placement: context.services.get(VipPlacement),
          warn: (text) => context.log('warn', `Kubernetes controller ${connection}: ${text}`),
        }),
    }
  }

  useOverview({ pools }: ClusterOverview): void {
    this.#pools = this.#running.size === 0 ? [] : pools
  }

  everySecond(): void {
    const { cluster } = this.#context
    this.#isActive = cluster.isLeader() && !cluster.isStopping()
    if (!this.#isActive) {
      for (const name of this.#running.keys()) this.#stop(name)
      this.#seen = []
      return
    }
    if (this.#isBusy || performance.now() - this.#lastPassMs < quietMs) return
    const { document, certificates } = this.#host.state()
    const seen = [document, certificates, ...[...this.#running.values()].map(({ controller }) => controller.error)]
    const hasChanged = seen.some((value, at) => value !== this.#seen[at])
    this.#seen = seen
    if (hasChanged || performance.now() >= this.#nextPassMs) this.#schedule()
  }

  troubles(): NodeTrouble[] {
    return this.#context.cluster.state().isPassive ? [] : kubernetesTroubles(this.#host.state())
  }

  /** Only the leader contacts Kubernetes. Its watches are open for as long as the status has no error. */
  dependencies(): Dependency[] {
    const statuses = this.#context.cluster.isLeader() ? kubernetesStatus(this.#host.state()).controllers : []
    this.#contacts.retain(statuses.map(({ connection }) => connection))
    return statuses.map((status) => {
      const contact = this.#contacts.of(status.connection)
      if (status.error === '') contact.succeeded(Date.now())
      else if (status.errorCoded?.code !== kubernetesMessages.notListed().code)
        contact.failed(Date.now(), messageAt(status, 'error'))
      return { kind: 'kubernetes', name: status.connection, contact, ownFinding: 'kubernetes-failing' }
    })
  }

  metrics(page: Page): void {
    if (!this.#context.cluster.state().isPassive) kubernetesMetrics(page, this.#host.state())
  }

  readonly #schedule = (): void => {
    this.#isDirty = true
    if (this.#isBusy) return
    this.#isBusy = true
    const delayMs = this.#pacing.delayMs(performance.now())
    setTimeout(() => void this.#run(), delayMs).unref()
  }

  async #run(): Promise<void> {
    this.#isDirty = false
    this.#nextPassMs = performance.now() + resyncMs
    try {
      if (this.#isActive) await this.#pass()
    } catch (error) {
      this.#nextPassMs = performance.now() + retryMs
      this.#context.log('warn', `Kubernetes controller: ${textOf(causeOf(error))}`)
    }
    this.#lastPassMs = performance.now()
    this.#isBusy = false
    if (this.#isDirty && this.#isActive) this.#schedule()
  }

  async #pass(): Promise<void> {
    const names = controllersOf(this.#host.state().document)
    for (const name of this.#running.keys()) if (!names.includes(name)) this.#stop(name)
    const results: PassResult[] = []
    for (const name of names) results.push(await this.#reconcile(name))
    if (!this.#isActive) return
    await this.#store(results)
    if (!this.#isDirty) await this.#removeUnusedCertificates()
  }

  /** Never rejects: the failure of one controller does not affect the others. */
  async #reconcile(name: string): Promise<PassResult> {
    const state = this.#host.state()
    const connection = state.document.discovery?.kubernetes.find((one) => one.name === name)
    let status = storedStatus(state, name)
    if (connection?.controller === undefined || !this.#isActive) return { status }
    let outcomes: PassResult['outcomes']
    let error: Message | string | undefined
    try {
      const { sealer } = this.#context
      const controller = this.#controllerFor(name, accessOf(connection, state, sealer))
      const result = await controller.reconcile(connection.controller, sealer)
      if (result === 'again') this.#isDirty = true
      if (typeof result !== 'string') [status, outcomes] = [statusOf(name, result, controller.notices), result]
      else if (controller.error === undefined) return { status }
      error = controller.error
    } catch (failure) {
      error = causeOf(failure)
    }
    if (error !== undefined) this.#nextPassMs = performance.now() + retryMs
    return { status: withError(status, error), outcomes }
  }

  #controllerFor(name: string, access: KubernetesAccess): Controller {
    const running = this.#running.get(name)
    if (running !== undefined && same(running.access, access)) return running.controller
    this.#stop(name)
    const controller = new Controller(name, this.#host, createClient(access), this.#schedule)
    this.#running.set(name, { controller, access })
    return controller
  }

  #stop(name: string): void {
    this.#running.get(name)?.controller.stop()
    this.#running.delete(name)
  }

  async #store(results: readonly PassResult[]): Promise<void> {
    const state = this.#host.state()
    for (const { connection, error } of results.map(({ status }) => status)) {
      if (error !== '' && error !== storedStatus(state, connection).error)
        this.#context.log('warn', `Kubernetes controller ${connection}: ${error}`)
    }
    for (const writes of await inSlices(statusWrites(state.records('kubernetes'), results))) {
      const actor = controllerActor(this.#host)
      await commit(this.#host, { kind: 'records', actor, table: 'kubernetes', writes })
    }
  }

  async #removeUnusedCertificates(): Promise<void> {
    const { document, certificates } = this.#host.state()
    const managed = certificates.filter(({ name }) => isManagedCertificate(name))
    if (managed.length === 0) return
    const used = new Set(certificateNamesOf(document).map(({ name }) => name))
    const actor = controllerActor(this.#host)
    for (const { name, index: expect } of managed) {
      if (used.has(name) || !this.#isActive || this.#host.state().document !== document) continue
      await commit(this.#host, { kind: 'certificate-remove', actor, name, expect })
    }
  }
}

/** @throws MessageError if the token cannot be opened or a certificate is missing */
function accessOf(connection: KubernetesConnection, state: ClusterState, sealer: Sealer): KubernetesAccess {
  const token = connection.token === undefined ? undefined : openPassword(connection.token, sealer, 'discovery-token')
  if (connection.token !== undefined && token === undefined) throw new MessageError(discoveryMessages.tokenUnreadable())
  const missing = (name: string): MessageError => new MessageError(discoveryMessages.certificateMissing({ name }))
  const authorityOf = (name: string): string => {
    const stored = state.certificate(name)
    if (stored?.kind !== 'authority') throw missing(name)
    return stored.certificates
  }
  const keyPairOf = (name: string): KubernetesAccess['certificate'] => {
    const stored = state.certificate(name)
    const key = stored?.kind === 'key-pair' ? sealer.open({ keyPair: name }, stored.sealedKey) : undefined
    if (stored?.kind !== 'key-pair' || key === undefined) throw missing(name)
    return { cert: stored.chain, key: Buffer.from(key).toString() }
  }
  const { url, authority, certificate } = connection
  return {
    url,
    token,
    authority: authority === undefined ? undefined : authorityOf(authority),
    certificate: certificate === undefined ? undefined : keyPairOf(certificate),
  }
}
