/**
 * The published case: one site with the settings that `haechi site publish` chooses, which include the access log. The
 * peers have plain configurations with their usual log: `option httplog` in HAProxy.
 */
import { readdirSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '../../../e2e/dev-cluster.ts'
import { backendPort, ports } from '../../proxy/systems.ts'
import { browse, type TrafficCase } from '../cases.ts'
import { memberHosts } from '../members.ts'
import { startLoggingPeer } from '../plain.ts'
import type { Instance } from '../products.ts'
import { startNode } from './node.ts'

/** A product that drops lines at full load would do less work than the others. */
async function checkLog(instance: Instance): Promise<void> {
  const { folder, product } = instance
  const files = (): string[] =>
    readdirSync(folder).flatMap((name) => (name.startsWith('access.log') ? [join(folder, name)] : []))
  for (const file of files()) truncateSync(file)
  const { done } = await browse(instance, 1)
  await until(`${product.name} has logged ${done} requests`, async () => {
    const lines = files().flatMap((file) => readFileSync(file, 'latin1').split('\n'))
    return lines.filter((line) => line.includes('/page/shoes?color=red')).length >= done
  })
}

export const publishedCase: TrafficCase = {
  name: 'published',
  text: 'as in browser, to a site that is published on a cluster node; all products log each request',
  limit: 0.78,
  start(product, placement) {
    if (product.kind !== 'haechi') return startLoggingPeer(product, placement)
    const body = {
      hosts: ['bench.example'],
      servers: [`${memberHosts[0]}:${backendPort}`],
      certificate: 'site',
      address: placement.host,
      httpsPort: ports.tls,
      httpPort: ports.http,
    }
    return startNode(product, placement, { method: 'POST', path: '/sites', body })
  },
  load: browse,
  verify: checkLog,
}
