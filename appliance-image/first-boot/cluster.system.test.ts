/** Machines that find each other by their seeds alone: real nodes on loopback. */
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { untilWith } from '../../testing/until.ts'
import { joinCluster } from '../../consensus/identity/identity.ts'
import type { ClusterOverview, JoinToken } from '../../node/api/contract/types.ts'
import { request } from '../../node/cli/core/client.ts'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { commandLevel } from '../../node/state/level.ts'
import { restoreFromSpare } from '../../consensus/identity/spare.ts'
import { foundOrJoin, JoinFailure } from './cluster.ts'
import { type Order, readOrder, writeOrder } from './order.ts'
import { freePort } from '../../testing/ports.ts'

const main = fileURLToPath(new URL('../../node/cli/main.ts', import.meta.url))
const secret = '9f86d081884c7d659a2feaa0c55ad015'

const until = untilWith({ timeoutMs: 200_000, everyMs: 50, retriesErrors: true })

test('a node and a witness join by the secret in their seeds, in any start order and after interruptions', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'haechi-join-'))
  const nodes: ChildProcess[] = []
  t.teardown(async () => {
    await Promise.all(
      nodes.map(
        (node) =>
          new Promise((resolve) => {
            if (node.exitCode !== null) return resolve(undefined)
            node.once('exit', resolve)
            node.kill('SIGKILL')
          }),
      ),
    )
    await rm(root, { recursive: true, force: true, maxRetries: 5 })
  })
  const ports = new Map<string, { node: number; api: number }>()
  for (const name of ['node1', 'node2', 'witness', 'stranger'])
    ports.set(name, { node: await freePort(), api: await freePort() })
  const said = new Map<string, string[]>()
  const begin = async (name: string, cluster: Order['cluster'], signal?: AbortSignal) => {
    const directory = join(root, name)
    await writeOrder({ name, card: 'card1', ownAddress: '127.0.0.1', cluster }, directory)
    said.set(name, [])
    await foundOrJoin({
      directory,
      ports: ports.get(name)!,
      pauseMs: 200,
      say: (line) => said.get(name)!.push(line),
      ...(signal === undefined ? {} : { signal }),
    })
  }
  const first = `127.0.0.1:${ports.get('node1')!.api}`

  const joining = begin('witness', { join: { address: first, secret, role: 'witness' } })
  await until('the witness says what it waits for', () =>
    /Waiting for the first node: 127\.0\.0\.1:\d+ does not respond yet/.test(
      readFileSync(join(root, 'witness/join-status'), 'utf8'),
    ),
  )
  await begin('node1', { create: { secret, password: 'a password from the seed' } })
  t.false(existsSync(join(root, 'node1/first-password.json')), 'it is known already')
  t.is(readOrder(join(root, 'node1')), undefined)
  const start = (name: string) => {
    const child = spawn(
      process.execPath,
      [
        main,
        'start',
        '--dir',
        join(root, name),
        ...(name === 'witness' ? [] : ['--workers', '1']),
        '--stop-on-stdin-end',
      ],
      { stdio: ['pipe', 'ignore', 'ignore'] },
    )
    nodes.push(child)
  }
  start('node1')
  await joining
  start('witness')
  // Simulate a power cut after the cluster has admitted the node, but before the node has stored anything.
  const { body: token } = await request(
    { socketPath: join(root, 'node1/api.sock') },
    { method: 'POST', path: '/api/v1/nodes/tokens', headers: {}, body: { role: 'node' } },
  )
  const { node, api } = ports.get('node2')!
  await joinCluster({
    directory: join(root, 'lost'),
    id: 'node2',
    role: 'node',
    address: `127.0.0.1:${node}`,
    apiAddress: `127.0.0.1:${api}`,
    token: (token as JoinToken).token,
    commandLevel,
  })
  await begin('node2', { join: { address: first, secret, role: 'node' } })
  t.true(said.get('node2')!.some((line) => /has just joined from this address/.test(line)))
  start('node2')
  t.false(existsSync(join(root, 'node2/join-status')))
  await until('all three vote', async () => {
    const { body } = await request(
      { socketPath: join(root, 'node1/api.sock') },
      { method: 'GET', path: '/api/v1/status', headers: {} },
    )
    const { nodes: members } = body as ClusterOverview
    return (
      members
        .filter(({ voter }) => voter)
        .map(({ id }) => id)
        .sort()
        .join() === 'node1,node2,witness'
    )
  })

  const stop = new AbortController()
  const refused = begin('stranger', { join: { address: first, secret: `${secret}0`, role: 'node' } }, stop.signal)
  await until('the stranger is refused', () =>
    said.get('stranger')!.some((line) => /says: The secret of this machine does not match the cluster/.test(line)),
  )
  stop.abort()
  await t.throwsAsync(refused)
  t.false(existsSync(join(root, 'stranger/identity.json')))
})

test('a one-node cluster bootstraps despite files left by a power cut, and stores its first password for the menu', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'haechi-found-'))
  t.teardown(() => rm(root, { recursive: true, force: true }))
  await writeOrder({ name: 'node1', card: 'lo', ownAddress: '127.0.0.1', cluster: {} }, root)
  await mkdir(join(root, 'log'))
  await writeFile(join(root, 'ca.pem'), 'half a')
  await foundOrJoin({ directory: root, say: () => undefined })
  t.like(JSON.parse(readFileSync(join(root, 'first-password.json'), 'utf8')), { user: 'admin' })
  t.true(existsSync(join(root, 'identity.json')))
  t.is(readOrder(root), undefined)

  const identity = readFileSync(join(root, 'identity.json'), 'utf8')
  await restoreFromSpare(root)
  await rm(join(root, 'identity.json'))
  await foundOrJoin({ directory: root, say: () => undefined })
  t.is(readFileSync(join(root, 'identity.json'), 'utf8'), identity, 'a lost identity is restored, not replaced')
})

test('bootstrap waits for the clock to be set, so that the join secret does not expire early', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'haechi-clock-'))
  t.teardown(() => rm(root, { recursive: true, force: true }))
  const [status, clockFile] = [join(root, 'join-status'), join(root, 'synchronized')]
  const begin = async (clockMs: number) => {
    await writeOrder({ name: 'node1', card: 'lo', ownAddress: '127.0.0.1', cluster: {} }, root)
    await foundOrJoin({ directory: root, say: () => undefined, pauseMs: 20, clockFile, clockMs })
  }
  const founding = begin(3_600_000)
  await until('it waits for the time', () => readFileSync(status, 'utf8').startsWith('Waiting for the time'))
  t.false(existsSync(join(root, 'identity.json')))
  await writeFile(clockFile, '')
  await founding
  t.true(existsSync(join(root, 'identity.json')))

  for (const file of ['identity.json', 'synchronized']) await rm(join(root, file))
  await begin(100)
  t.true(existsSync(join(root, 'identity.json')), 'without a time server it goes on after a while')
})

test('a reset first node does not bootstrap a second cluster while the VIPs in its seed are in use', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'haechi-again-'))
  t.teardown(() => rm(root, { recursive: true, force: true }))
  const old = createServer((socket) => socket.destroy())
  await new Promise<void>((resolve) => old.listen(0, '127.0.0.1', resolve))
  const { port } = old.address() as AddressInfo
  const configuration = {
    haechi: 1,
    vips: [{ name: 'front', address: '127.0.0.1' }],
    pools: [],
    listeners: [{ name: 'web', vip: 'front', port }],
  } as unknown as ConfigurationDocument
  await writeOrder({ name: 'node1', card: 'lo', ownAddress: '127.0.0.1', cluster: { create: { configuration } } }, root)
  const stop = new AbortController()
  const founding = foundOrJoin({ directory: root, say: () => undefined, pauseMs: 20, signal: stop.signal })
  await until('it waits', () =>
    readFileSync(join(root, 'join-status'), 'utf8').startsWith('Another machine already responds at 127.0.0.1'),
  )
  t.false(existsSync(join(root, 'identity.json')))
  stop.abort()
  await t.throwsAsync(founding)
  old.close()
})

test('a node is not bootstrapped with an ownAddress that the machine does not have', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'haechi-own-'))
  t.teardown(() => rm(root, { recursive: true, force: true }))
  await writeOrder({ name: 'node1', card: 'lo', ownAddress: '192.0.2.77', cluster: {} }, root)
  const stop = new AbortController()
  const founding = foundOrJoin({ directory: root, say: () => undefined, pauseMs: 20, signal: stop.signal })
  await until('it waits', () =>
    readFileSync(join(root, 'join-status'), 'utf8').startsWith('Waiting for the address 192.0.2.77'),
  )
  stop.abort()
  await t.throwsAsync(founding)
})

test('bug: a join with a mistyped address never ended, and its advice named a menu that a package lacks', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'haechi-limit-'))
  t.teardown(() => rm(directory, { recursive: true, force: true }))
  const options = { directory, say: () => undefined, pauseMs: 20, limitMs: 100, settingsFile: '/etc/haechi.yaml' }
  const cluster = { join: { address: `127.0.0.1:${await freePort()}`, secret, role: 'node' as const } }
  for (const [ownAddress, message] of [
    ['127.0.0.1', /127\.0\.0\.1:\d+ does not respond/],
    ['192.0.2.77', /no network card has\. Correct cluster\.ownAddress in \/etc\/haechi\.yaml\.$/],
  ] as const) {
    await writeOrder({ name: 'node2', card: 'lo', ownAddress, cluster }, directory)
    await t.throwsAsync(foundOrJoin(options), { instanceOf: JoinFailure, message })
    t.regex(readFileSync(join(directory, 'join-status'), 'utf8').trim(), message)
    t.truthy(readOrder(directory), 'a later attempt can continue')
  }
})
