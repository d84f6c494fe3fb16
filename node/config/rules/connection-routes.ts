/** Validates routes that choose the pool of a whole connection or UDP session. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { Listener, Route } from '../schema/document.ts'
import { entriesWith } from '../values/per-part.ts'

const fields = new Set(['name', 'hosts', 'paths', 'pool', 'pools'])
const tcpConditions = new Set(['sources', 'ports', 'poolHealth', 'alpn', 'notTls'])
const tcpTimeouts = new Set(['tunnel'])

/**
 * Whether this is a managed layer 4 listener whose routes have only pools and, with TLS, server names. Without TLS,
 * nothing tells connections apart, so there is one route.
 */
export function hasConnectionRoutes({ managedBy, protocol, forward = 'proxy', tls, routes }: Listener): boolean {
  if (managedBy === undefined || forward !== 'proxy' || routes.length === 0) return false
  if (protocol !== 'tcp' && protocol !== 'udp' && protocol !== 'tls-passthrough') return false
  const hasNames = protocol === 'tls-passthrough' || tls !== undefined
  return routes.every(
    (route) =>
      (hasNames ? route.hosts.length > 0 : route.hosts.length === 0 && routes.length === 1) &&
      route.paths.length === 0 &&
      Object.keys(route).every((key) => fields.has(key)),
  )
}

export function checkConnectionRoutes(listener: Listener, field: string, out: ProblemList): void {
  const { protocol, routes, forward = 'proxy' } = listener
  checkHelloConditions(listener, field, out)
  if ((protocol !== 'tcp' && protocol !== 'udp') || hasConnectionRoutes(listener)) return
  if (routes.length > 0) {
    if (protocol === 'udp') out.add(`${field}/routes`, rulesMessages.routesNeedHttp({ protocol }))
    else if (forward !== 'proxy') out.add(`${field}/routes`, rulesMessages.needsField({ field: 'forward: proxy' }))
    else return checkTcpRoutes(listener, field, out)
  }
  if (listener.pool === undefined) out.add(`${field}/pool`, rulesMessages.poolMissing({ protocol }))
}

function checkTcpRoutes({ routes, protocol, tls }: Listener, field: string, out: ProblemList): void {
  const allowOnly = (allowed: ReadonlySet<string>, at: string, settings: object = {}): void => {
    for (const [key, value] of Object.entries(settings))
      if (!allowed.has(key) && value !== false && !(Array.isArray(value) && value.length === 0))
        out.add(`${at}/${key}`, rulesMessages.notForProtocol({ protocol }))
  }
  for (const [index, route] of routes.entries()) {
    const at = `${field}/routes/${index}`
    if (route.hosts.length > 0 && tls === undefined) out.add(`${at}/hosts`, rulesMessages.sniNeedsTls())
    allowOnly(tcpConditions, `${at}/match`, route.match)
    allowOnly(tcpTimeouts, `${at}/timeouts`, route.timeouts)
  }
}

/** Whether a route has `match.alpn` or `match.notTls`. */
export function testsHello({ match }: Route): boolean {
  return match?.notTls === true || (match?.alpn?.length ?? 0) > 0
}

function checkHelloConditions({ routes, protocol, tls }: Listener, field: string, out: ProblemList): void {
  for (const [index, route] of entriesWith(routes, 'match')) {
    if (!testsHello(route)) continue
    const at = `${field}/routes/${index}/match`
    const { alpn = [], notTls = false, ...others } = route.match!
    if (protocol === 'tls-passthrough') {
      for (const [key, value] of Object.entries<unknown>(others))
        if (value !== false && !(Array.isArray(value) && value.length === 0))
          out.add(`${at}/${key}`, rulesMessages.notForProtocol({ protocol }))
      if (notTls && alpn.length + route.hosts.length > 0)
        out.add(`${at}/notTls`, rulesMessages.eitherOr({ one: 'notTls', other: alpn.length > 0 ? 'alpn' : 'hosts' }))
    } else if (notTls) out.add(`${at}/notTls`, rulesMessages.needsField({ field: 'protocol: tls-passthrough' }))
    else if (protocol !== 'tcp') out.add(`${at}/alpn`, rulesMessages.notForProtocol({ protocol }))
    else if (!alpn.every((name) => tls?.alpn.includes(name))) out.add(`${at}/alpn`, rulesMessages.alpnNotOffered())
  }
}
