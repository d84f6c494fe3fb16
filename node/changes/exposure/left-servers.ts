/** Finds the guards that servers lose because their site has moved or is removed. Pure. */
import type { Listener } from '../../config/schema/document.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { listenersOf, reachedRoutes } from '../../config/sites/reach.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { RouteServers } from '../../config/sites/route-servers.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { isWidened, type GuardLoss } from './losses.ts'
import { ownerOf } from './texts.ts'
import type { View } from './view.ts'

/** The old servers may still run the application, and unknown hosts still reach them. */
export function isLeftBehind(loss: GuardLoss): boolean {
  const { guard, guarded, open } = loss
  const { isSite, name } = ownerOf(guard)
  if (!isSite || !guard.isDerived || guard.kind === 'maintenance' || isWidened(loss)) return false
  const site = siteIndexOf(guarded.view.model.document.sites).byName.get(name)
  const { document } = open.view.model
  const hosts = site ? namesOf(site) : []
  // A name that nothing lists any more may reach them as an unknown host. Its own loss is then the effect.
  const listenersFor = (one: typeof document, host: string): Listener[] => {
    const own = listenersOf(one, host)
    return own.length > 0 ? own : [open.view.listener]
  }
  const isUsedIn = (one: typeof document): boolean => {
    const servers = new RouteServers(one)
    return hosts.some((host) =>
      listenersFor(one, host)
        .flatMap((listener) => reachedRoutes(listener, host))
        .some((route) => servers.of(route, host).some((server) => open.servers.has(server))),
    )
  }
  const isListedBy = (one: SitePolicy | undefined, { model }: View): boolean =>
    one?.formerPools?.some((pool) => model.servers.ofPool(pool).some((server) => open.servers.has(server))) === true
  const successors = hosts.flatMap((host) => siteIndexOf(document.sites).byHost.get(host) ?? [])
  return (
    (isUsedIn(guarded.view.model.document) || isListedBy(site, guarded.view)) &&
    !(isUsedIn(document) || successors.some((one) => isListedBy(one, open.view)))
  )
}
