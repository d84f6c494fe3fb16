/** The hosts that a listener serves over TLS, and the valid certificate that each of them gets. */
import { isIP } from 'node:net'
import type { Steps } from '../../base/slices/steps.ts'
import type { Listener, Route } from '../../config/schema/document.ts'
import { isDenyRoute } from '../../config/values/guards.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import { isValidAt } from '../proxy/tls/certificate-choice.ts'
import { selectionOf, type KeyPairs, type Selection } from './selection.ts'

/**
 * The hosts of a listener's routes, and those of `names` that a wildcard or a catch-all takes. Each has the JSON pointer,
 * relative to the listener, of what serves it.
 */
export function* servedHosts(
  { routes, pool }: Pick<Listener, 'pool'> & { readonly routes: readonly Route[] },
  names: Iterable<string>,
): Steps<Map<string, string>> {
  const named = new Map<string, string>()
  const unserved = new Set<string>()
  let takesAll = pool !== undefined
  for (const [at, route] of routes.entries()) {
    const hosts = route.hosts.map((host) => host.toLowerCase())
    if (route.passthrough === true) for (const host of hosts) unserved.add(host)
    else if (!isDenyRoute(route)) {
      takesAll ||= hosts.length === 0
      for (const [index, host] of hosts.entries()) named.getOrInsert(host, `/routes/${at}/hosts/${index}`)
    }
    yield
  }
  const served = new Map(named)
  for (const name of names) {
    const pattern = routeHostsCovering(name).find((one) => named.has(one) || unserved.has(one))
    if (pattern === undefined ? takesAll : named.has(pattern)) served.set(name, named.get(pattern ?? '') ?? '')
  }
  return served
}

/** As `selectionOf`, but a host whose certificate is not valid now has none. */
export function* validSelectionOf(tls: NonNullable<Listener['tls']>, store: Required<KeyPairs>): Steps<Selection> {
  const select = yield* selectionOf(tls, store)
  const isValid = (name: string | undefined): name is string =>
    name !== undefined && store.hostsOf(name) !== undefined && isValidAt(store.validityOf(name), Date.now())
  const [first] = tls.certificates
  return (host) => {
    // The client of an IP address sends no server name, and gets the first certificate.
    if (isIP(host) !== 0 && tls.strictSni) return undefined
    if (isIP(host) !== 0 && isValid(first)) return store.hostsOf(first)!.has(host) ? first : undefined
    const name = select(host)
    return isValid(name) ? name : undefined
  }
}
