/** The shared routes that a site's requests take. Pure. */
import type { ConfigurationDocument, Route } from '../../../../api/contract/types.ts'
import type { SiteSettings } from '../../api-schemas.ts'
import type { SiteRoute } from './model.ts'

type Inherited = NonNullable<SiteSettings['inherited']>[number]

function find({ listeners }: ConfigurationDocument, one: Inherited, defaultName: string): SiteRoute | undefined {
  const i = listeners.findIndex(({ name }) => name === one.listener)
  const listener = listeners[i]
  if (listener === undefined) return undefined
  const { pool, routes } = listener
  const k = one.route === null ? routes.length : routes.findIndex(({ name }) => name === one.route)
  const route: Route | undefined =
    one.route === null && pool !== undefined ? { name: defaultName, hosts: [], paths: [], pool } : routes[k]
  if (route === undefined) return undefined
  const otherHosts = route.hosts.length > 0 ? route.hosts : [route.match?.hostRegex ?? '*']
  return { listener, route, id: `${listener.name}/${route.name}`, pointer: `/listeners/${i}/routes/${k}`, otherHosts }
}

/** The routes that get requests of the site without listing it. A default pool is shown as a route named `defaultName`. */
export function inheritedRoutes(
  document: ConfigurationDocument,
  inherited: readonly Inherited[],
  defaultName: string,
): SiteRoute[] {
  return inherited.flatMap((one) => find(document, one, defaultName) ?? [])
}
