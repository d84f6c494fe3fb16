/** Token buckets against a simple model, and the table that workers share. */
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import test from 'ava'
import * as fc from 'fast-check'
import { allocateRateTable, KeyHash, RateTable, rateTableKeys } from './rate-table.ts'
import { maxBatchKeys, RateUsage } from './rate-usage.ts'
import { withDebt, rateOf, takeToken } from './token-bucket.ts'

test('a bucket admits the same requests as a simple token counter', async (t) => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 50 }),
      fc.constantFrom(100, 1000, 60_000),
      fc.integer({ min: 1, max: 20 }),
      fc.array(fc.integer({ min: 0, max: 400 }), { minLength: 1, maxLength: 200, size: 'max' }),
      (requests, perMs, burst, gaps) => {
        const rate = rateOf(requests, perMs, burst)
        let fullAtMs = 0
        let tokens = burst
        let nowMs = 1_000_000
        for (const gap of gaps) {
          nowMs += gap
          tokens = Math.min(burst, tokens + gap / rate.intervalMs)
          const next = takeToken(rate, fullAtMs, nowMs)
          // On the edge rounding may go either way.
          if (Math.abs(tokens - 1) > 1e-6 && next >= 0 !== tokens >= 1)
            throw new Error(`at ${nowMs}: ${tokens} tokens, ${next}`)
          if (next >= 0) {
            fullAtMs = next
            tokens -= 1
          } else {
            // A token is available after the reported wait.
            if (takeToken(rate, fullAtMs, nowMs - next + 0.001) < 0) throw new Error(`waited ${-next} ms in vain`)
          }
        }
      },
    ),
    { numRuns: 2000 },
  )
  t.pass()
})

test('rounding does not refuse a token that is due', (t) => {
  const rate = rateOf(3, 1000, 1)
  let fullAtMs = 0
  for (let i = 0; i < 10_000; i++) {
    const next = takeToken(rate, fullAtMs, 1_000_000 + (i * 1000) / 3)
    t.true(next >= 0, `token ${i}`)
    fullAtMs = next
  }
})

test('keys are counted separately, and a full table evicts the fullest buckets first', (t) => {
  const table = new RateTable(allocateRateTable())
  const hash = new KeyHash(17, 99)
  const rate = rateOf(1, 1000, 2)
  const take = (key: number, nowMs: number): number => {
    hash.begin(1)
    hash.word(key)
    hash.end()
    return table.take(rate, hash.high, hash.low, nowMs)
  }
  t.is(take(1, 1000), 0)
  t.is(take(1, 1000), 0)
  t.is(take(1, 1000), 1000)
  t.is(take(2, 1000), 0)
  t.is(take(1, 2000), 0)
  // Key 1 is empty again; four times as many others with one request each come after it.
  t.true(take(1, 2000) > 0)
  for (let key = 10; key < 10 + 4 * rateTableKeys; key++) take(key, 2000)
  t.true(take(1, 2001) > 0, 'an empty bucket outlives those that are nearly full')
})

test('bug: empty buckets refill at the new rate after a slow limit is replaced by a fast one', (t) => {
  const table = new RateTable(allocateRateTable())
  const slow = rateOf(1, 3600_000, 100)
  for (let i = 0; i < 100; i++) t.is(table.take(slow, 1, 2, 1000), 0)
  t.true(table.take(slow, 1, 2, 1000) > 0)
  const fast = rateOf(1000, 1000, 100)
  t.true(table.take(fast, 1, 2, 1000) <= 1)
  t.is(table.take(fast, 1, 2, 1002), 0)
})

test('different bytes hash to different keys', (t) => {
  const hash = new KeyHash(1, 2)
  const seen = new Map<string, string>()
  for (let i = 0; i < 200_000; i++) {
    const bytes = Buffer.from(`key-${i.toString(36)}`)
    hash.begin(2)
    hash.bytes(bytes, 0, bytes.length)
    hash.end()
    const words = `${hash.high} ${hash.low}`
    t.false(seen.has(words))
    seen.set(words, String(i))
  }
  const of = (text: string): string => {
    const bytes = Buffer.from(text)
    hash.begin(2)
    hash.bytes(bytes, 0, bytes.length)
    hash.end()
    return `${hash.high} ${hash.low}`
  }
  t.is(new Set(['', '\0', '\0\0', '\0\0\0', '\0\0\0\0', 'a', 'a\0', 'a\0\0\0'].map(of)).size, 8)
})

test('several threads share a bucket exactly', async (t) => {
  const buffer = allocateRateTable()
  const threads = 2
  const code = `
    const { workerData, parentPort } = require('node:worker_threads')
    import(workerData.module).then(({ RateTable }) => {
      const table = new RateTable(workerData.buffer)
      let taken = 0
      for (let i = 0; i < 20000; i++) if (table.take({ intervalMs: 1000, burst: 10000 }, 5, 7, 1000) === 0) taken++
      parentPort.postMessage(taken)
    })`
  const taken = await Promise.all(
    Array.from(
      { length: threads },
      () =>
        new Promise<number>((resolve, reject) => {
          const worker = new Worker(code, {
            eval: true,
            workerData: { buffer, module: new URL('./rate-table.ts', import.meta.url).href },
          })
          worker.once('message', resolve)
          worker.once('error', reject)
        }),
    ),
  )
  t.is(
    taken.reduce((sum, count) => sum + count, 0),
    10_000,
  )
})

test('bug: a briefly descheduled worker keeps its lock, and does not restore tokens that others took', async (t) => {
  const buffer = allocateRateTable()
  const [begun, ended] = [1, 2]
  const stage = new Int32Array(new SharedArrayBuffer(4))
  const code = `
    const { workerData: { buffer, stage, module }, parentPort } = require('node:worker_threads')
    import(module).then(({ RateTable }) => {
      parentPort.postMessage('ready')
      Atomics.wait(stage, 0, 0)
      parentPort.postMessage(new RateTable(buffer).take({ intervalMs: 1000, burst: 1 }, 5, 7, 1000))
      Atomics.store(stage, 0, ${ended})
    })`
  const worker = new Worker(code, {
    eval: true,
    workerData: { buffer, stage, module: new URL('./rate-table.ts', import.meta.url).href },
  })
  await once(worker, 'message')
  // Read while the lock is held. This thread stalls here until the other one sleeps on the lock or finishes without it.
  const stalling = {
    burst: 1,
    get intervalMs() {
      Atomics.compareExchange(stage, 0, 0, begun)
      Atomics.notify(stage, 0)
      while (Atomics.load(stage, 0) !== ended && Atomics.notify(new Int32Array(buffer), 7) === 0)
        Atomics.wait(stage, 0, begun, 1)
      return 1000
    },
  }
  t.is(new RateTable(buffer).take(stalling, 5, 7, 1000), 0)
  t.deepEqual(await once(worker, 'message'), [1000], 'there was one token')
})

test('a lock whose owner is gone is taken over', (t) => {
  const buffer = allocateRateTable()
  const table = new RateTable(buffer)
  new Int32Array(buffer, 0, 8192).fill(1)
  t.is(table.take(rateOf(1, 1000, 1), 1, 2, 1000), 0)
  t.is(table.take(rateOf(1, 1000, 1), 1, 2, 1000), 1000)
})

test('nodes that charge each other late still admit the configured rate together', (t) => {
  const rate = withDebt(rateOf(100, 1000, 100))
  const nodes = [1, 2, 3].map(() => ({ table: new RateTable(allocateRateTable()), taken: 0 }))
  let admitted = 0
  for (let nowMs = 1000; nowMs < 61_000; nowMs++) {
    for (const node of nodes) if (node.table.take(rate, 1, 2, nowMs) === 0) node.taken++
    if (nowMs % 200 !== 199) continue
    for (const node of nodes) {
      for (const other of nodes) if (other !== node) other.table.charge(rate, 1, 2, node.taken, nowMs - 200)
      admitted += node.taken
      node.taken = 0
    }
  }
  t.true(admitted >= 6000 && admitted <= 6000 + 3 * (100 + 20), String(admitted))
})

test('the debt of a bucket is bounded', (t) => {
  const rate = withDebt(rateOf(1, 1000, 1))
  const table = new RateTable(allocateRateTable())
  table.charge(rate, 1, 2, 1_000_000, 1000)
  t.is(table.take(rate, 1, 2, 1000), 11_000)
})

test('usage is summed by limit and key, and a full batch keeps the keys with the most tokens', (t) => {
  const usage = new RateUsage(maxBatchKeys + 2)
  for (const limit of [1, 2, 1]) usage.add(limit, 5, 6, 1)
  t.deepEqual([...usage.drain().batch], [1, 5, 6, 2, 2, 5, 6, 1])
  for (let key = 0; key < maxBatchKeys + 5; key++) usage.add(1, 0, key, key === maxBatchKeys + 1 ? 9 : 1)
  const { batch, droppedTokens } = usage.drain()
  t.deepEqual([batch.length / 4, droppedTokens, ...batch.subarray(2, 4)], [maxBatchKeys, 5, maxBatchKeys + 1, 9])
})
