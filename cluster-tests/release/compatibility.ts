/**
 * The released program writes a cluster's data directories and a backup. The current code must open both without loss,
 * and must run in one cluster with the previous release. Every test starts from a copy of what the release wrote. Each release
 * has a test file that calls `testRelease`.
 */
import { once } from 'node:events'
import { cpSync, lstatSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { get as httpsGet } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import test, { type ExecutionContext } from 'ava'
import type {
  ClusterOverview,
  ConfigView,
  RevisionSummary,
  HistoryView,
  SessionEntriesView,
  UpgradeView,
} from '../../node/api/contract/types.ts'
import { withFilledDefaults } from '../../node/config/format/replaced-groups.ts'
import { request } from '../../node/cli/core/client.ts'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { isController } from '../../node/state/revisions/controller-changes.ts'
import type { Actor } from '../../node/state/types.ts'
import { commandLevel, oldestPeer } from '../../node/state/level.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { checkOut, currentCheckout, previousRelease, unavailableReason, type Checkout } from './checkout.ts'
import type { Owner } from '../interop/programs.ts'
import { loopbackAddress, Machine, until } from './machine.ts'
import { takeSnapshots } from './snapshots.ts'
import { freePort } from '../../testing/ports.ts'

const password = 'correct horse battery staple'
/** Each kind of data is written twice, so that one item is read from the snapshot and one from the log. */
const batches = ['in-snapshot', 'in-log'] as const

/** What the API returns for the replicated state. Lists that grow are in chronological order. */
interface Stored {
  readonly revisions: readonly unknown[]
  readonly audit: readonly unknown[]
  readonly users: readonly unknown[]
  readonly tokens: readonly unknown[]
  readonly certificates: readonly unknown[]
  readonly sessions: readonly unknown[]
}

export type Machines = readonly [first: Machine, second: Machine, witness: Machine]

/** Data that only later releases can write. */
export interface FeatureData {
  /** Starts the servers that the data refers to. */
  start(owner: Owner, vipAddress: string): Promise<void>
  /** Stores the objects of the last of `batches`, and returns the document with the settings of all of them. */
  write(node: Machine, release: Checkout, batches: readonly string[], document: Document): Promise<Document>
  /** Writes more than 8 MiB to the log, if access lists cannot. */
  fillLog?(machines: Machines, release: Checkout): Promise<void>
  /** Stores what depends on the last document, and waits until the cluster has finished the work that it caused. */
  settle(node: Machine): Promise<void>
  /** Forgets the changes of earlier tests: each test starts from the written data. */
  rewind(): void
  /** Checks the data by using it, without changing it. */
  assertUsable(t: ExecutionContext, node: Machine): Promise<void>
  /** Checks what only a change can show. Backups do not contain this data. */
  assertContinues(t: ExecutionContext, node: Machine): Promise<void>
  /** Changes the data through `writer`, checks the change on `reader`, and undoes it. */
  assertReplicates(t: ExecutionContext, writer: Machine, reader: Machine): Promise<void>
}

export interface Document {
  readonly pools: readonly object[]
  readonly listeners: readonly object[]
}

let features: FeatureData | undefined
let scratch: string
let release: Checkout
let machines: Machines
let authority: TestAuthority
let vip: { readonly host: string; readonly port: number }
let written: { stored: Stored; config: ConfigView; level: number; historyPath: string; history: Map<string, number> }
const backends: Server[] = []
const teardowns: (() => unknown)[] = []
const apiTokens: string[] = []
/** The backend to which the release bound each session key. */
const boundBackends = new Map<string, string>()

/** One HTTPS request through the VIP; returns the backend's name. The handshake proves that the sealed key opens. */
function proxied(servername: string, session: string): Promise<string> {
  const options = { ...vip, servername, ca: authority.pem, agent: false, headers: { 'x-session': session } }
  return until(
    `a response through the VIP for ${servername}`,
    () =>
      new Promise<string>((resolve, reject) => {
        httpsGet({ ...options, signal: AbortSignal.timeout(10_000) }, (response) => {
          text(response).then((body) => (response.statusCode === 200 ? resolve(body) : reject(new Error(body))), reject)
        }).on('error', reject)
      }),
  )
}

async function startBackend(name: string): Promise<object> {
  // A persistence group tells servers apart by their addresses.
  const address = loopbackAddress()
  const server = createServer((_request, response) => response.end(name)).listen(0, address)
  backends.push(server)
  await once(server, 'listening')
  return { name, address, port: (server.address() as AddressInfo).port }
}

/** Waits until `node` sees `count` reachable voters and has applied everything that is committed. */
async function ready(node: Machine, count: number): Promise<void> {
  await until(`${count} voters, as seen by ${node.id}`, async () => {
    const { quorum, nodes } = await node.call<ClusterOverview>('GET', '/status')
    return quorum && nodes.filter(({ voter, reachable }) => voter && reachable).length === count
  })
  await readConfig(node)
}

/** Routes, sites and paths no longer store their defaults, so a document is compared with these filled in. */
async function readView(node: Machine, path: string): Promise<ConfigView> {
  const view = await node.call<ConfigView>('GET', path)
  return { ...view, document: withFilledDefaults(view.document) }
}

const readConfig = (node: Machine): Promise<ConfigView> => readView(node, '/config?consistency=linearizable')

async function readStored(node: Machine): Promise<Stored> {
  await readConfig(node)
  const list = (path: string) => node.call<unknown[]>('GET', path)
  const { tokens } = await node.call<{ tokens: object[] }>('GET', '/tokens')
  const { entries } = await node.call<SessionEntriesView>('GET', '/sessions')
  return {
    revisions: await readRevisions(node),
    audit: storedPartOf(await readPages<AuditEntry>(node, '/audit', 'index')),
    users: await list('/users'),
    tokens: tokens.map((token) => ({ ...token, lastUsedEpochMs: null })),
    certificates: await list('/certificates'),
    sessions: entries.map((entry) => ({ ...entry, remainingMs: null })).toSorted((a, b) => a.key.localeCompare(b.key)),
  }
}

/** All pages of a list, newest first. */
async function readPages<Item>(node: Machine, path: string, key: keyof Item): Promise<Item[]> {
  const limit = 200
  const items: Item[] = []
  for (let before = ''; ; before = `&before=${String(items.at(-1)![key])}`) {
    const page = await node.call<Item[]>('GET', `${path}?limit=${limit}${before}`)
    items.push(...page)
    if (page.length < limit) return items
  }
}

/** Oldest first, each with its document. Summaries are not stored: each version words them from the documents. */
async function readRevisions(node: Machine): Promise<object[]> {
  const revisions: object[] = []
  for (const listed of await readPages<RevisionSummary>(node, '/config/revisions', 'revision')) {
    const whole = await readView(node, `/config/revisions/${listed.revision}`)
    // One text compares much faster than thousands.
    const accessLists = whole.document.accessLists?.map((list) => ({ ...list, prefixes: list.prefixes.join() }))
    const maps = whole.document.maps?.map((map) => ({ ...map, entries: JSON.stringify(map.entries) }))
    revisions.unshift({
      ...whole,
      ...listed,
      document: { ...whole.document, accessLists, maps },
      summary: listed.summary.length > 0,
      summaryCoded: null,
    })
  }
  return revisions
}

type AuditEntry = Readonly<Record<string, unknown>>

/**
 * Oldest first. A new cluster starts at level 1, whose snapshots hold the English text of an entry but no message code.
 * No snapshot holds the codes of a controller's entries.
 */
function storedPartOf(newestFirst: readonly AuditEntry[]): AuditEntry[] {
  const entries = newestFirst.toReversed()
  const raised = entries.findIndex(({ action }) => action === 'cluster.raise-level')
  return entries.map((entry, index) =>
    index < raised || isController(entry['actor'] as Actor) ? { ...entry, detailCoded: null } : entry,
  )
}

/** The recorded points of a history series, by quantity and time. */
async function readHistory(node: Machine, path: string): Promise<Map<string, number>> {
  const { values, fromEpochMs, stepMs } = await node.call<HistoryView>('GET', path)
  const points = new Map<string, number>()
  for (const [quantity, series] of Object.entries(values)) {
    for (const [index, value] of series.entries()) {
      if (value !== null) points.set(`${quantity} at ${fromEpochMs + index * stepMs}`, value)
    }
  }
  return points
}

/** `actual` without the object fields that `expected` lacks: later versions may add fields to a response. */
function withoutAdditions(actual: unknown, expected: unknown): unknown {
  if (typeof actual !== 'object' || actual === null || typeof expected !== 'object' || expected === null) return actual
  const part = (key: string | number) => withoutAdditions(Reflect.get(actual, key), Reflect.get(expected, key))
  if (Array.isArray(actual)) return actual.map((_item, index) => part(index))
  return Object.fromEntries(Object.keys(expected).map((key) => [key, part(key)]))
}

function assertKept(t: ExecutionContext, actual: unknown, expected: unknown, message: string): void {
  const kept = withoutAdditions(actual, expected)
  // ava needs seconds to compare a long history, so it only reports the difference.
  if (isDeepStrictEqual(kept, expected)) t.pass()
  else t.deepEqual(kept, expected, message)
}

async function assertStored(t: ExecutionContext, node: Machine, stored: Stored = written.stored): Promise<void> {
  const found = await readStored(node)
  const revisions = found.revisions.slice(0, stored.revisions.length)
  const audit = found.audit.slice(0, stored.audit.length)
  assertKept(t, { ...found, revisions, audit }, stored, `the replicated state on ${node.id}`)
}

async function assertPasswords(t: ExecutionContext, node: Machine): Promise<void> {
  for (const name of batches) t.is(await node.signIn(name, password), 200, `the password of ${name} on ${node.id}`)
}

async function assertSessions(t: ExecutionContext): Promise<void> {
  // In reverse order, so that round robin would not choose the same backends by itself.
  for (const [session, backend] of [...boundBackends].toReversed()) {
    for (const batch of batches) t.is(await proxied(`${batch}.example`, session), backend, `the backend of ${session}`)
  }
}

/** Changes the configuration through `writer`, and checks that all `readers` have the same revision. */
async function assertReplicates(
  t: ExecutionContext,
  name: string,
  writer: Machine,
  readers: readonly Machine[],
): Promise<void> {
  await writer.call('PUT', `/access-lists/${name}`, { name, prefixes: ['198.51.100.0/24'] }, true)
  const { revision, hash } = await readConfig(writer)
  for (const reader of readers) {
    const config = await readConfig(reader)
    t.like(config, { revision, hash }, `${name} on ${reader.id}`)
    t.true(
      config.document.accessLists?.some((list) => list.name === name),
      `${name} on ${reader.id}`,
    )
  }
}

async function writeBatch(node: Machine, members: readonly object[], count: 1 | 2): Promise<void> {
  const names = batches.slice(0, count)
  const name = names.at(-1)!
  const { chain, key } = await authority.issue(name, [`${name}.example`])
  await node.call('PUT', `/certificates/${name}`, { certificate: chain, key })
  await node.call('PUT', `/users/${name}`, { role: 'operator', password, mustChangePassword: false })
  apiTokens.push((await node.call<{ token: string }>('POST', '/tokens', { name, user: name, role: 'viewer' })).token)
  const document = {
    // The slowest failure detection: on a busy machine the others cause needless elections.
    failover: { timing: 'wan' },
    vips: [{ name: 'main', address: vip.host, prefixLength: 32, interface: 'lo' }],
    accessLists: names.map((list, index) => ({ name: list, prefixes: [`192.0.2.${index + 1}`, '2001:db8::/32'] })),
    pools: [
      { name: 'app', members, healthCheck: { type: 'none' }, persistence: { type: 'header', header: 'X-Session' } },
    ],
    listeners: [
      {
        name: 'web',
        vip: 'main',
        port: vip.port,
        protocol: 'https',
        pool: 'app',
        deny: names,
        tls: { certificates: names },
      },
    ],
  }
  const whole = (await features?.write(node, release, names, document)) ?? document
  await node.call('PUT', `/config?comment=${name}`, whole, true)
  await features?.settle(node)
  for (const session of [`${name}-1`, `${name}-2`, `${name}-3`])
    boundBackends.set(session, await proxied(`${name}.example`, session))
  await until('the session entries to be replicated', async () => {
    return (await node.call<SessionEntriesView>('GET', '/sessions')).entries.length === boundBackends.size
  })
}

/** Large access lists fill the log with few requests. */
async function fillLog(node: Machine): Promise<void> {
  for (let round = 0; round < 10; round++) {
    const group = (0x1000 + round).toString(16)
    const prefixes = Array.from(
      { length: 22_000 },
      (_, index) => `2001:db8:${group}:${(0x1000 + index).toString(16)}:1111:2222:3333:${group}`,
    )
    await node.call('PUT', '/access-lists/filler', { name: 'filler', prefixes }, true)
  }
}

/** A node takes a snapshot after 8 MiB of log. */
async function provokeSnapshot(): Promise<void> {
  await (features?.fillLog?.(machines, release) ?? fillLog(machines[0]))
  for (const node of machines.slice(0, 2)) {
    await until(`a snapshot on ${node.id}`, async () =>
      /^haechi_consensus_snapshot_index [1-9]/m.test(await node.call('GET', '/metrics')),
    )
  }
}

async function writeWithRelease(version: string): Promise<void> {
  release = checkOut(version, join(scratch, 'release'), 'released')
  authority = await TestAuthority.create('release')
  const host = loopbackAddress()
  vip = { host, port: await freePort() }
  await features?.start({ teardown: (end) => void teardowns.push(end) }, host)
  const members = [await startBackend('a'), await startBackend('b'), await startBackend('c')]
  const [first, second, witness] = machines
  await first.create(release)
  await ready(first, 1)
  await writeBatch(first, members, 1)
  await second.create(release, first)
  await ready(first, 2)
  await witness.create(release, first)
  await ready(first, 3)
  await provokeSnapshot()
  await writeBatch(first, members, 2)

  writeFileSync(join(scratch, 'passphrase'), password)
  await first.cli(release, 'backup', join(scratch, 'backup'), '--passphrase-file', join(scratch, 'passphrase'))
  // The range ends before the current second, whose sample may still change.
  let historyPath = ''
  const history = await until('recorded history', async () => {
    historyPath = `/history?series=node&range=10m&until=${Date.now() - 2000}`
    const points = await readHistory(first, historyPath)
    return [...points.values()].some((value) => value > 0) && points
  })
  const { level } = await first.call<UpgradeView>('GET', '/upgrade')
  written = { stored: await readStored(first), config: await readConfig(first), level, historyPath, history }
  await stopAll()
  for (const { id, directory } of machines) {
    cpSync(directory, join(scratch, 'written', id), { recursive: true, filter: (path) => !lstatSync(path).isSocket() })
  }
}

async function stopAll(): Promise<void> {
  await Promise.all(machines.map((machine) => machine.stop()))
}

/** Starts all members on the data directories as the release left them. */
async function startCluster(checkout: Checkout): Promise<void> {
  for (const machine of machines) {
    rmSync(machine.directory, { recursive: true })
    cpSync(join(scratch, 'written', machine.id), machine.directory, { recursive: true })
  }
  await Promise.all(machines.map((machine) => machine.start(checkout)))
  for (const node of machines.slice(0, 2)) await ready(node, 3)
}

/** Runs `body`, and adds the members' logs to the report if it throws. */
async function withLogs(t: ExecutionContext, members: readonly Machine[], body: () => Promise<void>): Promise<void> {
  t.timeout(600_000)
  features?.rewind()
  try {
    await body()
  } catch (error) {
    for (const { id, log } of members) t.log(`${id}:\n${log}`)
    throw error
  } finally {
    await Promise.all(members.map((member) => member.stop()))
  }
}

function opensDirectories(t: ExecutionContext): Promise<void> {
  return withLogs(t, machines, async () => {
    const [first, second] = machines
    // An empty list would make its comparison pass trivially.
    for (const [name, list] of Object.entries(written.stored))
      if (Array.isArray(list)) t.true(list.length >= batches.length, name)
    t.is(written.stored.revisions.length, written.config.revision, 'the number of revisions')
    await startCluster(currentCheckout)
    await Promise.all([first, second].map((node) => assertStored(t, node)))
    for (const node of [first, second]) {
      assertKept(t, await readConfig(node), written.config, `the configuration on ${node.id}`)
      const level = await until('the old level to be raised', async () => {
        const view = await node.call<UpgradeView>('GET', '/upgrade')
        return view.level >= oldestPeer.commandLevel && view.level
      })
      t.is(level, oldestPeer.commandLevel, 'the level rises no further by itself')
    }
    const history = await readHistory(first, written.historyPath)
    t.deepEqual(new Map([...history].filter(([point]) => written.history.has(point))), written.history)
    await assertPasswords(t, second)
    for (const token of apiTokens) {
      t.is(
        (await request({ url: `http://${second.apiAddress}`, token }, { method: 'GET', path: '/api/v1/status' }))
          .status,
        200,
      )
    }
    await assertSessions(t)
    for (const node of [first, second]) await features?.assertUsable(t, node)
    await assertReplicates(t, 'after-opening', second, [first])
    await features?.assertContinues(t, second)
    await assertConverted(t)
  })
}

/** The written state with the certificates that `node` has now, which the test may have renewed. */
async function withRenewals(node: Machine): Promise<Stored> {
  await readConfig(node)
  return { ...written.stored, certificates: await node.call('GET', '/certificates') }
}

/** After `upgrade finish`, nodes write snapshots in the current format. A start from them must find the same state. */
async function assertConverted(t: ExecutionContext): Promise<void> {
  const [first, second] = machines
  const nodes = [first, second]
  const stored = await withRenewals(first)
  await until('the upgrade to be finished', () => first.call('POST', '/upgrade/finish', {}))
  await takeSnapshots(nodes)
  await Promise.all(nodes.map((node) => node.stop()))
  await Promise.all(nodes.map((node) => node.start(currentCheckout)))
  for (const node of nodes) {
    await ready(node, 3)
    t.like(await node.call('GET', '/upgrade'), { state: 'current', level: commandLevel })
  }
  await Promise.all(nodes.map((node) => assertStored(t, node, stored)))
  await assertSessions(t)
  await features?.assertUsable(t, first)
  await features?.assertContinues(t, first)
}

/** A new cluster seals the secrets with its own key. `assertUsable` checks their values. */
function withoutSealedValues(document: object): unknown {
  return JSON.parse(JSON.stringify(document).replaceAll(/"sealed:[\w-]+"/g, '"sealed"'))
}

function restoresBackup(t: ExecutionContext): Promise<void> {
  const node = new Machine(scratch, 'restored', 'node')
  return withLogs(t, [node], async () => {
    await node.create(currentCheckout)
    await ready(node, 1)
    await node.cli(
      currentCheckout,
      'restore',
      join(scratch, 'backup'),
      '--yes',
      '--passphrase-file',
      join(scratch, 'passphrase'),
    )
    const { document } = await readConfig(node)
    assertKept(t, withoutSealedValues(document), withoutSealedValues(written.config.document), 'the configuration')
    assertKept(t, await node.call('GET', '/users'), written.stored.users, 'the users')
    await assertPasswords(t, node)
    for (const batch of batches) t.regex(await proxied(`${batch}.example`, 'restored'), /^[abc]$/)
    await features?.assertUsable(t, node)
  })
}

/**
 * The first node runs the current code, and the others run the release. Returns the written state with the renewed
 * certificates, as the release reads them.
 */
async function assertMixedCluster(t: ExecutionContext): Promise<Stored> {
  const [first, second] = machines
  await assertStored(t, first)
  const { nodes } = await first.call<UpgradeView>('GET', '/upgrade')
  const versionOf = ({ id }: Machine): string | undefined => nodes.find((node) => node.id === id)?.version
  t.not(versionOf(first), versionOf(second), 'the versions in the upgrade status')
  await features?.assertReplicates(t, first, second)
  await features?.assertReplicates(t, second, first)
  await features?.assertContinues(t, first)

  // Until the upgrade is finished, a node can return to the release, also with a snapshot by the current code.
  await takeSnapshots([first])
  for (const [name, checkout] of Object.entries({ downgraded: release, 'upgraded-again': currentCheckout })) {
    await first.stop()
    await first.start(checkout)
    await ready(first, 3)
    await assertReplicates(t, name, first, [first, second])
    if (checkout === release) await assertStored(t, first)
  }
  return withRenewals(second)
}

function upgradesNodeByNode(t: ExecutionContext): Promise<void> {
  return withLogs(t, machines, async () => {
    const [first, second, witness] = machines
    const nodes = [first, second]
    let { stored } = written
    await startCluster(release)
    // While the witness is down, the majority consists of one upgraded node and one node of the release.
    for (const machine of [first, witness, second]) {
      await machine.stop()
      const running = nodes.filter((node) => node !== machine)
      await assertReplicates(t, `without-${machine.id}`, running[0]!, running)
      await assertSessions(t)
      await features?.assertUsable(t, running[0]!)

      await machine.start(currentCheckout)
      for (const node of nodes) await ready(node, 3)
      for (const writer of nodes) await assertReplicates(t, `${machine.id}-upgraded-via-${writer.id}`, writer, nodes)
      await assertSessions(t)
      for (const node of nodes) t.is((await node.call<UpgradeView>('GET', '/upgrade')).level, written.level)
      await until('equal state hashes', async () => {
        const hashes = (await first.call<ClusterOverview>('GET', '/status')).nodes.flatMap(
          ({ report }) => report?.stateHash ?? [],
        )
        return hashes.length === 2 && hashes[0] !== '' && hashes[0] === hashes[1]
      })
      if (machine === first) stored = await assertMixedCluster(t)
    }

    // The command of the release also shows that its client works with the current API.
    await until('the upgrade to be finished', () => first.cli(release, 'upgrade', 'finish', '--yes'))
    await assertReplicates(t, 'finished', first, nodes)
    for (const node of nodes) t.like(await node.call('GET', '/upgrade'), { state: 'current', level: commandLevel })
    await Promise.all(nodes.map((node) => assertStored(t, node, stored)))
    await assertSessions(t)
    await features?.assertUsable(t, first)
    await features?.assertContinues(t, first)
  })
}

/** Declares the tests of one release. `missing`: why they cannot run on this machine, or empty. */
export function testRelease(version: string, featureData?: FeatureData, missing: string = ''): void {
  features = featureData
  const skipReason = unavailableReason(version) ?? missing
  const releaseTest = skipIf(test.serial, skipReason)
  releaseTest(`data directories of ${version} open without loss`, opensDirectories)
  releaseTest(`a backup of ${version} restores into a new cluster`, restoresBackup)
  if (version === previousRelease) releaseTest(`a cluster of ${version} is upgraded node by node`, upgradesNodeByNode)
  if (skipReason !== '') return

  test.before(`${version} writes data directories and a backup`, async (t) => {
    scratch = mkdtempSync(join(tmpdir(), 'haechi-release-'))
    machines = [
      new Machine(scratch, 'n1', 'node'),
      new Machine(scratch, 'n2', 'node'),
      new Machine(scratch, 'w', 'witness'),
    ]
    await withLogs(t, machines, () => writeWithRelease(version))
  })
  test.after.always(async () => {
    for (const server of backends) server.close().closeAllConnections()
    for (const end of teardowns.toReversed()) await end()
    rmSync(scratch, { recursive: true, force: true })
  })
}
