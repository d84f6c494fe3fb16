/** The part of the configuration document about a pool's adaptive concurrency limit. */
import Type from 'typebox'
import { concurrencyMessages } from '../../../../messages/en/concurrency.ts'
import { annotated, closed } from './parts.ts'
import { forTraffic, httpTraffic } from './traffic.ts'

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
      'http: adaptive limit on concurrent requests, found from the members’ latency and failures. Under overload, requests over the limit get 503 `concurrency-limit`, those of the lowest route `priority` first. See docs/pools/overload.md. Left out: no limit.',
  },
)

export const poolConcurrencyFields = {
  concurrencyLimit: forTraffic(httpTraffic, Type.Optional(ConcurrencyLimit), {
    notApplicable: concurrencyMessages.needsHttp(),
    carryOver: { with: 'maxConnections' },
  }),
}
