/** The layer 4 features together on one cluster: through a failover, then changed, renamed and removed. Needs root. */
import { chmodSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { portLimits } from '../../../node/config/schema/layer4.ts'
import { makeCertificate } from '../../../node/traffic/certificates/testing/chain.ts'
import { descriptorLimits, idleLimit, softLimit } from '../../../node/traffic/proxy/shared/descriptors.ts'
import { demand } from '../../../testing/demands.ts'
import { run, whyNoHosts } from '../../../vip/testing/hosts.ts'
import { skipIf } from '../../../vip/testing/prerequisites.ts'
import type { LabNode } from '../../lab/cluster.ts'
import { createLab, openLab, type Lab } from '../../lab/lab.ts'
import { defaultWorkers } from '../../lab/node-defaults.ts'
import { waitFor } from '../../lab/wait.ts'
import { Agent } from '../direct/agent.ts'
import { addLoopbackVips, shell } from '../direct/members.ts'
import type { PeerCommands, Request } from './layer4-peer.ts'

// The control process needs its production priority while the workers open thousands of sockets.
demand('real-timing')

const unavailable = await whyNoHosts('nft', 'ss', 'curl', 'clang', 'vsftpd', 'in.tftpd')
const labName = `layer4-${process.pid}`
const [front, direct, branch] = ['10.77.0.100', '10.77.0.101', '10.77.0.32'] as const
const vips = Object.entries({ front, direct }).map(([name, address]) => ({ name, address, prefixLength: 24 }))
const withoutListeners = { haechi: 1, vips, failover: { timing: 'wan' } }
/** The documented limit, or as many ports as the descriptor limit allows. */
const proxiedPorts = Math.min(
  portLimits.ranges,
  Math.floor(idleLimit(descriptorLimits(softLimit(), defaultWorkers)) / defaultWorkers) - 300,
)
const udpPorts = portLimits.ranges - portLimits.range
const tcpPorts = proxiedPorts - udpPorts
const content = 'firmware\n'.repeat(500)
const wait = { timeoutMs: 30_000, everyMs: 200 }

const original = { suffix: '', routed: 'one', fallback: 'two', rangeStart: 10_000, kernelEnd: 65_000, isOn: true }
const changed = { suffix: '', routed: 'two', fallback: 'one', rangeStart: 20_000, kernelEnd: 50_000, isOn: false }
const renamed = { ...changed, suffix: '-new', isOn: true }
type Settings = typeof original

let lab: Lab
let root: string
let client: Agent<PeerCommands>
let holder: LabNode
let dataPlanePid: number | undefined
const desktops = new Map<string, string>()
const flows = new Map<Request, string>()

function documentOf({ suffix, routed, fallback, rangeStart, kernelEnd, isOn }: Settings): object {
  const [one, two] = ['one', 'two'].map((name, i) => ({ name, address: `10.77.0.2${i + 1}`, port: 3389 }))
  const persistence = { type: 'rdp-cookie', group: 'desktops' }
  const pools = [
    { name: 'one', members: [one] },
    { name: 'two', members: [two] },
    { name: 'both', members: [one, two] },
    { name: 'desktops', members: [one, two], persistence, rdpRoutingToken: isOn },
    { name: 'files', members: [{ ...one, port: 21 }] },
  ]
  const routes = (condition: object): object[] => [{ name: `route${suffix}`, ...condition, pool: routed + suffix }]
  const helper = (name: string): object => ({ forward: 'nat', memberPort: 'same', natHelper: isOn ? name : 'none' })
  const kernelRange = { port: 30_000, portEnd: kernelEnd, pool: 'both', memberPort: 'same' }
  const listeners = [
    { name: 'web', port: 80, protocol: 'http', pool: 'one', redirectToHttps: 443 },
    { name: 'source', port: 1000, pool: fallback, routes: routes({ match: { sources: [branch] } }) },
    { name: 'sni', port: 993, pool: fallback, routes: routes({ hosts: ['a.test'] }), tls: { certificates: ['mail'] } },
    { name: 'rdp', port: 3389, pool: 'desktops' },
    { name: 'syslog', port: 514, protocol: 'udp', pool: 'both', ...(isOn && { udpBalance: 'datagram' }) },
    { name: 'streams', port: rangeStart, portEnd: rangeStart + tcpPorts - 1, pool: routed },
    { name: 'media', port: rangeStart, portEnd: rangeStart + udpPorts - 1, protocol: 'udp', pool: routed },
    { name: 'nat', forward: 'nat', ...kernelRange },
    { name: 'direct', forward: 'direct', vip: 'direct', ...kernelRange },
    { name: 'ftp', port: 21, pool: 'files', ...helper('ftp') },
    { name: 'tftp', port: 69, protocol: 'udp', pool: 'files', ...helper('tftp') },
  ]
  return {
    ...withoutListeners,
    pools: pools.map((pool) => ({ ...pool, name: pool.name + suffix, healthCheck: { type: 'tcp', rise: 1 } })),
    listeners: listeners.map(({ name, pool, ...fields }) => ({
      name: name + suffix,
      pool: pool + suffix,
      vip: 'front',
      protocol: 'tcp',
      ...(name !== 'direct' && { drainTimeout: '1s' }),
      ...fields,
    })),
  }
}

const tcp = (port: number, more: Partial<Request> = {}): Promise<string> =>
  client.call('tcp', { host: front, port, ...more })
const udp = (port: number): Promise<string> => client.call('udp', { host: front, port })
const curl = async (...args: string[]): Promise<string> =>
  (await lab.host('client').exec(['curl', '-s', '--noproxy', '*', '--max-time', '5', ...args])).stdout
const natTable = async ({ host }: LabNode): Promise<string> =>
  (await host.exec(['nft', 'list', 'table', 'inet', 'haechi-nat'])).stdout

const distinct = (names: Iterable<string>): string[] => [...new Set(names)].sort()

async function sample(count: number, request: () => Promise<string>): Promise<string[]> {
  const responses: string[] = []
  while (responses.length < count) responses.push(await request())
  return responses
}

/** Waits until each worker of the holder listens on exactly `count` ports from `firstPort` on. */
async function waitForPorts(firstPort: number, count: number): Promise<void> {
  const command = ['sh', '-c', `ss -Hlntu 'src ${front} and sport >= :${firstPort}' | wc -l`]
  const look = async (): Promise<true | string> => {
    const { stdout } = await holder.host.exec(command)
    return Number(stdout) === count * defaultWorkers || `${stdout.trim()} sockets; ${holder.logTail()}`
  }
  await waitFor(`${count} open ports`, look, wait)
}

async function apply(t: ExecutionContext, document: object): Promise<void> {
  t.timeout(120_000)
  const { term } = await lab.cluster.waitHealthy(wait.timeoutMs, true)
  await lab.cluster.apply(document, holder)
  t.like(await lab.cluster.waitHealthy(wait.timeoutMs, true), { holder: holder.name, term })
  t.is(holder.childPid(), dataPlanePid, 'the data plane has not restarted')
}

async function checkProxied(t: ExecutionContext, { routed, fallback, rangeStart, isOn }: Settings): Promise<void> {
  for (const port of new Set([rangeStart, original.rangeStart])) await waitForPorts(port, proxiedPorts)
  t.regex(await curl('-I', `http://${front}/`), /^location: https:/im)
  // Several connections reach both workers.
  for (let i = 0; i < 6; i++) {
    t.deepEqual([await tcp(1000, { localAddress: branch }), await tcp(1000)], [routed, fallback])
    t.is(await tcp(993, { servername: 'a.test' }), routed)
    t.is(await tcp(993, { servername: 'b.test' }), fallback)
    t.deepEqual([await tcp(rangeStart + i), await tcp(rangeStart + tcpPorts - 1 - i)], [routed, routed])
    t.deepEqual([await udp(rangeStart + i), await udp(rangeStart + udpPorts - 1 - i)], [routed, routed])
  }
  // Sorted by member, so that round robin cannot give the same result.
  for (const [cookie, member] of [...desktops].sort(([, a], [, b]) => a.localeCompare(b)))
    t.is(await tcp(3389, { cookie }), member, cookie)
  const cookie = `msts=${Buffer.from([10, 77, 0, 22]).readUInt32LE()}.15629.0000`
  t.deepEqual(distinct(await sample(8, () => tcp(3389, { cookie }))), isOn ? ['two'] : ['one', 'two'])
  const collectors = await sample(20, () => udp(514))
  const shares = ['one', 'two'].map((name) => collectors.filter((each) => each === name).length)
  t.deepEqual(
    shares.toSorted((a, b) => a - b),
    isOn ? [10, 10] : [0, 20],
  )
}

async function checkTraffic(t: ExecutionContext, settings: Settings): Promise<void> {
  await checkProxied(t, settings)
  for (const host of [front, direct])
    for (const port of [30_000, settings.kernelEnd])
      t.regex(await tcp(port, { host }), /^(one|two)$/, `${host}:${port}`)
  for (const [request, member] of flows) t.is(await client.call('tcp', request), member, `flow to ${request.host}`)
  t.is(await curl('-P-', `ftp://${front}/file`), settings.isOn ? content : '')
  if (settings.isOn) for (const scheme of ['ftp', 'tftp']) t.is(await curl(`${scheme}://${front}/file`), content)
}

function startFileServers(): void {
  root = mkdtempSync(join(tmpdir(), 'haechi-layer4-'))
  chmodSync(root, 0o755)
  writeFileSync(join(root, 'file'), content)
  const settings = `listen=YES anonymous_enable=YES ftp_username=daemon anon_root=${root} secure_chroot_dir=${root}
    seccomp_sandbox=NO isolate=NO connect_from_port_20=YES pasv_min_port=2000 pasv_max_port=2100`
  writeFileSync(join(root, 'conf'), `${settings.replaceAll(/\s+/g, '\n')}\n`)
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' }
  lab.host('backend1').spawn(['vsftpd', join(root, 'conf')], { daemon: 'ftp', env })
  lab.host('backend1').spawn(['in.tftpd', '--foreground', '--secure', root], { daemon: 'tftp', env })
}

let isIntact = true

/** Each step builds on the previous one, so it fails at once if that one threw. */
function step(title: string, body: (t: ExecutionContext) => Promise<void>): void {
  skipIf(test.serial, unavailable)(title, async (t) => {
    t.true(isIntact, 'the previous step has finished')
    isIntact = false
    t.teardown(() => {
      if (!t.passed) for (const node of lab.cluster.serving()) t.log(node.name, node.logTail())
    })
    await body(t)
    isIntact = true
  })
}

test.before(async (t) => {
  if (unavailable !== '') return
  t.timeout(180_000)
  // It fails harmlessly where the helpers are built into the kernel.
  await run(['modprobe', '-a', 'nf_nat_ftp', 'nf_nat_tftp'])
  lab = await createLab({ name: labName })
  startFileServers()
  const peer = (host: string): Agent<PeerCommands> =>
    new Agent<PeerCommands>(lab.host(host), join(import.meta.dirname, 'layer4-peer.ts'))
  client = peer('client')
  await shell(lab.host('client'), `ip address add ${branch}/24 dev eth0`)
  for (const [host, name] of Object.entries({ backend1: 'one', backend2: 'two' })) {
    await addLoopbackVips(lab.host(host), [direct])
    await peer(host).call('serve', { name, ports: [3389, 30_000, 50_000, 65_000] })
  }
  await lab.cluster.start({ document: withoutListeners })
  holder = lab.node((await lab.waitHealthy()).holder)
  dataPlanePid = holder.childPid()
  const { pem, keyPem } = await makeCertificate('mail', { names: ['a.test', 'b.test'] })
  t.true((await holder.api('PUT', '/certificates/mail', { certificate: pem, key: keyPem })).status < 300)
})

test.after.always(async () => {
  if (unavailable !== '') return
  await openLab({ name: labName }).destroy()
  if (root) rmSync(root, { recursive: true })
})

step('all layer 4 features serve side by side', async (t) => {
  t.log(`${proxiedPorts} proxied ports on ${defaultWorkers} workers`)
  await apply(t, documentOf(original))
  for (let i = 0; i < 12; i++) desktops.set(`mstshash=user${i}`, await tcp(3389, { cookie: `mstshash=user${i}` }))
  t.deepEqual(distinct(desktops.values()), ['one', 'two'])
  for (const [host, port] of Object.entries({ [front]: 30_000, [direct]: 50_000 })) {
    const request = { host, port, persistent: true }
    flows.set(request, await client.call('tcp', request))
    t.regex(flows.get(request)!, /^(one|two)$/)
  }
  await checkTraffic(t, original)
})

step('after the holder is killed, RDP users and forwarded connections keep their members', async (t) => {
  t.timeout(120_000)
  const killed = holder
  holder = lab.cluster.serving().find((node) => node !== killed)!
  dataPlanePid = holder.childPid()
  const hasEntries = async (): Promise<boolean> =>
    (await holder.get<{ total: number }>('/sessions')).total === desktops.size
  await waitFor('replicated RDP entries', hasEntries, wait)
  killed.kill9Tree()
  // A standby listens too, so open ports do not show that the VIPs have moved.
  const holdsAll = async (): Promise<boolean> =>
    (await holder.get<ClusterOverview>('/status')).vips.every((vip) => vip.holder === holder.name)
  await waitFor('the failover', holdsAll, wait)
  await checkTraffic(t, original)
})

step('traffic is undisturbed while the killed node rejoins', async (t) => {
  t.timeout(120_000)
  for (const node of lab.cluster.serving()) node.launch()
  // The later steps need only the started node.
  isIntact = true
  await checkTraffic(t, original)
  t.like(await lab.cluster.waitHealthy(60_000, true), { holder: holder.name })
})

step('changed routes, ranges, balancing and helpers take effect without moving a VIP', async (t) => {
  await apply(t, documentOf(changed))
  await checkTraffic(t, changed)
  t.is(await tcp(original.rangeStart), 'ECONNREFUSED')
  for (const host of [front, direct]) t.notRegex(await tcp(original.kernelEnd, { host }), /^(one|two)$/)
  for (const node of lab.cluster.serving()) t.notRegex(await natTable(node), /ct helper|-65000/)
})

step('renamed listeners and pools keep RDP users and connections, and leave no old nftables objects', async (t) => {
  await apply(t, documentOf(renamed))
  await checkTraffic(t, renamed)
  for (const node of lab.cluster.serving()) {
    const table = await natTable(node)
    t.regex(table, /to-nat-new/)
    t.notRegex(table, /\b(in|out|to)-(nat|t?ftp)(?!-new)/)
  }
})

step('removed listeners leave no sockets or NAT table', async (t) => {
  await apply(t, withoutListeners)
  await waitForPorts(1, 0)
  for (const node of lab.cluster.serving()) {
    await waitFor(`no NAT table on ${node.name}`, async () => (await natTable(node)) === '', wait)
    await waitFor('closed descriptors', () => readdirSync(`/proc/${node.childPid()}/fd`).length < 200, wait)
  }
  for (const host of [front, direct]) t.notRegex(await tcp(30_000, { host }), /^(one|two)$/)
})
