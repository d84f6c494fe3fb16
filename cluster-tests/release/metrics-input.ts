/** An input for the metrics page in which every metric has a sample. A metric without one is left off the page. */
import type { NodeReport } from '../../node/api/contract/types.ts'
import type { HeartStatus } from '../../node/base/ipc/link.ts'
import { bucketCount, type Histogram } from '../../node/observe/traffic/histogram.ts'
import type { MetricsInput } from '../../node/observe/metrics/metrics.ts'
import type { TrafficCounters } from '../../node/observe/traffic/traffic.ts'

/** The value of every label that comes from the input. Other label values are constants of the product. */
export const placeholder: string = 'placeholder'

const name = placeholder
const histogram: Histogram = { counts: Array.from({ length: bucketCount }, () => 1), sumMs: 1 }
const totals = { responsesTotal: [1, 1, 1, 1, 1], bytesInTotal: 1, bytesOutTotal: 1 } as const
const counters: TrafficCounters = {
  ...totals,
  failuresTotal: { [name]: 1 },
  grpcResponsesTotal: { [name]: 1 },
  firstByte: histogram,
  duration: histogram,
}

// Of these two large types, only the fields that decide which samples exist are given.
const report = {
  id: name,
  version: name,
  appliedIndex: 1,
  revisionInForce: 1,
  vips: [],
  listeners: [
    {
      ...totals,
      name,
      connections: 1,
      connectionsTotal: 1,
      requestsTotal: 1,
      errorsTotal: { [name]: 1 },
      routing: {},
      http2: { connectionsTotal: 1, requestsTotal: 1 },
      http3: { connectionsTotal: 1, requestsTotal: 1, quicTotal: {} },
    },
  ],
  members: [
    {
      pool: name,
      member: name,
      health: 'up',
      active: 1,
      requestsTotal: 1,
      connectFailuresTotal: 1,
      errorsTotal: 1,
      ejectionsTotal: 1,
      weightFactor: 1,
      latencyEstimateSeconds: 1,
      reportedUtilization: 1,
    },
  ],
  circuits: [{ pool: name }],
  concurrencyLimits: [{ pool: name, limit: 1, inFlight: 1, shedTotal: { high: 1, normal: 1, low: 1 } }],
  bgp: { routers: [{ name, routes: 1 }], announced: [] },
} as unknown as NodeReport
const heart = {
  vips: [{ name, address: name, announcements: 1 }],
  consensus: {
    timing: { profile: name },
    term: 1,
    commitIndex: 1,
    lastIndex: 1,
    snapshotIndex: 1,
    unknownFrames: 1,
    peers: [{ peer: { id: name, role: name }, lastHeardAgoMs: 1, paths: [{ name, up: true, roundTripMs: 1 }] }],
  },
} as unknown as HeartStatus

export const metricsInput: MetricsInput = {
  report,
  heart,
  revision: 1,
  sessions: 1,
  loopDelayMs: 1,
  sessionTable: {
    pools: [{ pool: name, entries: 1 }],
    evictedTotal: 1,
    fullTotal: 1,
    busyTotal: 1,
    notReplicatedTotal: 1,
  },
  traffic: {
    listeners: [{ listener: name, counters }],
    routes: [{ listener: name, route: name, counters }],
    pools: [{ pool: name, waiting: 1, counters }],
    members: [{ pool: name, member: name, counters }],
    logLinesDroppedTotal: 1,
  },
  certificates: [{ name, kind: name, notBeforeEpochMs: 0, notAfterEpochMs: 1 }],
}
