/** Finds the listener that a URL reaches, for `haechi route-test` without `--listener`. */
import { joinHostPort, readAddress } from '../../../config/values/address.ts'
import { exit, Failure } from '../../core/terminal.ts'
import { wildcardOf } from '../../../config/values/listener-address.ts'
import type { ListenerSummary } from '../../../config/listener-summaries.ts'

const listenersShown = 20

export const hasRoutes = ({ protocol }: { readonly protocol: string }): boolean =>
  !['tcp', 'udp', 'dns'].includes(protocol)

/**
 * Selects by scheme and port, then by address, then by the hosts of the routes. Throws unless one listener remains.
 * @param resolve the addresses of a host name; called only if several listeners have the port
 */
export async function listenerOfUrl(
  listenersFor: (host: string) => Promise<readonly ListenerSummary[]>,
  url: string,
  resolve: (host: string) => Promise<readonly string[]>,
): Promise<ListenerSummary> {
  const [, scheme, name = '', digits] = /^(?:(https?):\/\/)?(\[[^\]]*\]|[^:/?]*)(?::(\d+))?/.exec(url.toLowerCase())!
  const host = name.replaceAll(/^\[|[\].]$/g, '')
  const routed = (await listenersFor(host)).filter(hasRoutes)
  if (routed.length === 0) throw new Failure('there is no HTTP, HTTPS or TLS passthrough listener', exit.usage)
  if (routed.length === 1) return routed[0]!
  const wanted = Number(digits ?? (scheme === 'https' ? 443 : 80))
  const hasPort = ({ port, portEnd }: ListenerSummary): boolean => wanted >= port && wanted <= portEnd

  let found = routed.filter(({ protocol }) => scheme === undefined || (protocol === 'http') === (scheme === 'http'))
  const prefer = (isBetter: (listener: ListenerSummary) => boolean): void => {
    if (found.some(isBetter)) found = found.filter(isBetter)
  }
  // A firewall may forward the default port to another one.
  if (digits === undefined) prefer(hasPort)
  else found = found.filter(hasPort)
  if (found.length > 1) {
    const literal = readAddress(host)
    const addresses = literal.ok ? [literal.address] : await resolve(host)
    prefer((listener) => listener.addresses.some((one) => addresses.includes(one)))
    if (literal.ok) prefer((listener) => wildcardOf(listener) !== undefined)
    prefer(({ hosts }) => hosts.includes(host))
    prefer(({ hosts }) => hosts.length > 0)
  }
  if (found.length === 1) return found[0]!

  const choices = found.length === 0 ? routed : found
  const endpointsOf = (one: ListenerSummary): string[] =>
    one.addresses.map((address) => joinHostPort(address, one.port))
  const lines = choices
    .slice(0, listenersShown)
    .map((one) => `\n  ${one.name} (${one.protocol}, ${endpointsOf(one).join(', ')})`)
  if (choices.length > listenersShown) lines.push(`\n  and ${choices.length - listenersShown} more`)
  throw new Failure(
    found.length === 0 ? `no listener has the scheme and port of ${url}` : `${found.length} listeners could get ${url}`,
    exit.usage,
    `Choose one with --listener:${lines.join('')}`,
  )
}
