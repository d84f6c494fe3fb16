/** `set_real_ip_from` and `real_ip_header` as the `clientAddress` of a listener. Pure. */
import type { Part } from '../draft/draft.ts'
import { networkOf } from '../draft/route-match.ts'
import type { Scope } from './scope.ts'

/** undefined: the address is not taken from a header, or a trusted source is a host name. */
export function clientAddressOf(scope: Scope): Part | undefined {
  const header = scope.value('real_ip_header') ?? 'X-Real-IP'
  const sources = scope.all('set_real_ip_from').filter(({ args }) => args[0] !== 'unix:')
  const trusted = [...new Set(sources.map(({ args }) => networkOf(args[0] ?? '')))]
  // nginx does not parse the syntax of Forwarded.
  if (/^(proxy_protocol|forwarded)$/i.test(header) || trusted.length === 0 || trusted.includes(undefined))
    return undefined
  return { header, trusted, recursive: scope.value('real_ip_recursive') === 'on' }
}
