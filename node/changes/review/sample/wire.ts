/** A node's sample as one message to its peers. It has ages instead of times, because the nodes' clocks differ. */
import type { RecordedRequest } from '../../../traffic/proxy/telemetry/replay-tap.ts'
import { thin } from './reservoir.ts'

/** Below the limit of a message between services. */
const maxBytes = 220 * 1024

/** A newer version may append columns. */
const columns = Object.entries({
  weight: 'number',
  atMs: 'number',
  listener: 'string',
  client: 'string',
  method: 'string',
  host: 'string',
  path: 'string',
  names: 'object',
  bodyBytes: 'number',
  isTruncated: 'boolean',
} satisfies Record<Exclude<keyof RecordedRequest, 'endpoint'>, string>) as [keyof RecordedRequest, string][]

/** An upper bound for a row in MessagePack. */
const bytesOf = ({ listener, client, method, host, path, names }: RecordedRequest): number =>
  45 + Buffer.byteLength(listener + client + method + host + path) + 5 * names.length

export function toRows(requests: readonly RecordedRequest[], nowMs: number): unknown[][] {
  const bytes = requests.reduce((sum, request) => sum + bytesOf(request), 0)
  if (bytes > maxBytes) return toRows(thin(requests, Math.floor((0.95 * requests.length * maxBytes) / bytes)), nowMs)
  return requests.map((request) => columns.map(([key]) => (key === 'atMs' ? nowMs - request.atMs : request[key])))
}

/** Undefined: the message cannot be read. */
export function fromRows(rows: unknown, nowMs: number): RecordedRequest[] | undefined {
  if (!Array.isArray(rows) || !rows.every(isRow)) return undefined
  return rows.map((row) => {
    const request = Object.fromEntries(columns.map(([key], at) => [key, row[at]])) as unknown as RecordedRequest
    return { ...request, atMs: nowMs - request.atMs }
  })
}

const isRow = (row: unknown): row is unknown[] =>
  Array.isArray(row) &&
  columns.every(([key, type], at) => (key === 'names' ? Array.isArray(row[at]) : typeof row[at] === type))
