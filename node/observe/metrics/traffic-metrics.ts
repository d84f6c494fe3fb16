/**
 * Metrics by route, pool and member: responses by status class, failures by code, bytes and latency histograms. For
 * listeners only histograms, as their counters (`metrics.ts`) include connections without a request. Pure.
 *
 * Rows without requests are omitted. Histograms have three buckets per decade and take 20 lines each, so to keep the
 * page manageable only pools and the first 500 listeners, routes and members with requests have them.
 */
import { boundsMs, countOf, type Histogram } from '../traffic/histogram.ts'
import type { HistogramSeries, Labels } from './metric-lines.ts'
import type { Page } from './metrics.ts'
import type { TrafficCounters, TrafficReport } from '../traffic/traffic.ts'

/** The counters of a row that has had requests. */
interface Row extends Pick<TrafficCounters, 'responsesTotal' | 'failuresTotal' | 'bytesInTotal' | 'bytesOutTotal'> {
  readonly labels: Labels
}
interface LabelledCounters {
  readonly labels: Labels
  readonly counters: TrafficCounters
}

/** What a page keeps of the listeners, routes, pools or members while it is written. */
interface Snapshot {
  readonly used: readonly Row[]
  readonly withHistograms: readonly LabelledCounters[]
  readonly withGrpc: readonly LabelledCounters[]
}

const maxHistograms = 500

/** Bounds on the page, seconds as text, and the number of the bucket: 1, 2 and 5 of the six in each decade. */
const shown = boundsMs.flatMap((bound, i): [string, number][] =>
  i % 2 === 1 ? [] : [[String(Number((bound / 1000).toPrecision(3))), i]],
)
const shownBounds = shown.map(([bound]) => bound)
const shownBuckets = shown.map(([, bucket]) => bucket)
const byClass = { label: 'class', variants: ['1xx', '2xx', '3xx', '4xx', '5xx'] }

export function trafficMetrics(page: Page, traffic: TrafficReport): void {
  const listeners = snapshotOf(page, traffic.listeners, ({ listener }) => ({ listener }), maxHistograms)
  const routes = snapshotOf(page, traffic.routes, ({ listener, route }) => ({ listener, route }), maxHistograms)
  const pools = snapshotOf(page, traffic.pools, ({ pool }) => ({ pool }), Infinity)
  const members = snapshotOf(page, traffic.members, ({ pool, member }) => ({ pool, member }), maxHistograms)
  histograms(page, 'listener', 'of the listener', listeners)
  family(page, 'route', 'of the route', routes)
  family(page, 'pool', 'of the pool', pools)
  grpcResponses(page, 'listener', listeners)
  grpcResponses(page, 'pool', pools)
  family(page, 'member', 'of the member', members)
  page
    .rows(traffic.pools)
    .gauge(
      'haechi_pool_waiting',
      'Requests and connections that wait in the queue of the pool.',
      ({ pool, waiting }) => [[{ pool }, waiting]],
    )
  page.counter(
    'haechi_access_log_dropped_total',
    'Lines of the access log that were dropped because writing was slower than the traffic.',
    traffic.logLinesDroppedTotal,
  )
}

/** Reads the counters of each row once. The lists are filled when the page is written. */
function snapshotOf<Source extends { readonly counters: TrafficCounters }>(
  page: Page,
  sources: readonly Source[],
  labelsOf: (source: Source) => Labels,
  histogramLimit: number,
): Snapshot {
  const used: Row[] = []
  const withHistograms: LabelledCounters[] = []
  const withGrpc: LabelledCounters[] = []
  page.snapshot(sources, (source) => {
    const { counters } = source
    const labels = labelsOf(source)
    if (counters.grpcResponsesTotal !== undefined) withGrpc.push({ labels, counters })
    if (countOf(counters.duration) === 0) return
    const { responsesTotal, failuresTotal, bytesInTotal, bytesOutTotal } = counters
    used.push({ labels, responsesTotal, failuresTotal, bytesInTotal, bytesOutTotal })
    if (withHistograms.length < histogramLimit) withHistograms.push({ labels, counters })
  })
  return { used, withHistograms, withGrpc }
}

function family(page: Page, kind: string, of: string, snapshot: Snapshot): void {
  const rows = page.rows(snapshot.used, ({ labels }) => labels)
  rows.split(
    'counter',
    `haechi_${kind}_responses_total`,
    `Responses ${of} by status class.`,
    byClass,
    (row) => row.responsesTotal,
  )
  rows.counter(`haechi_${kind}_failures_total`, `Requests and sessions ${of} that failed, by error code.`, (row) =>
    Object.entries(row.failuresTotal).map(([code, count]) => [{ ...row.labels, code }, count]),
  )
  rows.counter(
    `haechi_${kind}_received_bytes_total`,
    `Bytes of requests ${of} received from clients.`,
    (row) => row.bytesInTotal,
  )
  rows.counter(
    `haechi_${kind}_sent_bytes_total`,
    `Bytes of responses ${of} sent to clients.`,
    (row) => row.bytesOutTotal,
  )
  histograms(page, kind, of, snapshot)
}

function grpcResponses(page: Page, kind: string, { withGrpc }: Snapshot): void {
  const rows = page.rows(withGrpc)
  rows.counter(`haechi_${kind}_grpc_responses_total`, `gRPC calls of the ${kind} by gRPC status.`, (row) =>
    Object.entries(row.counters.grpcResponsesTotal ?? {}).map(([status, count]) => [{ ...row.labels, status }, count]),
  )
}

function histograms(page: Page, kind: string, of: string, { withHistograms }: Snapshot): void {
  const rows = page.rows(withHistograms, ({ labels }) => labels)
  rows.histogram(
    `haechi_${kind}_first_byte_seconds`,
    `Time from the head of a request ${of} to the response head.`,
    shownBounds,
    ({ counters }) => (countOf(counters.firstByte) > 0 ? seriesOf(counters.firstByte) : undefined),
  )
  rows.histogram(
    `haechi_${kind}_duration_seconds`,
    `Time from the head of a request ${of} (or the beginning of a session) to its end.`,
    shownBounds,
    ({ counters }) => seriesOf(counters.duration),
  )
}

function seriesOf(histogram: Histogram): HistogramSeries {
  const buckets: number[] = []
  let below = 0
  let bucket = 0
  for (const index of shownBuckets) {
    for (; bucket <= index; bucket++) below += histogram.counts[bucket]!
    buckets.push(below)
  }
  buckets.push(countOf(histogram))
  return { buckets, sumSeconds: histogram.sumMs / 1000 }
}
