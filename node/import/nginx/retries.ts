/** `proxy_next_upstream`. By default, nginx tries every server of an upstream after an error or a timeout. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Draft, Part } from '../draft/draft.ts'
import { countOf, type Scope } from './scope.ts'

const maxAttempts = 5
const maxBodyBytes = 65_536

const conditionsOf = (scope: Scope): readonly string[] =>
  scope.last('proxy_next_upstream')?.args ?? ['error', 'timeout']

/** The response statuses that count as failures of a server. 403 and 404 never do. */
export function failureStatuses(scope: Scope): number[] {
  const conditions = conditionsOf(scope)
  return [429, 500, 502, 503, 504].filter((status) => conditions.includes(`http_${status}`))
}

/** The most retries that the file allows; undefined: one for each other server. */
export function retryLimit(scope: Scope, draft: Draft): number | undefined {
  if (conditionsOf(scope).includes('off')) return 0
  const line = scope.last('proxy_next_upstream_tries')
  const tries = line && countOf(line.args[0], line, draft, 0, 11)
  return tries ? tries - 1 : undefined
}

/** The `retries` of a route. @param servers the number of servers of its upstream */
export function routeRetries(scope: Scope, servers: number, draft: Draft): Part | undefined {
  const wanted = Math.min(servers - 1, retryLimit(scope, draft) ?? Infinity)
  if (wanted <= 0) return undefined
  const conditions = conditionsOf(scope)
  const lost = conditions.filter((condition) => !/^(error|timeout|http_50[0234])$/.test(condition))
  if (lost.length > 0) {
    const why = nginxMessages.retryConditionsLost({ conditions: lost.join(', ') })
    draft.note('differs', scope.last('proxy_next_upstream')!, why)
  }
  const pass = scope.last('proxy_pass')
  if (wanted > maxAttempts && pass) draft.note('differs', pass, nginxMessages.retriesLimited({ limit: maxAttempts }))
  const afterSending = [
    ...(conditions.includes('error') ? ['reset'] : []),
    ...(conditions.includes('timeout') ? ['timeout'] : []),
  ]
  return {
    attempts: Math.min(wanted, maxAttempts),
    after: ['connect-failure', ...afterSending],
    statuses: failureStatuses(scope).filter((status) => status >= 500),
    budgetPercent: 100,
    maxBodyBytes,
  }
}
