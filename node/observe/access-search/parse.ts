/** Parses the lines that `../access-log/access-line.ts` writes. One file can mix all formats. */
import type { AccessEntry } from './schemas.ts'

export type ParsedLine = Omit<AccessEntry, 'node'>

/** The combined format appends to this. A quote in the request line is always escaped as `\x22`. */
const commonFormat = /^(\S*) - - \[(\d\d)\/(\w{3})\/(\d{4}):([\d:]{8}) \+0000\] "([^"]*)" (\d{3}|-) (\d+)/

export const isJsonLine = (line: string): boolean => line.startsWith('{')

/** @returns undefined: it is not a line of the access log, or a crash has truncated it */
export function parseAccessLine(line: string): ParsedLine | undefined {
  const fields = isJsonLine(line) ? jsonFields(line) : commonFields(line)
  const atEpochMs = Date.parse(text(fields.time))
  if (Number.isNaN(atEpochMs)) return undefined
  return {
    atEpochMs,
    protocol: text(fields.protocol) || 'http',
    client: text(fields.client),
    method: text(fields.method),
    host: text(fields.host),
    target: text(fields.target),
    status: Number(fields.status) || 0,
    error: text(fields.error),
    reference: text(fields.reference),
    listener: text(fields.listener),
    route: text(fields.route),
    pool: text(fields.pool),
    member: text(fields.member),
    totalMs: typeof fields.totalMs === 'number' ? fields.totalMs : null,
    bytesOut: Number(fields.bytesOut) || 0,
    line,
  }
}

const text = (value: unknown): string => (typeof value === 'string' ? value : '')

function jsonFields(line: string): Record<string, unknown> {
  try {
    return JSON.parse(line) as Record<string, unknown>
  } catch {
    return {}
  }
}

function commonFields(line: string): Record<string, unknown> {
  const found = commonFormat.exec(line)
  if (found === null) return {}
  const [, client, day, month, year, clock, request = '', status, bytesOut] = found
  const time = `${day} ${month} ${year} ${clock} GMT`
  const [method, escaped] = request.split(' ')
  // A session has its protocol in place of the request line, and a request that could not be parsed has a dash.
  if (escaped === undefined) return { time, client, status, bytesOut, protocol: request === '-' ? '' : request }
  const target = escaped.replaceAll(/\\x([\da-f]{2})/g, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)))
  return { time, client, status, bytesOut, method, target }
}
