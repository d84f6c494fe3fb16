/** The `host` of an exclusion. Pure. */
import type { WafExclusion } from './schema.ts'
import { routeHostCovers } from '../../config/values/host-patterns.ts'
import { wafHostPattern } from './values.ts'

const hostSyntax = new RegExp(wafHostPattern)

/** A request's host as routes compare it: without letter case, port and trailing dot. */
export const hostNameOf = (host: string): string => host.replace(/:\d*$/, '').replace(/\.$/, '').toLowerCase()

/** @param host of a request. @returns null: no exclusion can be limited to this host */
export function limitedToHost(exclusion: WafExclusion | null, host: string): WafExclusion | null {
  const name = hostNameOf(host)
  return exclusion !== null && hostSyntax.test(name) ? { ...exclusion, host: name } : null
}

/** Whether a route with these `hosts` can get requests for the host of an exclusion. */
export function mayServe(hosts: readonly string[], { host }: WafExclusion): boolean {
  if (host === undefined || hosts.length === 0) return true
  return hosts.some((pattern) => routeHostCovers(pattern.toLowerCase(), host.toLowerCase()))
}

/** @param name of an exclusion, in lower case. @param host of the request, as it was sent */
export const isForHost = (name: string | undefined, host: string): boolean =>
  name === undefined || name === hostNameOf(host)
