import test from 'ava'
import { mkdir, mkdtemp, readdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { applySettings } from './apply.ts'
import { findCards, numberCards } from './cards.ts'
import { settingChanges } from './difference.ts'
import { parseSettings } from './read.ts'
import type { Settings } from './schema.ts'

function settingsOf(text: string): Settings {
  const result = parseSettings(text)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.settings
}

interface FakeCard {
  readonly name: string
  readonly mac: string
  /** Below /sys/devices; absent: no device behind it. */
  readonly device?: string
  readonly port?: number
}

/** A file system with cards in /sys; `ip link set … name …` renames them. */
async function machine(cards: readonly FakeCard[]) {
  const root = await mkdtemp(join(tmpdir(), 'haechi-apply-'))
  await mkdir(join(root, 'proc/sys/kernel'), { recursive: true })
  const net = join(root, 'sys/class/net')
  for (const { name, mac, device, port = 0 } of cards) {
    await mkdir(join(net, name), { recursive: true })
    await writeFile(join(net, name, 'address'), `${mac}\n`)
    await writeFile(join(net, name, 'type'), '1\n')
    await writeFile(join(net, name, 'ifindex'), `${mac.slice(-1)}\n`)
    await writeFile(join(net, name, 'dev_port'), `${port}\n`)
    if (device === undefined) continue
    const at = join(root, 'sys/devices', device)
    await mkdir(at, { recursive: true })
    await symlink(at, join(net, name, 'device'))
  }
  const commands: string[] = []
  const run = async (program: string, argv: readonly string[]): Promise<string> => {
    commands.push([program, ...argv].join(' '))
    if (argv[4] === 'name') {
      await rename(join(net, argv[3]!), join(net, argv[5]!))
    }
    return ''
  }
  return {
    root,
    commands,
    apply: (text: string, isStarting = false) => applySettings(settingsOf(text), { root, run, isStarting }),
    read: (path: string) => readFile(join(root, path), 'utf8'),
    [Symbol.asyncDispose]: () => rm(root, { recursive: true }),
  }
}

const virtio = (slot: string) => `pci0000:00/0000:00:${slot}.0/virtio1`

test('interfaces are ordered by PCI address, not by name, and other devices are skipped', async (t) => {
  await using fake = await machine([
    { name: 'ens19', mac: '52:54:00:00:00:02', device: virtio('13') },
    { name: 'ens18', mac: '52:54:00:00:00:01', device: virtio('12') },
    { name: 'enp5s0f1', mac: '52:54:00:00:00:04', device: 'pci0000:00/0000:00:01.0/0000:05:00.0', port: 1 },
    { name: 'enp5s0f0', mac: '52:54:00:00:00:03', device: 'pci0000:00/0000:00:01.0/0000:05:00.0', port: 0 },
    { name: 'eth0', mac: '52:54:00:00:00:05', device: 'LNXSYSTM:00/vmbus/1a2b' },
    { name: 'lo', mac: '00:00:00:00:00:00' },
  ])
  t.deepEqual(
    findCards(join(fake.root, 'sys')).map(({ name }) => name),
    ['ens18', 'ens19', 'enp5s0f0', 'enp5s0f1', 'eth0'],
  )
})

test('cards keep their numbers when others come, are replaced, or go', (t) => {
  const card = (mac: string, place: string) => ({ name: 'x', mac, place })
  const first = numberCards([card('a', 'p1'), card('b', 'p3')], [])
  const numbers = (cards: readonly { mac: string; number: number }[]) =>
    cards.map(({ mac, number }) => `${number}${mac}`).join(' ')
  t.is(numbers(first), '1a 2b')
  t.is(
    numbers(numberCards([card('a', 'p1'), card('c', 'p2'), card('b', 'p3')], first)),
    '1a 2b 3c',
    'one was added between them',
  )
  t.is(numbers(numberCards([card('z', 'p1'), card('b', 'p3')], first)), '1z 2b', 'one was replaced')
  t.is(numbers(numberCards([card('a', 'q9'), card('b', 'q1')], first)), '1a 2b', 'the machine moved to other hardware')
  t.is(numbers(numberCards([card('y', 'q1')], first)), '1y', 'nothing is as it was')
  t.is(numbers(numberCards([card('b', 'p3'), card('d', 'p4')], first)), '1d 2b', 'a free number is used again')
})

test('at boot, files are written and interfaces renamed before any service reads them', async (t) => {
  await using fake = await machine([
    { name: 'ens19', mac: '52:54:00:00:00:02', device: virtio('13') },
    { name: 'card2', mac: '52:54:00:00:00:01', device: virtio('12') },
  ])
  const text = `
hostname: node1
network:
  cards:
    - { card: 1, addresses: [10.0.0.11/24, "2001:db8::11/64"], gateway: 10.0.0.1, gateway6: "fe80::1", mtu: 9000, routes: [{ to: 10.20.0.0/16, via: 10.0.0.2 }] }
    - { mac: 52-54-00-00-00-02 }
  dns: [10.0.0.1, 10.0.0.2]
  search: [example]
time: { servers: [10.0.0.1, ntp.example] }
`
  const { problems, cards } = await fake.apply(text, true)
  t.deepEqual(problems, [])
  t.deepEqual(
    cards.map(({ name, mac }) => `${name} ${mac.slice(-1)}`),
    ['card1 1', 'card2 2'],
  )
  t.deepEqual(
    fake.commands.filter((command) => !command.startsWith('ip ')),
    ['udevadm settle --timeout=50'],
  )
  t.is(await fake.read('proc/sys/kernel/hostname'), 'node1')
  t.is(
    (await fake.read('run/systemd/network/10-haechi-card1.network')).split('\n').slice(1).join('\n'),
    `[Match]
Name=card1
[Link]
MTUBytes=9000
RequiredForOnline=yes
[Network]
DHCP=no
KeepConfiguration=yes
Address=10.0.0.11/24
Address=2001:db8::11/64
IPv6AcceptRA=no

[Route]
Destination=10.0.0.0/24
Scope=link
Metric=1
PreferredSource=10.0.0.11

[Route]
Destination=0.0.0.0/0
Gateway=10.0.0.1
GatewayOnLink=yes
PreferredSource=10.0.0.11

[Route]
Destination=10.20.0.0/16
Gateway=10.0.0.2
GatewayOnLink=yes
PreferredSource=10.0.0.11

[Route]
Destination=::/0
Gateway=fe80::1
`,
  )
  t.regex(
    await fake.read('run/systemd/network/10-haechi-card2.network'),
    /RequiredForOnline=no\n\[Network\]\nDHCP=yes\n/,
  )
  t.regex(
    await fake.read('run/systemd/resolved.conf.d/haechi.conf'),
    /\[Resolve\]\nDNS=10\.0\.0\.1\nDNS=10\.0\.0\.2\nDomains=example\n$/,
  )
  t.regex(
    await fake.read('run/systemd/timesyncd.conf.d/haechi.conf'),
    /\[Time\]\nRootDistanceMaxSec=30\nNTP=10\.0\.0\.1 ntp\.example\n$/,
  )
})

test('a DHCP address is retained when the server is down for longer than the lease', async (t) => {
  await using fake = await machine([{ name: 'eth0', mac: '52:54:00:00:00:01', device: virtio('02') }])
  await fake.apply('{}', true)
  t.regex(
    await fake.read('run/systemd/network/10-haechi-card1.network'),
    /\n\[Network\]\nDHCP=yes\nKeepConfiguration=yes\n/,
  )
})

test('a change reloads only the affected services, and an unused interface loses its settings', async (t) => {
  await using fake = await machine([
    { name: 'eth0', mac: '52:54:00:00:00:01', device: virtio('02') },
    { name: 'eth1', mac: '52:54:00:00:00:02', device: virtio('03') },
  ])
  await fake.apply('network: { cards: [{ card: 1 }, { card: 2 }] }', true)
  fake.commands.length = 0
  await fake.apply('{ network: { cards: [{ card: 1 }, { card: 2 }] }, time: { servers: [10.0.0.1] } }')
  t.deepEqual(fake.commands, ['systemctl --no-block stop ssh.service', 'systemctl try-restart systemd-timesyncd'])
  fake.commands.length = 0
  const key = `ssh-ed25519 ${'A'.repeat(68)}`
  const { problems } = await fake.apply(
    `{ network: { cards: [{ card: 1 }, { card: 7 }] }, time: { servers: [10.0.0.1] }, ssh: { enabled: true, keys: ["${key}"] } }`,
  )
  t.deepEqual(fake.commands, [
    'networkctl reload',
    'ip link set dev card2 down',
    'ip address flush dev card2',
    'systemctl --no-block start ssh.service',
  ])
  t.deepEqual(await readdir(join(fake.root, 'run/systemd/network')), ['10-haechi-card1.network'])
  t.is(await fake.read('data/appliance/ssh/authorized_keys'), `${key}\n`)
  t.deepEqual(problems, [
    'network: this machine does not have card 7; it has card 1 (52:54:00:00:00:01), card 2 (52:54:00:00:00:02)',
  ])
})

test('network files are readable by systemd-networkd whatever the umask', async (t) => {
  await using fake = await machine([{ name: 'card1', mac: '52:54:00:00:00:01', device: virtio('02') }])
  const before = process.umask(0o077)
  try {
    await fake.apply('network: { cards: [{ card: 1, addresses: [192.0.2.5/24] }] }')
  } finally {
    process.umask(before)
  }
  const folder = join(fake.root, 'run/systemd/network')
  t.is((await stat(folder)).mode & 0o777, 0o755)
  const [file] = await readdir(folder)
  t.is((await stat(join(folder, file!))).mode & 0o777, 0o644)
})

test('a known card that the kernel finds late is waited for', async (t) => {
  await using fake = await machine([{ name: 'eth0', mac: '52:54:00:00:00:01', device: virtio('02') }])
  await fake.apply('{}', true)
  const net = join(fake.root, 'sys/class/net')
  await rename(join(net, 'card1'), join(fake.root, 'late'))
  fake.commands.length = 0
  const applying = fake.apply('{}', true)
  await mkdir(join(fake.root, 'run/udev/data'), { recursive: true })
  await writeFile(join(fake.root, 'run/udev/data/n1'), '')
  await rename(join(fake.root, 'late'), join(net, 'eth0'))
  t.deepEqual(
    (await applying).cards.map(({ name }) => name),
    ['card1'],
  )
  t.deepEqual(fake.commands, ['ip link set dev eth0 down', 'ip link set dev eth0 name card1'])
})

test('a machine without network interfaces reports no missing directory', async (t) => {
  await using fake = await machine([])
  t.deepEqual((await fake.apply('{}', true)).problems, ['network: this machine does not have card 1; it has none'])
})

test('an interface with static addresses ignores router advertisements', async (t) => {
  await using fake = await machine([{ name: 'eth0', mac: '52:54:00:00:00:01', device: virtio('02') }])
  // A start waits until udev has finished with the known cards.
  await mkdir(join(fake.root, 'run/udev/data'), { recursive: true })
  await writeFile(join(fake.root, 'run/udev/data/n1'), '')
  for (const [card, accepts] of [
    ['addresses: [10.0.0.11/24]', 'no'],
    ['addresses: [10.0.0.11/24], slaac: true', 'yes'],
    ['addresses: [10.0.0.11/24, "2001:db8::11/64"]', 'yes'],
    ['dhcp: true', 'yes'],
  ]) {
    await fake.apply(`network: { cards: [{ card: 1, ${card} }] }`, true)
    t.regex(
      await fake.read('run/systemd/network/10-haechi-card1.network'),
      new RegExp(`^IPv6AcceptRA=${accepts}$`, 'm'),
      card,
    )
  }
})

test('the settings can select the io_uring transport', async (t) => {
  await using fake = await machine([{ name: 'card1', mac: '52:54:00:00:00:01', device: virtio('02') }])
  const unit = await readFile(
    new URL('../root/usr/lib/systemd/system/haechi.service.d/settings.conf', import.meta.url),
    'utf8',
  )
  const [, file = ''] = /^EnvironmentFile=-(.*)$/m.exec(unit) ?? []
  t.deepEqual((await fake.apply('transport: io_uring', true)).problems, [])
  t.regex(await fake.read(file), /^HAECHI_TRANSPORT=io_uring$/m)

  t.deepEqual(settingChanges(settingsOf('transport: io_uring'), settingsOf('transport: net')), [
    { field: 'transport', removed: ['io_uring'], added: ['net'] },
  ])
  t.deepEqual((await fake.apply('transport: net')).problems, [
    'transport: the change takes effect at the next restart of this machine',
  ])
  t.regex(await fake.read(file), /^HAECHI_TRANSPORT=net$/m)
  t.throws(() => settingsOf('transport: epoll'), { message: /transport.*io_uring/ })
})

for (const attribute of ['label', 'acpi_index']) {
  test(`bug: four VMware adapters are numbered by the firmware's ${attribute}, and installed cards keep their numbers`, async (t) => {
    const adapters = ['0b', '13', '1b', '04'].map((bus, at) => ({
      name: `nic${at}`,
      mac: `00:50:56:00:00:0${at + 1}`,
      device: `pci0000:00/0000:${bus}:00.0`,
    }))
    await using fake = await machine(adapters)
    const order = async () => (await fake.apply('{}')).cards.map(({ mac }) => mac.at(-1)).join(' ')
    t.is(await order(), '4 1 2 3', 'by PCI address, as earlier releases numbered them')
    for (const [at, { device }] of adapters.entries())
      await writeFile(
        join(fake.root, 'sys/devices', device, attribute),
        attribute === 'label' ? `Ethernet${at}` : `${at + 1}`,
      )
    t.is(await order(), '4 1 2 3')
    await rm(join(fake.root, 'data/appliance/cards.json'))
    t.is(await order(), '1 2 3 4')
  })
}
