/** For tests of the manager: a replicated state, a clock, and a CA and DNS provider in memory. */
import { generateKeyPairSync } from 'node:crypto'
import { setImmediate as turn } from 'node:timers/promises'
import type { Message } from '../../../../messages/message.ts'
import { Budgets } from '../../../observe/budget/budget.ts'
import { BudgetGate } from '../../../observe/budget/gate.ts'
import { Sealer } from '../../../traffic/certificates/seal.ts'
import { dayMs, makeCertificate } from '../../../traffic/certificates/testing/chain.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'
import { noChallenges } from '../../../traffic/proxy/runtime/challenges.ts'
import { applyCertificateCommand, CertificateStore } from '../../../state/certificates.ts'
import { commandLevel } from '../../../state/level.ts'
import { RecordStore } from '../../../state/records.ts'
import type { Outcome, Submission, SubmitResult } from '../../../state/types.ts'
import { ChallengeFeed } from '../service/challenge-feed.ts'
import type { DnsProvider } from '../service/dns/types.ts'
import { AcmeManager } from '../service/manager.ts'
import { plansOf } from '../service/plan.ts'
import { dnsValue, keyAuthorization } from '../service/protocol/challenges.ts'
import type { AcmeClient, Failure, Order, RenewalWindow, Result } from '../service/protocol/types.ts'
import { AcmeRecords } from '../service/records.ts'
import type { ServingReport } from '../service/serving.ts'
import { statusOf } from '../service/status.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

export const reason = (text: string): Message => ({ code: 'test.reason', params: {}, text })
const actor = { name: 'system', from: '', node: 'n1' }
const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const sealer = new Sealer(privateKey.export({ type: 'pkcs8', format: 'pem' }) as string)

interface FakeOrder {
  readonly hosts: readonly string[]
  readonly replaces: string | undefined
  readonly expiresEpochMs: number
  status: Order['status']
  keyPem?: string
}

export class World {
  nowEpochMs = Date.now()
  readonly table = new RecordStore()
  readonly store = new CertificateStore()
  readonly records = new AcmeRecords(
    () => ({
      active: revisionOf(this.#document),
      revision: 1,
      appliedIndex: this.#index,
      certificate: (name) => this.store.get(name),
      certificates: this.store.list,
      records: () => this.table,
    }),
    sealer,
  )
  readonly orders: FakeOrder[] = []
  readonly accountKeys = new Set<string>()
  readonly txt = new Set<string>()
  /** Every call of the CA or the DNS provider and every command, by name. */
  readonly steps: string[] = []
  readonly errors: string[] = []
  /** What the proxy responds to. */
  served = noChallenges
  /** By step: what it returns instead of succeeding. */
  readonly faults = new Map<string, Failure>()
  window: RenewalWindow | undefined
  /** By index: the CA never takes the order beyond this status. */
  readonly stuckOrders = new Map<number, 'pending' | 'processing'>()
  /** The `Retry-After` of a stuck order. */
  pollAfterMs: number | undefined
  orderLifetimeMs = 7 * dayMs
  /** The CA responds to a new order with its last one. */
  repeatsOrder = false
  otherNodes: ServingReport[] = []
  /** Called after each step has had its effect. */
  afterStep: (step: string) => void = () => undefined
  #document!: ConfigurationDocument
  readonly #budgets = new Budgets()
  #index = 0
  #manager!: AcmeManager
  #term = 0
  readonly #feed = new ChallengeFeed(
    this.records,
    async (challenges) => void (this.served = challenges),
    () => undefined,
  )

  constructor(certificates: readonly object[] = [{ name: 'shop', hosts: ['shop.example.test'] }]) {
    this.configure(certificates)
    this.elect()
  }

  configure(certificates: readonly object[] | undefined, listener: object = {}): void {
    const accounts = [{ name: 'main', directory: 'https://127.0.0.1/dir', agreeToTerms: true }]
    const dnsProviders = [{ name: 'corp', type: 'webhook', url: 'http://127.0.0.1/', secret: 'secret' }]
    const read = validateDocument({
      listeners: [{ name: 'web', address: '127.0.0.1', port: 80, ...listener }],
      ...(certificates && { acme: { accounts, dnsProviders, certificates } }),
    })
    if (!read.ok) throw new Error(JSON.stringify(read.problems))
    this.#document = read.document
  }

  /** Starts a new leader. `isNoticed` false: the old one still believes that it leads. */
  elect(isNoticed = true): void {
    if (isNoticed) this.#term++
    const term = this.#term
    this.#manager = new AcmeManager({
      records: this.records,
      gate: new BudgetGate(this.#budgets),
      actor,
      log: (level, text) => void (level === 'error' && this.errors.push(text)),
      submit: (submission) => this.submit(submission),
      leads: () => term === this.#term,
      reports: () => [
        { id: 'n1', revisionInForce: 1, challengesIndex: this.#feed.index ?? 0, vips: [] },
        ...this.otherNodes,
      ],
      nowEpochMs: () => this.nowEpochMs,
      sleep: async (delayMs) => {
        this.nowEpochMs += delayMs
        await turn()
      },
      outside: {
        client: () => this.#client,
        dnsProvider: async () => this.#dns,
        recordNameIn: (_zone, host) => this.#dns.recordName(host),
        openSecret: (secret) => secret,
      },
    })
  }

  /** Lets time pass, then ticks until the leader has nothing to do. */
  async run(afterMs = 0): Promise<void> {
    this.nowEpochMs += afterMs
    for (let ticks = 0; ticks < 50; ticks++) {
      const manager = this.#manager
      manager.tick()
      if (manager.isIdle) return
      while (!manager.isIdle) await turn()
      this.nowEpochMs += 1000
    }
    throw new Error(`the leader does not come to rest: ${this.steps.slice(-20).join(' ')}`)
  }

  status(name = 'shop') {
    return statusOf(plansOf(revisionOf(this.#document)).get(name)!, this.records, this.nowEpochMs)
  }

  get issued(): FakeOrder[] {
    return this.orders.filter(({ keyPem }) => keyPem !== undefined)
  }

  async requestRenewal(name = 'shop'): Promise<void> {
    const writes = [this.records.write('request', name, { requestedFor: this.store.get(name)?.index ?? 0 })]
    await this.submit({ kind: 'records', actor, table: 'acme', writes })
  }

  async upload(name = 'shop'): Promise<string> {
    const { pem: chain, keyPem } = await makeCertificate(name)
    const sealedKey = sealer.seal({ keyPair: name }, Buffer.from(keyPem))
    const stapling = { ocspResponse: new Uint8Array(), ocspFetch: false }
    const certificate = { kind: 'key-pair', name, chain, sealedKey, ...stapling } as const
    await this.submit({ kind: 'certificate-put', actor, certificate, summary: '' })
    return chain
  }

  async submit(submission: Submission): Promise<SubmitResult> {
    const index = ++this.#index
    const parts = { level: commandLevel, certificates: this.store, ticketKeys: undefined }
    if (
      submission.kind !== 'records' &&
      submission.kind !== 'certificate-put' &&
      submission.kind !== 'certificate-remove'
    )
      throw new Error(submission.kind)
    const verdict =
      submission.kind === 'records'
        ? this.table.write(submission.writes, index)
        : applyCertificateCommand(parts, { ...submission, id: '', atEpochMs: this.nowEpochMs }, index)
    this.#feed.feed()
    this.#did(submission.kind)
    await turn()
    return { ok: true, outcome: { ...verdict, id: '', index, revision: 1 } as Outcome }
  }

  #did(step: string): void {
    this.steps.push(step)
    this.afterStep(step)
  }

  async #step<T>(step: string, act: () => T | Promise<T>): Promise<Result<T>> {
    const result = this.faults.get(step) ?? { ok: true, value: await act() }
    this.#did(step)
    await turn()
    return result
  }

  #view(url: string): Order {
    const { status: actual, expiresEpochMs } = this.orders[Number(url)]!
    const stuckAt = this.stuckOrders.get(Number(url))
    const status = stuckAt === 'pending' || actual === 'valid' ? (stuckAt ?? actual) : actual
    return { url, status, expiresEpochMs, authorizations: [url], finalizeUrl: url, certificateUrl: url }
  }

  /** An order's index is also its URL, and that of its authorization and challenge, and its token. */
  readonly #client: AcmeClient = {
    directory: () => Promise.reject(new Error('not used')),
    register: ({ keyPem }) =>
      this.#step('register', () => {
        this.accountKeys.add(keyPem)
        return { keyPem, url: 'account' }
      }),
    newOrder: (_account, hosts, replaces) =>
      this.#step('newOrder', () => {
        if (this.repeatsOrder) return this.#view(String(this.orders.length - 1))
        const expiresEpochMs = this.nowEpochMs + this.orderLifetimeMs
        return this.#view(String(this.orders.push({ hosts, replaces, expiresEpochMs, status: 'pending' }) - 1))
      }),
    order: async (_account, url) => {
      const result = await this.#step('order', () => this.#view(url))
      const isDeferred = this.pollAfterMs !== undefined && this.stuckOrders.has(Number(url))
      return isDeferred ? { ...result, retryAtEpochMs: this.nowEpochMs + this.pollAfterMs! } : result
    },
    authorization: (_account, url) =>
      this.#step('authorization', () => {
        const { hosts, status } = this.orders[Number(url)]!
        const challenges = (['http-01', 'dns-01'] as const).map(
          (type) => ({ type, url, token: url, status: 'pending' }) as const,
        )
        const state = status === 'pending' || status === 'invalid' ? status : 'valid'
        const error = status === 'invalid' ? { error: { type: 'unauthorized', reason: reason('no response') } } : {}
        return { url, status: state, host: hosts[0]!, wildcard: false, challenges, ...error } as const
      }),
    respond: ({ keyPem }, url) =>
      this.#step('respond', () => {
        const expected = keyAuthorization(url, keyPem)
        const isValid =
          this.served.http.some((one) => one.keyAuthorization === expected) || this.txt.has(dnsValue(expected))
        const order = this.orders[Number(url)]!
        if (order.status === 'pending') order.status = isValid && !this.faults.has('validation') ? 'ready' : 'invalid'
        return { type: 'http-01', url, token: url, status: 'processing' } as const
      }),
    finalize: (_account, { url }, _hosts, keyPem) =>
      this.#step('finalize', () => {
        const order = this.orders[Number(url)]!
        if (order.status === 'ready') Object.assign(order, { status: 'valid', keyPem })
        return this.#view(url)
      }),
    downloadChain: (_account, url, hosts, keyPem) =>
      this.#step('downloadChain', async () => {
        if (keyPem !== this.orders[Number(url)]!.keyPem) throw new Error('the certificate is for another key')
        const fromDays = (this.nowEpochMs - Date.now() - 5000) / dayMs
        const { pem, certificate } = await makeCertificate(hosts[0]!, { names: hosts, fromDays, days: fromDays + 90 })
        const [notBeforeEpochMs, notAfterEpochMs] = [certificate.notBefore.getTime(), certificate.notAfter.getTime()]
        return { chainPem: pem, notBeforeEpochMs, notAfterEpochMs, certificateId: `id${url}` }
      }),
    renewalInfo: () => this.#step('renewalInfo', () => this.window),
  }

  readonly #dns: DnsProvider = {
    recordName: async (host) => `_acme-challenge.${host}`,
    add: ({ value }) => this.#step('add', () => this.txt.add(value)),
    remove: ({ value }) => this.#step('remove', () => this.txt.delete(value)),
    propagation: async () => ({ state: 'visible' }),
  }
}
