/** The published case: one site with the settings that `haechi site publish` chooses, beside the peers' plain ones. */
import { backendPort, ports } from '../../proxy/systems.ts'
import { browse, type TrafficCase } from '../cases.ts'
import { memberHosts } from '../members.ts'
import { startPlain } from '../plain.ts'
import { startNode } from './node.ts'

export const publishedCase: TrafficCase = {
  name: 'published',
  text: 'as in browser, to a site that is published on a cluster node',
  limit: 0.78,
  start(product, placement) {
    if (product.kind !== 'haechi') return startPlain(product, placement)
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
}
