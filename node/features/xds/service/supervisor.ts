/** Runs one xDS thread. Its ports are open only while it has the cluster's current pools and credentials. */
import { hash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { Thread } from '../../../base/threads/thread.ts'
import type { Message } from '../../../../messages/message.ts'
import { same } from '../../../config/values/same.ts'
import type { KeyPairMaterial } from '../../../traffic/proxy/tls/material.ts'
import type { AppliedPools, ClusterServiceContext } from '../../../services/context.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { xdsMessages } from '../messages/en.ts'
import { defaultMaxClients, type Xds } from '../schema.ts'
import { addressesOf, tokenOf } from './access.ts'
import { Feed } from './feed.ts'
import type { CredentialCheck, PortPlan, ServerSettings, ServerStatus, ToThread } from './thread-messages.ts'

/** A node without a leader misses drains and withdrawn credentials, so its clients must move to another. */
const leaderlessMs = 10_000
/** The pause between two updates, in which health changes accumulate. */
const batchMs = 50

/** The service keeps these current. */
export interface Inputs {
  settings: Xds | undefined
  applied: AppliedPools | undefined
  keyPairs: readonly KeyPairMaterial[]
  /** `Infinity` while there is a leader. */
  leaderlessSinceMs: number
}

export class Supervisor {
  status: ServerStatus | undefined
  problems: Message[] = []
  readonly #context: ClusterServiceContext
  readonly #inputs: Readonly<Inputs>
  readonly #onFailure: (error: Error) => void
  readonly #thread = new Thread<ToThread | CredentialCheck, ServerStatus | CredentialCheck>(
    new URL('./server-thread.ts', import.meta.url),
    {
      name: 'xds',
      resourceLimits: { maxOldGenerationSizeMb: 512 },
      onMessage: (message) =>
        'kind' in message ? void this.#check(message).catch(this.#onFailure) : this.#useStatus(message),
      onError: (error) => this.#onFailure(error),
    },
  )
  readonly #feed = new Feed((message) => this.#thread.post(message))
  readonly #tokens = new WeakMap<object, string | undefined>()
  #sentSettings: ServerSettings | undefined
  #sentRevision = -1
  /** The cluster's revision when this node last caught up with it; `Infinity` before. */
  #neededRevision = Infinity
  #isCatchingUp = false
  #isFeeding = false
  #isFeedDue = false
  #isStopped = false

  constructor(context: ClusterServiceContext, inputs: Readonly<Inputs>, onFailure: (error: Error) => void) {
    this.#context = context
    this.#inputs = inputs
    this.#onFailure = onFailure
    this.sendPools()
    this.everySecond()
  }

  #useStatus(status: ServerStatus): void {
    const { log, proxy } = this.#context
    const [first] = status.clients
    if (status.nacks > (this.status?.nacks ?? 0) && first?.state === 'rejected')
      log('warn', 'an xDS client rejected an update', { client: first.address, reason: first.reason })
    proxy.reserveDescriptors(status.connections - (this.status?.connections ?? 0))
    this.status = status
  }

  /** Confirms a new stream only if the thread has no credential that the cluster has withdrawn. */
  async #check({ id }: CredentialCheck): Promise<void> {
    const { cluster } = this.#context
    const state = (await cluster.confirmAccess()) ? cluster.accessState() : undefined
    if (this.#isStopped) return
    const current = state?.document.xds?.credentials ?? []
    const isKept = (known: Xds['credentials'][number]): boolean => current.some((one) => same(one, known))
    // While a withdrawal is being applied, the client retries.
    const ok = state !== undefined && this.#inputs.settings?.credentials.every(isKept) === true
    this.#thread.post({ kind: 'check', id, ok })
  }

  everySecond(): void {
    if (performance.now() - this.#inputs.leaderlessSinceMs > leaderlessMs) this.#neededRevision = Infinity
    else if (this.#neededRevision === Infinity && !this.#isCatchingUp) this.#catchUp().catch(this.#onFailure)
    if (this.#feed.undecided.size > 0) this.sendPools()
    this.sendSettings()
  }

  async #catchUp(): Promise<void> {
    const { cluster } = this.#context
    this.#isCatchingUp = true
    if ((await cluster.readBarrier()).ok) this.#neededRevision = cluster.state().revision
    this.#isCatchingUp = false
    this.sendSettings()
  }

  healthChanged(pool: string): void {
    if (this.#feed.healthChanged(pool)) this.sendPools()
  }

  sendPools(): void {
    this.#isFeedDue = true
    if (!this.#isFeeding) this.#runFeed().catch(this.#onFailure)
  }

  async #runFeed(): Promise<void> {
    this.#isFeeding = true
    // Not within the caller's turn: the health checks may be halfway through a pool.
    await delay(0)
    while (this.#isFeedDue && !this.#isStopped && this.#inputs.applied !== undefined) {
      const { applied } = this.#inputs
      this.#isFeedDue = false
      await inSlices(this.#feed.send(applied, performance.now()))
      this.#sentRevision = applied.revision
      this.sendSettings()
      await delay(batchMs)
    }
    this.#isFeeding = false
  }

  sendSettings(): void {
    const { settings: xds } = this.#inputs
    if (xds === undefined) return
    this.problems = []
    const credentials: Record<string, string> = {}
    for (const credential of xds.credentials) {
      const token = this.#tokens.get(credential) ?? tokenOf(this.#context, credential)
      this.#tokens.set(credential, token)
      if (token === undefined) this.problems.push(xdsMessages.unreadableSecret({ name: credential.name }))
      else credentials[hash('sha256', token)] = credential.name
    }
    const ports = this.#sentRevision >= this.#neededRevision ? this.#portsOf(xds) : []
    const settings = { ports, credentials, maxClients: xds.maxClients ?? defaultMaxClients }
    if (!same(settings, this.#sentSettings)) this.#thread.post({ kind: 'settings', settings })
    this.#sentSettings = settings
  }

  #portsOf(xds: Xds): PortPlan[] {
    const addresses = addressesOf(this.#context, xds)
    for (const { node: name } of xds.listen ?? [])
      if (!addresses.has(name)) this.problems.push(xdsMessages.unknownNode({ name }))
    const host = addresses.get(this.#context.nodeId)?.bound
    if (host === undefined) return []
    const ports: PortPlan[] = xds.plaintextPort === undefined ? [] : [{ host, port: xds.plaintextPort }]
    if (xds.port === undefined) return ports
    const pair = this.#inputs.keyPairs.find(({ name }) => name === xds.certificate)
    if (pair === undefined) this.problems.push(xdsMessages.missingCertificate({ name: xds.certificate! }))
    else ports.push({ host, port: xds.port, tls: { cert: pair.chain, key: pair.key } })
    return ports
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#context.proxy.reserveDescriptors(-(this.status?.connections ?? 0))
    await this.#thread.stop()
  }
}
