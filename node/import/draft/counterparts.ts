/** Directives that are not translated, although Haechi has a setting for the same purpose. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Message } from '../../../messages/message.ts'

const counterparts: readonly (readonly [directive: RegExp, field: string])[] = [
  [/^(health_check\w*|match|check(_http_\w+)?)$/, 'pools[].healthCheck'],
  [/^(auth|auth_\w+|http_auth\w*)$/, 'authProviders'],
  [/^mirror\w*$/, 'routes[].mirror'],
  [/^(expires|more_(set|clear)_(input_)?headers|replace-(header|value))$/, 'routes[].headers'],
  [/^(retry-on|(proxy|grpc)_next_upstream_timeout)$/, 'routes[].retries'],
  [/^(rate-limit|max(conn|sess|ssl)rate)$/, 'listeners[].rateLimit'],
  [/^(errorloc\d*|http-error)$/, 'listeners[].errorPages'],
  [/^(geoip_\w+)$/, 'geoDatabases'],
  [/^(email-alert|mailers)$/, 'alarms'],
  [/^(proxy_cache\w+)$/, 'routes[].cache'],
  [/^(compression|gzip_\w+)$/, 'routes[].compression'],
  [/^(opentracing|opentelemetry)\w*$/, 'tracing'],
  [/^set-timeout$/, 'routes[].timeouts'],
  [/^set-priority-(class|offset)$/, 'routes[].priority'],
  [/^((proxy|grpc)_ssl_crl)$/, 'pools[].tls'],
]

/** The note for words that are not translated. It names Haechi's setting, if the first word has one. */
export function notTranslated(what: string): Message {
  const keyword = /^[\w-]*/.exec(what)![0]
  const field = counterparts.find(([directive]) => directive.test(keyword))?.[1]
  return field === undefined ? importsMessages.unsupported({ what }) : importsMessages.setByHand({ what, field })
}
