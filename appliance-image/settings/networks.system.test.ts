/** Gateways, roles and reverts with real packets, systemd-networkd, nftables, sshd and a node. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { sourceFilter } from '../../node/features/snmp/service/snmpd-config.ts'
import { untilWith } from '../../testing/until.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { openDatacenter } from './testing/datacenter.ts'

const inDatacenter = skipIf(
  test.serial,
  await whyNoHosts('nft', 'networkctl', 'dbus-daemon', 'sshd', 'dnsmasq', 'curl'),
)
const until = untilWith({ everyMs: 500, retriesErrors: true })

const lan = (card: number) => ({ card, addresses: [`10.81.${card}.11/24`, `fd81:${card}::11/64`], slaac: false })
const routed = (card: number) => ({ ...lan(card), gateway: `10.81.${card}.1`, gateway6: `fd81:${card}::1` })
const service = { ...routed(1), role: 'service' }
const management = { ...routed(2), role: 'management' }
/** As the node adds a VIP, with a longer lifetime. */
const addVip = (address: string, card: number): string =>
  `ip address add ${address} dev card${card} valid_lft 900 preferred_lft 0 noprefixroute`
const ping = (address: string): string => `ping -c1 -W1 ${address}`
const connect = (address: string, port: number): string => `timeout 2 bash -c '</dev/tcp/${address}/${port}'`
const get = (host: string): string => `curl -sfg -m2 http://${host}/`
const webServer = (host: string, port: number): string =>
  `${process.execPath} -e 'http.createServer((_, response) => response.end()).listen(${port}, "${host}")'`

inDatacenter('two networks with a gateway each: own addresses and VIPs respond by their own network', async (t) => {
  await using site = await openDatacenter()
  const routes = [{ to: '10.81.9.0/24', via: '10.81.2.1' }]
  await site.configure({ cards: [{ ...management, routes }, service, lan(3)] })
  for (const card of [1, 2]) {
    for (const to of [`10.81.${card}.11`, `fd81:${card}::11`]) await until(to, () => site.succeeds('desk', ping(to)))
    await site.shell(`${addVip(`10.81.${card}.100/24`, card)}; ${addVip(`fd81:${card}::100/64`, card)}`)
    for (const to of [`10.81.${card}.100`, `fd81:${card}::100`])
      for (const from of ['desk', 'member'] as const) await until(`${from} ${to}`, () => site.succeeds(from, ping(to)))
  }
  await site.shell(`${addVip('fd81:7::1/128', 2)}; ip -n router route add fd81:7::1 via fd81:2::11`)
  await until('a VIP outside the subnet', () => site.succeeds('desk', ping('fd81:7::1')))
  t.regex(await site.shell('ip route get 10.81.8.1'), /dev card1 src 10.81.1.11/)
  await site.configure({ cards: [service, { ...management, preferGateway: true }] })
  await until(async () => (await site.shell('ip route get 10.81.8.1')).includes('dev card2 src 10.81.2.11'))
})

inDatacenter('bug: interfaces with VIPs keep their gateways through repeated changes', async (t) => {
  await using site = await openDatacenter()
  for (let round = 0; round < 40; round++) {
    const preferred = 1 + (round % 2)
    await site.configure({ cards: [1, 2].map((card) => ({ ...routed(card), preferGateway: card === preferred })) })
    let routes = ''
    const hasGateways = async () => {
      routes = await site.shell('ip -4 route show table all; ip route get 10.81.8.1')
      return routes.match(/^default/gm)?.length === 4 && routes.includes(`10.81.8.1 via 10.81.${preferred}.1`)
    }
    await until('both gateways in the main table and their own', hasGateways, () => routes)
    // New VIPs are secondary addresses, which the next change promotes.
    for (const card of [1, 2])
      await site.shell(`ip -4 address flush dev card${card} dynamic; ${addVip(`10.81.${card}.100/24`, card)}`)
  }
  t.notRegex(await site.shell('cat /run/networkd.log'), /Could not set route/)
})

inDatacenter('a DHCP management interface responds by the gateway of its lease', async (t) => {
  await using site = await openDatacenter()
  await site.start(
    'ip netns exec router dnsmasq -d -C /dev/null -p0 -i wire2 -l /run/leases --no-ping -F 10.81.2.50,10.81.2.50',
  )
  await site.start(webServer('::', 80))
  await site.configure({ cards: [service, { card: 2, role: 'management' }] })
  for (const to of ['10.81.1.11', '10.81.2.50']) await until(to, () => site.succeeds('desk', get(to)))
  t.regex(await site.shell('ip route get 10.81.9.5'), /dev card1/)
})

inDatacenter('bug: editing a route or an address keeps the VIPs and the rule of transparent mode', async (t) => {
  await using site = await openDatacenter()
  await site.configure({ cards: [routed(1)] })
  await until(() => site.succeeds('desk', ping('10.81.1.11')))
  await site.shell(`${addVip('10.81.1.100/24', 1)}; ${addVip('fd81:1::100/64', 1)}`)
  await site.shell('ip rule add priority 100 fwmark 0x68000000 lookup 26721')
  const routes = [{ to: '10.81.50.0/24', via: '10.81.1.2' }]
  for (const own of ['10.81.1.11', '10.81.1.12']) {
    await site.configure({ cards: [{ ...routed(1), routes, addresses: [`${own}/24`, 'fd81:1::11/64'] }] })
    await until(async () => (await site.shell('ip route get 10.81.50.1')).includes(`10.81.1.2 dev card1 src ${own}`))
    t.regex(await site.shell('ip address; ip rule'), /10.81.1.100[^]*fd81:1::100[^]*26721/)
  }
})

inDatacenter('bug: a reverted trial restores MTU, addresses, routes, rules and firewall', async (t) => {
  await using site = await openDatacenter()
  await site.shell('ip link set card1 mtu 1450')
  await site.configure({ cards: [routed(1)] })
  for (const to of ['10.81.1.11', 'fd81:1::11']) await until(() => site.succeeds('desk', ping(to)))
  const state = () =>
    site.shell(
      '(cat /sys/class/net/card?/mtu; ip -br address; ip route show table all; ip rule; ip -6 rule; nft list tables) | sort',
    )
  const before = await state()
  const cards = [service, management].map((card) => ({ ...card, mtu: 1400 }))
  await site.agent.put({ network: { cards, allowedSources: { ssh: ['10.81.9.5'] } } }, false)
  await until(() => site.succeeds('desk', ping('10.81.2.11')))
  t.regex(await state(), /^1400\n1400$/m)
  await site.agent.revert()
  let after = ''
  await until(
    'the previous state',
    async () => (after = await state()) === before,
    () => `${before}\n${after}`,
  )
})

inDatacenter('sshd and SNMP follow roles and allowed sources, and a VIP can have port 22', async (t) => {
  await using site = await openDatacenter()
  const allowedSources = { ssh: ['10.81.9.0/24', '10.81.9.5', '10.81.3.5'], snmp: ['10.81.9.5', '10.81.3.5'] }
  await site.configure({ cards: [service, management, lan(3)], allowedSources })
  await site.shell(`ssh-keygen -q -t ed25519 -N '' -f /run/key
    sed 's,^HostKey.*,HostKey /run/key,' appliance-image/root/etc/ssh/sshd_config.d/haechi.conf >/run/sshd.conf`)
  await site.start('/usr/sbin/sshd -D -f /run/sshd.conf')
  await until(() => site.succeeds('desk', connect('10.81.2.11', 22)))
  await site.shell(addVip('10.81.1.100/24', 1))
  await site.start(webServer('10.81.1.100', 22))
  await until(() => site.succeeds('router', get('10.81.1.100:22')))

  const plan = { nodeId: 'n', engineId: '', address: '10.81.2.11', settings: { allowedSources: ['10.81.0.0/16'] } }
  await site.shell(`echo '${sourceFilter('snmp', plan)}' | nft -f -`)
  await site.start(
    `${process.execPath} -e 'const s = dgram.createSocket("udp4", (data, from) => s.send(data, from.port, from.address)).bind(161, "10.81.2.11")'`,
  )
  const poll = 'exec 3<>/dev/udp/10.81.2.11/161; echo >&3; read -t2 <&3'
  await until(() => site.succeeds('desk', poll))
  const refused = [
    ['desk', connect('10.81.1.11', 22)],
    ['desk', connect('fd81:2::11', 22)],
    ['router', connect('10.81.2.11', 22)],
    ['member', connect('10.81.2.11', 22)],
    ['router', poll],
    ['member', poll],
  ] as const
  await Promise.all(refused.map(async ([from, line]) => t.false(await site.succeeds(from, line), `${from}: ${line}`)))
})

inDatacenter(
  'bug: the console is closed to other networks, while proxy and NAT listeners respond on both',
  async (t) => {
    await using site = await openDatacenter()
    await site.configure({ cards: [routed(1), lan(2), lan(3)] })
    await site.start(`ip netns exec member ${webServer('::', 80)}`)
    const addresses = ['10.81.1.100', '10.81.2.100', 'fd81:1::100', 'fd81:2::100']
    const document = {
      haechi: 1,
      vips: addresses.map((address, at) => ({ name: `v${at}`, address })),
      pools: ['10.81.3.5', 'fd81:3::5'].map((address, at) => ({
        name: `p${at}`,
        members: [{ name: 'm', address, port: 80 }],
      })),
      listeners: addresses.flatMap((_, at) => {
        const common = { vip: `v${at}`, pool: `p${at >> 1}`, protocol: 'tcp' }
        return [
          { ...common, name: `proxy${at}`, port: 8443 },
          { ...common, name: `nat${at}`, port: 80, forward: 'nat' },
          { ...common, name: `transparent${at}`, port: 81, transparent: true },
        ]
      }),
    }
    writeFileSync(join(site.root, 'run/document.json'), JSON.stringify(document))
    const haechi = `${process.execPath} node/cli/main.ts --dir /run/node`
    await site.shell(`${haechi} init --name n --address 10.81.2.11:7400 --api 10.81.2.11:8443`)
    await site.start(`${haechi} start --workers 2`)
    const toConsole = connect('10.81.2.11', 8443)
    await until('the console', () => site.succeeds('router', toConsole), 120_000)
    t.false(await site.succeeds('member', toConsole))
    await until('the configuration', () => site.shell(`${haechi} config apply --yes -f /run/document.json`))

    rmSync(join(site.root, 'data/appliance/strict-access'))
    await site.configure({ cards: [routed(1), routed(2), lan(3)] })
    await until('an updated machine stays reachable as before', () => site.succeeds('member', toConsole))

    await site.configure({
      cards: [service, management, lan(3)],
      allowedSources: { console: ['10.81.9.5', '10.81.3.5'] },
    })
    await until(() => site.succeeds('desk', toConsole))
    t.false(await site.succeeds('member', toConsole), 'an allowed source on another interface')
    t.false(await site.succeeds('router', toConsole), 'another source on the management interface')
    for (const host of addresses.map((address) => (address.includes(':') ? `[${address}]` : address)))
      for (const port of [8443, 80, 81])
        for (const from of ['desk', 'router'] as const)
          await until(`${from} to ${host}:${port}`, () => site.succeeds(from, get(`${host}:${port}`)))
  },
)
