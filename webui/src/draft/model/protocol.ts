/**
 * Changes a listener's protocol, and removes the fields that the new one does not use: the node would refuse them, and
 * no panel would show them. The removed fields can be listed for the user. Pure.
 */
import type { Listener, Route } from '../../../../node/api/contract/types.ts'
import { sameValue } from './difference.ts'
import { withHttp2Field } from './http2.ts'
import { newListener, newListenerTls, withOptional } from './operations.ts'
import { appliesTo, onlyApplicable, propertiesOf, type Property } from './metadata.ts'

type Protocol = Listener['protocol']

const http: readonly Protocol[] = ['http', 'https']
const path = '/listeners/[]'

export function withProtocol(listener: Listener, protocol: Protocol): Listener {
  if (protocol === 'dns') return asDnsListener(listener)
  const routes = protocol === listener.protocol ? listener.routes : routesFor(listener.routes, protocol)
  let next = onlyApplicable<Listener>(path, { ...listener, protocol, routes }, protocol)
  const seesRequests = http.includes(protocol)
  if (!seesRequests && next.proxyProtocol !== 'accept')
    next = { ...next, requestHeadTimeout: newListener('').requestHeadTimeout }
  if (!seesRequests && next.rateLimit !== undefined) next = { ...next, rateLimit: bySource(next.rateLimit) }
  if (seesRequests) next = withHttp2Field(next, protocol === 'https' ? 'cleartext' : 'enabled', undefined)
  if (protocol === 'https') return { ...next, tls: { ...(next.tls ?? newListenerTls), alpn: [] } }
  if (next.tls?.clientAuth.forwardHeaders === true)
    return { ...next, tls: { ...next.tls, clientAuth: { ...next.tls.clientAuth, forwardHeaders: false } } }
  return next
}

/** A dns listener is no proxy, so it has only these fields. */
const dnsFields = new Set(
  'name description enabled vip address port protocol allow deny maxConnections maxConnectionsPerSource responsesPerSecond'.split(
    ' ',
  ),
)

function asDnsListener(listener: Listener): Listener {
  const kept = Object.entries(listener).filter(([field]) => dnsFields.has(field))
  return { ...newListener(listener.name), ...Object.fromEntries(kept), protocol: 'dns' }
}

type RateLimit = NonNullable<Listener['rateLimit']>
const bySource = (limit: RateLimit): RateLimit => ({
  ...withOptional(withOptional(withOptional(limit, 'header', undefined), 'delayAfter', undefined), 'value', undefined),
  key: 'source',
})

/** TLS passthrough sees only the server name, so a route with other conditions would match more than before. */
function routesFor(routes: readonly Route[], protocol: Protocol): Route[] {
  if (http.includes(protocol)) return routes.filter(({ match }) => (match?.alpn ?? match?.notTls) === undefined)
  if (protocol !== 'tls-passthrough') return []
  return routes
    .filter(
      ({ hosts, paths, match, pool }) =>
        hosts.length > 0 && paths.length === 0 && match === undefined && pool !== undefined,
    )
    .map((route) => {
      const { rateLimit, timeouts, ...kept } = onlyApplicable(`${path}/routes/[]`, route, protocol)
      const { request: _, ...others } = timeouts ?? {}
      return {
        ...kept,
        ...(rateLimit === undefined ? {} : { rateLimit: bySource(rateLimit) }),
        ...(Object.keys(others).length === 0 ? {} : { timeouts: others }),
      }
    })
}

/** The fields that a change of the protocol removed or reset: routes, then optional settings, then limits. */
export function lostFields(before: Listener, after: Listener): (keyof Listener)[] {
  const rank = ({ name, optional }: Property) => (name === 'routes' ? 0 : optional === true ? 1 : 2)
  return propertiesOf(path)
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap((property) => {
      const field = property.name as keyof Listener
      if (field === 'routes' || field === 'requestHeadTimeout')
        return sameValue(before[field], after[field]) ? [] : field
      // `trustedSources` goes with `proxyProtocol`, and a setting that was off is no loss.
      const remains = after.protocol === 'dns' ? dnsFields.has(field) : appliesTo(property, after.protocol)
      if (remains || field === 'trustedSources' || before[field] === 'off') return []
      return sameValue(before[field], after[field]) ? [] : field
    })
}

/** Names of the routes that were removed or lost a setting. */
export function lostRoutes(before: Listener, after: Listener): string[] {
  return before.routes.filter((route) => !after.routes.some((one) => sameValue(one, route))).map(({ name }) => name)
}
