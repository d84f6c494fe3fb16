/** Which settings xDS clients can apply. The lists name what is allowed, so a new guard is refused by default. */
import { annotationsOf, isGiven } from '../../config/schema/base/parts.ts'
import { Listener, Route } from '../../config/schema/document.ts'

const names = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/))

/** Apart from the routing, these concern only the listener's own connections and logs. */
const listenerFields = names(`name vip address port portEnd protocol routes pool requestHeadTimeout clientKeepAlive
  clientIdleTimeout tunnelTimeout maxConnections maxHeadBytes maxHeaders forwardedHeaders forward proxyProtocol
  trustedSources transparent drainTimeout tcpKeepalive normalizePath via keepDestinationScheme errorPages http2 http3
  clientAddress accessLog requestId trace tls alarms description enabled`)
/** gRPC has no redirects, so the `rewriteRedirects` of a published site makes no difference. */
const routeFields = names('name description hosts paths match pool pools split timeouts rewriteRedirects')
const matchFields = names('pathsExact ignoreCase headers')
/** gRPC hides these from its route matching. */
const hiddenHeader = /^(grpc-.*|.*-bin|host|te|user-agent|content-type)$/i

/** The fields outside `allowed` that have an effect. */
function otherFields<Value extends object>(
  schema: { readonly properties: object },
  value: Value,
  allowed: ReadonlySet<string>,
): string[] {
  return (Object.keys(value) as (keyof Value & string)[]).filter(
    (key) =>
      !allowed.has(key) &&
      isGiven(schema, value, key) &&
      value[key] !== annotationsOf((schema.properties as Record<string, object>)[key]!).implied &&
      (value[key] as { readonly enabled?: boolean }).enabled !== false,
  )
}

/** Like the function below, returns JSON pointers relative to the object. */
export function unsupportedInListener(listener: Listener): string[] {
  const fields = otherFields(Listener, listener, listenerFields)
  return (listener.tls?.clientAuth.mode ?? 'none') === 'none' ? fields : [...fields, 'tls/clientAuth']
}

export function unsupportedInRoute(route: Route): string[] {
  const fields = otherFields(Route, route, routeFields)
  if (route.split === 'source') fields.push('split')
  for (const key of Object.keys(route.timeouts ?? {})) if (key !== 'request') fields.push(`timeouts/${key}`)
  if (route.match === undefined) return fields
  for (const key of otherFields(Route.properties.match, route.match, matchFields)) fields.push(`match/${key}`)
  for (const [at, { name, regex, secret, not }] of route.match.headers.entries()) {
    // In xDS, a negated condition does not match an absent header, and regular expressions have another syntax.
    if (not) fields.push(`match/headers/${at}/not`)
    if (regex !== undefined) fields.push(`match/headers/${at}/regex`)
    // Every xDS client would get the value.
    if (secret !== undefined) fields.push(`match/headers/${at}/secret`)
    if (hiddenHeader.test(name)) fields.push(`match/headers/${at}/name`)
  }
  return fields
}
