/** Direct server return and transparent mode against real nginx members. All cases share one lab. Needs root. */
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { openLab } from '../lab/lab.ts'
import { processTree, signal } from '../lab/processes.ts'
import { waitFor } from '../lab/wait.ts'
import { Agent } from './direct/agent.ts'
import { allMembers, directDocument, DirectLab, directPort, healthCheck, whyNoDirectLab } from './direct/direct-lab.ts'
import { loggedClient, memberPorts, shell } from './direct/members.ts'
import { checkDirectDownload, checkFlowsSurvive, flowCount } from './direct/scenarios.ts'
import { captureStream, countNodeBytes, type StreamPacket } from './direct/wire.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const fileBytes = 2 ** 25
/** With the default timing. */
const leaseMs = 200
/** The VIP of the transparent listener, which is also the members' gateway to the client. */
const gateway = '10.77.0.101'

const name = `dsr${process.pid}`
const unavailable = await whyNoDirectLab('tcpdump')
const labTest = skipIf(test.serial, unavailable)
let direct: DirectLab

function documentWith(members: readonly string[]): unknown {
  const document = directDocument(direct.lab, { members })
  const port = memberPorts.transparent
  document.vips.push({ name: 'gateway', address: gateway, prefixLength: 24 })
  document.pools.push({
    name: 'routed',
    members: [{ name: 'backend1', address: direct.lab.host('backend1').address, port }],
    healthCheck,
  })
  document.listeners.push({
    name: 'transparent',
    vip: 'gateway',
    port,
    protocol: 'tcp',
    pool: 'routed',
    transparent: true,
  })
  return document
}

test.before(async (t) => {
  if (unavailable !== '') return
  t.timeout(180_000)
  direct = await DirectLab.create(name, fileBytes)
  // The client is on the members' network here, so only a rule can send their responses through Haechi.
  await shell(
    direct.lab.host('backend1'),
    `ip route add default via ${gateway} table 100
    ip rule add to ${direct.client.address} ipproto tcp sport ${memberPorts.transparent} lookup 100`,
  )
  // The VIP check excludes a member without a UDP server from the UDP listeners.
  const udpServer = new Agent(direct.lab.host('backend1'))
  for (const host of [direct.lab.plan.vip, direct.lab.plan.vip6])
    await udpServer.call('serveDatagrams', { host, port: directPort })
  await direct.lab.cluster.start({ document: documentWith(allMembers) })
  await direct.waitForOutcomes(allMembers)
  await direct.waitForOutcomes(allMembers, direct.lab.plan.vip6)
})

test.after.always(async () => {
  if (unavailable === '') await openLab({ name }).destroy()
})

labTest('with forward: direct, members log the client’s IPv4 and IPv6 address', async (t) => {
  const { lab, client } = direct
  const member = await direct.curl(lab.plan.vip, directPort, '/logged/four')
  t.is(await loggedClient(lab, member, '/logged/four'), client.address)
  const member6 = await direct.curl(lab.plan.vip6, directPort, '/logged/six')
  t.is(await loggedClient(lab, member6, '/logged/six'), client.plan.address6)
})

labTest('with transparent: true, members log the client’s address', async (t) => {
  const member = await direct.curl(gateway, memberPorts.transparent, '/logged/transparent')
  t.is(await loggedClient(direct.lab, member, '/logged/transparent'), direct.client.address)
})

labTest('a download sends no response byte through a node', async (t) => {
  t.timeout(180_000)
  await checkDirectDownload(t, direct, fileBytes)

  const proxied = await countNodeBytes(direct.lab, async () => {
    t.is(await direct.download(gateway, memberPorts.transparent), fileBytes)
  })
  t.true(proxied.toClient > fileBytes && proxied.received > fileBytes, 'control: the counters see a proxied download')
})

labTest('a frozen holder forwards no packet after its lease', async (t) => {
  t.timeout(180_000)
  const { lab, client, agent } = direct
  const holder = await direct.holder()
  const vips = [lab.plan.vip, lab.plan.vip6]
  const capture = await captureStream(lab, directPort)
  const seen = (direction: StreamPacket['direction'], afterMs: number): StreamPacket[] =>
    capture.packets.filter((one) => one.host === holder.name && one.direction === direction && one.sentMs > afterMs)
  const waitForPackets = (direction: StreamPacket['direction'], afterMs: number, count: number) =>
    waitFor(
      `${count} packets of each family ${direction}`,
      () =>
        [4, 6].every((family) => seen(direction, afterMs).filter((one) => one.family === family).length >= count) ||
        undefined,
      { timeoutMs: 30_000 },
    )

  // Like a router that ignores gratuitous ARP, the client keeps sending to the frozen node.
  await shell(client, vips.map((vip) => `ip neighbour replace ${vip} lladdr ${holder.host.mac} dev eth0`).join('\n'))
  t.teardown(async () => {
    holder.thaw()
    await agent.call('stopStream')
    await shell(client, vips.map((vip) => `ip neighbour delete ${vip} dev eth0`).join('\n'))
  })
  await agent.call('startStream', { targets: vips.map((host) => ({ host, port: directPort })) })
  // Control: the capture sees what the holder forwards.
  await waitForPackets('from host', 0, 20)

  // `freezeTree` goes on searching for processes after its signals, which would loosen the bound below.
  for (const pid of processTree(holder.heartPid()!)) signal(pid, 'SIGSTOP')
  // The last renewal came before the freeze, so the lease ends no later than this.
  const frozenMs = Date.now()
  const leaseEndMs = frozenMs + leaseMs
  const successor = lab.cluster.serving().find((node) => node !== holder)!
  await waitFor(
    'the takeover',
    async () => (await successor.get<ClusterOverview>('/status')).vips[0]?.holder === successor.name || undefined,
    { timeoutMs: 30_000 },
  )
  // Control: packets still arrive at the frozen node.
  await waitForPackets('to host', Math.max(leaseEndMs, Date.now()), 200)
  await capture.stop()

  const lastMs = seen('from host', 0).at(-1)!.sentMs
  t.log(`last forwarded packet: ${lastMs - frozenMs} ms after the freeze`)
  t.log(`packets that arrived after the lease: ${seen('to host', leaseEndMs).length}`)
  t.deepEqual(seen('from host', leaseEndMs), [])
})

labTest(`${flowCount} flows survive a power-off and the addition of a member, in both orders`, async (t) => {
  await checkFlowsSurvive(t, direct, { documentWith, powerCuts: 1, waitsForReplication: true })
})
