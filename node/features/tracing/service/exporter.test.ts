/** How the exporter treats the responses of a collector, and the limits that the workers share. */
import type { ServerResponse } from 'node:http'
import test, { type ExecutionContext } from 'ava'
import { collectorRule } from '../../../base/http-client/responder-address.ts'
import { LineRing } from '../../../observe/rings/line-ring.ts'
import { allocateSpanQueue, spanCount, TraceCounters, type RequestRecord } from '../../../observe/rings/span-queue.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { Exporter, type ExportTiming } from './exporter.ts'
import { sourceOf, spansOf } from './spans.ts'
import { startCollector } from '../testing/collector.ts'

/** A queued request with one failed connection and a retry over a pooled one. */
const record: RequestRecord = [
  ['ab'.repeat(16), '', 1, ''],
  ['front', '', 'web', '192.0.2.1', 80, false],
  ['GET', '[2001:db8::1]:8080', '/', '/', '1.1', ''],
  [1_700_000_000_999.5, 0.1, 5, 6],
  [200, -1, '', 10, 20],
  [
    ['01'.repeat(8), 'a', '192.0.2.2', 80, false, 1, -1, 0, -1, '', 'member-connect-failed'],
    ['02'.repeat(8), 'b', '192.0.2.3', 80, false, 2, 2, 200, -1, '1.1', ''],
  ],
]
const spans = 6

async function exporting(
  t: ExecutionContext,
  respond: (response: ServerResponse, index: number) => void,
  timing: Partial<ExportTiming> = {},
  records = 1,
) {
  const { endpoint, exports } = await startCollector(t, { respond })
  const counters = new TraceCounters()
  const queue = allocateSpanQueue(2, counters)
  const line = Buffer.from(`${JSON.stringify(record)}\n`)
  for (let i = 0; i < records; i++) new LineRing(queue.rings[i % 2]!).write(line, line.length, 1)
  const states: string[] = []
  const settings = { endpoint, serviceName: 'haechi', headers: {}, tls: {}, fault: '' }
  const exporter = new Exporter({ queue, nodeId: 'n1', settings }, (state) => states.push(state), {
    idleMs: 5,
    firstRetryMs: 5,
    longestRetryMs: 20,
    giveUpMs: 60_000,
    requestMs: 60_000,
    ...timing,
  })
  const running = exporter.run()
  await until('all spans are accounted for', () => {
    const { exportedTotal, droppedTotal } = counters.report()
    return exportedTotal + droppedTotal.rejected + droppedTotal['export-failed'] === records * spans
  })
  exporter.stop()
  await running
  return { exports, states, ...counters.report() }
}

test('the statuses that OTLP calls retryable and a lost connection are retried with the same spans', async (t) => {
  const { exports, states, exportedTotal } = await exporting(t, (response, index) => {
    if (index === 4) response.destroy()
    else response.writeHead([429, 502, 503, 504][index] ?? 200).end()
  })
  t.is(exports.length, 6)
  t.deepEqual(exports[5]!.body, exports[0]!.body)
  t.is(exportedTotal, spans)
  t.deepEqual(states, ['HTTP 429', ''])
})

for (const status of [307, 400, 401, 500]) {
  test(`status ${status} drops the batch without a retry`, async (t) => {
    const result = await exporting(t, (response) => response.writeHead(status, { location: '/other' }).end())
    t.is(result.exports.length, 1)
    t.is(result.droppedTotal['export-failed'], spans)
  })
}

test('Retry-After delays the retry', async (t) => {
  const { exports } = await exporting(t, (response, index) =>
    response.writeHead(index === 0 ? 429 : 200, { 'retry-after': '1' }).end(),
  )
  t.true(exports[1]!.atMs - exports[0]!.atMs >= 950)
})

test('a partial success is counted and not retried', async (t) => {
  // partial_success { rejected_spans: 2 }
  const result = await exporting(t, (response) => response.end(Uint8Array.of(0x0a, 2, 0x08, 2)))
  t.like(result, { exportedTotal: spans - 2, droppedTotal: { rejected: 2 } })
  t.is(result.exports.length, 1)
})

test('a success with an endless body is a success', async (t) => {
  const result = await exporting(t, (response) => void response.write(Buffer.alloc(100_000, 0xff)))
  t.is(result.exportedTotal, spans)
})

test('a batch is dropped when the collector stays silent', async (t) => {
  const result = await exporting(t, () => undefined, { requestMs: 20, giveUpMs: 100 })
  t.is(result.droppedTotal['export-failed'], spans)
  t.deepEqual(result.states, ['no response within 20 ms'])
})

test('a backlog of all workers goes out in several batches', async (t) => {
  const { exports, exportedTotal } = await exporting(t, (response) => response.end(), {}, 1000)
  t.is(exportedTotal, 1000 * spans)
  t.true(exports.length > 1)
})

test('a record becomes as many spans as a worker counts when it drops one', (t) => {
  const made = spansOf(record, sourceOf('haechi', 'n1'))
  t.deepEqual(
    made.map(({ name }) => name),
    ['GET', 'queue', 'GET', 'connect', 'GET', 'response'],
  )
  t.is(spanCount(record), made.length)
  t.like(made[0], {
    startTime: [1_700_000_000, 999_500_000],
    endTime: [1_700_000_001, 5_500_000],
    attributes: { 'server.address': '2001:db8::1', 'server.port': 8080 },
  })
})

test('a method that a client has made up does not name a span, and a 4xx is no error of the server', (t) => {
  const refused = structuredClone(record)
  refused[2][0] = 'MADE-UP'
  refused[4] = [429, -1, 'rate-limited', 0, 0]
  t.like(spansOf(refused, sourceOf('haechi', 'n1'))[0], {
    name: 'HTTP',
    status: { code: 0 },
    attributes: { 'http.request.method': '_OTHER', 'http.request.method_original': 'MADE-UP' },
  })
})

test('the limit per second is shared, separate for each origin, and follows a clock that is set back', (t) => {
  const one = new TraceCounters()
  const other = new TraceCounters(one.buffer)
  const admitted = (atMs: number): boolean[] => [one, other, one].map((counters) => counters.admit('client', 2, atMs))
  t.deepEqual(admitted(9_000_000), [true, true, false])
  t.deepEqual(admitted(9_000_999), [false, false, false])
  t.true(one.admit('new', 1, 9_000_999))
  t.deepEqual(admitted(9_001_000), [true, true, false])
  t.deepEqual(admitted(9_000_999), [false, false, false])
  t.deepEqual(admitted(5000), [true, true, false])
  t.deepEqual(other.report().limitedTotal, { new: 0, client: 9 })
})

test('a collector may be on loopback, but not at a link-local or metadata address', (t) => {
  t.true(['127.0.0.1', '::1', '10.0.0.5'].every(collectorRule))
  t.false(['169.254.0.1', 'fe80::1', '100.100.100.200', '0.0.0.0', '224.0.0.1'].some(collectorRule))
})
