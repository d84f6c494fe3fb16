import { once } from 'node:events'
import { mock } from 'node:test'
import { Worker } from 'node:worker_threads'
import test from 'ava'
import { until } from '../testing/until.ts'
import { isRunnable, mainThreadOf, setStallTimeout, StallClock, threadsNamed, type Threads } from './scheduler.ts'

/** Threads whose times grow by these amounts with each reading. */
function threadsWith(...rates: (readonly [runs: boolean, cpuMs: number, queuedMs: number])[]): Threads {
  let count = 0
  return () => {
    count++
    return rates.map(([runs, cpu, queued]) => ({ isRunnable: runs, cpuMs: count * cpu, queuedMs: count * queued }))
  }
}

for (const [name, threads, expectedMs] of [
  ['a blocked thread', threadsWith([false, 0, 0]), 5000],
  ['a thread that spins on most of a core', threadsWith([true, 700, 300]), 4000],
  ['a thread that is throttled to a tenth of a core', threadsWith([true, 100, 0]), 400],
  ['a thread that gets no CPU', threadsWith([true, 0, 0]), 0],
  ['a thread that sleeps between long waits for a CPU', threadsWith([false, 10, 900]), 1400],
  ['an idle thread beside one that gets no CPU', threadsWith([false, 0, 0], [true, 0, 0]), 0],
  ['a thread that cannot be read', () => [undefined], 5000],
  ['a thread that is not found', threadsNamed('missing'), 5000],
] as const) {
  test(`5 s without progress of ${name} count as ${expectedMs} ms`, (t) => {
    const clock = new StallClock(threads)
    for (let round = 0; round < 2; round++) {
      for (let second = 0; second < 5; second++) clock.add(1000)
      t.is(clock.stalledMs, expectedMs)
      clock.reset()
    }
  })
}

test.serial('a stall timeout fires once for a blocked thread, and never for one that gets no CPU', (t) => {
  const fired: boolean[] = []
  mock.timers.enable({ apis: ['setInterval'] })
  for (const runs of [true, false]) setStallTimeout(threadsWith([runs, 0, 0]), 1000, () => fired.push(runs))
  for (let step = 0; step < 50; step++) mock.timers.tick(100)
  mock.timers.reset()
  t.deepEqual(fired, [false])
})

const onLinux = process.platform === 'linux' ? test : test.skip

onLinux('on Linux, a real thread is found by its name, and is runnable only while it spins', async (t) => {
  const cell = new Int32Array(new SharedArrayBuffer(4))
  const program = `Atomics.wait(process.getBuiltinModule('worker_threads').workerData, 0, 0); for (;;);`
  const worker = new Worker(program, { eval: true, execArgv: [], env: {}, name: 'a) R b', workerData: cell })
  t.teardown(() => worker.terminate())
  await once(worker, 'online')
  const threads = threadsNamed('a) R b')
  await until('it blocks', () => threads()[0]?.isRunnable === false)
  const { cpuMs } = threads()[0]!
  Atomics.store(cell, 0, 1)
  Atomics.notify(cell, 0)
  await until('it spins', () => isRunnable(threads) && threads()[0]!.cpuMs > cpuMs)
  t.true(mainThreadOf(process.pid)()[0]!.cpuMs > 0)
})
