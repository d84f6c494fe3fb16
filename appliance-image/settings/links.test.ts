/** Bonds and VLANs from the settings to the commands for the kernel. The long tier runs those in a real one. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { orderOf } from '../first-boot/order.ts'
import { settingChanges } from './difference.ts'
import { type KernelLink, linkCommands } from './links.ts'
import { parseSettings, problemText } from './read.ts'
import { renderSettings } from './render.ts'
import type { Settings } from './schema.ts'

function settingsOf(text: string): Settings {
  const result = parseSettings(text)
  if (!result.ok) throw new Error(result.problems.map(problemText).join('\n'))
  return result.settings
}

const cards = [1, 2, 3, 4].map((number) => ({
  number,
  name: `card${number}`,
  mac: `02:00:00:00:00:0${number}`,
  place: '',
}))
const commandsOf = (network: string, present: readonly KernelLink[]): string[] =>
  linkCommands(settingsOf(`network: ${network}`).network, cards, present).map(({ argv }) => argv.join(' '))
const fileOf = (settings: Settings, name: string): string =>
  renderSettings(settings, cards).files.find(({ path }) => path.endsWith(`-${name}.network`))?.text ?? 'no file'

const up = { flags: ['UP'], mtu: 1500 }
const vlanOnBond = 'vlans: [{ parent: bond1, id: 20 }]'
const running: readonly KernelLink[] = [
  { ifname: 'card1', master: 'bond1', ...up },
  { ifname: 'card2', master: 'bond1', ...up },
  { ifname: 'card3', ...up },
  { ifname: 'bond1', address: cards[0]!.mac, linkinfo: { info_kind: 'bond', info_data: { mode: '802.3ad' } }, ...up },
  { ifname: 'bond1.20', link: 'bond1', linkinfo: { info_kind: 'vlan' }, ...up },
  { ifname: 'by-hand', link: 'card3', linkinfo: { info_kind: 'vlan' }, ...up },
]

test('the example seed: ports and trunk have no address, and the node takes that of the first bond', (t) => {
  const example = new URL('../../docs/examples/seeds/bonds-and-vlans.yaml', import.meta.url)
  const settings = settingsOf(readFileSync(example, 'utf8'))
  t.deepEqual(renderSettings(settings, cards).missing, [])
  t.regex(fileOf(settings, 'card1'), /KeepMaster=yes\nDHCP=no\nLinkLocalAddressing=no/)
  t.regex(fileOf(settings, 'bond1'), /RequiredForOnline=yes[^]*Address=10\.79\.0\.11\/24/)
  t.regex(fileOf(settings, 'bond2'), /RequiredForOnline=no[^]*DHCP=no\nKeepConfiguration=yes\nIPv6AcceptRA=no/)
  t.regex(fileOf(settings, 'bond2.20'), /Address=fd79:20::11\/64/)
  t.like(orderOf({ ...settings, hostname: 'n' }, {}, cards), { card: 'bond1', ownAddress: '10.79.0.11' })
  t.deepEqual(renderSettings(settings, cards.slice(0, 3)).missing, ['card 4'])
})

test('a machine with only a VLAN waits for DHCP there, not on the card', (t) => {
  const settings = settingsOf('network: { vlans: [{ parent: card1, id: 7 }] }')
  t.regex(fileOf(settings, 'card1'), /DHCP=no/)
  t.regex(fileOf(settings, 'card1.7'), /RequiredForOnline=yes[^]*DHCP=yes/)
  t.deepEqual(orderOf({ ...settings, hostname: 'n' }, {}, cards), { name: 'n', card: 'card1.7', cluster: {} })
})

test('settings without bonds and VLANs are stored without these fields, and keep DHCP on card 1', (t) => {
  const settings = settingsOf('network: { bonds: [], vlans: [] }')
  t.deepEqual(settings.network, { cards: [], dns: [], search: [] })
  t.regex(fileOf(settings, 'card1'), /RequiredForOnline=yes[^]*DHCP=yes/)
})

test('a corrected seed names bonds and VLANs in its changes', (t) => {
  const withMode = (mode: string): Settings =>
    settingsOf(`network: { bonds: [{ bond: 1, cards: [1], mode: ${mode} }] }`)
  t.deepEqual(settingChanges(withMode('lacp'), withMode('active-backup')), [
    { field: 'network.bond1.mode', removed: ['lacp'], added: ['active-backup'] },
  ])
})

const bond = '{ bond: 1, cards: [1, 2] }'
for (const [network, wanted] of [
  [`bonds: [${bond}, { bond: 1, cards: [3] }]`, /bonds\[1\]\.bond: bond1 is defined twice/],
  [`bonds: [${bond}, { bond: 2, cards: [2] }]`, /bonds\[1\]\.cards\[0\]: card 2 is already a port of bond1/],
  [`cards: [{ card: 2 }], bonds: [${bond}]`, /bonds\[0\]\.cards\[1\]: card 2 cannot be a port/],
  ['bonds: [{ bond: 1, cards: [] }]', /bonds\[0\]\.cards: /],
  ['bonds: [{ bond: 1, cards: [1], mode: balance-rr }]', /bonds\[0\]\.mode: .*lacp/],
  ['vlans: [{ parent: card1, id: 4095 }]', /vlans\[0\]\.id: .*4094/],
  ['vlans: [{ parent: bond1, id: 2 }]', /vlans\[0\]\.parent: expected a card/],
  ['vlans: [{ parent: "card1 up", id: 2 }]', /vlans\[0\]\.parent: expected a card/],
  ['vlans: [{ parent: card1, id: 2 }, { parent: card1, id: 2 }]', /vlans\[1\]\.id: card1\.2 is defined twice/],
  ['vlans: [{ parent: card1, id: 2, mtu: 9000 }]', /vlans\[0\]\.mtu: is larger than the MTU of card1/],
  [
    'vlans: [{ parent: card1, id: 2, addresses: [10.0.0.2/24], gateway: 10.1.0.1 }]',
    /vlans\[0\]\.gateway: 10\.1\.0\.1 is not in a subnet/,
  ],
  [
    'cards: [{ card: 1, addresses: [10.0.0.2/24] }], vlans: [{ parent: card1, id: 2, addresses: [10.0.0.2/24] }]',
    /twice/,
  ],
] as const) {
  test(`refused: ${network}`, (t) => {
    t.throws(() => settingsOf(`network: { ${network} }`), { message: wanted })
  })
}

test('an unchanged interface gets no commands, even when a VLAN is added', (t) => {
  const bonds = 'bonds: [{ bond: 1, cards: [1, 2], mode: lacp }]'
  t.deepEqual(commandsOf(`{ ${bonds}, ${vlanOnBond} }`, running), [])
  t.deepEqual(commandsOf(`{ ${bonds}, vlans: [{ parent: bond1, id: 20 }, { parent: bond1, id: 30 }] }`, running), [
    'link add link bond1 name bond1.30 type vlan id 30',
    'link set dev bond1.30 mtu 1500 up',
  ])
})

test('a port is exchanged and the MTU raised on the running bond', (t) => {
  t.deepEqual(commandsOf(`{ bonds: [{ bond: 1, cards: [1, 3], mode: lacp, mtu: 9000 }], ${vlanOnBond} }`, running), [
    'link set dev card2 nomaster',
    'link set dev card3 down',
    'link set dev card3 master bond1',
    'address flush dev card3',
    'link set dev bond1 mtu 9000 up',
    'link set dev bond1.20 mtu 9000 up',
  ])
})

test('a bond and its VLANs are recreated when its mode changes or it loses the port that gave it its MAC address', (t) => {
  for (const changed of ['cards: [1, 2]', 'cards: [2, 3], mode: lacp']) {
    const commands = commandsOf(`{ bonds: [{ bond: 1, ${changed} }], ${vlanOnBond} }`, running)
    t.deepEqual(commands.slice(0, 2), ['link delete dev bond1.20', 'link delete dev bond1'])
    t.true(commands.includes('link set dev card2 master bond1'))
    t.true(commands.includes('link add link bond1 name bond1.20 type vlan id 20'))
  }
})

test('a revert to plain cards deletes bond and VLAN, and leaves what was made by hand', (t) => {
  t.deepEqual(commandsOf('{}', running), ['link delete dev bond1.20', 'link delete dev bond1'])
})
