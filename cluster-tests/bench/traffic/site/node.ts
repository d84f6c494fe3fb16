/** Runs a site on a cluster node. A witness on the clients' core gives the node its consensus traffic. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { LoopbackCluster } from '../../../e2e/loopback-cluster.ts'
import { processTree, signalTree } from '../../../lab/processes.ts'
import { pin, ready } from '../../proxy/processes.ts'
import { ports } from '../../proxy/systems.ts'
import type { Instance, Placement, Product } from '../products.ts'
import { createSite, node, type Change } from './create.ts'

const firstHealthChecksMs = 2500

export async function startNode(product: Product, placement: Placement, change: Change): Promise<Instance> {
  const cluster = new LoopbackCluster(placement.host, [node, 'witness'], {
    source: product.path,
    workers: 1,
    sharesSession: true,
  })
  const roots: number[] = []
  const remove = (): void => {
    for (const pid of roots.splice(0)) signalTree(pid, 'SIGKILL')
    rmSync(cluster.directory, { recursive: true, force: true, maxRetries: 5 })
  }
  process.once('exit', remove)
  await cluster.create()
  roots.push(cluster.pid(node), cluster.pid('witness'))
  await createSite(cluster, placement.certificates, change)
  await ready(placement.host, ports.tls, product.name)
  const pids = processTree(cluster.pid(node))
  for (const pid of pids) pin(0, pid)
  await sleep(firstHealthChecksMs)
  return { ...placement, folder: join(cluster.directory, node), product, pids, stop: async () => remove() }
}
