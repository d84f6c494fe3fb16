/**
 * A single-active pool of three real MariaDB servers in a lab cluster, under writes through the VIP and through each
 * node's own address. The servers do not replicate, so each one's rows show exactly when it took writes. Needs root.
 */
import { execFile, type ChildProcess } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import test from 'ava'
import type { ActiveMemberView } from '../../node/features/writer/api-schemas.ts'
import { untilWith } from '../../testing/until.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import type { LabNode } from '../lab/cluster.ts'
import { makeHardware, setHardware } from '../lab/hardware.ts'
import { createLab, openLab, type Lab } from '../lab/lab.ts'

const run = promisify(execFile)
const until = untilWith({ timeoutMs: 60_000, everyMs: 300, retriesErrors: true })
const impossible = await whyNoHosts('nft', 'cc', 'curl', 'mariadbd', 'mariadb', 'mariadb-install-db')
const servers = ['backend1', 'backend2', 'backend3'] as const
const [a, b, c] = servers

async function startDatabases(lab: Lab) {
  const pathOf = (server: string): string => join(lab.directory, server)
  const optionsOf = (server: string): string[] => [
    '--no-defaults',
    `--datadir=${pathOf(server)}`,
    '--user=root',
    '--innodb-log-file-size=4M',
    '--innodb-flush-log-at-trx-commit=2',
    '--skip-name-resolve',
  ]
  const sql = async (server: string, text: string): Promise<string> =>
    (
      await run('mariadb', ['--no-defaults', `--socket=${pathOf(server)}.sock`, '--skip-ssl', '-Ne', text], {
        maxBuffer: 2 ** 26,
      })
    ).stdout.trim()
  const processes = new Map<string, ChildProcess>()
  const start = async (server: string): Promise<void> => {
    const command = ['mariadbd', ...optionsOf(server), `--socket=${pathOf(server)}.sock`, '--skip-ssl']
    processes.set(server, lab.host(server).spawn(command, { daemon: `mariadb-${server}` }))
    await until(`${server} is ready`, () => sql(server, 'SELECT 1'))
  }
  await run('mariadb-install-db', [...optionsOf(a), '--skip-test-db'])
  for (const server of [b, c]) cpSync(pathOf(a), pathOf(server), { recursive: true })
  await Promise.all(servers.map(start))
  const schema = `CREATE USER haechi; CREATE USER app; CREATE DATABASE app; GRANT ALL ON app.* TO app;
    CREATE TABLE app.log (at DECIMAL(16, 6), via TEXT, KEY (at))`
  for (const server of servers) await sql(server, schema)
  return { sql, start, kill: (server: string) => processes.get(server)!.kill('SIGKILL') }
}

function documentOf(lab: Lab, pool: string, minimumChecks = 2): object {
  const members = servers.map((name) => ({ name, address: lab.host(name).address, port: 3306 }))
  const healthCheck = { type: 'mysql', user: 'haechi', role: 'primary', interval: '300ms', timeout: '5s', rise: 1 }
  return {
    vips: [{ name: 'front', address: lab.plan.vip, prefixLength: 24 }],
    pools: [
      {
        name: pool,
        balance: 'single-active',
        members,
        healthCheck,
        additionalChecks: [{ ...healthCheck, interval: '1s' }],
        minimumChecks,
      },
      { name: `${pool}-follower`, members, healthCheck: { type: 'none' }, trackPool: pool },
    ],
    listeners: [
      { name: 'vip', vip: 'front', port: 3306, protocol: 'tcp', pool },
      { name: 'own', address: '0.0.0.0', port: 3307, protocol: 'tcp', pool },
      {
        name: 'health',
        vip: 'front',
        port: 80,
        routes: [
          {
            name: 'complete',
            match: { poolHealth: [{ pool: `${pool}-follower`, minimumUp: 3 }] },
            respond: { status: 200 },
          },
          { name: 'reduced', respond: { status: 500 } },
        ],
      },
    ],
  }
}

const viewOf = async (node: LabNode): Promise<ActiveMemberView> =>
  (await node.get<ActiveMemberView[]>('/active-members'))[0]!

async function droppedPackets(node: LabNode): Promise<number> {
  const { stdout } = await node.host.exec(['nft', 'list', 'table', 'inet', `haechi-active-${node.childPid()}`])
  return Number(/counter packets (\d+)/.exec(stdout)![1])
}

skipIf(test, impossible)('no two servers take writes at once, through failures of members and nodes', async (t) => {
  const name = `sw${process.pid}`
  t.timeout(400_000)
  t.teardown(() => openLab({ name }).destroy())
  const lab = await createLab({ name })
  await makeHardware(lab)
  const voters = ['node1', 'node2', 'witness'].map((id) => lab.node(id))
  for (const node of voters) node.usesRunnerCache = true
  const { sql, start, kill } = await startDatabases(lab)
  await lab.startCluster({ document: documentOf(lab, 'db') })
  const nodes = [lab.node('node1'), lab.node('node2')]
  const targets = [`${lab.plan.vip}:3306`, ...nodes.map(({ host }) => `${host.address}:3307`)]
  lab.host('client').spawn([process.execPath, join(import.meta.dirname, 'mariadb-writer.ts'), ...targets])

  /** Waits for new rows through the VIP and each of these nodes. */
  const writesReach = async (server: string, when: string, through = nodes, afterMs = 0): Promise<void> => {
    const query = `SELECT DISTINCT via FROM app.log WHERE at > ${(Date.now() + afterMs) / 1000}`
    const wanted = new Set([lab.plan.vip, ...through.map(({ host }) => host.address)])
    const hasRows = async () => wanted.isSubsetOf(new Set((await sql(server, query)).split('\n')))
    await until(`${when}: writes reach ${server}`, hasRows, () => nodes.map((node) => node.logTail(15)).join('\n\n'))
  }
  // The server keeps accepting the application's writes, so only Haechi can stop them.
  const failCheck = (server: string) => sql(server, 'ALTER USER haechi ACCOUNT LOCK')
  const passCheck = (server: string) => sql(server, 'ALTER USER haechi ACCOUNT UNLOCK')
  const roles = async (): Promise<[holder: LabNode, standby: LabNode]> => {
    const { holder } = await lab.waitHealthy(60_000)
    return [lab.node(holder), nodes.find((node) => node.name !== holder)!]
  }

  const routeGives = (status: number) =>
    until(`the health route gives ${status}`, async () => {
      const { stdout } = await lab.host('client').exec(['curl', '-sim2', '--noproxy', '*', `http://${lab.plan.vip}/`])
      return stdout.startsWith(`HTTP/1.1 ${status}`)
    })

  await writesReach(a, 'at the start')
  kill(a)
  await writesReach(b, 'after a crash')
  await routeGives(500)
  await start(a)
  let [holder, standby] = await roles()
  await writesReach(b, 'after the first member has returned')

  holder.kill9Tree()
  await writesReach(b, 'after a failover', [standby])
  await routeGives(200)
  await holder.start()
  ;[holder, standby] = await roles()
  await writesReach(b, 'after the node has restarted')

  t.is((await standby.api('PUT', '/pools/db/active-member', { member: 'absent' })).status, 400)
  const switched = await standby.host.exec(
    standby.command('active-member', 'switch', 'db', c, '--dir', standby.directory),
    { timeoutMs: 60_000 },
  )
  t.like(switched, { code: 0, stderr: '' })
  await writesReach(c, 'after a switch by hand')
  t.regex(JSON.stringify(await standby.get('/audit')), /pool\.switch/)
  await lab.startCluster({ document: documentOf(lab, 'renamed', 1) })
  await writesReach(c, 'after the pool is renamed')
  await routeGives(200)
  await lab.startCluster({ document: { ...documentOf(lab, 'renamed'), pools: [], listeners: [] } })
  await until('the pool is removed', async () => (await viewOf(holder)) === undefined)
  await lab.startCluster({ document: documentOf(lab, 'renamed') })
  await writesReach(c, 'after the pool is created again')

  // A change leaves the stalled standby behind the log. Then the other disks stall, too.
  ;[holder, standby] = await roles()
  setHardware(lab, standby, { isStalled: true })
  t.is((await holder.api('PUT', '/pools/renamed/active-member', { member: b })).status, 200)
  await writesReach(b, 'while one disk is stalled')
  for (const node of voters) setHardware(lab, node, { isStalled: true })
  // The request may time out before the disks recover.
  const change = Promise.allSettled([holder.api('PUT', '/pools/renamed/active-member', { member: a })])
  await writesReach(b, 'while all disks are stalled, for longer than a lease', nodes, 6000)
  for (const node of voters) setHardware(lab, node, { isStalled: false })
  await change
  await writesReach(a, 'after the disks have recovered')
  t.is((await holder.api('PUT', '/pools/renamed/active-member', { member: c })).status, 200)
  await writesReach(c, 'after another switch')

  // This node still reaches clients and servers, and its own checks give it no reason to stop.
  ;[holder, standby] = await roles()
  await holder.host.cutFrom([standby.name, 'witness'])
  await until(
    'the switch starts',
    async () => (await standby.api('PUT', '/pools/renamed/active-member', { member: a })).status === 200,
  )
  await writesReach(a, 'while a node is cut off', [standby])
  t.is((await viewOf(holder)).state, 'no-quorum')
  await holder.host.heal()
  await writesReach(a, 'after the partition')

  // The frozen node has requests in its receive buffers, and others that its kernel keeps retransmitting.
  ;[holder, standby] = await roles()
  await holder.host.cutFrom([a])
  await until('requests are unacknowledged', async () =>
    /^ESTAB +\d+ +[1-9]/m.test(
      (await holder.host.exec(['ss', '-tnH', 'dport = :3306', 'fwmark = 0x68010000/0xffff0000'])).stdout,
    ),
  )
  holder.freezeTree()
  await failCheck(a)
  await writesReach(b, 'while a node is frozen', [standby])
  await holder.host.heal()
  const dropped = await droppedPackets(holder)
  await until('the kernel drops a retransmission', async () => (await droppedPackets(holder)) > dropped)
  holder.thaw()
  await passCheck(a)
  ;[holder, standby] = await roles()
  await writesReach(b, 'after the node has resumed')

  await failCheck(b)
  await writesReach(a, 'after a failed check')
  await until(
    'the old member has no sessions',
    async () => (await sql(b, "SELECT COUNT(*) FROM information_schema.processlist WHERE user = 'app'")) === '0',
  )

  await passCheck(b)

  // The standby misses a switch, and is the only node to start after a power cut.
  const witness = lab.node('witness')
  standby.kill9Tree()
  await until(
    'the switch starts',
    async () => (await holder.api('PUT', '/pools/renamed/active-member', { member: c })).status === 200,
  )
  await writesReach(c, 'while a node is down', [holder])
  for (const node of [holder, witness]) node.kill9Tree()
  await standby.start()
  await until(
    'the node serves alone',
    async () => (await standby.api('POST', '/quorum/serve-alone', { poweredOff: true })).status === 200,
  )
  await until('the alarm is raised', async () =>
    JSON.stringify(await standby.get('/alarms')).includes('missed a switch'),
  )
  t.like(await viewOf(standby), { member: null, state: 'no-quorum' })
  t.is((await standby.api('PUT', '/pools/renamed/active-member', { member: c })).status, 200)
  await writesReach(c, 'after the operator has named the member', [standby])
  await Promise.all([holder, witness].map((node) => node.start()))
  ;[holder, standby] = await roles()
  await until('the choice is audited', async () =>
    JSON.stringify(await holder.get('/audit')).includes('named as active'),
  )

  await standby.stop()
  await until(
    'the node is the anchor',
    async () => (await holder.get<{ dynamicQuorum?: object }>('/status')).dynamicQuorum,
  )
  witness.kill9Tree()
  await writesReach(c, 'on the anchor node, for longer than a lease', [holder], 7000)

  const rows = await Promise.all(
    servers.map(async (server) =>
      (await sql(server, 'SELECT at FROM app.log')).split('\n').map((at) => ({ server, at: Number(at) })),
    ),
  )
  const history = rows.flat().sort((x, y) => x.at - y.at)
  const turns = history.flatMap(({ server, at }, index) => {
    const before = history[index - 1]
    return server === before?.server ? [] : { server, gapMs: Math.round(1000 * (at - (before?.at ?? at))) }
  })
  t.log(`${history.length} writes; ${turns.map(({ server, gapMs }) => `${server} after ${gapMs} ms`).join(', ')}`)
  t.deepEqual(
    turns.map(({ server }) => server),
    [a, b, c, b, a, c, a, b, a, c],
  )
})
