/** Validates the routes of an https listener that pass TLS through. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { hostsMayOverlap } from '../overlap/overlap.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { Listener, Pool } from '../schema/document.ts'
import { guardFields } from '../values/guard-fields.ts'
import { guardNames, isDenyRoute, isEnabled } from '../values/guards.ts'
import { entriesWith } from '../values/per-part.ts'
import { rulesOf } from '../schema/rule-parts.ts'

const requestGuards = guardNames.filter((name) => guardFields[name] === 'request')

/** The first of a listener's settings that works only on decrypted requests, and may refuse them. */
export function requestGuardOf(settings: Readonly<Record<string, unknown>>): string | undefined {
  return requestGuards.find((name) => isEnabled(settings[name]))
}

/** The first of a listener's rules that may refuse requests for one of these hosts, such as `rules/0`. */
function refusingRuleOf(listener: Listener, hosts: readonly string[]): string | undefined {
  const found = rulesOf(listener).find(({ rule }) => isDenyRoute(rule) && hostsMayOverlap(rule, { hosts }))
  return found?.field.slice(1)
}

export function checkPassthroughRoutes(
  listener: Listener,
  field: string,
  pools: ReadonlyMap<string, Pool>,
  out: ProblemList,
): void {
  for (const [index, route] of entriesWith(listener.routes, 'passthrough')) {
    if (route.passthrough !== true) continue
    const at = `${field}/routes/${index}`
    if (listener.protocol !== 'https')
      out.add(`${at}/passthrough`, rulesMessages.needsField({ field: 'protocol: https' }))
    const guard =
      (listener.tls?.clientAuth.mode ?? 'none') === 'none'
        ? (requestGuardOf(listener) ?? refusingRuleOf(listener, route.hosts))
        : 'tls.clientAuth'
    if (guard !== undefined) out.add(`${at}/passthrough`, rulesMessages.passthroughBypasses({ guard }))
    if (route.hosts.length === 0) out.add(`${at}/passthrough`, rulesMessages.needsField({ field: 'hosts' }))
    const pool = pools.get(route.pool ?? '')
    const type = pool?.persistence?.type ?? 'none'
    if (type !== 'none' && type !== 'source')
      out.add(`${at}/pool`, rulesMessages.persistenceNeedsHttp({ pool: pool!.name, type, protocol: 'tls-passthrough' }))
  }
}
