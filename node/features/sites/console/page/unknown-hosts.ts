/**
 * Asks the node to extend a site's access restrictions to unknown hosts. The draft gets a disabled placeholder route,
 * which the node replaces when it reads the document (`node/config/sites/unknown-hosts.ts`). Pure.
 */
import type { ConfigurationDocument, Listener, Route } from '../../../../api/contract/types.ts'
import { isOn, settingsOf } from '../../../../../webui/src/draft/model/filters.ts'

const restrictions = new Set(['access', 'auth', 'geo', 'spiffe'])

const takesUnknownHosts = ({ pool, routes }: Listener): boolean =>
  pool !== undefined ||
  routes.some(
    ({ hosts, match, enabled }) => enabled !== false && (hosts.length === 0 || match?.hostRegex !== undefined),
  )

/** Adds or removes the placeholder after `field` has changed on routes of `host`. */
export function withPlaceholder(
  document: ConfigurationDocument,
  listenerName: string,
  host: string,
  field: string,
): ConfigurationDocument {
  if (!restrictions.has(field) || !document.listeners.some(takesUnknownHosts)) return document
  const description = `Extends ${field} of ${host.toLowerCase()} to unknown hosts.`
  const needsUpdate = (route: Route): boolean =>
    route.name.startsWith('unknown-hosts-')
      ? route.enabled !== false
      : route.hosts.includes(host) && isOn(settingsOf(route, field))
  const isNeeded = document.listeners.some(({ routes }) => routes.some(needsUpdate))
  const listeners = document.listeners.map((listener) => {
    if (listener.name !== listenerName) return listener
    const routes = listener.routes.filter((route) => route.enabled !== false || route.description !== description)
    return { ...listener, routes: isNeeded ? [...routes, placeholder(description, routes)] : routes }
  })
  return { ...document, listeners }
}

function placeholder(description: string, routes: readonly Route[]): Route {
  const taken = new Set(routes.map(({ name }) => name))
  let name = 'unknown-hosts-pending'
  for (let number = 2; taken.has(name); number++) name = `unknown-hosts-pending-${number}`
  const respond = { status: 403, contentType: 'text/plain; charset=utf-8', body: '' }
  return { name, description, enabled: false, hosts: [], paths: [], respond }
}
