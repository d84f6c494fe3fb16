/**
 * A reference datacenter for many draws. The cluster is formed once, and each draw boots it from that saved data. So a
 * fault can be older than the node's start, and no draw inherits an alarm, a hold-down or the use of a service.
 */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { copyData, killCluster } from '../lab/checkpoint.ts'
import { servicePrefixLength } from '../lab/datacenter-hosts.ts'
import type { Lab } from '../lab/lab.ts'
import { networks } from '../lab/links.ts'
import { ports } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import { Clients } from './clients.ts'
import { emptyDocument } from './document.ts'
import { nodeNames, pools, type Draw, type Layout } from './draw.ts'
import { beginFaults, clearFaults } from './faults.ts'
import { buildNetwork } from './network.ts'
import { startRouter, stopRouter } from './router.ts'
import { runScript } from './script.ts'

/** The first start compiles the product, and other labs may be starting too. */
const startTimeoutMs = 120_000

export class Site {
  readonly lab: Lab
  readonly clients: Clients
  /** Holds the cluster's data with a witness and without. All labs have the same addresses, and can share it. */
  readonly #saved: string

  constructor(lab: Lab, saved: string) {
    this.lab = lab
    this.#saved = saved
    this.clients = new Clients(lab)
  }

  /** Members of a `forward: nat` listener must reach the VIP, so one gets a link to the service LAN. */
  async startMembers(): Promise<void> {
    const { lab } = this
    await runScript(
      lab.host(pools.nat.host),
      `ip link add eth1 up type veth peer name nat-member netns ${lab.plan.bridge}
      ip -n ${lab.plan.bridge} link set nat-member master ${networks.service.bridge} up
      ip address add ${pools.nat.address}/${servicePrefixLength} dev eth1`,
    )
    const program = fileURLToPath(new URL('../lab/backend.ts', import.meta.url))
    for (const host of lab.hosts().filter(({ plan }) => plan.kind === 'backend'))
      host.spawn([process.execPath, program, '--name', host.name, '--listen', `0.0.0.0:${ports.backend}`], {
        daemon: host.name,
      })
    await lab.startBackends()
  }

  /** Forms the cluster and saves it, then removes the witness and saves it again. */
  async formCluster(): Promise<void> {
    const { lab } = this
    await lab.cluster.form(startTimeoutMs)
    await lab.cluster.apply(emptyDocument, lab.node('node1'))
    await this.#waitReady(3)
    await this.#save('witness')
    for (const node of lab.cluster.serving()) node.launch()
    await lab.cluster.expel(lab.node('node1'), lab.node('witness'), startTimeoutMs)
    await this.#waitReady(2)
    await this.#save('pair')
  }

  /** Boots the cluster without VIPs and with node1 as its leader, under the faults that are present since boot. */
  async boot({ layout, faults }: Draw): Promise<void> {
    const { lab } = this
    await this.stop()
    await clearFaults(lab)
    await buildNetwork(lab, layout)
    copyData(join(this.#saved, layout.quorum), join(lab.directory, 'data'))
    for (const name of ['router', ...lab.nodes().map((node) => node.name)]) rmSync(lab.logFile(name), { force: true })
    if (layout.mode === 'active-active') await startRouter(lab)
    await beginFaults(
      lab,
      faults.filter(({ isSinceBoot }) => isSinceBoot),
      [],
    )
    const members = layout.quorum === 'pair' ? lab.cluster.serving() : lab.nodes()
    for (const node of members) node.launch()
    await this.#waitReady(members.length)
    const node = lab.node('node1')
    const leads = async (): Promise<true | string> => {
      if ((await node.get<ClusterOverview>('/status')).leader === node.name) return true
      return JSON.stringify((await node.api('POST', '/hand-over?accept=all', { to: node.name })).body)
    }
    await waitFor('node1 as the leader', leads, { timeoutMs: 30_000, everyMs: 250 })
  }

  async stop(): Promise<void> {
    this.clients.use([])
    await killCluster(this.lab)
    await stopRouter(this.lab)
  }

  /** The status according to each node. */
  statuses(): Promise<ClusterOverview[]> {
    return Promise.all(nodeNames.map((name) => this.lab.node(name).get<ClusterOverview>('/status')))
  }

  async #save(quorum: Layout['quorum']): Promise<void> {
    await killCluster(this.lab)
    copyData(join(this.lab.directory, 'data'), join(this.#saved, quorum))
  }

  async #waitReady(voters: number): Promise<void> {
    const isReady = ({ quorum, nodes, revision, dynamicQuorum }: ClusterOverview): boolean =>
      quorum &&
      dynamicQuorum === undefined &&
      nodes.length === voters &&
      nodes.every(
        ({ reachable, role, report }) => reachable && (role !== 'node' || report?.revisionInForce === revision),
      )
    await waitFor('a running cluster', async () => (await this.statuses()).every(isReady), {
      timeoutMs: startTimeoutMs,
      everyMs: 250,
    })
  }
}
