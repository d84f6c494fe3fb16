/** Connects the internet clients and their site to a lab. */
import type { ConfigView } from '../../../node/api/contract/types.ts'
import { describe } from '../cluster.ts'
import type { Lab } from '../lab.ts'
import { inside } from '../../../testing/namespaces.ts'
import { must } from '../network.ts'
import type { Owner } from '../program.ts'
import { waitFor } from '../wait.ts'
import { startClients, type ClientsOptions, type InternetClients } from './clients.ts'
import { startSite, withSite, type Site } from './site.ts'

type Options = Pick<ClientsOptions, 'protocols' | 'only' | 'loss' | 'seed'>

export function startLabSite(owner: Owner, lab: Lab): Promise<Site> {
  const { address, namespace } = lab.host('backend2')
  return startSite(owner, address, namespace)
}

/** Starts clients of whatever serves the site on the lab's VIP. In a lab without a gateway, the host `client` routes. */
export async function visitVip(owner: Owner, lab: Lab, site: Site, options: Options): Promise<InternetClients> {
  const gateway = lab.host(lab.plan.kind === 'datacenter' ? 'gateway' : 'client')
  if (gateway.plan.kind !== 'gateway') {
    await must('forwarding', inside(gateway.namespace, ['sysctl', 'net.ipv4.ip_forward=1']))
    for (const { host } of lab.cluster.serving())
      await must('route', ['ip', '-n', host.namespace, 'route', 'replace', '198.18.0.0/16', 'via', gateway.address])
  }
  return startClients(owner, { ...options, near: gateway.namespace, address: lab.plan.vip, authority: site.authority })
}

/** Adds the site to the configuration of the lab's running cluster, and starts its clients. */
export async function visitCluster(owner: Owner, lab: Lab, options: Options = {}): Promise<InternetClients> {
  const site = await startLabSite(owner, lab)
  const node = lab.node('node1')
  const store = async (): Promise<true | string> => {
    const { status, body } = await node.api('PUT', '/certificates/internet', {
      certificate: site.certificate,
      key: site.key,
    })
    return status < 300 || describe(body)
  }
  await waitFor('the certificate', store, { timeoutMs: 30_000, everyMs: 200 })
  const { document } = await node.get<ConfigView>('/config')
  await lab.cluster.apply(withSite(document, site, { vip: 'front' }, options.protocols), node, 'lab: internet site')
  await lab.cluster.waitHealthy(60_000, true)
  return await visitVip(owner, lab, site, options)
}
