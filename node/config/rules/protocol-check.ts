/** Validates send/expect health checks, and the built-in protocol checks such as MySQL and LDAP. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { messageAt } from '../../../messages/message.ts'
import type { ProblemList } from '../schema/complete.ts'
import { compilePattern } from '../values/pattern.ts'
import { roleOfPath } from '../values/role-path.ts'
import { isProtocolCheck } from '../schema/base/protocol-check.ts'
import type { HealthCheck, Member, Pool } from '../schema/document.ts'

/** Lists the regular expressions that a health check uses. */
export function patternsOfCheck({ expectBodyPattern, steps = [] }: HealthCheck): string[] {
  return [expectBodyPattern, ...steps.map(({ pattern }) => pattern)].filter((pattern) => pattern !== undefined)
}

/** Whether a pool may select its members by replication role. A tracked pool or an agent often does. */
export function checksRole({ healthCheck, additionalChecks = [], trackPool, agentCheck }: Pool): boolean {
  if ((trackPool ?? agentCheck) !== undefined) return true
  return [healthCheck, ...additionalChecks].some(
    (check) => check.type !== 'none' && (check.role ?? roleOfPath(check)) !== undefined,
  )
}

/** Whether a health check connects to the same address and port as the member's traffic. Never for port 0. */
export function probesTrafficPort(check: HealthCheck, member: Member): boolean {
  return check.address === undefined && (member.checkPort ?? check.port ?? member.port) === member.port
}

/** Validates the steps, login and TLS of a pool's health check. `at` is the JSON pointer of the check. */
export function checkProtocolCheck(pool: Pool, at: string, out: ProblemList): void {
  if (pool.healthCheck.type === 'radius') checkRadius(pool.healthCheck, at, out)
  checkSteps(pool.healthCheck, at, out)
  if (!isProtocolCheck(pool.healthCheck.type)) return
  checkLogin(pool.healthCheck, at, out)
  checkTls(pool, at, out)
}

function checkSteps({ steps = [], send = '', expect = '' }: HealthCheck, at: string, out: ProblemList): void {
  if (steps.length > 0 && send + expect !== '') out.add(`${at}/steps`, rulesMessages.stepsWithSend())
  for (const [index, step] of steps.entries()) {
    if ((step.send ?? step.expect ?? step.contains ?? step.pattern) === undefined) {
      out.add(`${at}/steps/${index}`, rulesMessages.emptyStep())
    }
    const compiled = step.pattern === undefined ? undefined : compilePattern(step.pattern)
    if (compiled?.ok === false)
      out.add(`${at}/steps/${index}/pattern`, rulesMessages.badPattern({ fault: messageAt(compiled, 'error') }))
  }
}

function checkRadius({ type, secret, user, password }: HealthCheck, at: string, out: ProblemList): void {
  if (secret === undefined) out.add(`${at}/secret`, rulesMessages.radiusNeedsSecret())
  if (user === undefined && password !== undefined) out.add(`${at}/user`, rulesMessages.checkNeedsUser({ type }))
}

function checkLogin({ type, user, password }: HealthCheck, at: string, out: ProblemList): void {
  const needsUser = type === 'postgresql' || type === 'mysql' || (type === 'ldap' && password !== undefined)
  if (needsUser && user === undefined) out.add(`${at}/user`, rulesMessages.checkNeedsUser({ type }))
  // RFC 4513 §5.1.2: an LDAP bind with a name and no password may succeed without authenticating anybody.
  if ((type === 'redis' || type === 'ldap') && user !== undefined && password === undefined) {
    out.add(`${at}/password`, rulesMessages.checkNeedsPassword({ type }))
  }
}

/** Validates a check that uses TLS only with `tls: true`. `at` is the JSON pointer of the check. */
export function checkTls(
  { healthCheck: check, members, discover = [], tls }: Pool,
  at: string,
  out: ProblemList,
): void {
  if (check.tls === true) return
  if (check.verify === true) out.add(`${at}/verify`, rulesMessages.needsCheckTls())
  if (check.sni !== undefined) out.add(`${at}/sni`, rulesMessages.needsCheckTls())
  const probesSources = discover.length > 0 && check.port === undefined && check.address === undefined
  if (tls?.enabled === true && (probesSources || members.some((member) => probesTrafficPort(check, member)))) {
    out.add(`${at}/tls`, rulesMessages.checkNeedsTls())
  }
}
