/** The requests with which a drill reaches the servers behind a VIP. Pure. */
import type { EffectiveDocument, Route } from '../../config/schema/document.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { type HttpListener, isHttp, routesWithDefault } from '../../config/sites/reach.ts'
import { poolsOf } from '../../config/sites/route-hosts.ts'
import { declaredKindOf } from '../../config/values/route-kinds.ts'
import { defaultPorts } from '../../config/values/server-url.ts'

export interface DrillTarget {
  readonly listener: string
  readonly protocol: HttpListener['protocol']
  readonly port: number
  /** The site's name. Empty for a route that takes any name. */
  readonly name: string
  /** The value of the Host header. */
  readonly authority: string
  readonly path: string
}

export const urlOf = ({ protocol, authority, path }: DrillTarget): string => `${protocol}://${authority}${path}`

/** One target for each listener, site and pool, HTTPS first. @param document an effective document */
export function drillTargets(document: EffectiveDocument, vip: string): DrillTarget[] {
  const index = vipListeners(document)
  const address = document.vips.find(({ name }) => name === vip)?.address ?? ''
  return index
    .of(vip)
    .filter(isHttp)
    .filter(({ redirectToHttps }) => redirectToHttps === undefined)
    .toSorted((a, b) => Number(b.protocol === 'https') - Number(a.protocol === 'https'))
    .flatMap((listener) => {
      const forwarding = routesWithDefault(listener).filter(
        (route) => declaredKindOf(listener.protocol, route) === 'pool',
      )
      const alike = Map.groupBy(forwarding, (route) => `${route.hosts[0]} ${poolsOf(route).join()}`)
      const port = index.portOn(vip, listener)!
      const targets = [...alike.values()].map((routes) => targetOf(listener, routes.at(-1)!, address, port))
      return [...new Map(targets.map((target) => [urlOf(target), target])).values()]
    })
}

function targetOf(
  { name: listener, protocol }: HttpListener,
  route: Route,
  address: string,
  port: number,
): DrillTarget {
  const name = route.hosts[0]?.replace('*', 'haechi-drill') ?? ''
  const host = name || (address.includes(':') ? `[${address}]` : address)
  const authority = port === defaultPorts[protocol] ? host : `${host}:${port}`
  return { listener, protocol, port, name, authority, path: route.paths[0] ?? route.match?.pathsExact[0] ?? '/' }
}
