/** The setting behind an error that no filter has caused. */
import { refusalMessages } from '../../../../messages/en/refusal.ts'
import type { Message } from '../../../../messages/message.ts'
import { formatDuration } from '../../../config/values/duration.ts'
import type { ListenerPlan, PoolPlan } from '../route/table.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import { memberRemedy } from '../../../config/values/tls-remedy.ts'
import type { Shared } from '../shared/memory.ts'
import type { Rule } from '../telemetry/refusal-record.ts'
import type { Exchange } from './exchange.ts'
import { Fault } from './message/head.ts'

type Cause = Rule & { readonly detail?: Message | undefined }

/** What is wrong with a request head, by `Fault`. */
const faultDetails: Readonly<Record<number, () => Message>> = {
  [Fault.badRequestLine]: refusalMessages.badRequestLine,
  [Fault.badTarget]: refusalMessages.badTarget,
  [Fault.badFieldName]: refusalMessages.badFieldName,
  [Fault.badFieldValue]: refusalMessages.badFieldValue,
  [Fault.folding]: refusalMessages.folding,
  [Fault.bareLineFeed]: refusalMessages.bareLineFeed,
  [Fault.badHost]: refusalMessages.badHost,
  [Fault.badContentLength]: refusalMessages.badFraming,
  [Fault.badTransferEncoding]: refusalMessages.badFraming,
  [Fault.bothFramings]: refusalMessages.badFraming,
  [Fault.badUpgrade]: refusalMessages.badUpgrade,
}

const field = (owner: string, name: string, value?: string | number): Rule => ({
  setting: `${owner}/${name}`,
  values: value === undefined ? '' : `${name}: ${value}`,
})
const timeout = (owner: string, name: string, ms: number): Rule => field(owner, name, formatDuration(ms))

export function causeOf(exchange: Exchange, code: ErrorCode | '', plan: ListenerPlan, shared: Shared): Cause {
  const { action, pool, trail } = exchange
  const listener = `listeners/${plan.name}`
  const route = `${listener}/routes/${action.name}`
  if (code === 'no-route') return field(listener, 'routes')
  if (code === 'misdirected-request') return field(listener, 'tls')
  if (code === 'request-timeout') return timeout(listener, 'requestHeadTimeout', plan.requestHeadMs)
  if (code === 'head-too-large')
    return { setting: listener, values: `maxHeadBytes: ${plan.maxHeadBytes}, maxHeaders: ${plan.maxHeaders}` }
  if (code === 'bad-request' && trail.head !== undefined && trail.nextFilter === 0)
    return { ...field(listener, 'normalizePath', plan.normalizePath), detail: refusalMessages.ambiguousPath() }
  if (code === 'body-too-large') {
    const { owner = 'listener' } = action.bodyLimit ?? {}
    const place = typeof owner === 'object' ? owner.id : { route, listener }[owner]
    return field(place, 'maxRequestBodyBytes', action.maxRequestBodyBytes)
  }
  if (code === 'route-timeout' && action.requestMs > 0 && (pool !== undefined || action.requestMs <= plan.clientIdleMs))
    return timeout(`${route}/timeouts`, 'request', action.requestMs)
  if (code === 'route-timeout' || code === 'client-timeout')
    return timeout(listener, 'clientIdleTimeout', plan.clientIdleMs)
  if (code === 'member-timeout' && action.serverIdleMs > 0)
    return timeout(`${route}/timeouts`, 'serverIdle', action.serverIdleMs)
  if (code === 'member-tls-failed' && pool !== undefined)
    return { ...field(`pools/${pool.plan.name}`, 'tls'), detail: memberRemedy(trail.failures?.at(-1)?.detail ?? '') }
  return (
    (pool && poolCauseOf(code, pool.plan, shared)) ?? { setting: '', values: '', detail: faultDetails[trail.fault]?.() }
  )
}

const poolFields: Readonly<Partial<Record<ErrorCode | '', string>>> = {
  'member-connect-failed': 'members',
  'member-closed': 'members',
  'bad-member-response': 'members',
  'member-drained': 'drainTimeout',
  'member-down': 'closeOnDown',
  'circuit-open': 'circuitBreaker',
  'concurrency-limit': 'concurrencyLimit',
  maintenance: 'maintenance',
}

function poolCauseOf(code: ErrorCode | '', plan: PoolPlan, shared: Shared): Cause | undefined {
  const { queue, members } = plan
  const pool = `pools/${plan.name}`
  if (code === 'member-connect-timeout') return timeout(pool, 'connectTimeout', plan.connectMs)
  if (code === 'member-timeout') return timeout(pool, 'serverIdleTimeout', plan.serverIdleMs)
  if (code === 'queue-full') return field(`${pool}/queue`, 'maxLength', queue?.maxLength)
  if (code === 'queue-timeout') return queue && timeout(`${pool}/queue`, 'timeout', queue.timeoutMs)
  if (code === 'no-member-available') {
    const counts = { up: members.filter(({ slot }) => shared.health(slot) === 'up').length, total: members.length }
    const detail = counts.up === 0 ? refusalMessages.noMemberUp() : refusalMessages.membersBusy(counts)
    return { ...field(pool, 'members'), detail }
  }
  const name = poolFields[code]
  return name === undefined ? undefined : field(pool, name)
}
