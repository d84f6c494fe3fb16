/** Members of a running cluster lose their files. */
import { readdirSync, rmSync, truncateSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import test from 'ava'
import { createLog, openLog } from '../storage/level.ts'
import { Cluster, type Member, text, until } from '../testing/cluster.ts'

const hasEntry = (member: Member, wanted: string): boolean => member.entries.some((entry) => text(entry) === wanted)
const isRewritten = (member: Member): boolean => member.logText.includes('were rewritten')

/** No read may be under way: LevelDB maps its tables into memory, so that would end this process with SIGBUS. */
function emptyTables({ directory }: Member): void {
  const log = join(directory, 'log')
  for (const name of readdirSync(log)) if (name.endsWith('.ldb')) truncateSync(join(log, name))
}

test.serial('every data directory is deleted, and a later change survives a power cut', async (t) => {
  const cluster = await Cluster.start(t, ['a', 'b', 'w'], { w: 'witness' })
  const all = [...cluster.members.values()]
  const leader = await cluster.waitForLeader()
  for (const { directory } of all) rmSync(directory, { recursive: true, maxRetries: 3 })
  t.true((await leader.consensus.propose(Buffer.from('later'), 'normal')).ok)
  await until('all have rewritten their files', () => all.every(isRewritten))
  await Promise.all(all.map((member) => member.consensus.abort()))
  await Promise.all(all.map((member) => member.open()))
  await until('all have the change', () => all.every((member) => hasEntry(member, 'later')))
})

test.serial('a single node replaces lost entries, and then a lost snapshot, from its state', async (t) => {
  const a = (await Cluster.start(t, ['a'])).get('a')
  await until('it has applied its log', () => a.entries.length === 3)
  const harms = [() => emptyTables(a), () => rmSync(join(a.directory, 'log', 'snapshots'), { recursive: true })]
  for (const [round, harm] of harms.entries()) {
    harm()
    await until('it wants a snapshot', () => a.consensus.wantsSnapshot())
    await a.consensus.storeSnapshot(3, Readable.from([Buffer.from('state')]))
    await until('it is whole', () => a.logText.match(/were rewritten/g)?.length === round + 1)
  }
  await a.consensus.abort()
  await a.open()
  await until('it restores its snapshot', () => a.restored.length > 0)
  t.is(a.restored[0]!.data.toString(), 'state')
})

test.serial('a witness that has lost entries restarts and fetches them', async (t) => {
  const cluster = await Cluster.start(t, ['a', 'b', 'w'], { w: 'witness' })
  const w = cluster.get('w')
  await w.consensus.abort()
  await w.open()
  const leader = await cluster.waitForLeader()
  await until('it has read its whole log', () => w.entries.at(-1)?.index === leader.consensus.status().lastIndex)
  emptyTables(w)
  await until('it ends', () => w.crashed !== undefined)
  await until('it starts again', () =>
    w.open().then(
      () => true,
      () => false,
    ),
  )
  await until('it has the log again', () => hasEntry(w, 'first'))
  t.regex(w.logText, /restarts to fetch its log/)
})

test.serial('checks beside writes, snapshots and compactions find no damage', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'haechi-checks-'))
  t.teardown(() => rm(directory, { recursive: true }))
  const owner = { clusterId: 'c', nodeId: 'a' }
  const membership = { voters: [{ id: 'a', role: 'node', address: 'a:1', apiAddress: 'a:2' }], learners: [] } as const
  await createLog(directory, owner, { term: 1, vote: '' }, [])
  const storage = await openLog(directory, owner)
  const count = 4000
  const write = async (): Promise<void> => {
    for (let index = 1; index <= count; index += 1) {
      const data = Buffer.alloc((index * 7919) % 70_000, index)
      await storage.write({ append: [{ index, term: 1, type: 'command', data }], commitIndex: index })
      if (index % 500 !== 0) continue
      const draft = storage.beginSnapshot()
      await draft.write(data)
      await draft.finish()
      await storage.adoptSnapshot(draft, { index, term: 1, membership, bytes: data.length }, { replaceLog: false })
      await storage.compact(index - 100)
    }
  }
  const check = async (): Promise<void> => {
    while (storage.lastIndex < count) t.is((await storage.checkFiles())?.damage, undefined)
  }
  await Promise.all([write(), check()])
  await storage.close()
  await (await openLog(directory, owner)).close()
})
