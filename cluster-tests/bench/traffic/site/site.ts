/** The site case: one browser for each host, with an address and a persistence cookie of its own. */
import type { TrafficCase } from '../cases.ts'
import { startProcess, type Instance } from '../products.ts'
import { Browser } from './browser.ts'
import { checkAccessLog, checkBodies, checkPersistence, checkRateLimit } from './checks.ts'
import { haechiSite, haproxySite, nginxSite, siteHosts } from './configurations.ts'
import { startNode } from './node.ts'
import { offer, saturate } from './visitors.ts'

const browsersOf = new WeakMap<Instance, readonly Browser[]>()

export const siteCase: TrafficCase = {
  name: 'site',
  text: 'a cluster node with 200 hosts, HTTP/2, mixed sizes, cookie persistence, a rate limit and the access log',
  limit: 0.85,
  async start(product, placement) {
    const started = await (product.kind === 'haechi'
      ? startNode(product, placement, { method: 'PUT', path: '/config', body: haechiSite(placement) })
      : startProcess(product, placement, { haproxy: haproxySite, nginx: nginxSite }[product.kind](placement)))
    const cookies = await checkPersistence(started)
    const browsers = siteHosts.map(
      ({ name }, index) => new Browser(started.host, `127.0.1.${index + 1}`, name, cookies[index]!),
    )
    await saturate(browsers, 0)
    const stop = (): Promise<void> => {
      for (const browser of browsers) browser.close()
      return started.stop()
    }
    const instance = { ...started, stop }
    browsersOf.set(instance, browsers)
    return instance
  },
  async load(instance, seconds) {
    const { count, failed } = await saturate(browsersOf.get(instance)!, seconds)
    return { done: count + failed, failed }
  },
  offer: (instance, perSecond, seconds) => offer(browsersOf.get(instance)!, perSecond, seconds),
  async verify(instance) {
    await checkBodies(instance)
    await checkRateLimit(instance)
    await checkAccessLog(instance, browsersOf.get(instance)!)
  },
}
