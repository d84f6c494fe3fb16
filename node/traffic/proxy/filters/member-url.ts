/** Recognizes URLs that lead to a member instead of the listener, for a route's `rewriteRedirects`. */
import type { PoolRuntime } from '../pool/pool.ts'

const originPattern = /^http(s?):\/\/(\[[\da-f:.]+\]|[\w.-]+)(?::(\d{1,5}))?(?=[/?#]|$)/

/**
 * The length of the URL's scheme, host and port if they are those of a member; otherwise 0.
 * @param requestHost without its port. Members often combine it with their own port.
 */
export function memberOriginLength(url: string, requestHost: string, pools: readonly PoolRuntime[]): number {
  const match = originPattern.exec(url.toLowerCase())
  if (match === null || requestHost === '') return 0
  const host = match[2]!
  const defaultPort = match[1] === '' ? 80 : 443
  const port = Number(match[3] ?? defaultPort)
  const isRequestHost = host === requestHost.toLowerCase()
  // This is a public URL. A redirect between HTTP and HTTPS would become a loop.
  if (isRequestHost && port === defaultPort) return 0
  const address = host.startsWith('[') ? host.slice(1, -1) : host
  for (const { current } of pools)
    for (const member of current.plan.members)
      if (member.port === port && (isRequestHost || member.address === address || member.hostName === host))
        return match[0].length
  return 0
}
