/** HTTP/3 in a lab cluster: packet loss, migration, drains, failover and active-active. Needs root and gtlsclient. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { whyNoHttp3 } from '../interop/http3/prerequisites.ts'
import { routedDocument, startRouter } from '../lab/bgp.ts'
import { describe, seedDocument, type LabNode } from '../lab/cluster.ts'
import { createLab, type Lab, type LabHost } from '../lab/lab.ts'
import type { LabKind } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import { demand } from '../../testing/demands.ts'
import { logTime } from '../../testing/logged-times.ts'

demand('real-timing')

const whyNot = whyNoRoot() || whyNoPrograms('ip', 'nft', 'ss', 'curl', 'gtlsclient') || whyNoHttp3()
const onLab = skipIf(test.serial, whyNot)
const onRoutedLab = skipIf(test.serial, whyNot || whyNoPrograms('bird', 'setpriv'))
const timeoutMs = 90_000
const port = 443
const file = whyNot === '' ? randomBytes(100_000_000) : Buffer.alloc(0)

interface Site {
  readonly lab: Lab
  readonly client: LabHost
  /** Applies the document with this `failover.drainTimeout`, and waits until every node serves it. */
  apply(drainTimeout: string): Promise<void>
}

async function run(host: LabHost, command: string): Promise<void> {
  const { code, stderr } = await host.exec(['sh', '-ec', command])
  if (code !== 0) throw new Error(`${command}: ${stderr}`)
}

/** @param timing `wan` keeps a busy machine from causing a failover, which would end the connections */
async function startSite(t: ExecutionContext, kind: LabKind, timing = 'wan'): Promise<Site> {
  t.timeout(400_000)
  const lab = await createLab({ name: `q${randomBytes(4).toString('hex')}`, kind })
  t.teardown(() => lab.destroy())
  const member = lab.host('backend1')
  writeFileSync(join(lab.directory, 'file'), file)
  member.spawn([process.execPath, 'cluster-tests/lab/download-server.ts', join(lab.directory, 'file'), '8001'], {
    daemon: 'downloads',
  })
  if (kind === 'routed') startRouter(lab)
  const base = (kind === 'routed' ? routedDocument() : seedDocument(lab)) as { vips: { name: string }[] }
  await lab.startCluster({ document: base })
  const { chain, key } = await (await TestAuthority.create('root')).issue('local', ['local.test'])
  const put = async () =>
    (await lab.node('node1').api('PUT', '/certificates/local', { certificate: chain, key })).status < 300
  await waitFor('the certificate', put, { timeoutMs })
  await waitFor('the member', async () => (await member.exec(['curl', '-s', '127.0.0.1:8001'])).code === 0, {
    timeoutMs,
  })
  const https = { port, protocol: 'https', tls: { certificates: ['local'] }, http3: true, pool: 'web' }
  const document = {
    ...base,
    pools: [
      { name: 'web', members: [{ name: 'a', address: member.address, port: 8001 }], healthCheck: { type: 'none' } },
    ],
    listeners: base.vips.map(({ name }) => ({ name, vip: name, ...https })),
  }
  const apply = async (drainTimeout: string): Promise<void> => {
    await lab.cluster.apply({ ...document, failover: { timing, drainTimeout } }, lab.node('node1'))
    await lab.waitHealthy(timeoutMs)
  }
  await apply('5m')
  for (const { host } of lab.cluster.serving()) {
    const isForwarding = async () => (await host.exec(['ss', '-Huln', 'sport = :8443'])).stdout !== ''
    await waitFor('the forwarding socket', isForwarding, { timeoutMs })
  }
  return { lab, client: lab.host(kind === 'routed' ? 'outside' : 'client'), apply }
}

/** One request by gtlsclient. The idle timeout is the server's, 60 s. */
function request({ lab, client }: Site, address: string, path: string, args: readonly string[]) {
  const directory = mkdtempSync(join(lab.directory, 'client-'))
  const saved = join(directory, path)
  const options = ['--no-quic-dump', '--no-http-dump', '--timeout=5m', '--sni=local.test', `--download=${directory}`]
  const child = client.spawn(['gtlsclient', ...options, ...args, address, String(port), `https://local.test${path}`])
  let log = ''
  child.stderr!.on('data', (data: Buffer) => (log += data.toString()))
  const ended = once(child, 'close')
  return {
    child,
    ended,
    log: () => log,
    diagnosis: () => [log, ...lab.cluster.serving().map((node) => node.logTail())].join('\n'),
    body: () => ended.then(() => readFileSync(saved, { flag: 'a+' })),
    size: () => statSync(saved, { throwIfNoEntry: false })?.size ?? 0,
  }
}

const untilComplete = ['--quiet', '--exit-on-all-streams-close']

/** Starts a download that stays in its middle until `release`. */
async function holdDownload(site: Site, address: string, args = untilComplete) {
  const download = request(site, address, '/held', args)
  await waitFor('half of the file', () => download.size() >= file.length / 2 || `${download.size()} bytes`, {
    timeoutMs,
  })
  return download
}

const release = ({ lab }: Site): Promise<void> => run(lab.host('backend1'), 'curl -sf -X POST 127.0.0.1:8001/release')

async function isIntact(t: ExecutionContext, download: ReturnType<typeof request>): Promise<void> {
  const body = await download.body()
  t.is(body.length, file.length, download.diagnosis())
  t.true(body.equals(file))
}

/** The sum of the samples that begin like this. */
async function metric(node: LabNode, prefix: string): Promise<number> {
  const lines = (await node.get<string>('/metrics')).split('\n').filter((line) => line.startsWith(prefix))
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
}
const steered = (node: LabNode, result: string): Promise<number> =>
  metric(node, `haechi_quic_steered_packets_total{result="${result}"`)

async function holderAndOther(lab: Lab): Promise<readonly [LabNode, LabNode]> {
  const { holder } = await lab.waitHealthy(timeoutMs)
  return [lab.node(holder), lab.node(holder === 'node1' ? 'node2' : 'node1')]
}

async function handOver(from: LabNode, to: LabNode): Promise<void> {
  const move = async () => {
    const { status, body } = await from.api('POST', '/hand-over?accept=all', { to: to.name })
    return status < 300 || describe(body)
  }
  await waitFor('the hand-over', move, { timeoutMs })
}

/** Waits until the node drains this many connections of all VIPs. */
async function drains(node: LabNode, connections: number): Promise<void> {
  const isSo = async () => {
    const { vips } = await node.get<ClusterOverview>('/status')
    const own = vips.flatMap(({ draining = [] }) => draining.filter((drain) => drain.node === node.name))
    const count = own.reduce((sum, drain) => sum + drain.connections, 0)
    return (connections === 0 ? own.length === 0 : count === connections) || describe(own)
  }
  await waitFor(`a drain of ${connections} connections`, isSo, { timeoutMs })
}

/**
 * A client with an idle connection sends a request just as `owner` loses power. It has to get a stateless reset, and
 * then a response on a new connection. Active-active takes longer, because a node that BFD has lost is asked first.
 */
async function survivesPowerOff(
  t: ExecutionContext,
  site: Site,
  owner: LabNode,
  reroute?: () => Promise<void>,
): Promise<void> {
  const idleMs = 5000
  const old = request(site, site.lab.plan.vip, '/small', ['--exit-on-all-streams-close', `--delay-stream=${idleMs}ms`])
  await waitFor('the handshake', () => old.log().includes('handshake has been confirmed'), { timeoutMs })
  // The last packets of the handshake are acknowledged. The client then stays stopped until its request is due.
  await delay(300)
  old.child.kill('SIGSTOP')
  await delay(idleMs)
  await owner.linkDown()
  const beganMs = performance.now()
  owner.kill9Tree()
  old.child.kill('SIGCONT')
  await reroute?.()
  await old.ended
  const resetMs = performance.now() - beganMs
  t.regex(old.log(), /pkt rx .* SR token=/)
  t.is(String(await request(site, site.lab.plan.vip, '/small', untilComplete).body()), 'ok')
  logTime(t, 'response after a power-off', performance.now() - beganMs)
  t.log(`reset after ${resetMs.toFixed(0)} ms`)
}

onLab('a download of 100 MB is intact with 5 % packet loss, and when the client changes its address', async (t) => {
  const site = await startSite(t, 'pair')
  const { lab, client } = site
  await client.lose(['node1', 'node2'], { in: 0.05, out: 0.05 })
  const beganMs = performance.now()
  await isIntact(t, request(site, lab.plan.vip, '/file', untilComplete))
  t.log(`with loss: ${(performance.now() - beganMs).toFixed(0)} ms`)
  await client.heal()

  // The client's next socket takes the source address of the route. The first address is removed once it has moved.
  const [first, second] = ['10.77.0.32', '10.77.0.33']
  const route = (source: string) => run(client, `ip route replace ${lab.plan.vip} dev eth0 src ${source}`)
  await run(client, `ip address add ${first}/32 dev eth0; ip address add ${second}/32 dev eth0`)
  await route(first)
  const download = request(site, lab.plan.vip, '/held', [...untilComplete, '--change-local-addr=5s'])
  await waitFor('the first bytes', () => download.size() > 0, { timeoutMs })
  await route(second)
  // gtlsclient uses its new socket only when it next has a reason to send, which needs one more packet on the old one.
  const hasMoved = async () => {
    const counts = lab.cluster.serving().map((node) => metric(node, 'haechi_listener_quic_migrations_total'))
    return (await Promise.all(counts)).some((count) => count > 0)
  }
  await waitFor('the migration', hasMoved, { timeoutMs })
  t.true((await client.exec(['ss', '-Huan'])).stdout.includes(`${second}:`))
  await run(client, `ip address del ${first}/32 dev eth0`)
  await release(site)
  await isIntact(t, download)
})

onLab('downloads continue through a hand-over, and end with their response or at the deadline', async (t) => {
  const site = await startSite(t, 'pair')
  const { lab } = site
  const [old, next] = await holderAndOther(lab)
  // These clients do not close their connections: GOAWAY has to end them.
  const downloads = [
    await holdDownload(site, lab.plan.vip, ['--quiet']),
    await holdDownload(site, lab.plan.vip6, ['--quiet']),
  ]
  await handOver(old, next)
  await drains(old, 2)
  t.is(String(await request(site, lab.plan.vip, '/small', untilComplete).body()), 'ok')
  const send = `const s = require('dgram').createSocket('udp4').bind(444, '${lab.plan.vip}', () =>
    s.send('x', 9, '${site.client.address}', (error) => { console.log(error?.code); s.close() }))`
  t.is((await old.host.exec([process.execPath, '-e', send])).stdout.trim(), 'EPERM', 'other ports stay fenced')
  await release(site)
  for (const download of downloads) await isIntact(t, download)
  await drains(old, 0)
  t.true((await steered(old, 'from-node')) > 0)

  await site.apply('2s')
  const [holder, other] = await holderAndOther(lab)
  const unfinished = await holdDownload(site, lab.plan.vip)
  await handOver(holder, other)
  await waitFor('the end of the connection', () => unfinished.child.exitCode !== null, { timeoutMs: 20_000 })
  t.true(unfinished.size() < file.length)
  await drains(holder, 0)
})

onLab('after a power-off the new holder resets old connections', async (t) => {
  const site = await startSite(t, 'pair', 'balanced')
  await survivesPowerOff(t, site, (await holderAndOther(site.lab))[0])
})

onRoutedLab(
  'in active-active a download follows a changed path, and connections of a dead node are reset',
  async (t) => {
    const site = await startSite(t, 'routed')
    const { lab } = site
    // It takes precedence over the routes from BGP.
    const routeTo = (node: string) =>
      run(lab.host('router'), `ip route replace ${lab.plan.vip} via ${lab.host(node).address} metric 1`)
    await routeTo('node1')
    const download = await holdDownload(site, lab.plan.vip)
    for (const node of ['node2', 'node3']) {
      await routeTo(node)
      await waitFor(`forwarding by ${node}`, async () => (await steered(lab.node(node), 'to-node')) > 0, { timeoutMs })
    }
    await release(site)
    await isIntact(t, download)
    t.is(await steered(lab.node('node1'), 'to-node'), 0)

    await routeTo('node1')
    await survivesPowerOff(t, site, lab.node('node1'), () => routeTo('node2'))
  },
)
