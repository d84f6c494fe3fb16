/** Runs the site on a cluster node. A witness on the clients' core gives the node its consensus traffic. */
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { ConfigView } from '../../../../node/api/contract/types.ts'
import { until } from '../../../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../../../e2e/loopback-cluster.ts'
import { processTree, signalTree } from '../../../lab/processes.ts'
import { pin, ready } from '../../proxy/processes.ts'
import { ports } from '../../proxy/systems.ts'
import type { Instance, Placement, Product } from '../products.ts'
import { haechiSite } from './configurations.ts'

const node = 'node1'

async function put(cluster: LoopbackCluster, path: string, body: object): Promise<void> {
  await until(`PUT ${path} succeeds`, async () => {
    const { revision } = (await cluster.api(node, 'GET', '/config')).body as ConfigView
    const response = await cluster.api(
      node,
      'PUT',
      path,
      body,
      path === '/config' ? { 'if-match': `"${revision}"` } : {},
    )
    if (response.status >= 300) throw new Error(JSON.stringify(response.body))
    return true
  })
}

export async function startNode(product: Product, placement: Placement): Promise<Instance> {
  const program = join(product.path, 'node/cli/main.ts')
  const cluster = new LoopbackCluster(placement.host, [node, 'witness'], { program, workers: 1, sharesSession: true })
  const roots: number[] = []
  const remove = (): void => {
    for (const pid of roots.splice(0)) signalTree(pid, 'SIGKILL')
    rmSync(cluster.directory, { recursive: true, force: true, maxRetries: 5 })
  }
  process.once('exit', remove)
  await cluster.create()
  roots.push(cluster.pid(node), cluster.pid('witness'))
  const read = (file: string): string => readFileSync(join(placement.certificates, file), 'utf8')
  await put(cluster, '/certificates/site', { certificate: read('site.crt'), key: read('site.key') })
  await put(cluster, '/config', haechiSite(placement))
  await ready(placement.host, ports.tls, product.name)
  const pids = processTree(cluster.pid(node))
  for (const pid of pids) pin(0, pid)
  return { ...placement, folder: join(cluster.directory, node), product, pids, stop: async () => remove() }
}
