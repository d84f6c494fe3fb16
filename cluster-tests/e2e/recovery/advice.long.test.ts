/** `haechi recover` on members with real logs, keys and TLS. They run in this process, without proxies. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { cp, mkdtemp, readdir, rm, stat, truncate } from 'node:fs/promises'
import { createServer as createHttpsServer } from 'node:https'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { loadCredentials, loadIdentity } from '../../../consensus/identity/identity.ts'
import { consentToFollow, GenerationWatcher } from '../../../consensus/recovery/follow.ts'
import { Cluster, until, type Member } from '../../../consensus/testing/cluster.ts'
import { initNode } from '../../../node/cli/commands/cluster/init.ts'
import { runCli } from '../../../node/cli/program.ts'
import { AuthorityKey } from '../../../node/cluster/control-process/key-repair.ts'
import type { Advice } from '../../../node/cluster/recovery/advice.ts'
import { encodeCommand } from '../../../node/state/encoding/command.ts'
import { ClusterState } from '../../../node/state/machine/state.ts'
import { freePort } from '../../../testing/ports.ts'
import { useSteadyClock } from '../../../testing/steady-clock.ts'

const confirmed = ['--yes', '--i-understand-what-may-be-lost']

async function haechi({ directory }: Member, ...argv: readonly string[]) {
  const result = { out: '', err: '' }
  const unasked = () => Promise.reject(new Error('unexpected prompt'))
  const prompts = { readInput: unasked, askPassword: unasked, askText: unasked, askConfirm: unasked }
  const output = { out: (text: string) => (result.out += text), err: (text: string) => (result.err += text) }
  const terminal = { ...prompts, ...output, env: {}, interactive: false, colour: false, cwd: directory }
  return { code: await runCli(['--dir', directory, ...argv], terminal), ...result }
}

async function inspect(member: Member): Promise<Advice> {
  const { code, out, err } = await haechi(member, 'recover', '--inspect', '--json')
  if (code !== 0) throw new Error(err)
  return JSON.parse(out) as Advice
}

async function untilAdvice(member: Member, holds: (advice: Advice) => boolean): Promise<Advice> {
  let advice: Advice | undefined
  await until('the expected advice', async () => holds((advice = await inspect(member)))).catch((cause: Error) => {
    throw new Error(`${JSON.stringify(advice)}\n${member.logText}`, { cause })
  })
  return advice!
}

const untilHealthy = (member: Member) => untilAdvice(member, ({ situation }) => situation === 'healthy')

function stateOf({ restored, entries }: Member): ClusterState {
  const state = restored.length === 0 ? ClusterState.empty() : ClusterState.restore([restored.at(-1)!.data])
  for (const entry of entries) state.apply(entry)
  return state
}

async function change(revision: number, ...members: Member[]): Promise<void> {
  const vips = [{ name: 'main', address: `192.0.2.${revision}`, prefixLength: 24 }]
  const document = { haechi: 1, vips, pools: [], listeners: [] } as never
  const actor = { name: 'kim', from: '', node: 'a' }
  const command = { id: randomUUID(), actor, atEpochMs: 1, expectRevision: revision - 1, document, comment: '' }
  const data = encodeCommand({ kind: 'config-apply', ...command })
  await until('a commit', async () => (await members[0]!.consensus.propose(data, 'normal')).ok)
  await untilRevision(revision, ...members)
}

const untilRevision = (revision: number, ...members: Member[]) =>
  until(`revision ${revision}`, () => members.every((member) => stateOf(member).revision === revision))

function takeSnapshot(member: Member): Promise<void> {
  const state = stateOf(member)
  return member.consensus.storeSnapshot(state.appliedIndex, ReadableStream.from(state.snapshot()))
}

async function remove({ directory }: Member, pattern: RegExp): Promise<void> {
  for (const name of await readdir(join(directory, 'log')))
    if (pattern.test(name)) await rm(join(directory, 'log', name), { recursive: true })
}

const powerOff = (...members: Member[]) => Promise.all(members.map(({ consensus }) => consensus.abort()))

/** Starts a member that waits for a repair. The result stops that wait. */
function startDamaged(t: ExecutionContext, member: Member): () => Promise<void> {
  const stop = new AbortController()
  const opened = member.open({}, stop.signal).catch(() => undefined)
  const end = (): Promise<void> => (stop.abort(), opened)
  t.teardown(end)
  return end
}

async function restartOnExit(member: Member): Promise<void> {
  await until(`the exit of ${member.id}`, () => member.crashed !== undefined)
  await member.open()
}

/** The node `a` and the `others`, at revision 2. `w` is a witness. */
async function start(t: ExecutionContext, ...others: string[]): Promise<[Member, Member, Member]> {
  useSteadyClock(t)
  const cluster = new Cluster(await mkdtemp(join(tmpdir(), 'haechi-advice-')))
  t.teardown(() => cluster.end())
  const a = cluster.member('a', 'node')
  await initNode({
    directory: a.directory,
    id: 'a',
    address: `127.0.0.1:${await freePort()}`,
    apiAddress: '127.0.0.1:1',
  })
  await a.open()
  for (const id of others) await cluster.join(id, id === 'w' ? 'witness' : 'node')
  const members = [...cluster.members.values()]
  await change(2, ...members)
  return members as [Member, Member, Member]
}

for (const [lost, pattern, revision] of [
  ['the manifest', /^MANIFEST|^CURRENT/, 3],
  ['all but its snapshot', /^(?!snapshots)/, 2],
] as const) {
  test.serial(`a single node that lost ${lost} continues at revision ${revision}`, async (t) => {
    const [a] = await start(t)
    await takeSnapshot(a)
    await change(3, a)
    await powerOff(a)
    await remove(a, pattern)
    await t.throwsAsync(a.open(), { message: /Run haechi recover/ })
    const times = async () => {
      const names = await readdir(a.directory, { recursive: true })
      return Promise.all(names.map(async (name) => [name, (await stat(join(a.directory, name))).mtimeMs]))
    }
    const before = await times()
    const advice = await inspect(a)
    t.like(advice, { situation: 'quorum-lost', revision, next: { on: 'a', stop: ['a'] } })
    t.deepEqual(await times(), before, 'an inspection changes nothing')
    t.like(await haechi(a, ...advice.next!.argv), { code: 2 })
    t.like(await haechi(a, ...advice.next!.argv, ...advice.next!.confirm), { code: 0 })
    await a.open()
    await change(revision + 1, a)
    t.true((await readdir(a.directory)).some((name) => name.startsWith('log.damaged-')))
  })
}

test.serial('a truncated snapshot is not used', async (t) => {
  const [a] = await start(t)
  await takeSnapshot(a)
  await powerOff(a)
  await remove(a, /^(?!snapshots)/)
  await truncate(join(a.directory, 'log/snapshots/1'), 200)
  t.like(await inspect(a), { situation: 'nothing-left', next: null })
  t.like(await haechi(a, 'recover', ...confirmed), { code: 1 })
})

test.serial('two damaged nodes continue from the log of the witness while all run', async (t) => {
  const [a, b, w] = await start(t, 'b', 'w')
  await powerOff(a, b)
  for (const node of [a, b]) await remove(node, /\.log$/)
  for (const node of [a, b]) startDamaged(t, node)
  const { next } = await untilAdvice(
    w,
    (advice) => advice.situation === 'quorum-lost' && advice.next!.stop.length === 0,
  )
  t.like(await haechi(next!.on === 'a' ? a : b, ...next!.argv, ...next!.confirm), { code: 0 })
  await untilHealthy(w)
  await change(3, a, b, w)
})

test.serial('a damaged node recovers from the witness; the others rejoin, also after a revert', async (t) => {
  const [a, b, w] = await start(t, 'b', 'w')
  await powerOff(a, b)
  await cp(b.directory, `${b.directory}-old`, { recursive: true })
  await remove(a, /./)
  const stop = startDamaged(t, a)
  const { next, lost } = await untilAdvice(w, ({ situation }) => situation === 'quorum-lost')
  t.like(next, { on: 'a', argv: ['recover', '--from', 'w', '--readmit'], stop: ['a', 'b'] })
  t.regex(lost, /Not examined, and possibly newer: b/)
  t.regex((await haechi(a, ...next!.argv, ...confirmed)).err, /Stop the node first/)
  await stop()
  t.like(await haechi(a, ...next!.argv, ...confirmed), { code: 0 })
  await a.open()
  await restartOnExit(w)
  await untilAdvice(a, ({ situation }) => situation === 'member-down')
  for (const revision of [3, 4]) {
    await rm(b.directory, { recursive: true })
    await cp(`${b.directory}-old`, b.directory, { recursive: true })
    await b.open()
    await restartOnExit(b)
    await untilHealthy(b)
    await change(revision, a, b)
    t.is(loadIdentity(b.directory).generation, 1)
    t.true((await readdir(b.directory)).some((name) => name.startsWith('log.forked-')))
    await powerOff(b)
  }
})

test.serial('with every log damaged, all members advise the newest snapshot, and rejoin its node', async (t) => {
  const [a, b] = await start(t, 'b')
  await takeSnapshot(a)
  await change(3, a, b)
  await takeSnapshot(b)
  await powerOff(a, b)
  for (const node of [a, b]) await remove(node, /\.log$/)
  const [, stop] = [a, b].map((node) => startDamaged(t, node))
  const { next } = await untilAdvice(a, ({ revision }) => revision === 3)
  t.like(await inspect(b), { next: { on: 'b', argv: next!.argv } })
  await stop!()
  t.like(await haechi(b, ...next!.argv, ...confirmed), { code: 0 })
  await b.open()
  await untilHealthy(a)
  await change(4, a, b)
})

test.serial('--from reads a copied directory, and a second recovery removes the learners of a snapshot', async (t) => {
  const [a, b, w] = await start(t, 'b', 'w')
  await powerOff(a, b, w)
  await remove(a, /./)
  t.like(await haechi(a, 'recover', '--from', 'nowhere', ...confirmed), { code: 2 })
  t.like(await haechi(a, 'recover', '--from', w.directory, '--readmit', ...confirmed), { code: 0 })
  await a.open()
  await change(3, a)
  t.is(a.consensus.status().membership.learners.length, 2)
  await takeSnapshot(a)
  await powerOff(a)
  await remove(a, /\.log$/)
  t.like(await haechi(a, 'recover', ...confirmed), { code: 0 })
  await a.open()
  await change(4, a)
  t.deepEqual([a.consensus.status().membership.learners, stateOf(a).membership.learners], [[], []])
  await b.open()
  t.like(await inspect(b), { situation: 'must-join' })
})

test.serial('a recovery is refused beside a node that serves, and a lost ca.key comes from that node', async (t) => {
  const [a, b] = await start(t, 'b', 'w')
  await powerOff(b)
  await until('the lease', () => a.consensus.status().leaseRemainingMs > 0)
  t.like(await inspect(b), { situation: 'stopped' })
  t.like(await haechi(b, 'recover'), { code: 2 })
  t.regex((await haechi(b, 'recover', '--from', 'b')).err, /a is serving/)
  await truncate(join(b.directory, 'ca.key'), 50)
  await b.open()
  const key = new AuthorityKey(b.directory, { consensus: b.consensus, log: () => undefined })
  t.false(key.ensure())
  await until('the key', () => key.ensure())
  await untilHealthy(b)
  t.like(await haechi(b, 'recover'), { code: 1 }, 'only a recovery exits with 0')
})

test.serial('a recovered clone is not asked for its history while the real member responds', async (t) => {
  const [a, b] = await start(t, 'b')
  let asked = 0
  const clone = createServer((socket) => (asked++, socket.destroy()))
  await once(clone.listen(Number(loadIdentity(a.directory).address.split(':')[1]), '127.0.0.2'), 'listening')
  t.teardown(() => clone.close())
  const { promise, resolve } = Promise.withResolvers()
  // With a generation below all others, the first report counts as a later one.
  const members = () => b.consensus.status().membership
  const credentials = { current: loadCredentials(b.directory) }
  const own = { directory: b.directory, generation: -1, history: { leader: '', knownCommitIndex: 0 } }
  await new GenerationWatcher({ ...own, credentials, members, log() {}, follow: resolve }).met('a', '127.0.0.2')
  t.like(await promise, { generation: 0 })
  t.is(asked, 0)
})

/** Three stopped members, of which `a` was recovered without contact with the others. */
async function recoveredApart(t: ExecutionContext): Promise<[Member, Member, Member]> {
  const [a, b, w] = await start(t, 'b', 'w')
  await powerOff(a, b, w)
  t.like(await haechi(a, 'recover', '--readmit', ...confirmed), { code: 0 })
  return [a, b, w]
}

async function untilDoubt(t: ExecutionContext, member: Member, reason: RegExp): Promise<void> {
  await until('a decision', () => member.crashed !== undefined || member.logText.includes('does not follow'))
  t.is(member.crashed, undefined)
  const { next, summary } = await inspect(member)
  t.like(next, { on: member.id, argv: ['recover', '--from', 'a'], stop: [] })
  t.regex(summary, reason)
  t.like(member.consensus.status().unlistedForks, [{ id: 'a' }])
}

test.serial('a recovery at another address is followed only with a consent to that encounter', async (t) => {
  const [a, { directory }] = await recoveredApart(t)
  await a.open()
  const peer = a.consensus.status().membership.voters[0]!
  const followed: number[] = []
  const watcher = new GenerationWatcher({
    directory,
    credentials: { current: loadCredentials(directory) },
    generation: 0,
    history: { leader: '', knownCommitIndex: 0 },
    members: () => ({ voters: [{ ...peer, address: peer.address.replace('127.0.0.1', '127.0.0.2') }], learners: [] }),
    log() {},
    follow: ({ generation }) => followed.push(generation),
  })
  await watcher.met('a', '127.0.0.1')
  t.deepEqual(followed, [])
  const doubted = watcher.doubted!
  t.regex(doubted.reason, /^it knows a at 127\.0\.0\.2:\d+$/)
  for (const token of ['earlier', doubted.token]) {
    await consentToFollow(directory, { ...doubted, token })
    await watcher.met('a', '127.0.0.1')
    t.deepEqual(followed, token === 'earlier' ? [] : [1])
  }
})

test.serial(
  'members with a quorum keep committing beside a recovered clone, until an operator chooses it',
  async (t) => {
    const [a, b, w] = await recoveredApart(t)
    await Promise.all([b.open(), w.open()])
    await change(3, b, w)
    await a.open()
    for (const member of [b, w]) await untilDoubt(t, member, /its own cluster works/)
    t.like(await haechi(b, 'recover', '--from', 'a'), { code: 2 })
    await change(4, b, w)
    t.like(await haechi(b, 'recover', '--from', 'a', ...confirmed), { code: 0 })
    await Promise.all([b, w].map(restartOnExit))
    await untilHealthy(a)
    await change(3, a, b, w)
  },
)

test.serial('a member without a quorum keeps the changes that it committed after a clone was recovered', async (t) => {
  const [a, b, w] = await recoveredApart(t)
  await Promise.all([b.open(), w.open()])
  for (const revision of [3, 4]) await change(revision, b, w)
  await powerOff(b, w)
  await Promise.all([a.open(), b.open()])
  await untilDoubt(t, b, /follow: it has committed entries that the recovery lacks/)
})

test.serial('a recovery is refused while the witness follows a node that cannot be reached from here', async (t) => {
  const [a, b, w] = await start(t, 'b', 'w')
  await powerOff(a, b, w)
  const { ca, certificate: cert, key } = loadCredentials(w.directory)
  const report = { ...w.consensus.status(), generation: 0, damage: '', hasLease: false, leader: 'a' }
  const witness = createHttpsServer({ ca, cert, key }, (_request, response) => response.end(JSON.stringify(report)))
  await once(witness.listen(Number(loadIdentity(w.directory).address.split(':')[1]), '127.0.0.1'), 'listening')
  t.teardown(() => witness.close())
  const { code, err } = await haechi(b, 'recover', ...confirmed)
  t.regex(err, /^a .* unreachable [^]*a is serving/m)
  t.deepEqual([code, loadIdentity(b.directory).generation ?? 0], [1, 0])
  report.leader = ''
  t.like(await haechi(b, 'recover', ...confirmed), { code: 0 })
})
