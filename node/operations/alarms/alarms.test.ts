/** Two nodes with the same alarms and one receiver: each alarm is sent once, also across a leader change. */
import test, { type ExecutionContext } from 'ava'
import type { ClusterOverview } from '../../api/contract/types.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import { ReportReader, ReportWriter } from '../../observe/gossip/gossip.ts'
import { Peers } from '../../services/peers.ts'
import { entryDetail } from '../../state/audit-content.ts'
import { ClusterState } from '../../state/machine/state.ts'
import type { AuditEntry } from '../../state/types.ts'
import { Alarms } from './alarms.ts'
import { acknowledged, silenced } from './record.ts'
import { assessed, memberOf, overviewOf, poolOf, reportOf } from './testing/overview.ts'
import { httpReceiver } from './testing/receivers.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const epoch = 1_790_000_000_000

class Cluster {
  nowMs = 0
  leader = 'n1'
  quorum = true
  isDown = false
  pools: ClusterOverview['pools'] | undefined
  document: ConfigurationDocument
  readonly audit: AuditEntry[] = []
  readonly nodes: Record<string, Alarms> = {}
  /** Nodes that run and hear each other. */
  alive: string[]
  #deliveries = 0
  readonly #peers = new Map<string, Peers>()
  readonly #membership = ClusterState.empty().membership

  constructor(port: number, names: readonly string[]) {
    const result = validateDocument({
      haechi: 1,
      alarms: { webhooks: [{ name: 'chat', url: `http://127.0.0.1:${port}/` }] },
    })
    if (!result.ok) throw new Error(JSON.stringify(result.problems))
    this.document = result.document
    this.alive = [...names]
    for (const name of names) this.start(name)
  }

  start(nodeId: string): void {
    const otherNodes = (): string[] => this.alive.filter((name) => name !== nodeId)
    const broadcast = (data: Uint8Array): void => otherNodes().forEach((to) => this.#peers.get(to)!.hear(nodeId, data))
    this.#peers.set(nodeId, new Peers({ otherNodes, broadcast }))
    this.nodes[nodeId] = new Alarms({
      nodeId,
      peers: this.#peers.get(nodeId)!,
      log: () => undefined,
      sealer: undefined,
      told: () => {
        this.#deliveries--
        this.#gossip()
      },
      rule: async () => {
        this.#deliveries++
        return () => true
      },
      nowMs: () => this.nowMs,
      nowEpochMs: () => epoch + this.nowMs,
      assessment: () => assessed(this.#overview(nodeId)),
      state: () => ({
        active: revisionOf(this.document),
        certificates: [],
        membership: this.#membership,
        clusterId: 'c',
        auditTotal: this.audit.length,
        auditSince: (after, limit, actions) =>
          this.audit.filter(({ index, action }) => index > after && actions.test(action)).slice(0, limit),
      }),
    })
  }

  #overview(self: string): ClusterOverview {
    return overviewOf({
      self,
      leader: this.quorum ? this.leader : '',
      quorum: this.quorum,
      pools: this.pools ?? [poolOf('web', memberOf('a', this.isDown ? 'down' : 'up'), memberOf('b'))],
    })
  }

  #gossip(): void {
    for (const from of this.alive)
      for (const to of this.alive) if (to !== from) this.nodes[to]!.heardHistory(this.nodes[from]!.sharedHistory)
    const shared = this.nodes[this.leader]?.shared
    if (shared === undefined || !this.alive.includes(this.leader)) return
    // Encode and decode the report, as between real nodes.
    const report = new ReportReader().read(
      this.leader,
      new ReportWriter().write(reportOf(this.leader, { alarms: shared })),
    )
    for (const name of this.alive) if (name !== this.leader) this.nodes[name]!.heard(this.leader, report!.alarms!)
  }

  /** Advances the clock. It stands still while a notification is being delivered. */
  async pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second += 2) {
      this.nowMs += 2000
      for (const name of this.alive) this.nodes[name]!.tick()
      this.#gossip()
      while (this.#deliveries > 0) await new Promise((resolve) => setTimeout(resolve, 1))
    }
  }
}

async function setUp(
  t: ExecutionContext,
  names: readonly string[] = ['n1', 'n2'],
  answer?: (request: number) => number,
) {
  const hook = await httpReceiver(answer)
  t.teardown(() => hook.close())
  const cluster = new Cluster(hook.port, names)
  const told = (): string[] =>
    hook.got.flatMap(({ body }) => {
      const { node, alarms } = JSON.parse(body) as {
        node: string
        alarms: { status: string; condition: string; object: string }[]
      }
      return alarms.map(({ status, condition, object }) => `${node} ${status} ${condition} ${object}`)
    })
  /** Waits until the receiver has these notifications. */
  const hears = async (expected: readonly string[]): Promise<void> => {
    for (let round = 0; round < 200 && told().length < expected.length; round++) await cluster.pass(2)
    await cluster.pass(10)
    t.deepEqual(told(), expected)
  }
  return { cluster, hook, told, hears }
}

function enableHeartbeat(cluster: Cluster): void {
  const alarms = cluster.document.alarms!
  const webhooks = alarms.webhooks.map((one) => ({ ...one, heartbeatInterval: '1m' }))
  cluster.document = { ...cluster.document, alarms: { ...alarms, webhooks } }
}

test('heartbeats list no alarm, continue after a failover, and stop without a leader', async (t) => {
  const { cluster, hook, told } = await setUp(t)
  const senders = (): string[] =>
    hook.got
      .map(({ body }) => JSON.parse(body))
      .filter(({ heartbeat }) => heartbeat)
      .map(({ node }) => node)
  enableHeartbeat(cluster)
  await cluster.pass(100)
  t.deepEqual(senders(), ['n1', 'n1'])
  cluster.leader = 'n2'
  await cluster.pass(70)
  t.deepEqual(senders(), ['n1', 'n1', 'n2', 'n2'])
  t.deepEqual(told(), [])
  cluster.quorum = false
  await cluster.pass(130)
  t.is(senders().length, 4)
})

test('refused heartbeats are retried and reported until one is accepted', async (t) => {
  const { cluster } = await setUp(t, ['n1'], (request) => (request <= 3 ? 400 : 204))
  enableHeartbeat(cluster)
  await cluster.pass(30)
  t.like(cluster.nodes['n1']!.troubles, [{ condition: 'destination-failing', object: 'chat' }])
  await cluster.pass(20)
  t.deepEqual(cluster.nodes['n1']!.troubles, [])
})

test('only the leader notifies, and its successor continues after a failover', async (t) => {
  const { cluster, hears } = await setUp(t)
  await cluster.pass(100)
  cluster.isDown = true
  const first = ['n1 raised member-down web/a']
  await hears(first)
  cluster.alive = ['n2']
  cluster.leader = 'n2'
  await cluster.pass(60)
  await hears(first)
  cluster.isDown = false
  await hears([...first, 'n2 cleared member-down web/a'])
  t.is(cluster.nodes['n2']!.view().recent[0]?.object, 'web/a')
})

test('a restarted node repeats no notification, and keeps the start time of an alarm', async (t) => {
  const { cluster, hears } = await setUp(t)
  cluster.isDown = true
  await hears(['n1 raised member-down web/a'])
  const since = cluster.nodes['n1']!.view().present[0]!.sinceEpochMs
  cluster.start('n2')
  await cluster.pass(4)
  t.is(cluster.nodes['n2']!.view().present[0]?.sinceEpochMs, since)
  cluster.leader = 'n2'
  cluster.alive = ['n2']
  await hears(['n1 raised member-down web/a'])
})

test('without a quorum, each node sends only its no-quorum alarm, once', async (t) => {
  const { cluster, hears } = await setUp(t)
  await cluster.pass(100)
  cluster.quorum = false
  cluster.isDown = true
  await cluster.pass(60)
  await hears(['n1 raised no-quorum n1', 'n2 raised no-quorum n2'])
})

test('an unreachable destination raises an alarm, and gets the current state when it returns', async (t) => {
  let broken = true
  const { cluster, hook, told } = await setUp(t, ['n1'], () => (broken ? 500 : 200))
  cluster.isDown = true
  for (let round = 0; round < 200 && hook.got.length < 4; round++) await cluster.pass(2)
  cluster.document = structuredClone(cluster.document)
  await cluster.pass(4)
  t.like(cluster.nodes['n1']!.troubles[0], {
    condition: 'destination-failing',
    object: 'chat',
    detail: 'HTTP 500 Internal Server Error',
  })
  t.like(cluster.nodes['n1']!.view().destinations[0], { name: 'chat', last: { ok: false } })
  cluster.isDown = false
  await cluster.pass(90)
  ;[broken, hook.got.length] = [false, 0]
  await cluster.pass(700)
  t.deepEqual(told(), [], 'what has come and gone meanwhile is not told late')
  cluster.isDown = true
  for (let round = 0; round < 200 && hook.got.length < 1; round++) await cluster.pass(2)
  await cluster.pass(4)
  t.deepEqual([told(), cluster.nodes['n1']!.troubles], [['n1 raised member-down web/a'], []])
})

test('a silenced alarm is sent only if it is still active when the silence ends', async (t) => {
  const { cluster, hears, told } = await setUp(t, ['n1'])
  const detail = entryDetail('words', {
    id: 's',
    condition: 'member-down',
    object: '',
    untilEpochMs: epoch + 300_000,
    comment: '',
  })
  cluster.audit.push({
    index: 1,
    atEpochMs: epoch,
    actor: { name: 'olga', from: '', node: 'n1' },
    action: silenced,
    detail,
    revision: null,
  })
  cluster.isDown = true
  await cluster.pass(200)
  t.deepEqual(told(), [])
  t.true(cluster.nodes['n1']!.view().present[0]?.silenced)
  await hears(['n1 raised member-down web/a'])
  t.true(cluster.nowMs >= 300_000)
})

/** Pools a, b and c share a server. `dead` and `empty` name the pools in which it is down, and the other member too. */
const sharing = (dead: string, empty = '') =>
  ['a', 'b', 'c'].map((name, at) =>
    poolOf(
      name,
      { ...memberOf('shared', dead.includes(name) ? 'down' : 'up'), healthSinceEpochMs: 1 },
      { ...memberOf('own', empty.includes(name) ? 'down' : 'up'), address: `192.0.2.${at + 1}` },
    ),
  )

async function withPager(t: ExecutionContext) {
  const { cluster, hook } = await setUp(t, ['n1'])
  const webhooks = cluster.document.alarms.webhooks.map((one) => ({ ...one, format: 'slack' }))
  cluster.document = { ...cluster.document, alarms: { ...cluster.document.alarms, webhooks } }
  /** Returns the messages of the next 40 s. */
  const stage = async (pools) => {
    cluster.pools = pools
    await cluster.pass(40)
    return hook.got.splice(0).map(({ body }) => body)
  }
  const record = (action, condition, object) => {
    const detail = entryDetail('words', { id: 's', condition, object, untilEpochMs: 2 * epoch, comment: '' })
    cluster.audit.push({ index: 1, atEpochMs: epoch + cluster.nowMs, actor: { name: 'admin' }, action, detail })
  }
  return { stage, record }
}

test('notifications give the address of a member, also when it returns, and the servers of a pool', async (t) => {
  const { cluster, hook, hears } = await setUp(t, ['n1'])
  const second = { ...memberOf('server-2', 'down', 'connection refused'), address: '192.0.2.22' }
  const texts = (): string[] => hook.got.map(({ body }) => JSON.parse(body).text)
  cluster.pools = [poolOf('web', memberOf('server-1'), second)]
  const raised = 'n1 raised member-down web/server-2'
  await hears([raised])
  t.regex(texts()[0]!, /Member web\/server-2 \(192\.0\.2\.22:80\) is down: connection refused/)
  cluster.pools = [poolOf('web', memberOf('server-1'), { ...second, health: 'up' })]
  const cleared = 'n1 cleared member-down web/server-2'
  await hears([raised, cleared])
  t.regex(texts()[1]!, /Member web\/server-2 \(192\.0\.2\.22:80\) is down/)
  cluster.pools = [poolOf('web', second)]
  await hears([raised, cleared, 'n1 raised pool-empty web'])
  t.regex(texts()[2]!, /Servers: 192\.0\.2\.22:80\./)
})

test('a dead server in three pools is one webhook request, which still has the alarm of each member', async (t) => {
  const { cluster, hook, told } = await setUp(t, ['n1'])
  cluster.pools = sharing('abc')
  await cluster.pass(40)
  t.is(hook.got.length, 1)
  t.regex(
    JSON.parse(hook.got[0].body).text,
    /^\[warning\] Server 192.0.2.10:80 is down.*a\/shared.*b\/shared.*c\/shared.*$/,
  )
  t.deepEqual(
    told().slice(1),
    ['a', 'b', 'c'].map((pool) => `n1 raised member-down ${pool}/shared`),
  )
})

test('a chat gets one message for a dead server, and one when it has returned to its pools one by one', async (t) => {
  const { stage } = await withPager(t)
  t.is((await stage(sharing('abc', 'a'))).length, 1)
  t.deepEqual(await stage(sharing('c')), [])
  const rest = [...(await stage(sharing(''))), ...(await stage(sharing('')))]
  t.is(rest.length, 1)
  t.notRegex(rest[0], /Member|Pool/)
})

for (const action of [acknowledged, silenced]) {
  test(`${action} of a dead server does not hide the later outage of a pool`, async (t) => {
    const { stage, record } = await withPager(t)
    await stage(sharing('abc', 'a'))
    record(action, 'server-down', '192.0.2.10:80')
    t.deepEqual(await stage(sharing('abc', 'a')), [])
    t.regex((await stage(sharing('abc', 'ab'))).join(), /Pool b has no healthy members/)
  })
}

for (const condition of ['server-down', 'member-down']) {
  test(`a silence of ${condition} covers planned work on a server, but not a pool that it leaves empty`, async (t) => {
    const { stage, record } = await withPager(t)
    record(silenced, condition, '')
    t.deepEqual(await stage(sharing('abc')), [])
    t.regex((await stage(sharing('abc', 'a'))).join(), /Pool a has no healthy members/)
  })
}

test('the history continues through a failover, and a node that was down catches up', async (t) => {
  const { cluster } = await setUp(t)
  cluster.isDown = true
  await cluster.pass(20)
  cluster.alive = ['n2']
  cluster.leader = 'n2'
  await cluster.pass(10)
  cluster.isDown = false
  await cluster.pass(64)
  cluster.start('n1')
  cluster.alive = ['n1', 'n2']
  await cluster.pass(10)
  const history = cluster.nodes['n1']!.history()
  t.deepEqual(
    history.map(({ title, sinceEpochMs, clearedEpochMs }) => [title, sinceEpochMs, clearedEpochMs]),
    [['Member web/a (192.0.2.10:80) is down', epoch + 2000, epoch + 30_000]],
  )
  t.deepEqual(cluster.nodes['n2']!.history(), history)
  t.deepEqual(cluster.nodes['n2']!.sharedHistory.entries, [], 'equal histories are not sent')
})
