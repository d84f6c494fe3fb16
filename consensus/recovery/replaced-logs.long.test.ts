import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import test from 'ava'
import { Cluster, text, until, type Member } from '../testing/cluster.ts'
import { readRemains } from './remains.ts'

async function write(leader: Member, count: number, word: string): Promise<void> {
  for (let done = 0; done < count; done += 100)
    await Promise.all(Array.from({ length: 100 }, () => leader.consensus.propose(Buffer.from(word), 'normal')))
}

test.serial('a member that cannot compare a snapshot keeps its old log, and catches up without a fork', async (t) => {
  const cluster = await Cluster.start(t, ['a', 'b', 'c'])
  const first = await cluster.waitForLeader()
  const [away, other] = [...cluster.members.values()].filter((member) => member !== first) as [Member, Member]
  await write(first, 400, 'early')
  await until('it has the early entries', () => away.entries.length >= first.consensus.status().commitIndex)
  await away.consensus.abort()
  await write(first, 1500, 'late')
  // After a restart, the others no longer know where the absent member's log ends.
  const rest = [first, other]
  for (const member of rest) await member.consensus.abort()
  for (const member of rest) await member.open()
  for (const member of rest) {
    await until('it has replayed its log', () => member.entries.length >= 1900)
    await member.consensus.storeSnapshot(1900, Readable.from([Buffer.from('state')]))
  }
  await away.open()
  await until('it has the snapshot', () => away.restored.length === 1)
  const copies = (await readdir(away.directory)).filter((name) => name.startsWith('log.replaced-'))
  t.is(copies.length, 1)
  t.true(away.logText.includes(`a copy is kept in ${copies[0]}`))
  const { entries } = await readRemains(join(away.directory, copies[0]!))
  t.is([...entries.values()].filter((entry) => text(entry) === 'early').length, 400)
  t.notRegex(away.logText, /forked/)
})
