/** The part of the configuration document about a pool's adaptive concurrency limit. */
import Type from 'typebox'
import { annotated, closed, OptionalField } from './parts.ts'

const ConcurrencyLimit = Type.Object(
  {
    minimum: Type.Integer({
      minimum: 1,
      maximum: 1_000_000,
      default: 4,
      description:
        'Lower bound of the limit: concurrent requests per node. A pool with no more than these in flight never counts as overloaded.',
    }),
    maximum: Type.Integer({
      minimum: 1,
      maximum: 1_000_000,
      default: 10_000,
      description:
        'Upper bound of the limit, and its value while the pool is not overloaded. Slow uploads stop counting, and can exceed it when they complete.',
    }),
    tolerance: annotated(
      Type.Integer({
        minimum: 125,
        maximum: 1000,
        default: 200,
        description:
          'Accepted mean latency under overload, as a percentage of the latency without queueing. A higher value keeps members busier.',
      }),
      { unit: 'percent' },
    ),
  },
  {
    ...closed,
    description:
      'http: adaptive limit on concurrent requests, found from the members’ latency and failures. Under overload, requests over the limit get 503 `concurrency-limit`, those of the lowest route `priority` first. Failures are 503, 504, timeouts, closed connections, a full queue and late cancellations. The limit applies before the `queue`, and ignores its `priorityHeader`. Cache hits, retries and subrequests do not count. A rejected request is not mirrored. Detecting overload takes about three response times, at least 300 ms, and limiting ends after 30 s without a rejection. Refused on a pool that only listeners without HTTP use. Left out: no limit.',
  },
)

export const poolConcurrencyFields = { concurrencyLimit: OptionalField(ConcurrencyLimit, { level: 5 }) }
