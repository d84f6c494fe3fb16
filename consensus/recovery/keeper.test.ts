/** Files that are deleted, truncated or overwritten, while a member runs and while it is stopped. */
import { execFileSync } from 'node:child_process'
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { FilesStatus } from '../contract/consensus.ts'
import { realWorld } from '../contract/environment.ts'
import type { Entry } from '../core/types.ts'
import { initCluster, loadCredentials, loadIdentity, rewriteIdentity } from '../identity/identity.ts'
import { openLog } from '../storage/level.ts'
import type { StorageError } from '../storage/storage.ts'
import { StorageKeeper } from './keeper.ts'
import { MemberFiles } from './member-files.ts'

const peer = { id: 'a', role: 'node', address: '127.0.0.1:1', apiAddress: '127.0.0.1:2' } as const
const membership = { voters: [peer], learners: [] }
const init = (directory: string) => initCluster({ ...peer, directory, firstEntries: [] })

/** A member with entries in a table and in a write-ahead file, and a snapshot. `diskSize` mounts a tmpfs for it. */
async function member(t: ExecutionContext, diskSize?: string) {
  const root = mkdtempSync(join(tmpdir(), 'haechi-keeper-'))
  if (diskSize !== undefined) execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${diskSize}`, 'haechi-test', root])
  const directory = join(root, 'a')
  const identity = await init(directory)
  const start = async () => {
    const storage = await openLog(join(directory, 'log'), { clusterId: identity.clusterId, nodeId: 'a' })
    const keeper = new StorageKeeper({
      directory,
      storage,
      files: new MemberFiles(directory, identity, { current: loadCredentials(directory) }),
      world: realWorld,
      status: () => ({ id: 'a', nodeRole: 'node', leader: 'a', membership, peers: [] }),
      log: () => undefined,
      onFiles: (status) => void reports.push(status),
    })
    return { storage, keeper }
  }
  const reports: FilesStatus[] = []
  const a = {
    root,
    directory,
    reports,
    ...(await start()),
    async restart(): Promise<void> {
      await a.storage.close()
      Object.assign(a, await start())
    },
    /** Each entry has a term and a vote of its own. */
    append(bytes: number, type: Entry['type'] = 'command'): Promise<void> {
      const index = a.storage.lastIndex + 1
      const append = [{ index, term: index, type, data: Buffer.alloc(bytes, index) }]
      return a.storage.write({ hardState: { term: index, vote: `n${index}` }, append, commitIndex: index })
    },
    async snapshot(): Promise<void> {
      const [draft, index] = [a.storage.beginSnapshot(), a.storage.lastIndex]
      await draft.write(Buffer.alloc(100))
      await draft.finish()
      await a.storage.adoptSnapshot(draft, { index, term: index, membership, bytes: 100 }, { replaceLog: false })
    },
    paths: (pattern: RegExp): string[] =>
      readdirSync(directory, { recursive: true, encoding: 'utf8' })
        .filter((name) => pattern.test(name))
        .map((name) => join(directory, name)),
    fillDisk: () => t.throws(() => writeFileSync(join(root, 'filler'), Buffer.alloc(5 << 20), { flag: 'a' })),
  }
  t.teardown(async () => {
    await a.storage.close()
    if (diskSize !== undefined) execFileSync('umount', ['-l', root])
    rmSync(root, { recursive: true })
  })
  await a.append(40_000)
  await a.snapshot()
  return a
}

const harms: Readonly<Record<string, (path: string) => void>> = {
  deleted: (path) => rmSync(path, { recursive: true }),
  emptied: (path) => truncateSync(path, 0),
  shortened: (path) => truncateSync(path, statSync(path).size >> 1),
  overwritten: (path) => writeFileSync(path, readFileSync(path).fill('#', 10, 14)),
}
const logFiles = [/\d\.log$/, /\.ldb$/, /MANIFEST/, /CURRENT/, /snapshots\/\d/]

for (const [how, harm] of Object.entries(harms)) {
  test(`a log file that is ${how} before a start is damage, and the start deletes nothing`, async (t) => {
    const a = await member(t)
    await a.storage.close()
    for (const pattern of logFiles) {
      const [path] = a.paths(pattern) as [string]
      const content = readFileSync(path)
      harm(path)
      const snapshots = a.paths(/snapshots/)
      t.is(((await t.throwsAsync(a.restart())) as StorageError).kind, 'damaged', path)
      t.deepEqual(a.paths(/snapshots/), snapshots)
      writeFileSync(path, content)
    }
    await a.restart()
    t.is(a.storage.lastIndex, 2)
  })

  test(`a file that is ${how} under a running member is rewritten with every later write`, async (t) => {
    const a = await member(t)
    const key = readFileSync(join(a.directory, 'ca.key'), 'utf8')
    for (const pattern of [...logFiles, /^\w+\.(key|pem|json)$/, ...(how === 'deleted' ? [/^log$/] : [])]) {
      await a.append(100)
      for (const path of a.paths(pattern)) harm(path)
      await a.append(100)
      await a.keeper.check()
      const isLost = /snapshots|\^log/.test(pattern.source) || (pattern.test('.ldb') && how !== 'deleted')
      t.is(a.storage.needsSnapshot, isLost, pattern.source)
      if (isLost) {
        t.true(a.reports.at(-1)!.isDamaged)
        await a.snapshot()
        await a.storage.compact(a.storage.lastIndex)
        await a.keeper.check()
      }
      t.like(a.reports.splice(0), [{ isDamaged: true }, { isDamaged: false, rewrites: 1 }], pattern.source)
      const { lastIndex, hardState } = a.storage
      await a.restart()
      t.deepEqual([a.storage.lastIndex, a.storage.hardState], [lastIndex, hardState])
    }
    t.is(readFileSync(join(a.directory, 'ca.key'), 'utf8'), key)
    t.is(statSync(join(a.directory, 'ca.key')).mode & 0o777, 0o600)
    t.is(loadIdentity(a.directory).id, 'a')
  })
}

test('a new table, a new address and a write that a power cut interrupted are no damage', async (t) => {
  const a = await member(t)
  await rewriteIdentity(a.directory, { ...loadIdentity(a.directory), address: '127.0.0.1:3' })
  for (let round = 0; round < 3; round += 1) await Promise.all([a.keeper.check(), a.append(1_100_000)])
  await a.storage.close()
  writeFileSync(a.paths(/\d\.log$/).at(-1)!, 'half a record', { flag: 'a' })
  await a.restart()
  t.deepEqual(a.reports, [])
  t.is(a.storage.lastIndex, 5)
})

test("a member does not overwrite a directory that has become another cluster's", async (t) => {
  const a = await member(t)
  rmSync(a.directory, { recursive: true })
  const other = await init(a.directory)
  await a.keeper.check()
  t.true(a.reports.at(-1)!.isDamaged)
  t.deepEqual(loadIdentity(a.directory), other)
})

test('no cluster is bootstrapped over the keys of another', async (t) => {
  const a = await member(t)
  for (const path of a.paths(/^(log|identity\.json)$/)) rmSync(path, { recursive: true })
  await t.throwsAsync(init(a.directory), { message: /files of a cluster \(ca\.key.*haechi recover/ })
})

const asRoot = process.getuid?.() === 0 ? test : test.skip

asRoot('safety rule 7: a disk that stays full keeps term and vote through restarts (needs root)', async (t) => {
  const a = await member(t, '4m')
  for (let term = 3; term <= 6; term += 1) {
    a.fillDisk()
    await a.restart()
    t.deepEqual(a.storage.hardState, { term: term - 1, vote: `n${term - 1}` })
    await t.throwsAsync(a.append(70_000), { message: 'the disk is full' })
    await a.append(0, 'noop')
  }
  await a.keeper.check()
  t.deepEqual(a.reports, [{ isDamaged: false, isFull: true, rewrites: 0 }])
  t.false(existsSync(join(a.directory, 'log', 'CURRENT')), 'an older release must not open it without the votes')
  rmSync(join(a.root, 'filler'))
  await a.keeper.check()
  await a.append(70_000)
  rmSync(join(a.directory, 'log', 'reserve'))
  await a.restart()
  t.is((await a.storage.read(1, 7, Infinity)).length, 7)
})

asRoot('*.log files that are deleted on a full disk are rewritten (needs root)', async (t) => {
  const a = await member(t, '4m')
  a.fillDisk()
  await t.throwsAsync(a.append(10_000))
  await a.append(10_000)
  for (const path of a.paths(/\d\.log$/)) rmSync(path)
  a.fillDisk()
  await a.keeper.check()
  await a.restart()
  t.is(a.storage.lastIndex, 3)
  await t.notThrowsAsync(a.append(0, 'noop'), 'it can still vote')
})

asRoot('a full disk without a reserve is reported (needs root)', async (t) => {
  const a = await member(t, '4m')
  rmSync(join(a.directory, 'log', 'reserve'))
  a.fillDisk()
  await a.keeper.check()
  t.like(a.reports.at(-1), { lacksReserve: true })
})
