/** Interface names, bonds, VLANs and MIME user-data in cloud seeds. */
import test from 'ava'
import type { MimeReading } from './cloud-mime.ts'
import { readSeed, readSeedMime, type SeedFiles } from './seed.ts'

const machine = ['ens192', 'ens224', 'ens256'].map((name, at) => ({
  name,
  number: at + 1,
  mac: `02:00:00:00:00:0${at + 1}`,
  place: '',
}))
function read(files: SeedFiles, label = 'cidata', mime?: MimeReading) {
  const seed = readSeed(label, files, machine, mime)!
  if (!seed.ok) throw new Error(seed.problems.join('\n'))
  return { ...seed.settings, notices: seed.notices }
}
const netplan = (text: string) => read({ 'network-config': `{ version: 2, ${text} }` })

test('bug: an interface without a MAC address goes to the card that its name means', (t) => {
  for (const entries of [
    'eth1: {}, eth0: {}',
    'card2: {}',
    'a: { match: { name: eth1 } }',
    'ens224: {}',
    'a: {}, eth0: {}',
  ])
    t.is(netplan(`ethernets: { ${entries} }`).network.cards[0]!.card, 2, entries)
  t.like(read({ 'network-config': '{ version: 1, config: [{ type: physical, name: eth2 }] }' }).network.cards, [
    { card: 3 },
  ])
  t.throws(() => netplan('ethernets: { enp9s0: {} }'), { message: /enp9s0: this machine has no such interface/ })
  t.deepEqual(netplan('ethernets: { a: {} }').notices, ['network-config: a names no card, so card 1 is used'])
})

test('a VLAN on a bond is read from both versions of network-config and from OpenStack', (t) => {
  const { mac } = machine[2]!
  const seeds = [
    netplan(`ethernets: { eth1: {}, b: { match: { macaddress: "${mac}" } } },
      bonds: { bond0: { interfaces: [eth1, b], parameters: { mode: 802.3ad } } },
      vlans: { v: { link: bond0, id: 20, addresses: [10.0.0.2/24] } }`),
    read({
      'network-config': `{ version: 1, config: [
      { type: vlan, name: v, vlan_link: bond0, vlan_id: 20, subnets: [{ type: static, address: 10.0.0.2/24 }] },
      { type: bond, name: bond0, bond_interfaces: [eth1, b], params: { bond-mode: 802.3ad } },
      { type: physical, name: eth1 }, { type: physical, name: b, mac_address: "${mac}" }] }`,
    }),
    read(
      {
        'openstack/latest/network_data.json': JSON.stringify({
          links: [
            ...machine.slice(1).map((card) => ({ id: card.name, type: 'phy', ethernet_mac_address: card.mac })),
            { id: 'bond0', type: 'bond', bond_links: ['ens224', 'ens256'], bond_mode: '802.3ad' },
            { id: 'v', type: 'vlan', vlan_link: 'bond0', vlan_id: 20 },
          ],
          networks: [{ link: 'v', type: 'ipv4', ip_address: '10.0.0.2/24' }],
        }),
      },
      'config-2',
    ),
  ]
  for (const { network, notices } of seeds) {
    t.deepEqual(network.cards, [])
    t.like(network.bonds, [{ bond: 1, cards: [2, 3], mode: 'lacp', dhcp: false }])
    t.like(network.vlans, [{ parent: 'bond1', id: 20, addresses: ['10.0.0.2/24'] }])
    t.regex(notices.join(), /bond0 is named bond1 here.*v is named bond1.20 here/)
  }
})

test('an unsupported bond mode, a port with an address and an undefined parent are refused', (t) => {
  const bond = (port: string, mode: string) => () =>
    netplan(`ethernets: { eth0: { ${port} } }, bonds: { b: { interfaces: [eth0], parameters: { mode: ${mode} } } }`)
  t.throws(bond('', 'balance-xor'), { message: /b: expected the bond mode/ })
  t.throws(bond('dhcp4: true', 'active-backup'), { message: /eth0: a port of b cannot have addresses/ })
  t.throws(() => netplan('vlans: { v: { link: x, id: 2 } }'), { message: /"x" is not defined/ })
})

const readWithMime = async (files: SeedFiles) => read(files, 'cidata', await readSeedMime('cidata', files))
const mime = (...parts: string[]): string =>
  `Content-Type: multipart/mixed;\n boundary="==b=="\nMIME-Version: 1.0\n\n${parts.map((part) => `--==b==\n${part}\n`).join('')}--==b==--\n`
const cloudConfig = (text: string, encoding = '7bit'): string =>
  `Content-Type: text/cloud-config; charset="utf-8"\nContent-Transfer-Encoding: ${encoding}\n\n${text}`

test('MIME user-data: cloud-config parts are decoded and merged, and a script gets a notice', async (t) => {
  const message = mime(
    cloudConfig(btoa('#cloud-config\nhostname: node1'), 'base64'),
    'Content-Type: text/x-shellscript\n\n#!/bin/sh',
    cloudConfig('haechi=3A { network: { allowed=\nSources: { ssh: [10.0.0.1] } } }', 'quoted-printable'),
  )
  for (const text of [message, message.replaceAll('\n', '\r\n')]) {
    t.like(await readWithMime({ 'user-data': text, 'network-config': '{ version: 2, ethernets: { eth1: {} } }' }), {
      hostname: 'node1',
      network: { cards: [{ card: 2 }], allowedSources: { ssh: ['10.0.0.1'] } },
      notices: ['user-data: part 2 was skipped: scripts are not run'],
    })
  }
})

test('MIME user-data whose settings would be lost is refused', async (t) => {
  const own = cloudConfig('haechi: {}')
  await t.throwsAsync(readWithMime({ 'user-data': mime(own, own) }), { message: /two parts have "haechi"/ })
  await t.throwsAsync(readWithMime({ 'user-data': mime('Content-Type: text/jinja2\n\na: b') }), {
    message: /not supported/,
  })
  await t.throwsAsync(readWithMime({ 'user-data': mime() }), { message: /expected 1 to 64 MIME parts/ })
  const nested = (depth: number): string =>
    depth === 0 ? own : mime(nested(depth - 1)).replaceAll('==b==', `level${depth}`)
  await t.notThrowsAsync(readWithMime({ 'user-data': nested(4) }))
  const refusals: [string, RegExp][] = [
    [nested(5), /nested at most 4 deep/],
    [mime(...Array<string>(65).fill(cloudConfig(''))), /expected 1 to 64 MIME parts/],
    [mime(own).replace('boundary', 'other'), /expected 1 to 64 MIME parts/],
    [mime(cloudConfig('a: b', 'x-uuencode')), /cannot be decoded as x-uuencode/],
    [mime(cloudConfig('a: b', 'base64')), /cannot be decoded as base64/],
    [mime(`Content-Type: message/rfc822\n\n${own}`), /not supported/],
  ]
  for (const [text, message] of refusals) await t.throwsAsync(readWithMime({ 'user-data': text }), { message })
})
