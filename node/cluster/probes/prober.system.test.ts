/** The path probes of host `a`, with `b` as its peer and `client` as their gateway. */
import test from 'ava'
import { Hosts, whyNoHosts } from '../../../vip/testing/hosts.ts'
import { skipIf } from '../../../vip/testing/prerequisites.ts'

const onHosts = skipIf(test.serial, await whyNoHosts('nft'))
const url = (path) => JSON.stringify(new URL(path, import.meta.url).href)

const prober = (gossip) => `
  import { GatewayMonitor } from ${url('../../../vip/gateways/monitor.ts')}
  import { PathProber } from ${url('./prober.ts')}
  const vips = ['10.77.0.100', 'fd77::100'].map((address) => ({ address, interface: 'eth0' }))
  const port = (protocol, number, isForwarded = false) => ({ protocol, number, isForwarded })
  const ports = [port('tcp', 80), port('udp', 53), port('tcp', 5432, true)]
  const gateways = new GatewayMonitor(console.log)
  const prober = new PathProber({ gateways, hasPeers: () => true, gossip: ${gossip}, roundMs: 40 })
  const readRoutes = () => gateways.configure(vips, [])
  readRoutes()
  prober.configure(vips, [false, true].map((isV6) => ({ interface: 'eth0', isV6, ports })))`

/** `expect` waits until all 16 checks are up, except for those that match `down`, and throws if they never are. */
async function scenario(t, body) {
  const hosts = await Hosts.make()
  t.teardown(() => hosts.remove())
  const peer = `${prober('() => {}')}
    import { createInterface } from 'node:readline'
    createInterface(process.stdin).on('line', (line) => prober.heard(line))`
  const script = `
    import { execSync as sh, spawn } from 'node:child_process'
    import { setTimeout as sleep } from 'node:timers/promises'
    const onGateway = (command) => sh('ip netns exec ${hosts.namespace('client')} ' + command)
    const chain = (family, hook, rules) => "nft 'table " + family + " t; delete table " + family + " t; table " + family + " t { chain c { type filter hook " + hook + " priority 0; " + rules + "; }; }'"
    const forwarding = 'sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1'
    onGateway(forwarding)
    onGateway('ip address add fe80::1/64 dev eth0 nodad')
    sh(forwarding + '; nft add table inet haechi-nat; ip address add fe80::a/64 dev eth0 nodad')
    sh('ip route add default via 10.77.0.3; ip route add default via fe80::1 dev eth0')
    const peer = spawn('ip', ['netns', 'exec', '${hosts.namespace('b')}', process.execPath, '--input-type=module', '-e', ${JSON.stringify(peer)}])
    let isPeerSilent = false
    ${prober("(text) => isPeerSilent || peer.stdin.write(text + '\\n')")}
    async function expect(down = /^$/, count = 16) {
      const isRight = ([key, state]) => (down.test(key) ? ['down', 'dead'] : ['up']).includes(state)
      for (const end = Date.now() + 15_000; prober.results.size !== count || ![...prober.results].every(isRight); await sleep(10))
        if (Date.now() > end) throw new Error(down + ' is not what is down in ' + JSON.stringify([...prober.results]))
    }
    await expect()
    ${body}
    process.exit()`
  t.deepEqual(await hosts.in('a', process.execPath, '--input-type=module', '-e', script), { code: 0, output: '' })
}

onHosts('a gateway that drops packets, an MTU black hole in either direction and a missing route are found', (t) =>
  scenario(
    t,
    `
    onGateway(chain('inet', 'forward', 'drop'))
    await expect(/transit/)
    onGateway(chain('inet', 'prerouting', 'meta length > 1400 drop'))
    await expect(/large/)
    onGateway(chain('inet', 'prerouting', 'icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept; drop'))
    await expect(/echo|transit/)
    onGateway(chain('inet', 'postrouting', 'meta length > 1400 drop'))
    await expect(/large/)
    onGateway('nft flush ruleset')
    sh('ip route add 10.9.0.0/16 via 10.77.0.3; ip route del default')
    sh('ip -6 route add default via fe80::1 dev eth0 table 7; ip -6 route del default')
    readRoutes()
    await expect(/false route/)`,
  ),
)

onHosts('a firewall that drops or rejects a port, or forwards nothing, is found, and no socket gets a probe', (t) =>
  scenario(
    t,
    `
    const { createSocket } = await import('node:dgram')
    createSocket('udp6').on('message', () => { throw new Error('a socket has received a probe') }).bind(53)
    sh("nft 'table inet leaks { chain c { type filter hook postrouting priority 0; tcp dport 5432 counter; tcp sport 80 tcp flags == (syn | ack) counter; }; }'")
    ;(await import('node:net')).createServer().listen(80)
    sh(chain('inet', 'input', 'tcp dport 80 drop'))
    await expect(/tcp 80/)
    sh(chain('inet', 'input', 'udp dport 53 reject; icmp type echo-reply drop'))
    await expect(/udp 53/)
    sh(chain('inet', 'input', 'ct state invalid drop; tcp dport 80 reject with tcp reset'))
    await expect(/tcp 80/)
    sh(chain('ip', 'forward', 'policy drop') + '; nft delete table inet t')
    await expect(/false tcp 5432/)
    sh(chain('ip', 'forward', 'policy drop; ct mark 0x68616563 ct status dnat accept'))
    await expect()
    if (/packets [1-9]/.test(sh('nft list table inet leaks'))) throw new Error('a probe was forwarded or accepted')
    sh('nft list table inet haechi-probes | unshare --net nft --file -')
    sh('nft flush ruleset; nft list table inet haechi-probes')`,
  ),
)

onHosts('neither a stall of the process nor a silent peer counts as a failure', (t) =>
  scenario(
    t,
    `
    const before = prober.results
    sh('sleep 4.5')
    await sleep(0)
    if (prober.results !== before) throw new Error('a stall has changed ' + JSON.stringify([...prober.results]))
    isPeerSilent = true
    await expect(/^$/, 10)`,
  ),
)

onHosts('forwarding probes can be turned off, pause where they never return, and resume when they are awaited', (t) =>
  scenario(
    t,
    `
    prober.probesForwarding = false
    await expect(/^$/, 12)
    onGateway(chain('inet', 'prerouting', 'udp dport 3785 counter drop'))
    await sleep(200)
    if (/packets [1-9]/.test(onGateway('nft list ruleset'))) throw new Error('a probe was sent')
    prober.probesForwarding = true
    const paused = () => [...prober.results.keys()].filter((key) => prober.results.get(key) === 'paused')
    while (paused().length < 2) await sleep(10)
    prober.awaited = new Set(paused())
    await expect(/transit/, 14)
    onGateway('nft flush ruleset')
    await expect()`,
  ),
)
