/** One node's top clients, paths, errors and refusals, from weighted samples, in bounded memory. Pure. */
import { maxTopRows, topWindowsMinutes } from './limits.ts'
import type { TopLists } from './schemas.ts'

/** `weight`: the number of requests that the sample stands for. No text contains a line feed. */
export interface RequestSample {
  readonly weight: number
  readonly listener: string
  readonly client: string
  readonly host: string
  /** Empty for sessions, and for requests that could not be parsed. */
  readonly path: string
  readonly isError: boolean
}

export interface ErrorSample {
  readonly weight: number
  readonly listener: string
  readonly pool: string
  readonly member: string
  readonly status: number
  readonly error: string
}

interface Refusal {
  readonly listener: string
  readonly cause: string
  readonly status: number
}

export interface RefusalSample extends Refusal {
  readonly weight: number
  readonly client: string
}

const refusalKey = ({ listener, cause, status }: Refusal, client = ''): string =>
  `${listener}\n${cause}\n${status}\n${client}`

function refusalRow([key, { requests }]: [string, Count]): TopLists['refusedClients'][number] {
  const [listener = '', cause = '', status, client = ''] = key.split('\n')
  return { client, listener, cause, status: Number(status), refused: requests }
}

const intervalMs = 30_000
const keptIntervals = (Math.max(...topWindowsMinutes) * 60_000) / intervalMs
/** Keys per list in the current interval. A finished interval keeps `maxTopRows`. */
const maxOpenKeys = 1000

interface Count {
  requests: number
  errors: number
}

class Tally {
  #counts = new Map<string, Count>()

  get size(): number {
    return this.#counts.size
  }

  add(key: string, requests: number, errors: number): void {
    const count = this.#counts.get(key)
    if (count === undefined) return void this.#counts.set(key, { requests, errors })
    count.requests += requests
    count.errors += errors
  }

  addAll(other: Tally): void {
    for (const [key, { requests, errors }] of other.#counts) this.add(key, requests, errors)
  }

  largest(limit: number): [string, Count][] {
    return [...this.#counts].sort(([, a], [, b]) => b.requests - a.requests).slice(0, limit)
  }

  keepLargest(limit: number): void {
    if (this.size > limit) this.#counts = new Map(this.largest(limit))
  }
}

/** The lists and the totals, of one interval or of several. */
class Tallies {
  requests = 0
  errors = 0
  refused = 0
  readonly clients = new Tally()
  readonly paths = new Tally()
  readonly failures = new Tally()
  readonly refusals = new Tally()
  readonly refusedClients = new Tally()
  readonly all = [this.clients, this.paths, this.failures, this.refusals, this.refusedClients]

  addPath({ listener, host, path }: Pick<RequestSample, 'listener' | 'host' | 'path'>, count: Count): void {
    this.paths.add(`${listener}\n${host}\n${path}`, count.requests, count.errors)
  }

  addFailure({ listener, pool, member, status, error }: Omit<ErrorSample, 'weight'>, errors: number): void {
    this.failures.add(`${listener}\n${pool}\n${member}\n${status}\n${error}`, errors, errors)
  }

  /** Dropping half at a time leaves a new busy key the time to collect samples. */
  trim(): void {
    for (const tally of this.all) if (tally.size > maxOpenKeys) tally.keepLargest(maxOpenKeys / 2)
  }

  lists(limit: number): TopLists {
    return {
      requests: this.requests,
      errors: this.errors,
      clients: this.clients.largest(limit).map(([client, count]) => ({ client, ...count })),
      paths: this.paths.largest(limit).map(([key, count]) => {
        const [listener = '', host = '', path = ''] = key.split('\n')
        return { listener, host, path, ...count }
      }),
      failures: this.failures.largest(limit).map(([key, { errors }]) => {
        const [listener = '', pool = '', member = '', status, error = ''] = key.split('\n')
        return { listener, pool, member, status: Number(status), error, errors }
      }),
      refused: this.refused,
      refusals: this.refusals
        .largest(limit)
        .map(refusalRow)
        .map(({ client: _client, ...row }) => row),
      refusedClients: this.refusedClients.largest(limit).map(refusalRow),
    }
  }
}

export class RecentTop {
  /** Oldest first; the last one takes new samples. */
  #intervals: { readonly number: number; readonly tallies: Tallies }[] = []

  /** Entries held, of all lists and intervals. */
  get size(): number {
    return this.#intervals.flatMap(({ tallies }) => tallies.all).reduce((sum, { size }) => sum + size, 0)
  }

  /** @param nowMs monotonic */
  add(requests: readonly RequestSample[], errors: readonly ErrorSample[], nowMs: number): void {
    const tallies = this.#current(nowMs)
    for (const sample of requests) {
      const count = { requests: sample.weight, errors: sample.isError ? sample.weight : 0 }
      tallies.requests += count.requests
      tallies.clients.add(sample.client, count.requests, count.errors)
      if (sample.path !== '') tallies.addPath(sample, count)
    }
    for (const sample of errors) {
      tallies.errors += sample.weight
      tallies.addFailure(sample, sample.weight)
    }
    tallies.trim()
  }

  addRefusals(samples: readonly RefusalSample[], nowMs: number): void {
    const tallies = this.#current(nowMs)
    for (const sample of samples) {
      tallies.refused += sample.weight
      tallies.refusals.add(refusalKey(sample), sample.weight, 0)
      tallies.refusedClients.add(refusalKey(sample, sample.client), sample.weight, 0)
    }
    tallies.trim()
  }

  #current(nowMs: number): Tallies {
    const number = Math.floor(nowMs / intervalMs)
    const last = this.#intervals.at(-1)
    if (last?.number === number) return last.tallies
    for (const tally of last?.tallies.all ?? []) tally.keepLargest(maxTopRows)
    const tallies = new Tallies()
    this.#intervals = [...this.#intervals.filter((old) => old.number >= number - keptIntervals), { number, tallies }]
    return tallies
  }

  /** The lists of every interval that overlaps the last `minutes`. */
  read(minutes: number, nowMs: number): TopLists {
    const first = Math.floor((nowMs - minutes * 60_000) / intervalMs)
    const sum = new Tallies()
    for (const { number, tallies } of this.#intervals) {
      if (number < first) continue
      sum.requests += tallies.requests
      sum.errors += tallies.errors
      sum.refused += tallies.refused
      sum.all.forEach((tally, at) => tally.addAll(tallies.all[at]!))
    }
    return sum.lists(maxTopRows)
  }
}

/** Adds up the lists of several nodes. */
export function mergeTop(nodes: readonly TopLists[], limit: number): TopLists {
  const sum = new Tallies()
  for (const { requests, errors, clients, paths, failures, refused, refusals, refusedClients } of nodes) {
    sum.requests += requests
    sum.errors += errors
    for (const row of clients) sum.clients.add(row.client, row.requests, row.errors)
    for (const row of paths) sum.addPath(row, row)
    for (const row of failures) sum.addFailure(row, row.errors)
    sum.refused += refused
    for (const row of refusals) sum.refusals.add(refusalKey(row), row.refused, 0)
    for (const row of refusedClients) sum.refusedClients.add(refusalKey(row, row.client), row.refused, 0)
  }
  return sum.lists(limit)
}
