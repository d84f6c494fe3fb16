/** Reads the workers' counters from shared memory, for status reports and metrics. */
import { coded, messageAt } from '../../../../messages/message.ts'
import type { AccessLog } from '../../../observe/access-log.ts'
import type { ListenerCounters, MemberCounters, PoolCircuit } from '../../../observe/counters.ts'
import type { TrafficReport } from '../../../observe/traffic.ts'
import { sixteenths } from '../../pool/balance/weights.ts'
import type { RouteTable } from '../../route/table.ts'
import { errorCodes, Factor, ListenerField, MemberField, type Shared, sharedNowMs } from '../../shared/memory.ts'
import type { Http3Statuses } from '../http3-status.ts'
import type { MemberWatch } from '../member-watch.ts'
import type { ApplyReport } from '../proxy.ts'
import type { TraceExport } from '../trace-export.ts'
import type { TransparentListeners } from '../transparent-listeners.ts'

/** Routes that a node tells the others of: its report has to stay small. */
const maxRoutesTold = 4000

interface Sources {
  table(): RouteTable
  failures(): ApplyReport['failures']
  readonly memberWatch: Pick<MemberWatch, 'ejection' | 'circuit'>
  readonly http3: Pick<Http3Statuses, 'countersOf'>
  readonly transparent: Pick<TransparentListeners, 'countersOf'>
  readonly accessLog: Pick<AccessLog, 'dropped'>
  readonly traceExport: Pick<TraceExport, 'report'>
}

/** `Proxy` documents the methods. */
export class CounterReader {
  readonly #shared: Shared
  readonly #sources: Sources

  constructor(shared: Shared, sources: Sources) {
    this.#shared = shared
    this.#sources = sources
  }

  listeners(): readonly ListenerCounters[] {
    const errors = new Map(this.#sources.failures().map((failure) => [failure.listener, messageAt(failure, 'error')]))
    let routesTold = 0
    return this.#sources.table().listeners.map(({ name, slot, routes, http3, layer4 }) => {
      const taken = routes.length === 0 || routesTold >= maxRoutesTold ? undefined : this.#routesTaken(routes)
      routesTold += taken?.length ?? 0
      const total = (field: number): number => this.#shared.listenerTotal(slot, field)
      const classes = [0, 1, 2, 3, 4].map((status) =>
        total(ListenerField.status1 + status),
      ) as unknown as ListenerCounters['responsesTotal']
      const counted = errorCodes
        .map((code, i): [string, number] => [code, total(ListenerField.errors + i)])
        .filter(([, count]) => count > 0)
      const http2 = {
        connectionsTotal: total(ListenerField.http2Connections),
        requestsTotal: total(ListenerField.http2Requests),
      }
      const grpcResponsesTotal = this.#shared.traffic.grpc.read('listeners', slot)
      return {
        name,
        connections: this.#shared.connections(slot),
        connectionsTotal: total(ListenerField.connectionsTotal),
        requestsTotal: total(ListenerField.requests),
        responsesTotal: classes,
        bytesInTotal: total(ListenerField.bytesIn),
        bytesOutTotal: total(ListenerField.bytesOut),
        errorsTotal: Object.fromEntries(counted),
        routing: {
          retriesTotal: total(ListenerField.retries),
          retriesRefusedTotal: total(ListenerField.retriesRefused),
          copiesTotal: total(ListenerField.copies),
          copiesSkippedTotal: total(ListenerField.copiesSkipped),
        },
        ...(http2.connectionsTotal + http2.requestsTotal === 0 ? {} : { http2 }),
        ...(http3 ? { http3: this.#sources.http3.countersOf(name, total) } : {}),
        ...(layer4.transparent ? { transparent: this.#sources.transparent.countersOf(name, total) } : {}),
        ...(grpcResponsesTotal === undefined ? {} : { grpcResponsesTotal }),
        ...(taken === undefined ? {} : { routes: taken }),
        ...coded('error', errors.get(name)),
      }
    })
  }

  #routesTaken(routes: RouteTable['listeners'][number]['routes']): NonNullable<ListenerCounters['routes']> {
    return routes.flatMap(({ name, slot }) => {
      const { requests, failures } = this.#shared.traffic.taken('routes', slot)
      if (requests === 0) return []
      const serverErrorsTotal = this.#shared.traffic.serverErrors('routes', slot)
      return [
        {
          name,
          requestsTotal: requests,
          errorsTotal: failures,
          ...(serverErrorsTotal === 0 ? {} : { serverErrorsTotal }),
        },
      ]
    })
  }

  listenerTraffic(): TrafficReport['listeners'] {
    const { traffic } = this.#shared
    return this.#sources
      .table()
      .listeners.map(({ name, slot }) => ({ listener: name, counters: traffic.read('listeners', slot) }))
  }

  poolTraffic(): TrafficReport['pools'] {
    return this.#sources
      .table()
      .pools.map(({ name, slot }) => ({
        pool: name,
        waiting: this.#shared.waiting(slot),
        counters: this.#shared.traffic.read('pools', slot),
      }))
  }

  traffic(): TrafficReport {
    const { traffic } = this.#shared
    const { listeners, pools } = this.#sources.table()
    return {
      listeners: listeners.map(({ name, slot }) => traffic.lazy('listeners', slot, { listener: name })),
      routes: listeners.flatMap(({ name, routes }) =>
        routes.map((route) => traffic.lazy('routes', route.slot, { listener: name, route: route.name })),
      ),
      pools: pools.map(({ name, slot }) =>
        traffic.lazy('pools', slot, { pool: name, waiting: this.#shared.waiting(slot) }),
      ),
      members: pools.flatMap((pool) =>
        pool.members.map(({ name, slot }) => traffic.lazy('members', slot, { pool: pool.name, member: name })),
      ),
      logLinesDroppedTotal: this.#sources.accessLog.dropped,
      tracing: this.#sources.traceExport.report(),
    }
  }

  members(): readonly MemberCounters[] {
    return [...this.eachMember()]
  }

  *eachMember(): Generator<MemberCounters> {
    for (const pool of this.#sources.table().pools) {
      for (const { name, slot } of pool.members) {
        const counters = this.#memberCounters(pool.name, name, slot)
        yield pool.balance === 'adaptive'
          ? { ...counters, ...this.#shared.estimates.summary(slot, sharedNowMs()) }
          : counters
      }
    }
  }

  #memberCounters(pool: string, member: string, slot: number): MemberCounters {
    const shared = this.#shared
    const ejection = this.#sources.memberWatch.ejection(slot)
    return {
      pool,
      member,
      active: shared.active(slot),
      requestsTotal: shared.memberTotal(slot, MemberField.requests),
      connectFailuresTotal: shared.memberTotal(slot, MemberField.connectFailures),
      errorsTotal: shared.memberTotal(slot, MemberField.errors),
      serverErrorsTotal: shared.traffic.serverErrors('members', slot),
      health: shared.health(slot),
      healthSinceEpochMs: ejection.sinceEpochMs,
      ejectionsTotal: ejection.total,
      weightFactor:
        (shared.factor(slot, Factor.slowStart) * shared.factor(slot, Factor.dynamic)) / (sixteenths * sixteenths),
      lastProbe: '',
    }
  }

  circuits(): readonly PoolCircuit[] {
    return this.#sources.table().pools.flatMap((pool) => {
      const state = this.#sources.memberWatch.circuit(pool)
      return state === undefined ? [] : [{ pool: pool.name, state }]
    })
  }
}
