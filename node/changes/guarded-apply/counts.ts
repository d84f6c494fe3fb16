/** Counts the traffic of one part of the configuration between two status reports of a node. Pure. */
import { configuredNameOf } from '../../config/values/host-name.ts'
import type { ListenerCounters, MemberCounters, RouteCounters, ServiceCounters } from '../../observe/counters.ts'
import type { NodeReport } from '../../observe/report.ts'
import { serviceKey } from '../../observe/rates/services.ts'
import { errorCodes, errorKinds, type ErrorCode } from '../../traffic/proxy/shared/error-codes.ts'

export type Report = Pick<
  NodeReport,
  'id' | 'startedEpochMs' | 'revisionInForce' | 'listeners' | 'members' | 'services' | 'incomplete'
>

export interface Subject {
  /**
   * - `listener`, `pool`: its requests or sessions. `routes`: those of the routes `names`.
   * - `connections`: the listener's connections, and those that it refused before any request.
   * - `members`: the attempts at the members `names`, or at all. These include the failures that a retry hides.
   * - `rerouted`: all requests of the listener, and as errors those that found no route or failed in `names` or `pool`.
   * - `arrivals`: all activity of the listeners `names`, which replace the address of `owner`.
   */
  readonly kind: 'listener' | 'pool' | 'routes' | 'connections' | 'members' | 'rerouted' | 'arrivals'
  /** The name of the listener or pool. */
  readonly owner: string
  readonly names?: readonly string[]
  readonly pool?: string
}

/**
 * `refusals`: Haechi's own 4xx responses. `clientErrors`: all 4xx responses. `redirectedOrRefused`: the requests that
 * the share of errors leaves out; the plans of older versions lack it.
 */
export type Counts = readonly [
  total: number,
  errors: number,
  refusals: number,
  clientErrors: number,
  redirectedOrRefused?: number,
]
export const noCounts: Counts = [0, 0, 0, 0]

export const add = (a: Counts, b: Counts): Counts => [
  a[0] + b[0],
  a[1] + b[1],
  a[2] + b[2],
  a[3] + b[3],
  (a[4] ?? 0) + (b[4] ?? 0),
]
export const sum = (all: readonly Counts[]): Counts => all.reduce(add, noCounts)

const refusedRequests = errorCodes.filter((code) => errorKinds[code].refuses === 'request')
const refusedConnections = errorCodes.filter((code) => errorKinds[code].refuses === 'connection')
/** A TCP or UDP listener has no 4xx responses, and closes the connection instead. */
const allRefusals = [...refusedRequests, ...refusedConnections]

const byName = <Row extends { readonly name: string }>(rows: readonly Row[] = []): Map<string, Row> =>
  new Map(rows.map((row) => [row.name, row]))

/** The rows of a report by name. Each list is indexed when it is first used. */
export class Rows {
  readonly report: Report
  readonly #routes = new Map<string, Map<string, RouteCounters>>()
  #listeners: Map<string, ListenerCounters> | undefined
  #services: Map<string, ServiceCounters> | undefined
  #members: Map<string, MemberCounters[]> | undefined

  constructor(report: Report) {
    this.report = report
  }

  listener(name: string): ListenerCounters | undefined {
    return (this.#listeners ??= byName(this.report.listeners)).get(name)
  }

  route(listener: string, name: string): RouteCounters | undefined {
    return this.#routes.getOrInsertComputed(listener, () => byName(this.listener(listener)?.routes)).get(name)
  }

  service(kind: ServiceCounters['kind'], name: string): ServiceCounters | undefined {
    this.#services ??= new Map(this.report.services?.map((row) => [serviceKey(row.kind, row.name), row]))
    return this.#services.get(serviceKey(kind, name))
  }

  /** Includes the members that were discovered through a named member. */
  members({ owner, names }: Subject): readonly MemberCounters[] {
    const all = (this.#members ??= Map.groupBy(this.report.members, ({ pool }) => pool)).get(owner) ?? []
    const wanted = names && new Set(names)
    return wanted === undefined ? all : all.filter(({ member }) => wanted.has(configuredNameOf(member)))
  }
}

/** Without `earlier`, or after a restart of the node, it counts from the node's start. */
export function countsBetween(subject: Subject, earlier: Rows | undefined, later: Rows): Counts {
  const from = earlier?.report.startedEpochMs === later.report.startedEpochMs ? earlier : undefined
  const grown = (read: (rows: Rows) => Counts): Counts => growth(from && read(from), read(later))
  const { kind, owner, names = [], pool } = subject
  switch (kind) {
    case 'listener':
      return withOwnRefusals(grown((rows) => serviceTotals(rows, kind, owner)))
    case 'pool': {
      const [total, errors, , clientErrors] = grown((rows) => serviceTotals(rows, kind, owner))
      // A pool's maintenance page is no server error, but it is harm unless the author has accepted it.
      const [, unavailable] = grown((rows) => [0, rows.service(kind, owner)?.responsesTotal[4] ?? 0, 0, 0])
      return [total, Math.max(errors, unavailable), 0, clientErrors]
    }
    case 'routes':
      return sum(names.map((name) => withOwnRefusals(grown((rows) => routeTotals(rows.route(owner, name))))))
    case 'connections': {
      const codes = later.listener(owner)?.responsesTotal.some(Boolean) === true ? refusedConnections : allRefusals
      const [total, refused] = grown((rows) => {
        const row = rows.listener(owner)
        return [row?.connectionsTotal ?? 0, failures(row, codes), 0, 0]
      })
      return [Math.max(total, refused), refused, 0, 0]
    }
    case 'members': {
      const before = new Map(from?.members(subject).map((row) => [row.member, memberTotals(row)]))
      return sum(later.members(subject).map((row) => growth(before.get(row.member), memberTotals(row))))
    }
    case 'rerouted': {
      const [total] = countsBetween({ kind: 'listener', owner }, from, later)
      const [, errors, , clientErrors] = sum([
        grown((rows) => [0, failures(rows.listener(owner), ['no-route']), 0, 0]),
        countsBetween({ kind: 'routes', owner, names }, from, later),
        pool === undefined ? noCounts : countsBetween({ kind: 'pool', owner: pool }, from, later),
      ])
      return [total, errors + clientErrors, 0, 0]
    }
    case 'arrivals':
      return sum(names.map((name) => grown((rows) => [activity(rows.listener(name)), 0, 0, 0])))
  }
}

/** The requests of routes or a pool, and as errors those slower than `slowLimitsMs[limit]`. */
export function slowBetween(
  { kind, owner, names = [] }: Subject,
  limit: number,
  earlier: Rows | undefined,
  later: Rows,
): Counts {
  const from = earlier?.report.startedEpochMs === later.report.startedEpochMs ? earlier : undefined
  const read = (rows: Rows, name: string): Counts => {
    const row = kind === 'routes' ? rows.route(owner, name) : rows.service('pool', name)
    return [row?.requestsTotal ?? 0, row?.slowTotal?.[limit] ?? 0, 0, 0]
  }
  return sum((kind === 'routes' ? names : [owner]).map((name) => growth(from && read(from, name), read(later, name))))
}

/** A total that has fallen was reset, because its object was removed and added again. */
function growth(before: Counts | undefined, after: Counts): Counts {
  if (before === undefined || after.some((count, at) => (count ?? 0) < (before[at] ?? 0))) return after
  return [
    after[0] - before[0],
    after[1] - before[1],
    after[2] - before[2],
    after[3] - before[3],
    (after[4] ?? 0) - (before[4] ?? 0),
  ]
}

/** The reports count error codes and 4xx responses separately. A refusal is both. */
const withOwnRefusals = ([total, errors, coded, clientErrors, redirectedOrRefused = 0]: Counts): Counts => [
  total,
  errors,
  Math.min(coded, clientErrors),
  clientErrors,
  redirectedOrRefused,
]

const failures = (row: ListenerCounters | undefined, codes: readonly ErrorCode[]): number =>
  codes.reduce((total, code) => total + (row?.errorsTotal[code] ?? 0), 0)

function serviceTotals(rows: Rows, kind: ServiceCounters['kind'], name: string): Counts {
  const row = rows.service(kind, name)
  if (row === undefined) return noCounts
  const refusals = kind === 'listener' ? failures(rows.listener(name), refusedRequests) : 0
  return [row.requestsTotal, row.serverErrorsTotal, refusals, row.responsesTotal[3], row.redirectedOrRefusedTotal ?? 0]
}

const routeTotals = (row: RouteCounters | undefined): Counts =>
  row === undefined
    ? noCounts
    : [
        row.requestsTotal,
        row.serverErrorsTotal ?? 0,
        row.errorsTotal,
        row.clientErrorsTotal ?? 0,
        row.redirectedOrRefusedTotal ?? 0,
      ]

const memberTotals = ({ requestsTotal, connectFailuresTotal, errorsTotal }: MemberCounters): Counts => [
  requestsTotal + connectFailuresTotal,
  connectFailuresTotal + errorsTotal,
  0,
  0,
]

const activity = (row: ListenerCounters | undefined): number => (row?.connectionsTotal ?? 0) + (row?.requestsTotal ?? 0)

/** The members that a node has ejected, or that are down or slow on all nodes. A standby counts only if no member is up. */
export function failedMembers(subject: Subject, nodes: readonly Rows[]): string[] {
  const failed = nodes.flatMap((rows) => {
    const isServed = rows.members({ kind: 'members', owner: subject.owner }).some(({ health }) => health === 'up')
    return rows
      .members(subject)
      .filter(({ health, slow, standby }) =>
        standby === true ? !isServed : health === 'down' || health === 'ejected' || slow === true,
      )
  })
  return [...Map.groupBy(failed, ({ member }) => member)]
    .filter(([, rows]) => rows.length === nodes.length || rows.some(({ health }) => health === 'ejected'))
    .map(([name]) => name)
}

/** The listener's row on a node where it could not be opened. */
export const closedListener = (name: string, nodes: readonly Rows[]): ListenerCounters | undefined =>
  nodes.map((rows) => rows.listener(name)).find((row) => row !== undefined && row.error !== '')
