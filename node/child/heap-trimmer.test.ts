import test from 'ava'
import { HeapTrimmer } from './heap-trimmer.ts'

/** A process whose freed memory stays resident until it is trimmed. */
function simulate() {
  const heap = { residentMiB: 0, usedMiB: 0, trims: 0 }
  const trim = async (): Promise<void> => {
    heap.residentMiB = heap.usedMiB
    heap.trims++
  }
  const trimmer = new HeapTrimmer(() => heap.residentMiB * 2 ** 20, trim)
  const use = async (usedMiB: number, checks: number): Promise<void> => {
    heap.usedMiB = usedMiB
    heap.residentMiB = Math.max(heap.residentMiB, usedMiB)
    for (let left = checks; left > 0; left--) await trimmer.check()
  }
  return { heap, use }
}

for (const checks of [1, 3, 8]) {
  test(`memory that is freed after a peak of ${checks} checks is returned`, async (t) => {
    const { heap, use } = simulate()
    await use(400, 20)
    await use(520, checks)
    await use(400, 8)
    t.is(heap.residentMiB, 400)
  })
}

test('a process that does not grow is not trimmed any more', async (t) => {
  const { heap, use } = simulate()
  await use(400, 20)
  heap.trims = 0
  await use(404, 100)
  t.is(heap.trims, 0)
})

test('a process of over 1 GiB is never trimmed', async (t) => {
  const { heap, use } = simulate()
  await use(1100, 20)
  t.is(heap.trims, 0)
})
