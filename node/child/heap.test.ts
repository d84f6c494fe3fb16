import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import test from 'ava'

/** Prints the heap's size after a start, and its peak while objects that survive the young generation are replaced. */
const program = `
import { mock } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { getHeapStatistics } from 'node:v8'
import { configureHeap } from ${JSON.stringify(new URL('./heap.ts', import.meta.url).href)}

const block = () => new Array(1000).fill(0)
const size = () => getHeapStatistics().used_heap_size
mock.timers.enable({ apis: ['setTimeout'] })
configureHeap()
const live = Array.from({ length: 8000 }, block)
gc()
const started = size()
mock.timers.tick(10_000)
let peak = 0
for (let index = 0; index < 4 * live.length; index++) {
  live[index % live.length] = block()
  if (index % 20 === 0) await nextTurn()
  peak = Math.max(peak, size())
}
console.log(peak / started)`

test('the limit on heap growth applies to the first garbage after a start', async (t) => {
  const flags = ['--expose-gc', '--max-semi-space-size=4', '--no-warnings', '--input-type=module']
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, '--eval', program])
  t.true(Number(stdout) < 2, stdout)
})
