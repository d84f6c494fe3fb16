/** Connection counts per client address, with several workers and after a worker dies. */
import { Worker } from 'node:worker_threads'
import test from 'ava'
import * as fc from 'fast-check'
import { allocateSourceConnections, SourceConnections } from './source-connections.ts'

test('the limit applies across all workers, and closed connections free their slots', (t) => {
  const buffer = allocateSourceConnections(2)
  const [one, two] = [new SourceConnections(buffer, 0), new SourceConnections(buffer, 1)] as const
  const first = one.open(1, 2, 3)
  t.true(first >= 0)
  t.true(two.open(1, 2, 3) >= 0)
  t.true(two.open(1, 2, 3) >= 0)
  t.is(one.open(1, 2, 3), -1)
  t.true(one.open(9, 2, 3) >= 0, 'another key of the same place')
  one.close(first)
  t.true(two.open(1, 2, 3) >= 0)
  t.is(one.open(1, 2, 3), -1)
  two.clear(1)
  t.true(one.open(1, 2, 3) >= 0, 'what a dead worker had is free')
})

test('the counts agree with a Map under random opens and closes', async (t) => {
  const action = fc.record({
    worker: fc.constantFrom(0, 1),
    key: fc.integer({ min: 0, max: 40 }),
    open: fc.boolean(),
    limit: fc.integer({ min: 1, max: 4 }),
  })
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 300, size: 'max' }), (actions) => {
      const buffer = allocateSourceConnections(2)
      const workers = [new SourceConnections(buffer, 0), new SourceConnections(buffer, 1)]
      const counts = new Map<number, number>()
      const open: { worker: number; key: number; place: number }[] = []
      for (const { worker, key, open: opens, limit } of actions) {
        if (opens) {
          // Keys share start positions, so that they collide.
          const place = workers[worker]!.open(key, key % 3, limit)
          const count = counts.get(key) ?? 0
          if ((place === -1) !== count >= limit) throw new Error(`key ${key}: ${count} of ${limit}, ${place}`)
          if (place < 0) continue
          counts.set(key, count + 1)
          open.push({ worker, key, place })
        } else {
          const at = open.findIndex((one) => one.worker === worker)
          if (at < 0) continue
          const [closed] = open.splice(at, 1)
          workers[worker]!.close(closed!.place)
          counts.set(closed!.key, counts.get(closed!.key)! - 1)
        }
      }
    }),
    { numRuns: 300 },
  )
  t.pass()
})

test('a key whose probe window is full is neither counted nor limited', (t) => {
  const sources = new SourceConnections(allocateSourceConnections(1), 0)
  for (let key = 0; key < 32; key++) t.true(sources.open(key, 7, 1) >= 0)
  t.is(sources.open(99, 7, 1), -2)
  sources.close(-2)
  t.is(sources.open(5, 7, 1), -1)
})

// Bug: workers summed the counts without a lock, so several could take the last slot.
test('bug: two workers that accept at the same time cannot both take the last slot of an address', async (t) => {
  const buffer = allocateSourceConnections(2)
  const keys = 2000
  const gates = new SharedArrayBuffer(4 * keys)
  // For each key both wait for each other, and then try at once.
  const code = `
    const { workerData: { buffer, gates, module, worker, keys }, parentPort } = require('node:worker_threads')
    import(module).then(({ SourceConnections }) => {
      const sources = new SourceConnections(buffer, worker)
      const gate = new Int32Array(gates)
      let taken = 0
      for (let key = 0; key < keys; key++) {
        if (Atomics.add(gate, key, 1) === 1) Atomics.notify(gate, key)
        for (let i = 0; Atomics.load(gate, key) < 2; i++) if (i > 10000) Atomics.wait(gate, key, 1)
        if (sources.open(key, key * 32, 1) >= 0) taken++
      }
      parentPort.postMessage(taken)
    })`
  const taken = await Promise.all(
    [0, 1].map(
      (worker) =>
        new Promise<number>((resolve, reject) => {
          const thread = new Worker(code, {
            eval: true,
            workerData: {
              buffer,
              gates,
              keys,
              worker,
              module: new URL('./source-connections.ts', import.meta.url).href,
            },
          })
          thread.once('message', resolve)
          thread.once('error', reject)
        }),
    ),
  )
  t.is(taken[0]! + taken[1]!, keys)
})

test('a worker that dies while holding a lock blocks no client', (t) => {
  const buffer = allocateSourceConnections(2)
  const words = new Int32Array(buffer)
  const one = new SourceConnections(buffer, 0)
  words.fill(2, words.length - 1024)
  one.clear(1)
  t.true(words.subarray(words.length - 1024).every((word) => word === 0))
  // The dead worker's locks have not been cleared yet.
  words.fill(2, words.length - 1024)
  t.true(one.open(1, 2, 1) >= 0)
  t.is(one.open(1, 2, 1), -1)
})

test('the busiest keys are summed over all workers, and keys that share a half stay apart', (t) => {
  const buffer = allocateSourceConnections(2)
  const workers = [new SourceConnections(buffer, 0), new SourceConnections(buffer, 1)] as const
  for (const [at, high] of [7, 8, 8, 9, 9, 9].entries()) workers[at % 2]!.open(high, 5, 10)
  t.deepEqual(workers[0].busiest(2), [
    [9, 5, 3],
    [8, 5, 2],
  ])
})
