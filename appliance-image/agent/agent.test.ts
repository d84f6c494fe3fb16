/** Tests the agent over its real sockets, on a simulated machine (`testing/agent.ts`). */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { createHash } from 'node:crypto'
import test, { type ExecutionContext } from 'ava'
import {
  AgentRefusal,
  type AgentStatus,
  askAgent,
  type BundleView,
  NoAgent,
} from '../../node/operations/updates/agent.ts'
import { readOrder } from '../first-boot/order.ts'
import { readSeed } from '../first-boot/seed.ts'
import type { Settings } from '../settings/schema.ts'
import { erase } from './factory-reset.ts'
import { refusalOf } from './rauc.ts'
import { prepareRecord, readRecord, writeRecord } from './record.ts'
import type { SeedView } from './seed.ts'
import { releaseOf, TestAgent } from './testing/agent.ts'
import { syncEveryBytes } from './updates.ts'
import { compareVersions, rebuildVersion } from './version.ts'
import { until } from '../../testing/until.ts'

async function agentOf(t: ExecutionContext, version?: string): Promise<TestAgent> {
  const agent = new TestAgent(version)
  t.teardown(() => agent.remove())
  await agent.start()
  return agent
}

const put = (agent: TestAgent, content: Buffer): Promise<BundleView> =>
  askAgent('PUT', '/updates/bundle', { stream: Readable.from([content]), bytes: content.length }, agent.socket)
const status = (agent: TestAgent): Promise<AgentStatus> => askAgent('GET', '/status', {}, agent.socket)

async function installed(agent: TestAgent): Promise<AgentStatus['installation']> {
  for (;;) {
    const { installation } = await status(agent)
    if (installation.state !== 'running') return installation
  }
}

test('a release is uploaded, installed, booted and marked good', async (t) => {
  const agent = await agentOf(t)
  const content = releaseOf('0.2.0')
  const bundle = await put(agent, content)
  t.deepEqual(bundle, {
    version: '0.2.0',
    sha256: createHash('sha256').update(content).digest('hex'),
    bytes: content.length,
  })
  await askAgent('POST', '/updates/install', { body: { sha256: bundle.sha256 } }, agent.socket)
  t.like(await installed(agent), { state: 'done', percent: 100 })
  t.like((await status(agent)).update, {
    version: '0.2.0',
    from: '0.1.0',
    slot: 'B',
    state: 'installed',
    bootId: 'boot-1',
  })
  await askAgent('POST', '/reboot', {}, agent.socket)
  t.true(agent.ran.includes('/usr/bin/systemctl --no-block reboot'))
  t.like(await agent.boot(), { state: 'good' })
  t.like(await status(agent), { slot: 'B', otherVersion: '0.1.0', release: { version: '0.2.0' }, bootId: 'boot-2' })
})

test('a status request that overlaps the end of an installation reports the release, so it is not installed twice', async (t) => {
  const agent = await agentOf(t)
  const { sha256 } = await put(agent, releaseOf('0.2.0'))
  const [begun, ending] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  agent.installs = () => {
    begun.resolve()
    agent.looks = async () => {
      ending.resolve()
      await until('the record', () => readRecord(agent.directory))
    }
    return ending.promise
  }
  await askAgent('POST', '/updates/install', { body: { sha256 } }, agent.socket)
  await begun.promise
  t.like(await status(agent), { installation: { state: 'running' }, update: null })
  t.like(await status(agent), { installation: { state: 'done' }, update: { state: 'installed' } })
})

test('a release that does not become healthy is rolled back, and the reason is recorded', async (t) => {
  const agent = await agentOf(t)
  agent.unfit = '0.3.0'
  const { sha256 } = await put(agent, releaseOf('0.3.0'))
  await askAgent('POST', '/updates/install', { body: { sha256 } }, agent.socket)
  await installed(agent)
  t.like(await agent.boot(), {
    state: 'rolled-back',
    version: '0.3.0',
    reason: 'it was not healthy after 1 min: the node does not answer',
  })
  t.is((await status(agent)).release.version, '0.1.0')
  t.true(agent.ran.includes('/usr/bin/rauc status mark-active booted'), 'GRUB stays with it')
})

test('a release that failed its trial is not marked good when GRUB boots it again', async (t) => {
  const agent = await agentOf(t)
  agent.unfit = '0.3.0'
  agent.markFails = true
  const { sha256 } = await put(agent, releaseOf('0.3.0'))
  await askAgent('POST', '/updates/install', { body: { sha256 } }, agent.socket)
  await installed(agent)
  const record = await agent.boot()
  t.like(record, { state: 'rolled-back' })
  t.regex(record!.reason, /the node does not answer/)
  t.is(agent.bootId, 'boot-5', 'three tries, then the old one')
  t.is(agent.version, '0.1.0')
})

test('a release that boots after a power cut right after its installation still goes on trial', async (t) => {
  const agent = await agentOf(t)
  const cut = (moment: 'installs' | 'activates') =>
    new Promise<void>((resolve) => {
      agent[moment] = () => {
        agent[moment] = undefined
        resolve()
        return new Promise(() => undefined)
      }
    })
  const { sha256 } = await put(agent, releaseOf('0.3.0'))
  const install = () => askAgent('POST', '/updates/install', { body: { sha256 } }, agent.socket)
  const halfWritten = cut('installs')
  await install()
  await halfWritten
  t.is(await agent.boot(), undefined, 'there was no update')
  t.false(readdirSync(agent.directory).some((name) => name.startsWith('update-')))

  agent.unfit = '0.3.0'
  const written = cut('activates')
  await install()
  await written
  t.like(await agent.boot(), {
    state: 'rolled-back',
    version: '0.3.0',
    reason: 'it was not healthy after 1 min: the node does not answer',
  })
  t.is((await status(agent)).release.version, '0.1.0')
})

test('after a power cut right after an installation, the update is not reported as done before its trial', async (t) => {
  const agent = await agentOf(t, '0.2.0')
  const begun = {
    version: '0.2.0',
    from: '0.1.0',
    slot: 'A',
    state: 'installed',
    reason: '',
    bootId: 'boot-0',
    atEpochMs: 0,
    before: null,
  } as const
  await prepareRecord(agent.directory, begun)
  t.deepEqual((await status(agent)).update, begun, 'the health gate has not looked yet')
  await prepareRecord(agent.directory, { ...begun, slot: 'B' })
  t.is((await status(agent)).update, null, 'it was not installed')
})

test('nothing is written over the last good release while another one is on trial', async (t) => {
  const agent = await agentOf(t)
  const { sha256 } = await put(agent, releaseOf('0.2.0'))
  await askAgent('POST', '/updates/install', { body: { sha256 } }, agent.socket)
  await installed(agent)
  const record = (await readRecord(agent.directory))!
  await writeRecord(agent.directory, { ...record, state: 'on-trial', bootId: 'boot-0' })
  const error = await t.throwsAsync(askAgent('POST', '/updates/install', { body: { sha256 } }, agent.socket), {
    instanceOf: AgentRefusal,
  })
  t.is(error.code, 'busy')
  t.regex(error.message, /0\.2\.0 is on trial/)
})

test('a wrong signature, a downgrade, a different release and damaged content are refused with advice', async (t) => {
  const agent = await agentOf(t, '1.5.0')
  const refused = async (what: Promise<unknown>, code: string, message: RegExp) => {
    const error = await t.throwsAsync(what, { instanceOf: AgentRefusal })
    t.is(error.code, code)
    t.regex(error.message, message)
  }
  await refused(put(agent, Buffer.from('anything')), 'wrong-signature', /nothing was installed/)
  t.deepEqual(readdirSync(join(agent.directory, 'updates')), [], 'nothing of it is left')
  const { sha256 } = await put(agent, releaseOf('1.4.0'))
  await refused(
    askAgent('POST', '/updates/install', { body: { sha256 } }, agent.socket),
    'downgrade',
    /1\.4\.0 is older than 1\.5\.0.*allow the downgrade explicitly/,
  )
  await refused(
    askAgent('POST', '/updates/install', { body: { sha256: 'f'.repeat(64) } }, agent.socket),
    'no-bundle',
    /has a different release/,
  )
  agent.installFails = 'Failed to copy image: Input/output error'
  await askAgent('POST', '/updates/install', { body: { sha256, allowDowngrade: true } }, agent.socket)
  const { state, text } = await installed(agent)
  t.is(state, 'failed')
  t.regex(text, /does not match its signature/)
  t.is((await status(agent)).update, null, 'the next start is as before')
})

test('a security rebuild updates its release and earlier rebuilds, and going back is a downgrade', async (t) => {
  const [first, second] = ['2027-01-15T09:30Z', '2027-02-01T00:00Z'].map((at) => rebuildVersion('1.4.0', new Date(at)))
  t.is(first, '1.4.0+deb.202701150930')
  for (const [running, offered, expected] of [
    ['1.4.0', first, 'accepted'],
    [first, second, 'accepted'],
    [second, '1.4.1', 'accepted'],
    [second, first, 'downgrade'],
    [first, '1.4.0', 'downgrade'],
    ['1.4.1', second, 'downgrade'],
  ]) {
    const agent = await agentOf(t, running)
    const { sha256 } = await put(agent, releaseOf(offered))
    const result = await askAgent('POST', '/updates/check', { body: { sha256 } }, agent.socket).then(
      () => 'accepted',
      (error: AgentRefusal) => error.code,
    )
    t.is(result, expected, `${running} to ${offered}`)
  }
})

test('the status reports why a release was refused, also after the agent restarts', async (t) => {
  const agent = await agentOf(t, '1.5.0')
  await t.throwsAsync(put(agent, Buffer.from('anything')))
  // The agent exits after a minute without requests.
  await agent.stop()
  await agent.start()
  t.regex((await status(agent)).refusal, /is not signed with the key/)
  const { sha256 } = await put(agent, releaseOf('1.4.0'))
  t.is((await status(agent)).refusal, '')
  await t.throwsAsync(askAgent('POST', '/updates/check', { body: { sha256 } }, agent.socket))
  t.regex((await status(agent)).refusal, /1\.4\.0 is older than 1\.5\.0/)
  await askAgent('POST', '/updates/check', { body: { sha256, allowDowngrade: true } }, agent.socket)
  t.is((await status(agent)).refusal, '')
})

test('a release that is larger than the data partition has room for is refused before it is sent', async (t) => {
  const agent = await agentOf(t)
  const huge = new Readable({ read: () => undefined })
  t.teardown(() => huge.destroy())
  const error = await t.throwsAsync(
    askAgent('PUT', '/updates/bundle', { stream: huge, bytes: 3 * 1024 ** 3 }, agent.socket),
    { instanceOf: AgentRefusal },
  )
  t.is(error.code, 'too-large')
})

test("the node's socket refuses console-only routes, and unknown input is rejected", async (t) => {
  const agent = await agentOf(t)
  const code = async (method: string, path: string, body?: unknown, socket = agent.socket) =>
    (await t.throwsAsync(askAgent(method, path, { body }, socket), { instanceOf: AgentRefusal })).code
  t.is(await code('POST', '/factory-reset'), 'not-found')
  t.is(await code('POST', '/password-reset'), 'not-found')
  t.is(await code('GET', '/status?x=1'), 'not-found')
  t.is(await code('GET', '/reboot'), 'invalid-request')
  t.is(await code('POST', '/reboot', { force: true }), 'invalid-request')
  t.is(await code('POST', '/updates/install', { sha256: '../../etc/passwd' }), 'invalid-request')
  t.is(await code('POST', '/updates/install', { sha256: 'f'.repeat(64), allowDowngrade: 'yes' }), 'invalid-request')
  t.is(await code('POST', '/password-reset', {}, agent.consoleSocket), 'node-silent')
  t.is(await code('PUT', '/serve-alone', { enabled: true }), 'not-found')
  t.is(await code('PUT', '/serve-alone', { enabled: true }, agent.consoleSocket), 'node-silent')
  t.false(agent.ran.some((line) => line.includes('reboot')))
  await t.throwsAsync(askAgent('GET', '/status', {}, join(agent.data, 'nobody.sock')), {
    instanceOf: NoAgent,
    message: /not a Haechi appliance/,
  })
})

test('an aborted upload leaves no files, and the next upload is accepted', async (t) => {
  const agent = await agentOf(t)
  const socket = connect(agent.socket)
  socket.write('PUT /updates/bundle HTTP/1.1\r\nhost: x\r\ncontent-length: 100000\r\n\r\nrelease 0.2.0\n')
  await until('the upload has begun', () => existsSync(join(agent.directory, 'updates', 'release.part')))
  socket.destroy()
  for (;;) {
    const bundle = await put(agent, releaseOf('0.2.0')).catch((error: AgentRefusal) => error)
    if (!(bundle instanceof AgentRefusal)) break
    t.is(bundle.code, 'busy')
  }
  t.is((await status(agent)).bundle?.version, '0.2.0')
})

test('a stalled upload does not block a reboot from the console', async (t) => {
  const agent = await agentOf(t)
  const socket = connect(agent.socket)
  t.teardown(() => socket.destroy())
  socket.write('PUT /updates/bundle HTTP/1.1\r\nhost: x\r\ncontent-length: 100000\r\n\r\nrelease 0.2.0\n')
  await until('the upload has begun', () => existsSync(join(agent.directory, 'updates', 'release.part')))
  await askAgent('POST', '/reboot', {}, agent.consoleSocket)
  t.is(agent.ran.at(-1), '/usr/bin/systemctl --no-block reboot')
})

test('the agent asks RAUC again if it did not know the booted slot yet', async (t) => {
  const agent = await agentOf(t)
  agent.isRaucStarting = true
  t.like(await status(agent), { slot: '', otherVersion: '' })
  agent.isRaucStarting = false
  t.is((await status(agent)).slot, 'A')
})

test('bug: status requests on both sockets share one slow query of RAUC', async (t) => {
  const agent = await agentOf(t)
  const slowQuery = Promise.withResolvers<void>()
  agent.looks = () => slowQuery.promise
  const sockets = [agent.socket, agent.consoleSocket, agent.socket, agent.consoleSocket]
  const statuses = Promise.all(sockets.map((socket) => askAgent<AgentStatus>('GET', '/status', {}, socket)))
  // A socket's connections are accepted in order, so the status requests have arrived by then.
  for (const socket of sockets) await askAgent('GET', '/settings', {}, socket)
  slowQuery.resolve()
  for (const { slot } of await statuses) t.is(slot, 'A')
  t.is(agent.ran.filter((line) => line.includes('rauc status')).length, 1)
})

test('unconfirmed network settings are reverted, and the node cannot enable ssh', async (t) => {
  const agent = await agentOf(t)
  const settings = async () =>
    (await askAgent<{ settings: { network: { dns: string[] }; ssh: object } }>('GET', '/settings', {}, agent.socket))
      .settings
  const before = await settings()
  const next = { ...before, network: { ...before.network, dns: ['192.0.2.53'] } }
  t.true(
    (await askAgent<{ trialRemainingMs: number }>('PUT', '/settings', { body: next }, agent.socket)).trialRemainingMs >
      0,
  )
  t.deepEqual((await settings()).network.dns, ['192.0.2.53'])
  while ((await status(agent)).settingsTrialRemainingMs !== null);
  t.deepEqual(await settings(), before)
  await askAgent('PUT', '/settings', { body: next }, agent.socket)
  await askAgent('POST', '/settings/confirm', {}, agent.socket)
  t.deepEqual((await settings()).network.dns, ['192.0.2.53'])
  const error = await t.throwsAsync(
    askAgent(
      'PUT',
      '/settings',
      {
        body: {
          ...next,
          ssh: {
            enabled: true,
            keys: ['ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7mDo8iQqg9aB0cYxg0c1pM0m3zjTq0mW4q1h6n0x2y kim'],
          },
        },
      },
      agent.socket,
    ),
    { instanceOf: AgentRefusal },
  )
  t.regex(error.message, /on the screen of the machine/)
  await askAgent('PUT', '/shell', { body: { enabled: true } }, agent.consoleSocket)
  t.true((await status(agent)).shell.enabled)
})

test('a corrected seed changes the time servers and ssh keys of a cluster node, and its cluster section is ignored', async (t) => {
  const agent = await agentOf(t)
  const [old, next] = ['kim', 'lee'].map(
    (name) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7mDo8iQqg9aB0cYxg0c1pM0m3zjTq0mW4q1h6n0x2y ${name}`,
  ) as [string, string]
  const onStick = (text: string): void =>
    void (agent.seed = { device: '/dev/sdb1', text, seed: readSeed('', { 'haechi.yaml': text })! })
  const read = () => askAgent<SeedView>('POST', '/settings/seed', {}, agent.consoleSocket)
  const refused = async () => (await t.throwsAsync(read(), { instanceOf: AgentRefusal })).message
  t.regex(await refused(), /belongs to no cluster yet\. Restart it/)
  mkdirSync(join(agent.data, 'haechi'), { recursive: true })
  writeFileSync(join(agent.data, 'haechi', 'identity.json'), '{}')
  t.regex(await refused(), /No haechi\.yaml was found/)
  const { settings: first } = await askAgent<{ settings: Settings }>('GET', '/settings', {}, agent.socket)
  await askAgent(
    'PUT',
    '/settings',
    {
      body: {
        ...first,
        hostname: 'node1',
        ssh: { enabled: true, keys: [old] },
        time: { servers: ['10.0.0.1'] },
        menu: { signIn: true },
      },
    },
    agent.consoleSocket,
  )

  onStick('hostname: node2\nnetwork: {cards: [{card: 1, addresses: [10.0.0.12/24]}]}')
  t.is(await refused(), 'haechi.yaml on /dev/sdb1 is for node2, and this machine is node1. Nothing was applied.')
  onStick('time: {servers: [a b]}')
  t.regex(
    await refused(),
    /^\/dev\/sdb1: the seed is not valid, and nothing was applied\. haechi\.yaml: line 1, time\.servers\[0\]: expected/,
  )

  onStick(
    `hostname: node1\ntime: {servers: [10.0.0.2]}\nssh: {enabled: true, keys: ["${next}"]}\ncluster: {create: {secret: 5d1c4c0c7bb1f1d1e8e4c6b1a9d3f207}}`,
  )
  const seed = await read()
  t.deepEqual(seed.changes, [
    { field: 'time.servers', removed: ['10.0.0.1'], added: ['10.0.0.2'] },
    { field: 'ssh.keys', removed: [old], added: [next] },
  ])
  t.true(seed.settings.menu.signIn, 'what it does not name stays')
  t.false('cluster' in seed.settings)
  await askAgent('PUT', '/settings', { body: seed.settings }, agent.consoleSocket)
  t.deepEqual((await read()).changes, [], 'it is active')
  t.regex(
    (await t.throwsAsync(askAgent('POST', '/settings/seed', {}, agent.socket), { instanceOf: AgentRefusal })).message,
    /on the screen or the serial port/,
  )

  onStick(
    'network: {cards: [{card: 1, addresses: [10.0.0.11/24], gateway: 10.0.0.1, routes: [{to: 10.9.0.0/16, via: 10.0.0.9}]}]}',
  )
  const network = await read()
  t.deepEqual(
    network.changes.map(({ field, added }) => `${field} ${added}`),
    [
      'network.card 1.addresses 10.0.0.11/24',
      'network.card 1.gateway 10.0.0.1',
      'network.card 1.routes 10.9.0.0/16 via 10.0.0.9',
      'network.card 1.dhcp false',
    ],
  )
  t.true(
    (await askAgent<{ trialRemainingMs: number }>('PUT', '/settings', { body: network.settings }, agent.consoleSocket))
      .trialRemainingMs > 0,
    'on trial',
  )
})

test("a factory reset erases the machine's state at the next boot", async (t) => {
  const agent = await agentOf(t)
  mkdirSync(join(agent.data, 'haechi'))
  mkdirSync(join(agent.data, 'var', 'log', 'journal'), { recursive: true })
  writeFileSync(join(agent.data, 'haechi', 'node.key'), 'secret')
  writeFileSync(join(agent.data, 'var', 'log', 'journal', 'a'), 'line')
  await askAgent('POST', '/factory-reset', {}, agent.consoleSocket)
  t.true(agent.ran.includes('/usr/bin/systemctl --no-block reboot'))
  t.true(existsSync(join(agent.directory, 'factory-reset')))
  await agent.stop()
  await erase(agent.data)
  t.false(existsSync(join(agent.data, 'haechi')))
  t.deepEqual(readdirSync(agent.directory), [])
  t.deepEqual(readdirSync(join(agent.data, 'var', 'log', 'journal')), [])
})

test('a factory reset whose reboot fails is cancelled, so that a later reboot erases nothing', async (t) => {
  const agent = await agentOf(t)
  agent.staysUp = true
  await t.throwsAsync(askAgent('POST', '/factory-reset', {}, agent.consoleSocket), { message: /could not shut down/ })
  t.false(existsSync(join(agent.directory, 'factory-reset')))
})

test('a factory reset request survives the reboot when the data partition is unreadable', async (t) => {
  const agent = await agentOf(t)
  writeFileSync(join(agent.data, 'data-lost'), 'the data partition cannot be read\n')
  const demand = () => askAgent('POST', '/factory-reset', {}, agent.consoleSocket)
  t.regex((await t.throwsAsync(demand())).message, /boot partition cannot be written either: ENOENT/)
  t.false(agent.ran.some((line) => line.includes('reboot')))
  mkdirSync(join(agent.data, 'boot'))
  await demand()
  t.deepEqual(readdirSync(join(agent.data, 'boot')), ['factory-reset'])
  t.true(agent.ran.includes('/usr/bin/systemctl --no-block reboot'))
})

test('a machine without its data partition may not join a cluster', async (t) => {
  const agent = await agentOf(t)
  writeFileSync(join(agent.data, 'data-lost'), 'the data partition cannot be read\n')
  const choice = { address: '10.0.0.11', secret: '5f1d7c3b9a80e2466f0c1b8d7e92a3c4', role: 'witness' }
  for (const body of [choice, {}])
    t.regex(
      (await t.throwsAsync(askAgent('POST', '/join', { body }, agent.consoleSocket))).message,
      /cannot be read.*Restart it/,
    )
  t.is(readOrder(join(agent.data, 'haechi')), undefined)
})

test('versions are ordered by Semantic Versioning', (t) => {
  const order = [
    '1.0.0-alpha',
    '1.0.0-alpha.1',
    '1.0.0-alpha.beta',
    '1.0.0-beta.2',
    '1.0.0-beta.11',
    '1.0.0-rc.1',
    '1.0.0',
    '1.0.1',
    '1.10.0',
    '2.0.0',
  ]
  t.deepEqual(order.toReversed().toSorted(compareVersions), order)
  t.is(compareVersions('1.0.0+a', '1.0.0+b'), 0)
})

test('errors of RAUC 1.8 are mapped to a code and a message', (t) => {
  t.is(
    refusalOf(
      'rauc-Message: 22:08:24.978: Verifying bundle signature... \nsignature verification failed: Verify error: self-signed certificate',
    ).code,
    'wrong-signature',
  )
  t.is(refusalOf('Failed to copy image: Input/output error').code, 'wrong-bundle')
  t.is(refusalOf("Compatible mismatch: Expected 'haechi-amd64' but bundle manifest has 'other'").code, 'wrong-bundle')
  t.is(refusalOf('Failed writing: No space left on device').code, 'disk-full')
  t.regex(refusalOf('something new').message, /something new/)
})

test("a shell opens on the machine's own screen, and only where it is switched on", async (t) => {
  const agent = await agentOf(t)
  const open = (terminal: string, socket = agent.consoleSocket) =>
    askAgent('POST', '/shell', { body: { terminal } }, socket)
  t.regex((await t.throwsAsync(open('tty1'))).message, /switched off/)
  await askAgent('PUT', '/shell', { body: { enabled: true } }, agent.consoleSocket)
  await t.throwsAsync(open('tty1', agent.socket), { instanceOf: AgentRefusal }, 'the node may not')
  await t.throwsAsync(open('tty1.service haechi'), { instanceOf: AgentRefusal })
  await open('ttyS0')
  t.is(agent.ran.at(-1), '/usr/bin/systemctl --no-block start haechi-shell@ttyS0.service')
})

test('an unconfigured machine may leave its empty cluster to join another; a configured one may not', async (t) => {
  const agent = await agentOf(t)
  const directory = join(agent.data, 'haechi')
  mkdirSync(directory)
  const overview = { nodes: [{}], vips: [] as unknown[], listeners: [], pools: [], revision: 1 }
  const lists: Record<string, unknown[]> = { certificates: [], users: [{}] }
  const node = createServer(
    ({ url = '' }, response) =>
      void response
        .setHeader('content-type', 'application/json')
        .end(JSON.stringify(lists[url.split('/').at(-1)!] ?? overview)),
  )
  await new Promise<void>((resolve) => node.listen(join(directory, 'api.sock'), resolve))
  t.teardown(() => node.close())
  writeFileSync(join(directory, 'identity.json'), '{}')
  const choice = { address: '10.0.0.11', secret: '5f1d7c3b9a80e2466f0c1b8d7e92a3c4', role: 'witness' }
  const asked = (body: unknown) => askAgent('POST', '/join', { body }, agent.consoleSocket)

  t.regex((await t.throwsAsync(asked({ ...choice, secret: 'easy' }))).message, /too easy to guess/)
  overview.vips.push({})
  t.regex((await t.throwsAsync(asked(choice))).message, /serves in a cluster already/)
  t.true(existsSync(join(directory, 'identity.json')))
  overview.vips.pop()
  // Bootstrapping again at another address would delete certificates, users and pools.
  for (const harm of [
    () => (overview.revision = 2),
    () => lists['certificates']!.push({}),
    () => lists['users']!.push({}),
  ]) {
    harm()
    t.regex((await t.throwsAsync(asked({}))).message, /has been set up already/)
    t.true(existsSync(join(directory, 'identity.json')))
    Object.assign(overview, { revision: 1 })
    Object.assign(lists, { certificates: [], users: [{}] })
  }
  await asked(choice)
  t.false(existsSync(join(directory, 'identity.json')))
  t.deepEqual(readOrder(directory)?.cluster, { join: choice })
  t.is(agent.ran.at(-1), '/usr/bin/systemctl --no-block start haechi-join.service')
  await asked({})
  t.deepEqual(readOrder(directory)?.cluster, {}, 'a cluster of its own again')

  t.regex((await t.throwsAsync(asked({ hostname: 'Node 1' }))).message, /hostname/)
  await asked({ hostname: 'lb1' })
  t.like(readOrder(directory), { name: 'lb1', cluster: { join: undefined } })
  await asked({ ...choice, hostname: 'lb2' })
  t.like(readOrder(directory), { name: 'lb2', cluster: { join: choice } })
  t.like(await askAgent('GET', '/settings', {}, agent.consoleSocket), { settings: { hostname: 'lb2' } })
})

test.serial('an upload is synced in small steps, so that it does not delay the Raft log', async (t) => {
  const agent = await agentOf(t)
  await using any = await open(import.meta.filename)
  const files = Object.getPrototypeOf(any) as FileHandle
  const { datasync } = files
  t.teardown(() => void (files.datasync = datasync))
  const durable = [0]
  files.datasync = async function (this: FileHandle) {
    durable.push((await this.stat()).size)
    return datasync.call(this)
  }
  const { bytes } = await put(agent, Buffer.concat([releaseOf('0.2.0'), Buffer.alloc(10 * syncEveryBytes)]))
  const steps = [...durable.filter((size) => size >= syncEveryBytes), bytes].map(
    (size, at, all) => size - (all[at - 1] ?? 0),
  )
  t.true(Math.max(...steps) < 2 * syncEveryBytes, steps.join(' '))
})

test('a bundle that changes after its upload is refused before the other slot is written', async (t) => {
  const agent = await agentOf(t)
  const { sha256 } = await put(agent, releaseOf('0.2.0'))
  writeFileSync(join(agent.directory, 'updates/release.raucb'), 'damaged')
  await askAgent('POST', '/updates/install', { body: { sha256 } }, agent.socket)
  t.like(await installed(agent), { state: 'failed' })
  t.false(agent.ran.some((line) => line.includes('rauc install')))
})
