/**
 * The System page, API and CLI on two nodes and a witness. The agents' servers and the diagnostics are real. The
 * machines under them are simulated: settings are only stored, and a restart stops the node as systemd would.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import { gunzipSync } from 'node:zlib'
import anyTest from 'ava'
import { TestAgent } from '../../appliance-image/agent/testing/agent.ts'
import { loadCredentials } from '../../consensus/identity/identity.ts'
import type { AlarmsView, AuditView } from '../../node/api/contract/types.ts'
import { askMember } from '../../node/operations/updates/member.ts'
import { nodesOf } from '../../node/operations/updates/witness.ts'
import { findProgram } from '../../testing/find-program.ts'
import { untilWith } from '../../testing/until.ts'
import { doSystemJobs, stopMachine } from '../../webui/fixture/system-jobs.ts'
import { launchBrowser, newPage, password, screenshot, signIn } from './browser.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const canRun = process.getuid?.() === 0 && ['chromium', 'ping', 'traceroute', 'tcpdump'].every(findProgram)
const test = canRun ? anyTest.serial : anyTest.serial.skip
const until = untilWith({ everyMs: 200 })
const host = '127.0.63.1'
const sshKey = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7mDo8iQqg9aB0cYxg0c1pM0m3zjTq0mW4q1h6n0x2y kim'
const agents = new Map<string, TestAgent>()
const agentOf = (id: string): TestAgent => agents.get(id)!
const envOf = (id: string) => ({
  HAECHI_AGENT: agentOf(id).socket,
  HAECHI_TIMESYNC: join(agentOf(id).data, 'timesync'),
})
const stored = (id: string): unknown => JSON.parse(readFileSync(join(agentOf(id).directory, 'settings.json'), 'utf8'))

class Appliances extends LoopbackCluster {
  override launch(id: string): void {
    super.launch(id, { env: envOf(id), workers: 2 })
  }
}
let cluster: Appliances
let poller: ChildProcess | undefined

anyTest.before(async (t) => {
  if (!canRun) return
  t.timeout(180_000)
  for (const id of ['node1', 'node2', 'witness']) {
    const agent = new TestAgent()
    agents.set(id, agent)
    agent.trialMs = 60_000
    mkdirSync(envOf(id).HAECHI_TIMESYNC)
    await agent.start()
  }
  cluster = new Appliances(host)
  await cluster.create()
  const main = join(import.meta.dirname, '../../appliance-image/witness/main.ts')
  const env = { ...process.env, ...envOf('witness') }
  poller = spawn(process.execPath, [main, '--dir', join(cluster.directory, 'witness')], { env, stdio: 'ignore' })
  await cluster.until('node2', 'has a quorum', ({ quorum }) => quorum)
  for (const id of ['node1', 'node2'])
    await until('the witness polls', async () => (await cluster.api(id, 'GET', '/system/witness')).status === 200)
})

anyTest.after.always(async () => {
  poller?.kill('SIGKILL')
  await cluster?.destroy()
  for (const agent of agents.values()) await agent.remove()
})

test('the CLI changes, tests and captures on another node, and each job is audited', async (t) => {
  t.timeout(180_000)
  const system = async (verb: string, ...args: string[]): Promise<string> => {
    const { code, output } = await cluster.haechi('node1', 'system', verb, 'node2', ...args)
    t.is(code, 0, output)
    return output
  }
  t.regex(await system('set', '--routes', '10.20.0.0/16 via 192.0.2.1 dev card1', '--search', ''), /revert in \d+ s/)
  await system('confirm')
  t.like(stored('node2'), { network: { cards: [{ dhcp: true, routes: [{ to: '10.20.0.0/16', via: '192.0.2.1' }] }] } })
  t.regex(await system('tcp', host, String(cluster.basePort + 1)), /^connected/)
  const file = join(cluster.directory, 'download')
  t.regex(await system('capture', file, '--interface=lo', `--address=${host}`, '--packets=5'), /Packets: 5,/)
  await system('support-bundle', file)
  t.true(/support-node2-\S+\/machine\/kernel-log\.txt/.test(gunzipSync(readFileSync(file)).toString()))
  t.true(agentOf('node2').ran.some((line) => line.includes('dmesg')))
  const { body } = await cluster.api<AuditView[]>('node1', 'GET', '/audit')
  t.deepEqual(
    body.filter(({ detail }) => detail.startsWith('node2')).flatMap(({ action }) => action.split('system.')[1] ?? []),
    ['support-bundle', 'capture', 'diagnostic', 'confirm', 'settings'],
  )
})

test('a witness cannot send tasks to a node', async (t) => {
  const directory = join(cluster.directory, 'witness')
  const sent = askMember(directory, nodesOf(directory)[0]!, 'POST', '/api/v1/system-relay/tasks', {
    body: { kind: 'status' },
  })
  await t.throwsAsync(sent, { message: /Only a node/ })
})

test('in a browser, every job is done on the witness, and a second machine stops only by force', async (t) => {
  t.timeout(300_000)
  const dns = createSocket('udp4', (query, from) => {
    const question = query.subarray(12, query.indexOf(0, 12) + 5).toString('hex')
    const response = `${query.toString('hex', 0, 2)}81800001000100000000${question}c00c000100010000003c0004c0000207`
    dns.send(Buffer.from(response, 'hex'), from.port, from.address)
  }).bind(53, host)
  const { certificate: cert, key } = loadCredentials(join(cluster.directory, 'node1'))
  const server = createServer({ cert, key }, (socket) => socket.on('error', () => undefined)).listen(0, host)
  await once(server, 'listening')
  const browser = await launchBrowser()
  t.teardown(async () => {
    dns.close()
    server.close()
    await browser.close()
  })
  await cluster.api('node2', 'PUT', '/users/admin', { password, mustChangePassword: false })
  const url = `http://${cluster.apiAddress('node2')}`
  const endpoint = { host, port: (server.address() as AddressInfo).port }
  const route = { to: '10.30.0.0/16', via: '192.0.2.1' }
  const page = await newPage(browser)
  await doSystemJobs(page, url, password, {
    machine: 'witness',
    hostname: 'arbiter',
    timeServer: host,
    dns: { server: host, name: 'backend.test', address: '192.0.2.7' },
    route,
    sshKey,
    tcp: endpoint,
    tls: endpoint,
    captureInterface: 'lo',
  })
  t.like(stored('witness'), { hostname: 'arbiter', ssh: { keys: [sshKey] }, network: { cards: [{ routes: [route] }] } })
  await screenshot(page, 'system-en', { fullPage: true })
  const korean = await newPage(browser, { language: 'ko', scheme: 'dark' })
  await signIn(korean, `${url}/system?machine=witness`, 'admin')
  await korean.getByTestId('system-diagnostics').getByLabel('호스트').fill('-V')
  await korean.getByRole('button', { name: '실행', exact: true }).click()
  await korean.getByText('호스트 이름이어야 합니다').waitFor()
  await screenshot(korean, 'system-ko', { fullPage: true })

  await stopMachine(page, 'witness', 'Restart', false)
  t.true(agentOf('witness').ran.includes('/usr/bin/systemctl --no-block reboot'))
  await page.goto(`${url}/system?machine=node1`)
  await stopMachine(page, 'node1', 'Power off', true)
  t.true(agentOf('node1').ran.includes('/usr/bin/systemctl --no-block poweroff'))
})

test('each unsynchronized machine raises one alarm', async (t) => {
  t.timeout(240_000)
  const objects = async (): Promise<string[]> =>
    (await cluster.api<AlarmsView>('node1', 'GET', '/alarms')).body.present.flatMap(({ condition, object }) =>
      condition === 'clock-unsynchronized' ? object : [],
    )
  await until('three alarms', async () => (await objects()).length >= 3, 180_000)
  t.deepEqual((await objects()).toSorted(), ['node1', 'node2', 'witness'])
  writeFileSync(join(envOf('node2').HAECHI_TIMESYNC, 'synchronized'), '')
  await cluster.until('node1', 'node2 is synchronized', ({ nodes }) =>
    nodes.every(
      ({ report }) =>
        report?.troubles?.some(
          ({ object, condition }) => object === 'node2' && condition === 'clock-unsynchronized',
        ) !== true,
    ),
  )
})

test('the leader responds to its own restart, and the last node then refuses one', async (t) => {
  t.timeout(120_000)
  const { leader } = await cluster.until('node1', 'a node leads', (status) => status.leader.startsWith('node'))
  const other = leader === 'node1' ? 'node2' : 'node1'
  let stopped: Promise<void> | undefined
  agentOf(leader).restarts = () => void (stopped = cluster.stop(leader))
  t.is((await cluster.api(leader, 'POST', `/system/${leader}/restart`, { force: true })).status, 200)
  await stopped
  await cluster.until(
    other,
    'takes over',
    (status) => status.leader === other && status.nodes.some((node) => !node.reachable),
  )
  t.like(await cluster.api(other, 'GET', `/system/${leader}`), { status: 502, body: { code: 'machine-unreachable' } })
  const refused = await cluster.api<{ detail: string }>(other, 'POST', `/system/${other}/restart`, {})
  t.regex(refused.body.detail, /no other node can take over/)
})
