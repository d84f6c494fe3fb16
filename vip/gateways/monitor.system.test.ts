/** The gateway monitor on host `a`, with `client` as its gateway. */
import test from 'ava'
import { Hosts, whyNoHosts } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'

const onHosts = skipIf(test, await whyNoHosts('nft'))
const url = (path) => JSON.stringify(new URL(path, import.meta.url).href)

/** Runs `body` beside a monitor. `expect` waits until the measurements are as given, and throws if they never are. */
async function scenario(t, tracked, body) {
  const hosts = await Hosts.make()
  t.teardown(() => hosts.remove())
  const script = `
    import { execSync as sh } from 'node:child_process'
    import { GatewayMonitor } from ${url('./monitor.ts')}
    const onGateway = (command) => sh('ip netns exec ${hosts.namespace('client')} ' + command)
    const drop = (match) => onGateway("nft 'flush ruleset; table netdev t { chain c { type filter hook ingress device eth0 priority 0; " + match + " drop; }; }'")
    const monitor = new GatewayMonitor(console.log)
    const start = () => monitor.configure(['10.77.0.100', 'fd77::100'].map((address) => ({ address, interface: 'eth0' })), ${JSON.stringify(tracked)})
    async function expect(wanted, describe = (one) => one.state) {
      const now = () => monitor.measurements().map(describe).sort().join()
      for (const end = Date.now() + 15_000; now() !== wanted; await new Promise((done) => setTimeout(done, 20)))
        if (Date.now() > end) throw new Error(wanted + ' is not ' + JSON.stringify(monitor.measurements()))
    }
    ${body}`
  await t.notThrowsAsync(hosts.script('a', script))
}
const defaults = `
  onGateway('ip address add fe80::1/64 dev eth0 nodad')
  sh('ip address add fe80::a/64 dev eth0 nodad; ip route add default via 10.77.0.3; ip route add default via fe80::1 dev eth0')
  start()
  await expect('up,up')`

onHosts('ARP and ND alone show that a gateway fails, returns with a new MAC address and loses frames', (t) =>
  scenario(
    t,
    [],
    `
    onGateway('sysctl -w net.ipv4.icmp_echo_ignore_all=1 net.ipv6.icmp.echo_ignore_all=1')
    ${defaults}
    drop('')
    await expect('down,down')
    onGateway('ip link set eth0 address 02:00:00:00:00:77')
    onGateway('nft flush ruleset')
    await expect('up,up')
    drop('numgen random mod 3 0')
    await expect('true,true', ({ lost }) => lost > 2)`,
  ),
)

onHosts('a gateway that ignores ARP and ND stays up through its echo replies', (t) =>
  scenario(
    t,
    [],
    `
    onGateway('ip link set eth0 address 02:00:00:00:00:77')
    for (const address of ['10.77.0.3', 'fe80::1']) sh('ip neighbour add ' + address + ' lladdr 02:00:00:00:00:77 dev eth0')
    drop('arp operation request drop; icmpv6 type nd-neighbor-solicit')
    ${defaults}`,
  ),
)

onHosts('gateways of other tables and of multipath routes are found, and tracked addresses are probed', (t) =>
  scenario(
    t,
    ['fd77::2', '10.78.0.1', '10.79.0.1'],
    `
    onGateway('ip address add 10.78.0.1/32 dev lo')
    start()
    sh('ip route add default table 7 nexthop via 10.77.0.2 nexthop via 10.77.0.9; ip route add 10.78.0.0/16 via 10.77.0.3')
    await expect(
      '10.77.0.2 eth0 up,10.77.0.3 eth0 up,10.77.0.9 eth0 down,10.78.0.1  up,10.79.0.1  down,fd77::2 eth0 up',
      (one) => [one.address, one.interface, one.state].join(' '),
    )`,
  ),
)
