/** VIP probes from a holder (`a`) and a standby node (`b`) to nginx (on `client`), set up by the printed commands. */
import anyTest, { type TestFn } from 'ava'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Hosts, until, vip, whyNoHosts, type HostName } from '../../../../vip/testing/hosts.ts'
import { skipIf } from '../../../../vip/testing/prerequisites.ts'
import { directScripts, gatewayScripts } from '../../forward/setup/scripts.ts'
import type { VipRequest } from './plan.ts'
import { spawnInside } from '../../../../testing/namespaces.ts'

type Probe = (requests: readonly Partial<VipRequest>[]) => Promise<string[]>
const test = anyTest as TestFn
const streamModule = '/usr/lib/nginx/modules/ngx_stream_module.so'
const impossible =
  (await whyNoHosts('nginx', 'sysctl', 'ss')) || (existsSync(streamModule) ? '' : 'nginx has no stream module')
const onHosts = skipIf(test.serial, impossible)

const families = [
  { vip: '10.77.0.100', member: '10.77.0.3' },
  { vip: 'fd77::100', member: 'fd77::3' },
]
const vips = families.map((family) => family.vip)
/** Only a probe that expects silence waits for its timeout. */
const patientMs = 20_000

let hosts: Hosts
let directory = ''
let probers: Probe[] = []
let stopNginx = (): Promise<unknown> => Promise.resolve()

function startProber(host: HostName): Probe {
  const child = hosts.start(host, '../../node/traffic/health/vip/testing/prober-process.ts', ...vips)
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  return async (requests) => {
    child.stdin.write(`${JSON.stringify(requests)}\n`)
    return JSON.parse((await lines.next()).value as string) as string[]
  }
}

/** The distinct outcomes for both nodes, both families and the given protocols. */
async function outcomes(fields: Partial<VipRequest>, protocols = ['tcp', 'udp'] as VipRequest['protocol'][]) {
  const base = { listener: 'web', port: 80, tunneled: false, timeoutMs: patientMs }
  const requests = families.flatMap((family) =>
    protocols.map((protocol) => ({ ...base, ...family, protocol, ...fields })),
  )
  return [...new Set((await Promise.all(probers.map((probe) => probe(requests)))).flat())]
}

/** Repeats probes with a short timeout, which a stall of the machine can make inconclusive. */
async function quickOutcomes(fields: Partial<VipRequest>, expected: string): Promise<string[]> {
  let found: string[] = []
  for (let attempt = 0; attempt < 30 && found.join() !== expected; attempt++)
    found = await outcomes({ timeoutMs: 300, ...fields })
  return found
}

async function onMember(script: string): Promise<string> {
  const { code, output } = await hosts.in('client', 'sh', '-ec', script)
  if (code !== 0) throw new Error(`${script}: ${output}`)
  return output
}

test.before(async () => {
  if (impossible !== '') return
  hosts = await Hosts.make()
  directory = mkdtempSync(join(tmpdir(), 'haechi-vip-check-'))
  const listen = (suffix: string): string =>
    ['0.0.0.0:80', '[::]:80', '10.77.0.3:81', '[fd77::3]:81'].map((at) => `listen ${at}${suffix};`).join(' ')
  writeFileSync(
    join(directory, 'nginx.conf'),
    `load_module ${streamModule}; daemon off; master_process off; pid ${directory}/pid; events {}
     stream { server { ${listen('')} ${listen(' udp')} return ok; }
              server { listen 82 udp; listen [::]:82 udp; return ''; } }`,
  )
  const nginx = ['nginx', '-e', join(directory, 'error.log'), '-c', join(directory, 'nginx.conf')]
  const child = spawnInside(hosts.namespace('client'), nginx)
  const closed = once(child, 'close')
  stopNginx = () => (child.kill('SIGKILL'), closed)
  probers = [startProber('a'), startProber('b')]
  const holder = await hosts.holder('a', { vips: vips.map((address) => vip(address)) })
  holder.lease(1, 50_000)
  await holder.reaches('held')
  await until('nginx listens', () => existsSync(join(directory, 'pid')))
})

test.after.always(async () => {
  if (directory === '') return
  await stopNginx()
  await hosts.remove()
  rmSync(directory, { recursive: true })
})

onHosts('a member without the VIP fails, also if it routes packets', async (t) => {
  t.deepEqual(await quickOutcomes({}, 'vipCheck.missing'), ['vipCheck.missing'])
  await onMember('sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1')
  t.deepEqual(await quickOutcomes({}, 'vipCheck.missing'), ['vipCheck.missing'])
  await onMember('sysctl -w net.ipv4.ip_forward=0 net.ipv6.conf.all.forwarding=0')
})

onHosts('a probe does not make a member with default ARP settings claim the VIP', async (t) => {
  const holderMac = await hosts.mac('a')
  await onMember(`ip address add ${vips[0]}/32 dev lo; ip neighbour flush all`)
  // An old entry, which any ARP packet from the VIP would replace.
  await hosts.in('b', 'ip', 'neighbour', 'replace', vips[0]!, 'lladdr', holderMac, 'dev', 'eth0', 'nud', 'stale')
  await hosts.in('b', 'sysctl', '-w', 'net.ipv4.neigh.eth0.locktime=0')
  t.deepEqual(await outcomes(families[0]!), ['passed'])
  t.regex((await hosts.in('b', 'ip', 'neighbour', 'show', vips[0]!)).output, RegExp(holderMac))
  await onMember(`ip address del ${vips[0]}/32 dev lo`)
})

onHosts('the printed commands make the member pass, and can be run twice', async (t) => {
  const script = vips.map((address) => directScripts('web', address, false).linux).join('')
  await onMember(script + script)
  t.deepEqual(await outcomes({}), ['passed'])
  await until('no half-open connection', async () => (await onMember('ss -Htn state syn-recv')) === '')
  await hosts.in('b', 'ip', 'neighbour', 'flush', 'all')
  await hosts.cable('a', false)
  await Promise.all(vips.map((address) => hosts.in('b', 'ping', '-c1', '-W0.2', address)))
  const memberMac = await hosts.mac('client')
  for (const address of vips)
    t.notRegex((await hosts.in('b', 'ip', 'neighbour', 'show', address)).output, RegExp(memberMac))
  await hosts.cable('a', true)
})

onHosts('a UDP server that does not respond passes', async (t) => {
  t.deepEqual(await outcomes({ port: 82 }, ['udp']), ['passed'])
})

onHosts('a server that listens only on the member’s own address fails', async (t) => {
  await onMember('sysctl -w net.ipv4.icmp_ratelimit=0 net.ipv6.icmp.ratelimit=0')
  t.deepEqual(await outcomes({ port: 81 }), ['vipCheck.notListening'])
})

onHosts('a member is found again after its MAC address has changed', async (t) => {
  await onMember('ip link set eth0 address 02:00:00:77:00:33')
  t.deepEqual(await quickOutcomes({}, 'passed'), ['passed'])
  for (const host of ['a', 'b'] as const) await hosts.in(host, 'ip', 'neighbour', 'flush', 'all')
})

onHosts('with IP-in-IP the member passes only with a tunnel', async (t) => {
  t.deepEqual(await quickOutcomes({ tunneled: true }, 'vipCheck.missingBehindTunnel'), ['vipCheck.missingBehindTunnel'])
  await once(hosts.start('client', '../../node/traffic/health/vip/testing/decapsulator.ts').stdout, 'data')
  t.deepEqual(await outcomes({ tunneled: true }), ['passed'])
})

onHosts('the persistent commands install a unit that does the same', async (t) => {
  await onMember(`ip address del ${vips[0]}/32 dev lo; ip address del ${vips[1]}/128 dev lo`)
  for (const folder of ['sysctl.d', 'systemd/system']) mkdirSync(join(directory, folder), { recursive: true })
  const systemctl = `systemctl() { [ $1 != restart ] || sed -n 's/^ExecStart=//p' /etc/systemd/system/$2 | sh -e; }\n`
  const scripts = vips.map((address, index) => directScripts(`web${index}`, address, false).linuxPersistent)
  await onMember((systemctl + scripts.join('')).replaceAll('/etc/', `${directory}/`))
  t.deepEqual(await outcomes({}), ['passed'])
  t.regex(readFileSync(join(directory, 'sysctl.d/90-haechi-member-web0.conf'), 'utf8'), /arp_ignore=1/)
})

onHosts('the gateway commands of a transparent listener replace an existing default route', async (t) => {
  await onMember('ip route add default via 10.77.0.2; ip -6 route add default via fd77::2 metric 100')
  for (const [gateway, client] of [
    ['10.77.0.101', '192.0.2.1'],
    ['fd77::101', '2001:db8::1'],
  ] as const) {
    await onMember(gatewayScripts('web', gateway).linux)
    t.regex(await onMember(`ip route get ${client}`), RegExp(`via ${gateway} `))
  }
})
