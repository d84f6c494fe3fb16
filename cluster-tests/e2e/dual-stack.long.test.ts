/** An HTTPS and a TCP listener, each on an IPv4 and an IPv6 VIP that different nodes hold. Needs root. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import ava from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { whyNoHttp3 } from '../interop/http3/prerequisites.ts'
import { seedDocument, type LabNode } from '../lab/cluster.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { allEnded, knows, metric, resetByPowerOff, timeoutMs, waitByCurl, waitByQuic } from './waiting-site.ts'

const whyNot = whyNoRoot() || whyNoPrograms('ip', 'nft', 'curl', 'gtlsclient') || whyNoHttp3()
const test = skipIf(ava.serial, whyNot)

const [four, six, extra] = ['10.77.0.100', 'fd77::100', '10.77.0.101']
const both = ['four', 'six']
const tcpPort = 9000
let lab: Lab

function documentOf(vips: readonly string[], more: readonly object[] = []): object {
  const limited = {
    name: 'limited',
    paths: ['/limited'],
    respond: { status: 200 },
    rateLimit: { requests: 4, per: '1h', key: 'header', header: 'X-Key' },
  }
  const https = { protocol: 'https', tls: { certificates: ['local'] }, http3: true, routes: [limited] }
  return {
    // The waiting clients must outlast a restart on a busy machine.
    pools: (seedDocument(lab).pools as object[]).map((pool) => ({ ...pool, serverIdleTimeout: '10m' })),
    vips: [
      { name: 'four', address: four, prefixLength: 24, group: 'left' },
      { name: 'six', address: six, prefixLength: 64, group: 'right' },
      { name: 'extra', address: extra, prefixLength: 24, group: 'left' },
    ],
    failover: {
      groups: [
        { name: 'left', preferredNode: 'node1', preemptDelay: '1s' },
        { name: 'right', preferredNode: 'node2', preemptDelay: '1s' },
      ],
    },
    listeners: [
      { name: 'web', vips, port: 443, pool: 'web', accessLog: { format: 'json' }, ...https },
      { name: 'raw', vips, port: tcpPort, pool: 'web', protocol: 'tcp' },
      ...more,
    ],
  }
}

const hostOf = (address: string): string => (address.includes(':') ? `[${address}]` : address)
const status = (node = 'node1'): Promise<ClusterOverview> => lab.node(node).get<ClusterOverview>('/status')

async function curl(url: string, ...more: string[]): Promise<number> {
  const argv = ['curl', '-sgk', '-m', '3', '-o', '/dev/null', '-w', '%{http_code}', ...more, url]
  return Number((await lab.host('client').exec(argv)).stdout)
}

async function served(...addresses: string[]): Promise<void> {
  for (const url of addresses.flatMap((one) => [`https://${hostOf(one)}/`, `http://${hostOf(one)}:${tcpPort}/`]))
    await waitFor(url, async () => (await curl(url)) === 200, { timeoutMs })
}

async function heldBy(ofFour: string, ofSix: string): Promise<void> {
  const holders = async (): Promise<true | string> => {
    const found = (await status()).vips.map(({ holder }) => holder).join()
    return found === [ofFour, ofSix, ofFour].join() || found
  }
  await waitFor(`the VIPs on ${ofFour} and ${ofSix}`, holders, { timeoutMs: 120_000 })
}

const haechi = async (node: LabNode, ...words: string[]): Promise<string> =>
  (await node.host.exec(node.command(...words, '--dir', node.directory))).stdout

ava.before(async (t) => {
  if (whyNot) return
  t.timeout(300_000)
  lab = await createLab({ name: `d${randomBytes(4).toString('hex')}` })
  await lab.startCluster({ document: { ...documentOf(both), listeners: [] } })
  const { chain, key } = await (await TestAuthority.create('root')).issue('local', ['local.test'])
  await lab.node('node1').api('PUT', '/certificates/local', { certificate: chain, key })
  await lab.cluster.apply(documentOf(both), lab.node('node1'))
  await lab.waitHealthy(timeoutMs)
  await heldBy('node1', 'node2')
})
ava.after.always(() => lab?.destroy())

test('both families are served by their holders, with one status row and one access log', async (t) => {
  t.timeout(120_000)
  await served(four, six)
  t.like((await status()).listeners, [
    { name: 'web', address: four, addresses: [four, six], problems: [] },
    { name: 'raw', address: four, addresses: [four, six], problems: [] },
  ])
  t.regex(await haechi(lab.node('node1'), 'status'), /web +10\.77\.0\.100:443, \[fd77::100\]:443 +https\+h3/)
  for (const [address, node] of [
    [four, 'node1'],
    [six, 'node2'],
  ] as const) {
    t.true((await metric(lab.node(node), 'haechi_listener_requests_total{listener="web"')) > 0)
    await curl(`https://${hostOf(address)}/logged-${node}`)
    const isLogged = async (): Promise<true | string> => {
      const lines = await haechi(lab.node('node1'), 'logs', '--access', '--listener', 'web', '--path', '/logged')
      return lines.split('\n').some((line) => line.includes(`/logged-${node}`)) || lines
    }
    await waitFor(`the log line of ${address}`, isLogged, { timeoutMs })
  }
})

test('a failover moves one VIP and resets its clients, the rate limit is one, and a restart serves again', async (t) => {
  t.timeout(300_000)
  const [first, second, client] = [lab.node('node1'), lab.node('node2'), lab.host('client')]
  const waitersOn = (address: string) =>
    Promise.all([
      waitByCurl(client, `https://${hostOf(address)}`),
      waitByCurl(client, `http://${hostOf(address)}:${tcpPort}`),
      waitByQuic(client, address),
    ])
  const [kept, lost] = [await waitersOn(four), await waitersOn(six)]
  await knows(first, second, 3)
  // A QUIC client changes its connection id after the handshake, and only a later report has the new one.
  await delay(500)
  await resetByPowerOff(second, lost)
  await heldBy('node1', 'node1')
  await served(four, six)
  t.deepEqual(
    kept.filter((one) => one.endedMs() !== undefined),
    [],
  )

  const statuses: number[] = []
  for (const address of [four, six, four, six, four, six])
    statuses.push(await curl(`https://${hostOf(address)}/limited`, '-H', 'X-Key: one'))
  t.deepEqual(statuses, [200, 200, 200, 200, 429, 429])

  await second.linkUp()
  await second.start()
  await lab.waitHealthy(timeoutMs)
  await heldBy('node1', 'node2')
  await served(four, six)
  t.deepEqual(
    kept.filter((one) => one.endedMs() !== undefined),
    [],
  )

  first.kill9Child()
  first.isStarting = true
  await allEnded(kept)
  await lab.waitHealthy(timeoutMs)
  await heldBy('node1', 'node2')
  await served(four, six)
})

test('adding and removing an address under load fails no request and closes no connection of the others', async (t) => {
  t.timeout(180_000)
  const loads = await Promise.all(
    [four, six].map(async (address) => {
      const argv = [process.execPath, 'cluster-tests/e2e/dual-stack-client.ts', address, '443', String(tcpPort)]
      const load = { child: lab.host('client').spawn(argv), output: '' }
      load.child.stdout!.on('data', (data: Buffer) => (load.output += String(data)))
      await waitFor('the load', () => load.output.includes('ready'), { timeoutMs })
      return load
    }),
  )
  const node = lab.node('node1')
  const isReported = async (): Promise<true | string> => {
    const rows = (await status()).nodes.flatMap(({ report }) => report?.wildcardClients ?? [])
    return (
      rows.some((row) => row.listener === 'raw' && row.vip === 'six' && row.connections > 0) || JSON.stringify(rows)
    )
  }
  await waitFor('the report of the IPv6 clients', isReported, { timeoutMs })
  const put = async (vips: string[], accept = 'none'): Promise<{ status: number; body: unknown }> => {
    const headers = { 'If-Match': `"${(await status()).revision}"` }
    return node.api('PUT', `/config?accept=${accept}`, documentOf(vips), { headers })
  }
  for (let round = 0; round < 3; round++) {
    t.like(await put(['extra', ...both]), { status: 200 })
    await served(extra)
    const refusal = await put(['extra', 'four'])
    t.is(refusal.status, 409)
    t.regex(JSON.stringify(refusal.body), /Listener raw stops listening on fd77::100/)
    t.like(await put(both, 'all'), { status: 200 })
    await waitFor('the closed port', async () => (await curl(`https://${extra}/`)) === 0, { timeoutMs })
  }
  for (const { child } of loads) child.kill('SIGTERM')
  await Promise.all(loads.map(({ child }) => once(child, 'close')))
  for (const { output } of loads) {
    const result = JSON.parse(output.trim().split('\n').at(-1)!) as { responses: number }
    t.log(`${result.responses} responses`)
    t.like(result, { failures: [], keptConnections: 2 })
    t.true(result.responses > 4)
  }
})

test('a port that is taken on one VIP moves that VIP, and the node stays a standby for the other', async (t) => {
  t.timeout(180_000)
  const node = lab.node('node1')
  const script = `require('net').createServer((socket) => socket.destroy()).listen(8001, '${four}', () => console.log('ready'))`
  await once(node.host.spawn([process.execPath, '-e', script]).stdout!, 'data')
  const late = { name: 'late', vips: both, port: 8001, pool: 'web' }
  await lab.cluster.apply(documentOf(both, [late]), node)
  await heldBy('node2', 'node2')
  for (const url of [`http://${four}:8001/`, `http://[${six}]:8001/`])
    await waitFor(url, async () => (await curl(url)) === 200, { timeoutMs })
  // No client notices it any more, because node1 holds no VIP.
  const isWarning = async (): Promise<boolean> =>
    (await status()).findings!.some(({ code, severity }) => code === 'listener-down' && severity === 'warning')
  await waitFor('the warning', isWarning, { timeoutMs })
  // The nodes are compared four times a second, so the takeovers can still name the former holder.
  const isCompared = async (): Promise<boolean> => (await status()).takeovers!.every(({ holder }) => holder === 'node2')
  await waitFor('the comparison', isCompared, { timeoutMs })
  const { listeners, takeovers } = await status()
  t.like(listeners[2], { problemNodes: ['node1'], problemAddresses: [[four]] })
  const breakages = takeovers!.map(({ group, standbys }) => [group, standbys[0]!.wouldBreak.map(({ kind }) => kind)])
  t.deepEqual(Object.fromEntries(breakages), { left: ['listener'], right: [] })
})
