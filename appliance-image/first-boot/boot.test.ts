import test from 'ava'
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { demandFactoryReset, erase } from '../agent/factory-reset.ts'
import type { Settings } from '../settings/schema.ts'
import { loadSettings } from '../settings/store.ts'
import { boot } from './boot.ts'
import { growData } from './grow.ts'
import { readOrder, writeOrder } from './order.ts'
import { readSeed } from './seed.ts'
import { findSeed } from './volumes.ts'

const secret = '9f86d081884c7d659a2feaa0c55ad015'

async function machine() {
  const root = await mkdtemp(join(tmpdir(), 'haechi-boot-'))
  const [directory, settingsPath] = [join(root, 'haechi'), join(root, 'appliance/settings.json')]
  const applied: Settings[] = []
  return {
    root,
    directory,
    settingsPath,
    applied,
    /** Boots once with this haechi.yaml attached, and returns the screen output. */
    async start(yaml?: string): Promise<string> {
      const said: string[] = []
      await boot({
        directory,
        settingsPath,
        grow: async () => undefined,
        dataLostFile: join(root, 'data-lost'),
        say: (line) => said.push(line),
        find: async () =>
          yaml === undefined
            ? undefined
            : { device: '/dev/sr0', seed: readSeed('', { 'haechi.yaml': yaml })!, text: yaml },
        apply: async (settings) => {
          applied.push(settings)
          return { cards: [{ number: 1, name: 'card1', mac: '52:54:00:00:00:01', place: '' }], problems: [] }
        },
      })
      return said.join('\n')
    },
    [Symbol.asyncDispose]: () => rm(root, { recursive: true }),
  }
}

test('without a seed, a machine uses DHCP, generates a stable name and bootstraps a one-node cluster', async (t) => {
  await using fake = await machine()
  t.is(await fake.start(), '')
  await fake.start()
  t.regex(fake.applied[0]!.hostname!, /^haechi-[0-9a-f]{6}$/)
  t.deepEqual(fake.applied[0], fake.applied[1])
  t.deepEqual(readOrder(fake.directory), { name: fake.applied[0]!.hostname!, card: 'card1', cluster: {} })
})

test('first boot does not follow links that a compromised node has put into its directory', async (t) => {
  await using fake = await machine()
  const [own, theirs] = [join(fake.root, 'of-root'), join(fake.directory, 'join.json')]
  await mkdir(fake.directory)
  await writeFile(own, '{"name":"secret"}')
  await symlink(own, theirs)
  t.is(readOrder(fake.directory), undefined)
  await symlink(own, `${theirs}.new`)
  await writeOrder({ name: 'node1', card: 'card1', cluster: {} }, fake.directory)
  t.is(await readFile(own, 'utf8'), '{"name":"secret"}')
  t.is(readOrder(fake.directory)?.name, 'node1')
})

test('a seed is applied once, and its join secret is not stored in the settings', async (t) => {
  await using fake = await machine()
  const yaml = `hostname: node1\nnetwork: { cards: [{ card: 1, addresses: [10.0.0.11/24] }] }\ncluster: { create: { secret: "${secret}" } }`
  t.is(await fake.start(yaml), 'Settings taken from haechi.yaml on /dev/sr0.')
  t.deepEqual(readOrder(fake.directory), {
    name: 'node1',
    card: 'card1',
    cluster: { create: { secret } },
    ownAddress: '10.0.0.11',
  })
  t.false((await readFile(fake.settingsPath, 'utf8')).includes(secret))
  t.is(await fake.start(yaml), '', 'the second start keeps to what there is')
  t.deepEqual(readOrder(fake.directory)?.cluster, { create: { secret } })
  await writeFile(join(fake.directory, 'identity.json'), '{}')
  t.is(await fake.start('hostname: other'), '', 'a member takes none')
  t.is(readOrder(fake.directory), undefined)
  t.is((await loadSettings(fake.settingsPath))?.hostname, 'node1')
})

test('an invalid seed is reported with its position and leaves DHCP but no cluster; the corrected seed is applied', async (t) => {
  await using fake = await machine()
  const said = await fake.start('hostname: node1\nnetwork: { cards: [{ card: 1, addresses: [10.0.0.11] }] }')
  t.regex(said, /haechi\.yaml: line 2, network\.cards\[0\]\.addresses\[0\]: expected a prefix length/)
  t.deepEqual(fake.applied[0]!.network.cards, [])
  t.regex(readOrder(fake.directory)!.fault!, /has a fault: haechi\.yaml: line 2/)
  await fake.start(`hostname: node2\ncluster: { join: { address: 10.0.0.11, secret: "${secret}" } }`)
  t.like(readOrder(fake.directory), { name: 'node2', cluster: { join: { address: '10.0.0.11' } } })
  t.is(readOrder(fake.directory)!.fault, undefined)
})

test('without its data partition, a machine gets a network but bootstraps no cluster', async (t) => {
  await using fake = await machine()
  await writeFile(join(fake.root, 'data-lost'), 'the data partition is missing\n')
  t.is(await fake.start('hostname: node1'), 'the data partition is missing')
  t.is(fake.applied.length, 1)
  t.is(readOrder(fake.directory)?.fault, 'the data partition is missing')
})

test('a machine is not set up while a factory reset is unfinished', async (t) => {
  await using fake = await machine()
  await mkdir(join(fake.root, 'appliance'))
  await writeFile(join(fake.root, 'appliance/factory-reset'), '')
  t.regex(await fake.start('hostname: node1'), /^the factory reset could not erase everything\. Nothing is served\./)
  t.regex(readOrder(fake.directory)?.fault ?? '', /factory reset/)
  t.is(await loadSettings(fake.settingsPath), undefined)
  t.true(
    (await readFile(join(fake.root, 'data-lost'), 'utf8')).length > 0,
    'for the menu, the agent and the health gate',
  )
})

/** @param nodes what the node reports as its cluster; without it, the node does not respond */
async function resetMember({ root, directory }: { root: string; directory: string }, nodes?: object[]): Promise<void> {
  await writeFile(join(directory, 'identity.json'), '{}')
  const node = createServer((_request, response) =>
    response.setHeader('content-type', 'application/json').end(JSON.stringify({ nodes })),
  )
  if (nodes !== undefined) await new Promise<void>((resolve) => node.listen(join(directory, 'api.sock'), resolve))
  await demandFactoryReset({ data: root, dataLostFile: join(root, 'data-lost') })
  node.close().closeAllConnections()
  await erase(root)
}

const createSeed = `hostname: node1\ncluster: { create: { secret: "${secret}" } }`

test('bug: after a factory reset, the seed that created a cluster does not create a second one', async (t) => {
  for (const nodes of [[{ self: true }, { self: false }], undefined]) {
    await using fake = await machine()
    await fake.start(createSeed)
    await resetMember(fake, nodes)
    for (const _boot of [1, 2]) {
      t.regex(await fake.start(createSeed), /was not applied: it created a cluster before/)
      t.regex(readOrder(fake.directory)!.fault!, /Join it/)
      t.deepEqual(readOrder(fake.directory)!.cluster, {})
    }
    await resetMember(fake, [{ self: true }])
    t.regex(await fake.start(createSeed), /was not applied/, 'also after another reset')
    t.regex(await fake.start(createSeed.replace('9f86', '0000')), /^Settings taken/)
    t.is(readOrder(fake.directory)!.fault, undefined)
  }
})

test('after a factory reset, a seed applies again if it joins, or if its cluster had no other machine', async (t) => {
  const joinSeed = `hostname: node2\ncluster: { join: { address: 10.0.0.11, secret: "${secret}" } }`
  for (const [yaml, nodes] of [
    [joinSeed, [{ self: false }, { self: true }]],
    [createSeed, [{ self: true }]],
  ] as const) {
    await using fake = await machine()
    await fake.start(yaml)
    await resetMember(fake, [...nodes])
    t.regex(await fake.start(yaml), /^Settings taken/)
  }
})

test('damaged settings are put aside, and a log without identity is left alone', async (t) => {
  await using fake = await machine()
  await fake.start('hostname: node1')
  await writeFile(fake.settingsPath, '{')
  t.regex(await fake.start('hostname: node1'), /cannot be used: .* is damaged/)
  t.is(await readFile(`${fake.settingsPath}.damaged`, 'utf8'), '{')
  await rm(join(fake.directory, 'join.json'))
  await mkdir(join(fake.directory, 'log'))
  await fake.start()
  t.is(readOrder(fake.directory), undefined)
})

test('a new seed does not bootstrap over the keys of a member that has lost its identity', async (t) => {
  await using fake = await machine()
  await fake.start('hostname: node1')
  await rm(join(fake.directory, 'join.json'))
  await writeFile(join(fake.directory, 'ca.key'), 'key')
  await fake.start('hostname: node2')
  t.is(readOrder(fake.directory), undefined)
})

test('all disks except the system disk are searched for seeds, and each volume is unmounted afterwards', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'haechi-volumes-'))
  t.teardown(() => rm(root, { recursive: true }))
  const sys = join(root, 'sys')
  await mkdir(join(sys, 'class/block'), { recursive: true })
  await mkdir(join(sys, 'dev/block'), { recursive: true })
  for (const [name, path, size] of [
    ['vda', 'vda', 9],
    ['vda3', 'vda/vda3', 9],
    ['sr0', 'sr0', 9],
    ['sr1', 'sr1', 0],
    ['sdb', 'sdb', 9],
    ['sdb1', 'sdb/sdb1', 9],
    ['loop0', 'loop0', 9],
  ] as const) {
    const at = join(sys, 'devices', path)
    await mkdir(at, { recursive: true })
    await writeFile(join(at, 'size'), `${size}\n`)
    if (path.includes('/')) await writeFile(join(at, 'partition'), '1\n')
    await symlink(at, join(sys, 'class/block', name))
  }
  await symlink(join(sys, 'devices/vda/vda3'), join(sys, 'dev/block/253:3'))
  const commands: string[] = []
  const mountPoint = join(root, 'seed')
  const run = async (program: string, argv: readonly string[]): Promise<string> => {
    const device = argv.at(-1)!
    commands.push(`${program} ${device.replace(root, '')}`)
    if (program === 'blkid') {
      if (device === '/dev/sdb') throw new Error('nothing known')
      return device === '/dev/sr0' ? 'LABEL=cidata\nTYPE=iso9660\n' : 'LABEL=STICK\nTYPE=vfat\n'
    }
    if (program === 'mount')
      await writeFile(join(mountPoint, argv[5] === '/dev/sr0' ? 'user-data' : 'haechi.yaml'), 'hostname: node1')
    else for (const name of ['user-data', 'haechi.yaml']) await rm(join(mountPoint, name), { force: true })
    return ''
  }
  const found = await findSeed({ sys, run, mountPoint, ownDevice: '253:3' })
  t.like(found, { device: '/dev/sdb1', seed: { ok: true, file: 'haechi.yaml' } })
  t.deepEqual(commands, [
    'udevadm --timeout=50',
    'blkid /dev/sdb',
    'blkid /dev/sdb1',
    'mount /seed',
    'umount /seed',
    'blkid /dev/sr0',
    'mount /seed',
    'umount /seed',
  ])
})

test('the data partition grows when the disk has room behind it, and only then', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'haechi-grow-'))
  t.teardown(() => rm(root, { recursive: true }))
  const at = join(root, 'devices/vda/vda5')
  await mkdir(at, { recursive: true })
  await mkdir(join(root, 'dev/block'), { recursive: true })
  await symlink(at, join(root, 'dev/block/253:5'))
  const write = (file: string, number: number) => writeFile(join(root, 'devices/vda', file), `${number}\n`)
  await write('size', 7_782_400)
  await write('vda5/partition', 5)
  await write('vda5/start', 4_329_472)
  await write('vda5/size', 3_450_880)
  const commands: string[] = []
  const run = async (program: string, argv: readonly string[], input = ''): Promise<string> => {
    commands.push([program, ...argv, ...(input === '' ? [] : [`< ${input.trim()}`])].join(' '))
    if (program === 'partx') await write('vda5/size', 37_613_568)
    return ''
  }
  t.is(await growData({ sys: root, run, device: '253:5' }), undefined)
  t.deepEqual(commands.splice(0), ['resize2fs /dev/vda5'], 'what a power cut may have left')
  await write('size', 41_943_040)
  t.is(
    await growData({ sys: root, run, device: '253:5' }),
    'The data partition has grown with the disk, from 1.6 to 17.9 GiB.',
  )
  t.deepEqual(commands, [
    'sfdisk --lock=yes --force --no-reread --relocate gpt-bak-std /dev/vda',
    'sfdisk --lock=yes --force --no-reread --partno 5 /dev/vda < , +',
    'partx --update --nr 5 /dev/vda',
    'resize2fs /dev/vda5',
  ])
})

test('a replacement interface gets the address that the seed assigned by the old MAC address', async (t) => {
  await using fake = await machine()
  await fake.start('network: { cards: [{ mac: "52-54-00-00-00-01", addresses: [10.0.0.11/24] }] }')
  await fake.start()
  t.like(fake.applied[1]!.network.cards, [{ card: 1, addresses: ['10.0.0.11/24'] }])
  t.false('mac' in fake.applied[1]!.network.cards[0]!)
})

test('notices about the seed are left for the menu', async (t) => {
  await using fake = await machine()
  await fake.start('network: { config: disabled }')
  const notices = await readFile(join(fake.root, 'seed-notices'), 'utf8')
  t.is(notices, 'haechi.yaml: "network: {config: disabled}" has no effect here\n')
})

test('the network file of a Proxmox config drive is read from the volume', async (t) => {
  await using fake = await machine()
  const [sys, mountPoint] = [join(fake.root, 'sys'), join(fake.root, 'seed')]
  await mkdir(join(sys, 'class/block/sr0'), { recursive: true })
  await writeFile(join(sys, 'class/block/sr0/size'), '9\n')
  const drive = join(mountPoint, 'openstack')
  const run = async (program: string): Promise<string> => {
    if (program === 'umount') await rm(drive, { recursive: true })
    if (program === 'mount') {
      for (const folder of ['latest', 'content']) await mkdir(join(drive, folder), { recursive: true })
      await writeFile(join(drive, 'latest/meta_data.json'), '{ "network_config": { "content_path": "/content/0001" } }')
      await writeFile(join(drive, 'content/0001'), 'iface eth0 inet static\n address 10.0.0.11/24\n')
    }
    return 'LABEL=config-2\nTYPE=iso9660\n'
  }
  const found = await findSeed({ sys, run, mountPoint, ownDevice: '253:3' })
  t.like(found?.seed, { settings: { network: { cards: [{ card: 1, addresses: ['10.0.0.11/24'] }] } } })
})
