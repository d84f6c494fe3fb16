/** Validates a pool's health settings, beyond what the schema checks. */
import { anyOf } from '../../../messages/en/common.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { messageAt } from '../../../messages/message.ts'
import { connectingChecks } from '../schema/base/health.ts'
import type { ProblemList } from '../schema/complete.ts'
import { durationMs } from '../values/duration.ts'
import { HealthCheck, type Maintenance } from '../schema/base/health.ts'
import { isGiven, restrictedFields } from '../schema/base/parts.ts'
import { compilePattern } from '../values/pattern.ts'
import { checkHttp2Check } from './http2-check.ts'
import { checkProtocolCheck } from './protocol-check.ts'
import type { Pool } from '../schema/document.ts'
import { checkHeaderSecrets } from './header-secrets.ts'
import { checkReplyHeaders } from './reply-headers.ts'

/** The size limit of a maintenance or fixed response's body, in UTF-8 bytes. */
const maxBodyBytes = 16 * 1024
/** Headers that a check may not set: Haechi sets them itself, or they could split one request into two. */
const ownHeaders = [
  'host',
  'connection',
  'content-length',
  'transfer-encoding',
  'upgrade',
  'expect',
  'te',
  'trailer',
  'keep-alive',
  'proxy-connection',
]

const restricted = restrictedFields(HealthCheck)

/** Refuses fields that the check's type ignores, since it would test less than intended. Type `none` is exempt. */
function checkUses(check: HealthCheck, field: string, out: ProblemList): void {
  if (check.type === 'none') return
  for (const [name, types] of restricted) {
    if (types.includes(check.type) || !isGiven(HealthCheck, check, name)) continue
    out.add(
      `${field}/${name}`,
      rulesMessages.checkFieldUnused({ type: check.type, types: anyOf(types.map((type) => `\`type: ${type}\``)) }),
    )
  }
}

/** Validates a pool's `healthCheck`. `at` is the JSON pointer of the check. */
export function checkActiveHealth(pool: Pool, at: string, out: ProblemList): void {
  const check = pool.healthCheck
  checkUses(check, at, out)
  checkProtocolCheck(pool, at, out)
  checkHttp2Check(pool, at, out)
  const ownPorts =
    (pool.discover ?? []).length === 0 &&
    pool.members.length > 0 &&
    pool.members.every(({ checkPort }) => checkPort !== undefined)
  if (
    check.type === 'http' &&
    pool.tls?.enabled === true &&
    check.port === undefined &&
    check.address === undefined &&
    !ownPorts
  ) {
    out.add(`${at}/type`, rulesMessages.checkNeedsHttps())
  }
  checkStatusRanges(check.expectStatus, `${at}/expectStatus`, out)
  if (check.type === 'script' && (check.script ?? '') === '') out.add(`${at}/script`, rulesMessages.scriptMissing())
  if (check.method === 'CONNECT') out.add(`${at}/method`, rulesMessages.checkConnect())
  if (check.method === 'HEAD' && check.expectBody !== undefined)
    out.add(`${at}/expectBody`, rulesMessages.headHasNoBody())
  if (check.expectBodyPattern !== undefined) {
    const compiled = compilePattern(check.expectBodyPattern)
    if (!compiled.ok)
      out.add(`${at}/expectBodyPattern`, rulesMessages.badPattern({ fault: messageAt(compiled, 'error') }))
    else if (check.expectBody !== undefined)
      out.add(`${at}/expectBodyPattern`, rulesMessages.eitherOr({ one: 'expectBody', other: 'expectBodyPattern' }))
    else if (check.method === 'HEAD') out.add(`${at}/expectBodyPattern`, rulesMessages.headHasNoBody())
  }
  if (check.maxLatency !== undefined && durationMs(check.maxLatency) > durationMs(check.timeout)) {
    out.add(`${at}/maxLatency`, rulesMessages.maxLatency({ timeout: check.timeout, time: check.maxLatency }))
  }
  if (check.connectTimeout !== undefined) {
    const { type, timeout, connectTimeout } = check
    if (!connectingChecks.includes(type)) out.add(`${at}/connectTimeout`, rulesMessages.checkHasNoConnection({ type }))
    else if (durationMs(connectTimeout) > durationMs(timeout))
      out.add(`${at}/connectTimeout`, rulesMessages.maxLatency({ timeout, time: connectTimeout }))
  }
  checkHeaderSecrets(check.headers ?? [], `${at}/headers`, out)
  for (const [index, header] of (check.headers ?? []).entries()) {
    if (ownHeaders.includes(header.name.toLowerCase())) {
      out.add(
        `${at}/headers/${index}/name`,
        header.name.toLowerCase() === 'host'
          ? rulesMessages.checkHostHeader({ name: header.name })
          : rulesMessages.checkHeaderReserved({ name: header.name }),
      )
    }
  }
}

/** Validates a pool's health check, passive health and maintenance settings. `field` is the pool's JSON pointer. */
export function checkPoolHealth(pool: Pool, field: string, out: ProblemList): void {
  checkActiveHealth(pool, `${field}/healthCheck`, out)
  if (pool.closeOnDown === true && (pool.panicThreshold ?? 0) > 0) {
    out.add(`${field}/closeOnDown`, rulesMessages.closeOnDownWithPanic())
  }
  const checks = [pool.healthCheck, ...(pool.additionalChecks ?? [])]
  if (pool.serveWhenSlow === true && checks.some(({ role }) => role !== undefined))
    out.add(`${field}/serveWhenSlow`, rulesMessages.slowWithRole())
  const passive = pool.passiveHealth
  if (passive !== undefined) {
    checkStatusRanges(passive.statuses, `${field}/passiveHealth/statuses`, out)
    if (durationMs(passive.maxEjectionTime) < durationMs(passive.ejectionTime)) {
      out.add(
        `${field}/passiveHealth/maxEjectionTime`,
        rulesMessages.maxEjectionTime({ first: passive.ejectionTime, time: passive.maxEjectionTime }),
      )
    }
  }
  if (pool.maintenance !== undefined) checkLocalReply(pool.maintenance, `${field}/maintenance`, out)
}

/** Validates a local reply: a pool's maintenance response, or a route's fixed response. */
export function checkLocalReply(
  { status, body, headers }: Pick<Maintenance, 'status' | 'body' | 'headers'>,
  field: string,
  out: ProblemList,
): void {
  checkReplyHeaders(headers, `${field}/headers`, out)
  const bytes = new TextEncoder().encode(body).length
  if (bytes > maxBodyBytes) out.add(`${field}/body`, rulesMessages.bodyTooLarge({ max: maxBodyBytes, count: bytes }))
  // Responses with status 204, 205 or 304 cannot have a body (RFC 9110 §15.3.5, §15.3.6, §15.4.5).
  if ((status === 204 || status === 205 || status === 304) && body !== '')
    out.add(`${field}/body`, rulesMessages.statusHasNoBody({ status }))
}

function checkStatusRanges(statuses: string, field: string, out: ProblemList): void {
  for (const range of statuses.split(',')) {
    const [low, high = low] = range.split('-')
    if (Number(low) > Number(high)) out.add(field, rulesMessages.statusRange({ range }))
  }
}
