/** Finds the first route of a tcp or tls-passthrough listener that matches a connection. Pure. */
import { addressBytes, contains } from '../../../config/values/cidr.ts'
import { noRoute } from './matcher.ts'
import type { RoutePlan } from './plan.ts'
import { ServerNames } from './server-names.ts'
import { assumeHealthy } from './pool-health.ts'

/** A finished handshake with its negotiated protocol, or a ClientHello with those that it offers. */
type RoutedTls = { readonly serverName: string } & ({ readonly alpn: string } | { offers(protocol: string): boolean })

export interface RoutedConnection {
  readonly remoteAddress: string
  readonly endpoints: { readonly destinationPort: number }
  readonly tls?: RoutedTls | undefined
}

/** The route depends on members that have no verdict yet, so the connection is refused. */
export const undecided = -2

const noHosts = { exactHosts: [], hostSuffixes: [] }
const hasHosts = ({ exactHosts, hostSuffixes }: RoutePlan): boolean => exactHosts.length + hostSuffixes.length > 0
const hasOnlyHosts = (route: RoutePlan): boolean =>
  hasHosts(route) && route.sources.length + route.ports.length === 0 && (route.poolHealth ?? route.alpn) === undefined

function matchesTls({ alpn, notTls }: RoutePlan, tls: RoutedTls | undefined): boolean {
  if (tls === undefined) return alpn === undefined
  if (alpn === undefined) return notTls !== true
  return 'offers' in tls ? alpn.some((protocol) => tls.offers(protocol)) : alpn.includes(tls.alpn)
}

export class ConnectionMatcher {
  /** The routes that test nothing but the server name, of which there may be thousands. */
  readonly #byName: ServerNames
  readonly #others: readonly { index: number; route: RoutePlan; names: ServerNames | undefined }[]

  constructor(routes: readonly RoutePlan[]) {
    this.#byName = new ServerNames(routes.map((route) => (hasOnlyHosts(route) ? route : noHosts)))
    this.#others = routes.flatMap((route, index) =>
      hasOnlyHosts(route) ? [] : { index, route, names: hasHosts(route) ? new ServerNames([route]) : undefined },
    )
  }

  /** @returns an index into the routes, `noRoute` or `undecided` */
  find(connection: RoutedConnection, poolHealth = assumeHealthy): number {
    const name = connection.tls?.serverName.toLowerCase() ?? ''
    const named = this.#byName.find(name)
    let source: readonly number[] | undefined
    for (const { index, route, names } of this.#others) {
      if (named !== noRoute && index > named) break
      if (names?.find(name) === noRoute || !matchesTls(route, connection.tls)) continue
      if (route.ports.length > 0 && !route.ports.includes(connection.endpoints.destinationPort)) continue
      if (route.sources.length > 0) {
        const address = (source ??= addressBytes(connection.remoteAddress) ?? [])
        if (!route.sources.some((network) => contains(network, address))) continue
      }
      const holds = route.poolHealth === undefined || poolHealth(route.poolHealth)
      if (holds !== false) return holds === undefined ? undecided : index
    }
    return named
  }
}
