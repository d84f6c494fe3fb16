/** Forks between members with real files and streams. */
import { cp, rm } from 'node:fs/promises'
import { Readable } from 'node:stream'
import test from 'ava'
import { Cluster, text, until, type Member } from '../testing/cluster.ts'

const forked = ({ consensus }: Member): string => (consensus.status().fork?.peers ?? []).map(({ id }) => id).join()
const has = (member: Member, command: string): boolean => member.entries.map(text).includes(command)
const powerOff = (...all: Member[]): Promise<unknown> => Promise.all(all.map(({ consensus }) => consensus.abort()))
const save = ({ directory }: Member): Promise<void> => cp(directory, `${directory}.saved`, { recursive: true })

async function revert(member: Member): Promise<void> {
  await rm(member.directory, { recursive: true })
  await cp(`${member.directory}.saved`, member.directory, { recursive: true })
  await member.open()
}

/** Commits `command`, and a second entry whose write stores that it is committed. */
async function write(command: string, ...all: Member[]): Promise<void> {
  for (const data of [command, `after ${command}`]) {
    await until(`${data} commits`, async () => (await all[0]!.consensus.propose(Buffer.from(data), 'normal')).ok)
    await until(`${data} is applied`, () => all.every((member) => has(member, data)))
  }
}

test.serial(
  'a reverted majority serves beside the intact node, and the fork outlasts snapshots and restarts',
  async (t) => {
    const cluster = await Cluster.start(t, ['a', 'b', 'w'], { w: 'witness' })
    const [a, b, w] = [cluster.get('a'), cluster.get('b'), cluster.get('w')]
    await write('shared', a, b, w)
    await powerOff(a, b, w)
    await Promise.all([a, w].map(save))
    await Promise.all([a, b, w].map((member) => member.open()))
    await write('intact', a, b, w)
    await powerOff(a, b, w)
    await Promise.all([a, w].map(revert))
    await write('reverted', a, w)
    const isReported = (): boolean => [a, b, w].map(forked).join(' ') === 'b a,w b' && a.lease !== null
    await b.open()
    await until('all report the fork', isReported)

    await write('later', a, w)
    await a.consensus.storeSnapshot(a.entries.at(-2)!.index, Readable.from([Buffer.from('state')]))
    await powerOff(a, b, w)
    await Promise.all([a, b, w].map((member) => member.open()))
    await until('all report the fork again', isReported)
    await write('last', a, w)
    t.false((await a.consensus.transfer('b')).ok)
    t.deepEqual([has(b, 'intact'), has(b, 'last'), b.restored, b.lease], [true, false, [], null])

    t.true((await a.consensus.removePeer('b')).ok)
    await until('the removal ends the fork', () => forked(a) === '' && forked(w) === '')
  },
)

test.serial('a node that is reverted to before the first join leaves the lease to the cluster', async (t) => {
  const cluster = await Cluster.start(t, ['a'])
  const a = cluster.get('a')
  await powerOff(a)
  await save(a)
  await a.open()
  const [b, w] = [await cluster.join('b', 'node'), await cluster.join('w', 'witness')]
  await write('shared', a, b, w)
  await powerOff(a)
  await write('intact', b, w)
  await powerOff(b, w)
  await revert(a)
  await write('reverted', a)
  await Promise.all([b.open(), w.open()])
  await until('a gives way', () => a.consensus.status().role === 'follower' && a.logText.includes('holds no VIP'))
  await write('later', b, w)
  t.is(a.lease, null)
  t.is(forked(b), 'a')
})

test.serial('a node that is reverted to before the first join, and is only behind, catches up', async (t) => {
  const cluster = await Cluster.start(t, ['a'])
  const a = cluster.get('a')
  await powerOff(a)
  await save(a)
  await a.open()
  const [b, w] = [await cluster.join('b', 'node'), await cluster.join('w', 'witness')]
  await write('shared', a, b, w)
  await powerOff(a)
  await write('intact', b, w)
  await revert(a)
  await until('a has caught up', () => has(a, 'intact'))
  t.deepEqual([a, b, w].map(forked), ['', '', ''])
})

const unlisted = ({ consensus }: Member): string => (consensus.status().unlistedForks ?? []).map(({ id }) => id).join()

test.serial('a fork across a join is named on both sides, and the unlisted node stops nothing', async (t) => {
  const cluster = await Cluster.start(t, ['a', 'b'])
  const [a, b] = [cluster.get('a'), cluster.get('b')]
  await powerOff(a, b)
  await Promise.all([a, b].map(save))
  await Promise.all([a.open(), b.open()])
  await write('before the join', a, b)
  const c = await cluster.join('c', 'node')
  await write('intact', a, b, c)
  await powerOff(a, b, c)
  await Promise.all([a, b].map(revert))
  await write('reverted', a, b)
  await c.open()
  await until('all name the fork', () => [a, b, c].map(unlisted).join(' ') === 'c c a,b')
  await write('later', a, b)
  t.deepEqual([a, b].map(forked), ['', ''])
  t.false(has(c, 'later'))
})

test.serial('a joiner, and a removed node that is started again, raise no fork', async (t) => {
  const cluster = await Cluster.start(t, ['a', 'b', 'c'])
  const [a, b, c] = [cluster.get('a'), cluster.get('b'), cluster.get('c')]
  await write('shared', a, b, c)
  await powerOff(c)
  await until('c is removed', async () => (await a.consensus.removePeer('c')).ok)
  await write('removed', a, b)
  // A restart ends the grace period of the removed node.
  await powerOff(a, b)
  await Promise.all([a.open(), b.open()])
  await write('later', a, b)
  await c.open()
  await until('c is refused repeatedly', () => c.logText.includes('refuses this node'))
  for (const member of [a, b, c]) t.notRegex(member.logText, /has forked/)
})
