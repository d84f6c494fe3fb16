/** How often three nodes try a destination that refuses its credential, and how soon alarms resume after a short fault. */
import { createServer } from 'node:http'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import anyTest, { type ExecutionContext } from 'ava'
import type { AlarmSettings } from '../../config/schema/alarm.ts'
import { Budgets } from '../../observe/budget/budget.ts'
import { ClusterState } from '../../state/machine/state.ts'
import { Alarms } from './alarms.ts'
import { assessed, overviewOf } from './testing/overview.ts'
import { mailReceiver } from './testing/receivers.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

/** The tests replace `Date.now`. */
const test = anyTest.serial
const [minuteMs, hourMs] = [60_000, 3600_000]
const names = ['n1', 'n2', 'n3']
const destination = { name: 'ops', minimumSeverity: 'info', heartbeatInterval: '1m' } as const

class Cluster {
  nowMs = 0
  leader = 'n1'
  /** When a node connected to the destination. */
  readonly attemptsMs: number[] = []
  readonly nodes = new Map<string, Alarms>()
  #document = ClusterState.empty().document
  #deliveries = 0

  constructor(t: ExecutionContext) {
    const { now } = Date
    Date.now = () => 1_790_000_000_000 + this.nowMs
    t.teardown(() => void (Date.now = now))
    const all = names.map(
      (nodeId) => new Budgets({ nodeId, key: Buffer.of(1), otherNodes: () => names.filter((one) => one !== nodeId) }),
    )
    const { membership } = ClusterState.empty()
    for (const budgets of all) {
      const { nodeId } = budgets
      budgets.shared.onWrite = (key, entry) => {
        for (const { shared } of all) shared.merge({ nowEpochMs: Date.now(), entries: [[key, entry]] })
      }
      const views = new Map(names.map((leader) => [leader, assessed(overviewOf({ self: nodeId, leader, pools: [] }))]))
      const state = { certificates: [], membership, clusterId: 'c', auditTotal: 0, auditSince: () => [] }
      const allowed = (): boolean => this.attemptsMs.push(this.nowMs) > 0
      const alarms = new Alarms({
        nodeId,
        budgets,
        log: () => undefined,
        sealer: undefined,
        told: () => void this.#deliveries--,
        rule: async () => {
          this.#deliveries++
          return allowed
        },
        nowMs: () => this.nowMs,
        assessment: () => views.get(this.leader)!,
        state: () => ({ ...state, active: revisionOf(this.#document) }),
      })
      this.nodes.set(nodeId, alarms)
    }
  }

  get sender(): Alarms {
    return this.nodes.get(this.leader)!
  }

  get isDelivering(): boolean {
    return this.sender.view().destinations[0]!.last?.ok === true
  }

  configure(settings: Partial<AlarmSettings>): void {
    this.#document = { ...this.#document, alarms: { webhooks: [], mail: [], syslog: [], ...settings } }
  }

  async pass(durationMs: number, stepMs = 5000): Promise<void> {
    for (const endMs = this.nowMs + durationMs; this.nowMs < endMs;) {
      this.nowMs += stepMs
      for (const node of this.nodes.values()) node.tick()
      while (this.#deliveries > 0) await new Promise(setImmediate)
    }
  }

  async sendTest(): Promise<boolean | undefined> {
    const answer = await this.sender.test('ops', 'admin')
    this.#deliveries--
    return answer?.ok
  }
}

async function withWebhook(t: ExecutionContext) {
  const reply: { status: number; headers?: Record<string, string> } = { status: 401 }
  const server = createServer((request, response) => {
    request.resume().on('end', () => response.writeHead(reply.status, reply.headers).end())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  const cluster = new Cluster(t)
  cluster.configure({
    webhooks: [{ ...destination, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }],
  })
  return { cluster, reply }
}

async function withMail(t: ExecutionContext, options: { readonly loginError?: string } = {}) {
  const { port, close } = await mailReceiver({ login: 'haechi\0right', ...options })
  t.teardown(close)
  const cluster = new Cluster(t)
  const server = { host: '127.0.0.1', port, security: 'none', from: 'a@example.com', to: ['b@example.com'] } as const
  const usePassword = (password: string): void =>
    cluster.configure({ mail: [{ ...destination, ...server, user: 'haechi', password }] })
  usePassword('wrong')
  return { cluster, usePassword }
}

test('a wrong password is one finding and 3 attempts in any 4 hours, with a new leader each hour', async (t) => {
  const { cluster } = await withMail(t)
  for (let hour = 0; hour < 24; hour++) {
    cluster.leader = names[hour % 3]!
    await cluster.pass(hourMs, minuteMs)
    t.is([...cluster.nodes.values()].flatMap(({ troubles }) => troubles).length, 1)
  }
  const { attemptsMs } = cluster
  t.log(`attempts at minutes ${attemptsMs.map((ms) => ms / minuteMs).join(' ')}`)
  t.true(attemptsMs.length >= 12)
  for (const [at, ms] of attemptsMs.entries()) t.true((attemptsMs[at + 3] ?? Infinity) - ms > 4 * hourMs)
})

test('a corrected password is tried at once', async (t) => {
  const { cluster, usePassword } = await withMail(t)
  await cluster.pass(2 * hourMs, minuteMs)
  usePassword('right')
  await cluster.pass(5000)
  t.true(cluster.isDelivering)
})

test('a test is sent after Retry-After, and its success resumes deliveries', async (t) => {
  const { cluster, reply } = await withWebhook(t)
  Object.assign(reply, { status: 429, headers: { 'retry-after': '3600' } })
  await cluster.pass(30 * minuteMs, minuteMs)
  t.is(cluster.attemptsMs.length, 1)
  reply.status = 204
  t.true(await cluster.sendTest())
  await cluster.pass(5000)
  t.true(cluster.isDelivering)
})

for (const status of [401, 503]) {
  test(`a ${status} is retried within seconds`, async (t) => {
    const { cluster, reply } = await withWebhook(t)
    reply.status = status
    await cluster.pass(10_000)
    reply.status = 204
    await cluster.pass(5000)
    t.deepEqual([cluster.attemptsMs.length, cluster.isDelivering], [2, true])
  })
}

test("a mail server's temporary login failure is no refusal", async (t) => {
  const { cluster } = await withMail(t, { loginError: '454 4.7.0 Temporary authentication failure' })
  await cluster.pass(minuteMs)
  t.is(cluster.attemptsMs.length, 4)
})
