/** A cluster with two workers a node, and a real rsyslog. The tests share both, and run in order. */
import { connect } from 'node:net'
import test from 'ava'
import type { SyslogView } from '../../node/features/syslog/api-schemas.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { Rsyslog, whyNoRsyslog } from './rsyslog.ts'
import { apply, until } from './snmp.ts'

const withRsyslog = skipIf(test.serial, whyNoRsyslog())
const host = '127.63.5.1'
const cluster = new LoopbackCluster(host, undefined, { workers: 2 })
let rsyslog: Rsyslog
let node = 'node1'
let changes = 0
let collectors: object[] = [
  { name: 'tls', host, transport: 'tls', authority: 'ca', certificate: 'client' },
  { name: 'tcp', host, port: 5514, framing: 'newline' },
  { name: 'udp', host, port: 5514, transport: 'udp', access: false },
]

/** Makes one audit entry. */
function change(): Promise<void> {
  const routes = [{ name: 'all', respond: { status: 200, body: `change ${changes++}` } }]
  const listeners = [{ name: 'front', address: host, port: 8080, routes, accessLog: {} }]
  return apply(cluster, node, { haechi: 1, listeners, syslog: { collectors } })
}

/** Pipelines 100 requests on each connection, each with its own path. */
async function request(count: number): Promise<void> {
  for (let first = 0; first < count; first += 100) {
    const heads = Array.from({ length: 100 }, (_, i) => `GET /${first + i} HTTP/1.1\r\nHost: a\r\n`)
    const socket = connect(8080, host)
    socket.write(`${heads.join('\r\n')}Connection: close\r\n\r\n`)
    await socket.toArray()
  }
}

async function statusIs(what: string, isMet: (all: SyslogView['collectors']) => boolean): Promise<void> {
  await until(what, async () => {
    const { body } = await cluster.api<SyslogView>(node, 'GET', '/syslog')
    if (!isMet(body.collectors)) throw new Error(JSON.stringify(body))
    return true
  })
}
const settled = () =>
  statusIs(
    'all is sent',
    (all) => all.length > 0 && all.every(({ state, audit }) => state === 'sending' && audit.waiting === 0),
  )
const parsed = (line: string) => JSON.parse(line.slice(line.indexOf('{')))
const indexes = (input: 'udp' | 'tcp' | 'tls'): number[] =>
  rsyslog.lines(input, 'audit').map((line) => parsed(line).index)

async function receivesWholeAuditLog(...inputs: Parameters<typeof indexes>[0][]): Promise<number> {
  const { body } = await cluster.api<{ index: number }[]>(node, 'GET', '/audit?limit=200')
  for (const input of inputs)
    await until(
      `${input} has every entry`,
      () => body.every(({ index }) => indexes(input).includes(index)),
      () => cluster.log,
    )
  return body.length
}

test.after.always(() => Promise.all([cluster.destroy(), rsyslog?.destroy()]))

withRsyslog('rsyslog receives 100,000 access lines once each, over TCP and TLS', async (t) => {
  t.timeout(300_000)
  rsyslog = new Rsyslog(host)
  rsyslog.start()
  await cluster.create()
  const { ca, certificate, key } = rsyslog.pem
  for (const [name, body] of Object.entries({
    ca: { kind: 'authority', certificates: ca },
    client: { kind: 'key-pair', certificate, key },
  })) {
    const stored = await cluster.api(node, 'PUT', `/certificates/${name}`, body)
    t.true(stored.status < 300, JSON.stringify(stored.body))
  }
  await change()
  await settled()
  await request(100_000)
  await statusIs('the lines are sent', (all) => all.reduce((sum, { access }) => sum + access.sent, 0) >= 200_000)
  for (const input of ['tcp', 'tls'] as const) {
    await until('the lines are written', () => rsyslog.lines(input, 'access').length >= 100_000)
    const targets = rsyslog.lines(input, 'access').map((line) => parsed(line).target)
    t.deepEqual([targets.length, new Set(targets).size], [100_000, 100_000])
  }
  t.regex((await cluster.haechi(node, 'syslog', 'status')).output, /tls +node2 +tls:\S+:6514 +sending/)
})

withRsyslog('every audit entry arrives across a restart of rsyslog', async (t) => {
  t.timeout(300_000)
  await change()
  await rsyslog.stop('SIGTERM')
  for (let i = 0; i < 5; i++) await change()
  await statusIs('the outage is noticed', (all) => all.every(({ state }) => state === 'failing'))
  rsyslog.start()
  t.true((await receivesWholeAuditLog('tcp', 'tls')) > changes)
  await settled()
  t.is(indexes('udp').at(-1), indexes('tcp').at(-1))
})

withRsyslog(
  'entries that a frozen rsyslog never read arrive from the next leader, and old ones are not repeated',
  async (t) => {
    t.timeout(300_000)
    const [oldest] = indexes('tls')
    const copies = (): number => indexes('tls').filter((index) => index === oldest).length
    const before = copies()
    rsyslog.freeze()
    await change()
    await request(1000)
    await until(
      'the alarm is raised',
      async () => /syslog-failing.*did not read/.test(JSON.stringify((await cluster.api(node, 'GET', '/alarms')).body)),
      180_000,
    )
    const { nodes } = await cluster.until(node, 'a node leads', (status) =>
      status.nodes.some(({ leader, role }) => leader && role === 'node'),
    )
    const leader = nodes.find((one) => one.leader)!.id
    await cluster.kill(leader)
    await rsyslog.stop('SIGKILL')
    node = leader === 'node1' ? 'node2' : 'node1'
    collectors = [{ ...collectors[0], name: 'renamed' }, collectors[1]!]
    await change()
    rsyslog.start()
    await receivesWholeAuditLog('tcp', 'tls')
    t.is(copies(), before)

    await cluster.start(leader)
    const heart = `"name":"heart","pid":${cluster.pid(leader)},`
    await until('the log of the start arrives', () =>
      rsyslog.lines('tls', 'system').some((line) => line.includes(heart)),
    )
  },
)

withRsyslog('a collector that is removed and added again gets no lines from the time between', async (t) => {
  t.timeout(300_000)
  await settled()
  const [kept, before] = [collectors, rsyslog.lines('tcp', 'access').length]
  collectors = []
  await change()
  await cluster.until(node, 'all nodes have applied it', ({ nodes, revision }) =>
    nodes.every(({ report }) => report === null || report.revisionInForce === revision),
  )
  await request(100)
  t.regex((await cluster.haechi(node, 'syslog', 'status')).output, /Syslog is off/)
  collectors = kept
  await change()
  await receivesWholeAuditLog('tcp')
  t.is(rsyslog.lines('tcp', 'access').length, before)
})
