/**
 * Bonds and VLANs in the appliance's own kernel, from the example seed. The build machine's kernel may have neither, so
 * a network namespace in the guest is the switch and the client: cards 6 to 8 are cabled to cards 3 to 5.
 *
 *     card1, card2 ─ bond1 (active-backup) ─ the lab's bridge
 *     card3, card4 ─ bond2 (LACP) ─ VLAN 20 ─ card6, card7
 *     card5 ─ VLAN 30, added by the API ─ card8
 */
import { deepStrictEqual, doesNotMatch, match, strictEqual } from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { keyOf } from '../../../appliance-image/menu/menu.ts'
import type { NetworkView } from '../../../node/api/contract/network-types.ts'
import { waitFor } from '../../lab/wait.ts'
import { ask } from '../api.ts'
import type { Case } from '../case.ts'
import { ImageCluster, startBackend } from '../cluster.ts'
import { addressOf, servedDocument } from '../plan.ts'
import { Screen } from '../screen.ts'
import { Shell } from '../shell.ts'

const example = new URL('../../../docs/examples/seeds/bonds-and-vlans.yaml', import.meta.url)
const patience = { timeoutMs: 240_000, everyMs: 2000 } as const

const peerCommands = [
  'ip netns add peer',
  'for n in 6 7 8; do ip link set card$n netns peer; done',
  'peer() { ip -n peer "$@"; }',
  'peer link add trunk type bond mode 802.3ad miimon 100 lacp_rate fast',
  'peer link set card6 master trunk && peer link set card7 master trunk',
  'peer link set trunk up && peer link set card8 up',
  'peer link add link trunk name v20 up type vlan id 20 && peer link add link card8 name v30 up type vlan id 30',
  'peer address add 10.79.20.31/24 dev v20 && peer address add fd79:20::31/64 dev v20 nodad',
  'peer address add 10.79.30.31/24 dev v30',
]

export const bondsAndVlans: Case = {
  name: 'bonds-and-vlans',
  about: 'VIPs on bonds and VLANs from seed, API and menu; ports that fail; a reverted trial; owned fence tables',
  async run({ lab, log }) {
    const seed = parse(readFileSync(example, 'utf8')) as {
      network: object
      cluster: { create: { configuration: { vips: object[]; listeners: object[] } } }
    }
    const document = { ...seed.cluster.create.configuration, failover: servedDocument.failover }
    await startBackend()
    const cluster = new ImageCluster(lab, { network: seed.network })
    await cluster.start(['node1'], { diskGiB: 8, moreCards: ['bridge', 1, 2, 3, 1, 2, 3] })
    const machine = cluster.machine('node1')
    await cluster.apply(document)
    const headers = await cluster.administrator()
    const network = async (method: string, path = '', body?: object): Promise<NetworkView> => {
      const response = await ask('node1', `/network${path}`, { method, body, headers, timeoutMs: 180_000 })
      strictEqual(response.status, 200, JSON.stringify(response.body))
      deepStrictEqual((response.body as NetworkView).problems, [])
      return response.body as NetworkView
    }
    const servedInLab = (): Promise<true> =>
      waitFor(
        'a response from the VIP on bond1',
        async () => {
          const signal = AbortSignal.timeout(10_000)
          return (await (await fetch(`http://${addressOf('vip')}/`, { signal })).text()) === 'backend\n' || 'no backend'
        },
        patience,
      )
    await servedInLab()
    const screen = new Screen(machine.serial)
    log(`\n${await screen.shows(/bond2\.20 +10\.79\.20\.11/, patience.timeoutMs)}`)

    let shell = await Shell.open(machine.serial)
    // QEMU holds the frames for a card that is down, which the sender's driver reports on the console.
    await shell.run('dmesg --console-off')
    const prints = (command: string, wanted: RegExp): Promise<true> =>
      waitFor(
        `${command}: ${wanted}`,
        async () => {
          const output = await shell.run(`${command} 2>&1 | cat`)
          return wanted.test(output) || output
        },
        patience,
      )
    const servedToPeer = (host: string): Promise<true> =>
      prints(`ip netns exec peer timeout 5 busybox wget -q -O - http://${host}/`, /^backend$/m)

    const tables = await shell.run("nft list ruleset | grep -A 2 -E '^table [a-z]+ haechi '")
    for (const family of ['inet', 'arp']) match(tables, new RegExp(`table ${family} haechi .*\\n\\s*flags .*owner`))
    match(await shell.run('nft flush table inet haechi 2>&1 | cat'), /not permitted/)
    strictEqual((await shell.run('systemctl --failed --no-legend --no-pager')).trim(), '')
    doesNotMatch(await shell.run('systemctl list-sockets --no-pager | cat'), /ssh|vsock/)
    log('the fence tables have an owner, and root cannot flush them')

    for (const command of peerCommands) await shell.run(command)
    await prints('cat /proc/net/bonding/bond2', /802\.3ad[^]*Number of ports: 2/)
    for (const host of ['10.79.20.100', '[fd79:20::100]']) await servedToPeer(host)
    for (const cards of [
      [3, 6],
      [4, 7],
    ]) {
      for (const card of cards) await machine.setLink(card, false)
      await prints('cat /proc/net/bonding/bond2', /MII Status: down/)
      await servedToPeer('10.79.20.100')
      for (const card of cards) await machine.setLink(card, true)
      await prints('grep -c "port state: 63" /proc/net/bonding/bond2', /^4$/m)
    }
    log('LACP: the VIPs on VLAN 20 serve with either port down')
    for (const [failed, active] of [
      [1, 'card2'],
      [2, 'card1'],
    ] as const) {
      await machine.setLink(failed, false)
      await prints('cat /sys/class/net/bond1/bonding/active_slave', new RegExp(active))
      await servedInLab()
      await machine.setLink(failed, true)
    }
    log('active-backup: the VIP on bond1 serves with either port down')

    const seeded = (await network('GET')).network
    const vlans = [...seeded.vlans!, { parent: 'card5', id: 30, addresses: ['10.79.30.11/24'] }]
    await network('PUT', '', { ...seeded, vlans })
    const kept = (await network('POST', '/confirm')).network
    await cluster.apply({
      ...document,
      vips: [...document.vips, { name: 'added', address: '10.79.30.100', prefixLength: 24, interface: 'card5.30' }],
      listeners: [...document.listeners, { name: 'added', vip: 'added', port: 80, pool: 'web' }],
    })
    await servedToPeer('10.79.30.100')
    log('API: a VLAN on a card was added and confirmed, and its VIP serves')

    // The other mode: the bond and its VLAN are made again, twice.
    await network('PUT', '', { ...kept, bonds: kept.bonds!.map((bond) => ({ ...bond, mode: 'active-backup' })) })
    await prints('cat /sys/class/net/bond2/bonding/mode', /active-backup/)
    await network('POST', '/revert')
    await prints('cat /proc/net/bonding/bond2', /802\.3ad[^]*Number of ports: 2/)
    for (const host of ['10.79.20.100', '[fd79:20::100]']) await servedToPeer(host)
    log('API: a change of mode was reverted, and the VIPs serve again')
    await shell.close()

    // Removes bond1, which has the node's address, and takes that back.
    await screen.shows(/v VLANs, bonds/, patience.timeoutMs)
    await screen.press(keyOf('links'), /new VLAN/)
    await screen.press('  \r\r', /VLANs and bonds: bond1/)
    await screen.press('\t\t   ', /REMOVE/)
    await screen.type('\r')
    await screen.press('\r', /Card 1 +10\.79\.0\.11[^]*Keep them\?/, patience.timeoutMs)
    await servedInLab()
    await screen.press('n', /The old settings were restored/, patience.timeoutMs)
    await servedInLab()
    await screen.press('\r', /Press a number/)
    shell = await Shell.open(machine.serial)
    await prints('cat /sys/class/net/bond1/bonding/slaves', /card1 card2/)
    await prints('ip -brief address show bond1', /10\.79\.0\.100/)
    strictEqual((await shell.run('ip -oneline address show card1')).trim(), '')
    deepStrictEqual((await network('GET')).network, kept)
    return (
      'VIPs served on an active-backup bond, a VLAN on an LACP bond (IPv4, IPv6) and a VLAN on a card, with each ' +
      'port down in turn; trials by API and menu were reverted; the fence tables have an owner'
    )
  },
}
