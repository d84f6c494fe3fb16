/** Builds the record of a refused or failed request from its exchange. Runs for a limited number of them per second. */
import { coded } from '../../../../messages/message.ts'
import { maxHostLength, maxPathLength } from '../../../observe/requests/limits.ts'
import type { ListenerPlan } from '../route/table.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { Shared } from '../shared/memory.ts'
import { fixedResponse, type AttemptStep, type FilterStep, type RefusalRecord } from '../telemetry/refusal-record.ts'
import type { Exchange } from './exchange.ts'
import { causeOf } from './refusal-cause.ts'
import type { RequestLine, Upstream } from './stream.ts'
import { isUnixAddress } from '../../../config/values/unix-address.ts'

const maxMethodLength = 16
const maxAttempts = 12
const maxDetailLength = 200

export function describeRefusal(
  exchange: Exchange,
  upstream: Upstream,
  code: ErrorCode | '',
  listener: ListenerPlan,
  shared: Shared,
): Omit<RefusalRecord, 'id' | 'time' | 'node' | 'status'> {
  const { trail } = exchange
  const { method, ...line } = requestLineOf(exchange, upstream)
  const { originalHost: host = line.host, originalTarget: target = line.target } = exchange.trail.head ?? exchange.trail
  const filters = filterStepsOf(exchange)
  const refusing = filters.find(({ verdict }) => verdict === 'refused')
  const cause = refusing === undefined ? causeOf(exchange, code, listener, shared) : { ...refusing, detail: undefined }
  const attempts = attemptStepsOf(exchange, code)
  return {
    cause: code || fixedResponse,
    setting: cause.setting,
    values: cause.values,
    ...coded('detail', trail.detail?.() ?? cause.detail),
    client: Buffer.from(exchange.client.address).toString('latin1'),
    method: visible(method, maxMethodLength),
    host: visible(host, maxHostLength).toLowerCase(),
    // The query and path parameters can hold credentials.
    path: method === '' ? '' : visible(/^[^?#;]*/.exec(target)![0], maxPathLength) || '/',
    revision: trail.revision,
    listener: listener.name,
    route: exchange.action.name,
    pool: exchange.pool?.plan.name ?? '',
    filters,
    attempts,
    totalMs: rounded(performance.now() - exchange.arrivedMs),
  }
}

/** Prefer the access-log record, because it was taken before any rewrite. */
function requestLineOf(exchange: Exchange, upstream: Upstream): RequestLine {
  const { note } = exchange
  const { head } = exchange.trail
  const text = (start: number, end: number): string => (note?.bytes ?? head!.buffer).toString('latin1', start, end)
  if (note !== undefined) {
    const { methodEnd, targetEnd, hostEnd } = note
    return { method: text(0, methodEnd), host: text(targetEnd, hostEnd), target: text(methodEnd, targetEnd) }
  }
  if (head === undefined) return upstream.requestLine()
  const { start, methodEnd, hostStart, hostEnd, targetStart, targetEnd } = head
  return { method: text(start, methodEnd), host: text(hostStart, hostEnd), target: text(targetStart, targetEnd) }
}

function filterStepsOf(exchange: Exchange): FilterStep[] {
  const { rules } = exchange.action.filters
  const { rule: stated, nextFilter, waivedRule, waiver } = exchange.trail
  const passed = rules.slice(0, Math.max(0, nextFilter - 1)).flat()
  const own = rules[nextFilter - 1] ?? []
  const current = stated === undefined || own.includes(stated) || passed.includes(stated) ? own : [stated]
  // A paused request may also end by a timeout or by its body, which is not the filter's verdict.
  const refusing = stated ?? (exchange.pausedHead(exchange.id) === undefined ? current[0] : undefined)
  if (refusing !== undefined) passed.push(...current.slice(0, current.indexOf(refusing) + 1))
  return [...new Set([...passed, ...current, ...rules.slice(nextFilter).flat()])].map((rule) => {
    if (rule === waivedRule && rule !== stated) return { ...rule, verdict: waiver }
    if (passed.includes(rule)) return { ...rule, verdict: rule === refusing ? 'refused' : 'passed' }
    return { ...rule, verdict: refusing === undefined && current.includes(rule) ? 'interrupted' : 'not-reached' }
  })
}

function attemptStepsOf(exchange: Exchange, code: ErrorCode | ''): AttemptStep[] {
  const { trail, attempts } = exchange
  if (code !== '' && attempts.index >= 0 && attempts.count > (trail.failures?.length ?? 0))
    trail.addFailure(attempts.member, exchange.chosenMs, code)
  return (trail.failures ?? [])
    .slice(-maxAttempts)
    .map(({ member: { name, address, port }, outcome, ...failure }) => ({
      member: name,
      address: isUnixAddress(address)
        ? address
        : `${address.includes(':') ? `[${address}]` : address}:${port || exchange.client.port}`,
      startMs: rounded(failure.startMs - exchange.arrivedMs),
      durationMs: rounded(failure.endMs - failure.startMs),
      error: typeof outcome === 'number' ? '' : outcome,
      detail: typeof outcome === 'number' ? `HTTP ${outcome}` : failure.detail.slice(0, maxDetailLength),
    }))
}

const rounded = (ms: number): number => Math.round(ms * 100) / 100

/** Percent-encodes every byte that is not visible ASCII. */
function visible(text: string, limit: number): string {
  const escape = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`
  return text
    .slice(0, limit)
    .replaceAll(/[^!-~]/g, escape)
    .slice(0, limit)
}
