/** Decides which destinations bypass the outbound proxy. Pure. */
import { addressBytes, contains, readNetwork } from './cidr.ts'

/** Through a proxy, these would mean the proxy's own machine. */
const loopback: readonly string[] = ['localhost', '127.0.0.0/8', '::1']

/** The host of a URL, without the brackets of an IPv6 address. */
export const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$/g, '')

/** The domain of an exception, in lower case and without `.` or `*.` before it. Undefined: it is not a domain. */
export const domainOf = (exception: string): string | undefined =>
  /^(?:\*?\.)?((?:[\w-]+\.)*[a-z][\w-]*)\.?$/.exec(exception.toLowerCase())?.[1]

export function isException(url: URL, exceptions: readonly string[] = []): boolean {
  const host = hostOf(url).replace(/\.$/, '')
  const address = addressBytes(host)
  return [...loopback, ...exceptions].some((exception) => {
    const domain = domainOf(exception)
    if (domain !== undefined) return host === domain || host.endsWith(`.${domain}`)
    const read = readNetwork(exception)
    return address !== undefined && read.ok && contains(read.network, address)
  })
}
