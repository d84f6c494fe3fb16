/** Opening a FIFO without a writer blocks a thread of libuv's pool, as a stalled disk does. */
import test, { type ExecutionContext } from 'ava'
import { execFileSync } from 'node:child_process'
import { pbkdf2 } from 'node:crypto'
import { closeSync, existsSync, mkdtempSync, openSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { setStorageStalled } from '../threads/storage-flag.ts'
import { disk, DiskStalledError, setDataDirectory, waitingDisk } from './disk.ts'
import { readKernelFile } from './kernel-files.ts'
import { atStartup, endStartup } from './startup.ts'

const stalled = { instanceOf: DiskStalledError }

function dataDirectory(t: ExecutionContext): string {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'haechi-disk-')))
  t.teardown(() => rmSync(directory, { recursive: true }))
  setDataDirectory(directory)
  return directory
}

test.serial('a blocking file leaves the pool free, fails `disk`, and delays `waitingDisk`', async (t) => {
  const directory = dataDirectory(t)
  const fifo = join(directory, 'fifo')
  execFileSync('mkfifo', [fifo])
  const descriptors = readdirSync('/proc/self/fd').length
  const opens = Array.from({ length: 40 }, () => t.throwsAsync(disk.open(fifo, 'r'), stalled))
  const refused = t.throwsAsync(disk.writeFile(join(directory, 'refused'), ''), stalled)
  const delayed = waitingDisk.writeFile(join(directory, 'delayed'), '')

  t.is((await promisify(pbkdf2)('a', 'b', 1, 8, 'sha256')).length, 8)
  t.true(await disk.exists(import.meta.filename), 'a file outside the data directory')
  await Promise.all([...opens, refused])
  t.false(existsSync(join(directory, 'delayed')))

  const writer = openSync(fifo, 'r+')
  await delayed
  // The queue runs in order, and three operations that run together mean that the earlier ones have ended.
  for (let round = 0; round < 2; round++) {
    const together = Promise.withResolvers<void>()
    let count = 0
    const enter = (): Promise<void> => (++count === 3 && together.resolve(), together.promise)
    await Promise.all([1, 2, 3].map(() => waitingDisk.run(fifo, enter)))
  }
  closeSync(writer)
  t.false(existsSync(join(directory, 'refused')), 'a refused operation does not run later')
  t.is(readdirSync('/proc/self/fd').length, descriptors, 'files that opened too late are closed')
})

test.serial('a reported stall refuses the data directory at once, and no other files', async (t) => {
  const directory = dataDirectory(t)
  const path = join(directory, 'a')
  writeFileSync(path, 'text')
  setStorageStalled(true)
  t.teardown(() => setStorageStalled(false))
  await t.throwsAsync(disk.readFile(path), stalled)
  await t.throwsAsync(disk.probe(directory), stalled)
  await t.throwsAsync(disk.readFile(`${directory}-other`), { code: 'ENOENT' })
  t.is(await waitingDisk.readFile(path, 'utf8'), 'text')
})

test.serial('code is not loaded during a stall, and code that is loaded stays available', async (t) => {
  let loads = 0
  const [early, late] = [disk.lazy(async () => ++loads), disk.lazy(async () => ++loads)]
  t.is(await early(), 1)
  setStorageStalled(true)
  t.teardown(() => setStorageStalled(false))
  t.is(await early(), 1)
  await t.throwsAsync(late(), stalled)
  t.is(loads, 1)
  setStorageStalled(false)
  t.deepEqual(await Promise.all([late(), late()]), [2, 2])
})

test.serial('a kernel file must be in /proc or /sys, and must not lead back to a disk', (t) => {
  t.regex(readKernelFile('/proc/self/status'), /^Name:/)
  for (const path of ['/etc/hosts', '/process', '/proc/../etc/hosts', '/proc/self/root/etc/hosts', '/proc/self/fd/1'])
    t.throws(() => readKernelFile(path), { message: /not a file of/ })
})

test.serial('a synchronous read after startup is logged once', (t) => {
  const logged: string[] = []
  const read = (): boolean => atStartup((fs) => fs.existsSync('/'))
  read()
  endStartup((level) => void logged.push(level))
  t.deepEqual([logged.length, read(), read(), logged], [0, true, true, ['error']])
})
