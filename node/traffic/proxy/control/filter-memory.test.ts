/** The buckets of many rate limits. */
import { execFileSync } from 'node:child_process'
import test from 'ava'
import { WorkerChannels } from '../runtime/channels.ts'
import { ClusterRates } from '../runtime/cluster-rates.ts'
import { sharedClockMs } from '../shared/clock.ts'
import { openBuckets } from '../shared/pooled-rate-table.ts'
import { rateOf } from '../shared/token-bucket.ts'
import { KeptFilterMemory } from './filter-memory.ts'

const rate = rateOf(1, 3_600_000, 1)

test('10,000 rate limits count separately in bounded memory, and keep their buckets over a change', (t) => {
  const memory = new KeptFilterMemory()
  const buffers = new Set<SharedArrayBuffer>()
  const admitted = (first: number): number => {
    const tables = Array.from({ length: 10_000 }, (_, i) => memory.rateTable(`web/${first + i}`))
    memory.settle()
    for (const table of tables) buffers.add('pool' in table ? table.pool : table)
    return tables.filter((table) => openBuckets(table).take(rate, 5, 7, 1) === 0).length
  }
  t.deepEqual([admitted(0), admitted(0), admitted(100)], [10_000, 0, 100])
  t.true([...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0) <= 120 * 1024 * 1024)
})

test('bug: of two cluster-wide limits with the same id, one was never charged', (t) => {
  const memory = new KeptFilterMemory()
  const channels = new WorkerChannels()
  const routeRates = ['a', 'b'].map((name) => ({ rate, header: '', table: memory.rateTable(name), clusterId: 1 }))
  new ClusterRates(channels).configure([{ filters: { routeRates } as never }])
  channels.get('rates').onMessage!(Int32Array.of(1, 5, 7, 1))
  for (const { table } of routeRates) t.true(openBuckets(table).take(rate, 5, 7, sharedClockMs(performance.now())) > 0)
})

test('the buckets of a limit group are charged once for the requests of another node', (t) => {
  const channels = new WorkerChannels()
  const table = new KeptFilterMemory().rateTable('group')
  const limit = { rate: rateOf(1, 3_600_000, 2), table, clusterId: 1, clusterName: 'group' }
  new ClusterRates(channels).configure([{ filters: { routeRates: [limit, limit] } as never }])
  channels.get('rates').onMessage!(Int32Array.of(1, 5, 7, 1))
  const isAdmitted = (): boolean => openBuckets(table).take(limit.rate, 5, 7, sharedClockMs(performance.now())) === 0
  t.deepEqual([isAdmitted(), isAdmitted()], [true, false])
})

test('bug: the tables of unused rate limits take no resident memory', (t) => {
  const script = `
    import { KeptFilterMemory } from ${JSON.stringify(new URL('filter-memory.ts', import.meta.url).href)}
    const memory = new KeptFilterMemory()
    memory.rateTable('first')
    const before = process.memoryUsage.rss()
    for (let limit = 0; limit < 60; limit++) memory.rateTable(String(limit))
    console.log(process.memoryUsage.rss() - before)`
  // Makes glibc write the zeros of every block, as it does when it reuses one.
  const env = { MALLOC_PERTURB_: '1' }
  const grownBytes = Number(execFileSync(process.execPath, ['--input-type=module', '--eval', script], { env }))
  t.true(grownBytes < 20 * 1024 * 1024, `${grownBytes} bytes`)
})
