/** Puts a new exclusion where it holds for the requests that it was made for, and for no others. */
import { isDeepStrictEqual } from 'node:util'
import { coded, type Message } from '../../../messages/message.ts'
import type { ConfigurationDocument, Listener, Problem } from '../../config/schema/document.ts'
import { isEnabled } from '../../config/values/guards.ts'
import type { WafExclusionRequest } from './api-schemas.ts'
import { mayServe } from './exclusion-host.ts'
import { wafMessages } from './messages/en.ts'
import type { WafExclusion } from './schema.ts'

type Route = Listener['routes'][number]

/** @returns an equal document if the exclusion exists */
export function withExclusion(
  document: ConfigurationDocument,
  wanted: WafExclusionRequest,
): ConfigurationDocument | Problem {
  const listener = document.listeners.find(({ name }) => name === wanted.listener)
  if (listener === undefined) return fieldProblem('/listener', wafMessages.noListener({ name: wanted.listener }))
  const { route, exclusion } = wanted
  const changed =
    route === undefined
      ? forListener(listener, exclusion)
      : route === ''
        ? forDefaultPool(listener, exclusion)
        : forRoute(listener, route, exclusion)
  if ('field' in changed) return changed
  return { ...document, listeners: document.listeners.map((one) => (one === listener ? changed : one)) }
}

const fieldProblem = (field: string, message: Message): Problem => ({ field, ...coded('message', message) })

const notEnabled = (field: string, { name }: Listener | Route): Problem =>
  fieldProblem(field, wafMessages.notEnabled({ name }))

const added = (list: readonly WafExclusion[] = [], exclusion: WafExclusion): WafExclusion[] =>
  list.some((one) => isDeepStrictEqual({ ...one }, { ...exclusion })) ? [...list] : [...list, { ...exclusion }]

function inOwnWaf<Owner extends Listener | Route>(owner: Owner, exclusion: WafExclusion): Owner {
  return { ...owner, waf: { ...owner.waf, exclusions: added(owner.waf!.exclusions, exclusion) } }
}

/** An exclusion for a host is for all routes of that site, so also for those that have their own `waf`. */
function forListener(listener: Listener, exclusion: WafExclusion): Listener | Problem {
  const host = exclusion.host?.toLowerCase()
  const isOfSite = ({ waf, hosts }: Route): boolean => isEnabled(waf) && hosts.some((one) => one.toLowerCase() === host)
  if (!isEnabled(listener.waf) && !listener.routes.some(isOfSite)) return notEnabled('/listener', listener)
  const routes = listener.routes.map((route) => (isOfSite(route) ? inOwnWaf(route, exclusion) : route))
  return { ...(isEnabled(listener.waf) ? inOwnWaf(listener, exclusion) : listener), routes }
}

function forDefaultPool(listener: Listener, exclusion: WafExclusion): Listener | Problem {
  if (!isEnabled(listener.waf)) return notEnabled('/listener', listener)
  return { ...listener, defaultPoolWafExclusions: added(listener.defaultPoolWafExclusions, exclusion) }
}

/** A route without its own `waf` gets no copy of the listener's, which would miss later changes. */
function forRoute(listener: Listener, name: string, wanted: WafExclusion): Listener | Problem {
  const route = listener.routes.find((one) => one.name === name)
  if (route === undefined) return fieldProblem('/route', wafMessages.noRoute({ name }))
  if (!isEnabled(route.waf ?? listener.waf))
    return route.waf === undefined ? notEnabled('/listener', listener) : notEnabled('/route', route)
  const { host, ...forAllHosts } = wanted
  if (!mayServe(route.hosts, wanted)) return fieldProblem('/exclusion/host', wafMessages.hostNotServed({ host: host! }))
  // The only host of a route limits nothing. Without it, the exclusion follows a change of the site's name.
  const exclusion = route.hosts.length === 1 && !route.hosts[0]!.startsWith('*') ? forAllHosts : wanted
  const changed =
    route.waf === undefined
      ? { ...route, wafExclusions: added(route.wafExclusions, exclusion) }
      : inOwnWaf(route, exclusion)
  return { ...listener, routes: listener.routes.map((one) => (one === route ? changed : one)) }
}
