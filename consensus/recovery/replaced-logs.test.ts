import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { members } from '../scenarios/harness.ts'
import { commands } from '../scenarios/solo.ts'
import { createLog, openLog } from '../storage/level.ts'
import { ReplacedLogs } from './replaced-logs.ts'

const owner = { clusterId: 'c', nodeId: 'a' }

/** A log of four entries, with a snapshot of the first two. */
async function setUp(t: ExecutionContext) {
  const directory = await mkdtemp(join(tmpdir(), 'haechi-replaced-'))
  await createLog(join(directory, 'log'), owner, { term: 1, vote: '' }, commands(1, 1, 1, 1, 1))
  const storage = await openLog(join(directory, 'log'), owner)
  t.teardown(async () => {
    await storage.close()
    await rm(directory, { recursive: true })
  })
  const draft = storage.beginSnapshot()
  await draft.write(Buffer.from('state'))
  await draft.finish()
  await storage.adoptSnapshot(draft, { index: 2, term: 1, membership: members('a'), bytes: 5 }, { replaceLog: false })
  const lines: string[] = []
  const logs = new ReplacedLogs({ directory, storage, owner, log: (level, text) => lines.push(`${level} ${text}`) })
  return { directory, storage, logs, lines }
}

test('the copy of a replaced log opens with its snapshot and entries, and only two copies are kept', async (t) => {
  const { directory, storage, logs, lines } = await setUp(t)
  for (const nowMs of [2, 3, 1]) await logs.keep(nowMs)
  const newest = 'log.replaced-19700101T000000001Z'
  t.deepEqual((await readdir(directory)).toSorted(), ['log', newest, 'log.replaced-19700101T000000003Z'])
  t.regex(lines[2]!, new RegExp(`^info .* kept in ${newest}`))
  const copy = await openLog(join(directory, newest), owner)
  t.deepEqual(copy.snapshot, storage.snapshot)
  t.deepEqual(await copy.read(3, 4, 100), await storage.read(3, 4, 100))
  await copy.close()
})

test('a copy that fails is logged, leaves no files, and does not stop the snapshot', async (t) => {
  const { directory, logs, lines } = await setUp(t)
  await rm(join(directory, 'log', 'snapshots'), { recursive: true })
  await logs.keep(1)
  t.regex(lines.join(), /^warn .* no copy could be kept/)
  t.deepEqual(await readdir(directory), ['log'])
})
