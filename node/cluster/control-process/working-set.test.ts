/** Which pages a trim releases, and that the process keeps working. */
import { readFileSync } from 'node:fs'
import { mock } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import { keepWorkingSetSmall, partsOfProgram, trimWorkingSet } from './working-set.ts'

const statusBytes = (field: string): number =>
  Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(readFileSync('/proc/self/status', 'utf8'))![1]) * 1024
/** Resident bytes that are copies of files. */
const fileBytes = (): number => statusBytes('RssFile')

test.serial('unused code pages are released, but only above the memory limit', async (t) => {
  t.false(await trimWorkingSet(1e12))
  const before = fileBytes()
  t.true(await trimWorkingSet(0))
  const after = fileBytes()
  t.true(after < before - 16 * 1024 * 1024, `${before} before, ${after} after`)
  // Code whose pages were released still runs.
  t.deepEqual(JSON.parse(JSON.stringify({ a: [1, 'ä'.normalize('NFD')] })), { a: [1, 'ä'.normalize('NFD')] })
})

test.serial('the memory of a burst is returned although some of its blocks stay in use', async (t) => {
  const blocks = Array.from({ length: 2048 }, () => new Uint8Array(32 * 1024).fill(1))
  // Frees a block at once, without a garbage collection.
  for (const [index, block] of blocks.entries()) if (index % 16 !== 15) block.buffer.transfer(0)
  const wanted = statusBytes('RssAnon') - 32 * 1024 * 1024
  mock.timers.enable({ apis: ['setInterval'] })
  keepWorkingSetSmall('node')
  mock.timers.tick(30_000)
  mock.timers.reset()
  for (let tries = 0; tries < 1000 && statusBytes('RssAnon') > wanted; tries++) await sleep(10)
  t.true(statusBytes('RssAnon') <= wanted)
  t.is(blocks.at(-1)![0], 1)
})

/** As the kernel writes it: `Swap` stands far behind `Anonymous`. */
const mapping = (head: string, ownKiB = 0, swappedKiB = 0): string =>
  `${head}\nSize:                 16 kB\nRss:                  16 kB\nAnonymous:      ${String(ownKiB).padStart(8)} kB\nAnonHugePages:         0 kB\n` +
  `Swap:           ${String(swappedKiB).padStart(8)} kB\nSwapPss:               0 kB\nVmFlags: rd mr mw me ac \n`

const program = '/opt/haechi/node'
const text = mapping(`0074a000-03044000 r-xp 0034a000 fe:00 42                            ${program}`)
const first = mapping(`00400000-00746000 r--p 00000000 fe:00 42                            ${program}`)
const both = [0x400000, 0x74a000]
const startsIn = (smaps: string): number[] => partsOfProgram(smaps, program).map(({ start }) => start)

test('bug: pages that the dynamic linker has written are not released, even if swapped out', (t) => {
  const linked = `06b52000-06b56000 r--p 06751000 fe:00 42                            ${program}`
  t.deepEqual(startsIn(first + text + mapping(linked, 8, 0)), both)
  t.deepEqual(startsIn(first + text + mapping(linked, 0, 8)), both)
})

test("data, other files and V8's second mappings are not released", (t) => {
  const others = [
    `06b56000-06b7d000 rw-p 06755000 fe:00 42                            ${program}`,
    `7fccebdc0000-7fccebfc5000 r-xp 01627000 fe:00 42                    ${program}`,
    '7f18f6200000-7f18f6226000 r--p 00000000 fe:00 43                    /usr/lib/libc.so.6',
    '7f18f6753000-7f18f6755000 r-xp 00000000 00:00 0                     [vdso]',
  ]
  t.deepEqual(startsIn(first + text + others.map((head) => mapping(head)).join('')), both)
})

test('pages of a program are still released after an upgrade has replaced its file', (t) => {
  t.deepEqual(startsIn((first + text).replaceAll(program, `${program} (deleted)`)), both)
})
