/** Exchanges the lists of client connections with the other nodes, and decides whose clients this node resets. */
import ipaddr from 'ipaddr.js'
import { RawIpSocket } from '../../../vip/kernel/syscalls.ts'
import type { VipStatus } from '../../../vip/kernel/types.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import type { Page } from '../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../traffic/proxy/control/channels.ts'
import { connectionsChannel, type ConnectionsChannel } from '../../traffic/proxy/runtime/open-connections.ts'
import { QuicService } from '../../services/quic-steering/service.ts'
import type { ClusterServiceContext, Service } from '../../services/context.ts'
import { isWorkerBatch, PeerConnections } from './peer-connections.ts'
import { ResetSender, type SenderOptions } from './sender.ts'
import { StaleConnections } from './stale-connections.ts'

const topics = { batch: 'connections', snapshot: 'connections-snapshot', probe: 'connections-probe' } as const
/** How long a node that BFD has lost gets to show that it is alive. */
const probeMs = 250

export class ClientResets implements Service {
  readonly #context: ClusterServiceContext
  readonly #channel: ServiceChannel<ConnectionsChannel>
  readonly #sender: ResetSender
  readonly #stale: StaleConnections
  readonly #nodes = new Map<string, PeerConnections>()
  /** The addresses of all VIPs whose clients are reset. */
  #vips: readonly string[] = []
  #activeActive: readonly string[] = []
  readonly #seenReports = new WeakSet<object>()
  #hasLeader = false
  #dropped = 0

  constructor(context: ClusterServiceContext, openSocket: SenderOptions['openSocket'] = (vip) => new RawIpSocket(vip)) {
    const { nodeId, log, channels, peers, proxy } = context
    this.#context = context
    this.#sender = new ResetSender({ openSocket, warn: (message) => log('warn', message) })
    this.#stale = new StaleConnections({ log, closeHttp3: (address) => proxy.closeHttp3(address) })
    this.#channel = channels.get<ConnectionsChannel>(connectionsChannel)
    this.#channel.onMessage = (worker, batch) => {
      if (peers.otherNodes.length > 0) peers.broadcast(topics.batch, { ...batch, worker })
    }
    peers.listen(topics.batch, (from, batch) => {
      if (this.#vips.length === 0 || !isWorkerBatch(batch)) return
      const node = this.#nodes.get(from) ?? new PeerConnections()
      this.#nodes.set(from, node)
      this.#dropped += node.receive(batch)
    })
    peers.listen(topics.snapshot, (_from, body) => {
      const { node, workers } = body as { readonly node: string; readonly workers: readonly number[] }
      for (let worker = 0; node === nodeId && worker < this.#channel.workers; worker++)
        if (workers.includes(worker)) this.#channel.send(worker, 'snapshot')
    })
    peers.listen(topics.probe, () => true)
  }

  configure({ vips, failover }: EffectiveDocument): void {
    const covered = (failover?.resetClients === false ? [] : vips).flatMap(({ address, mode }) => {
      const parsed = ipaddr.parse(address)
      // Nodes on loopback share one kernel, which itself closes the connections of a node that dies.
      return parsed.range() === 'loopback' ? [] : { address: parsed.toString(), mode }
    })
    const addresses = covered.map(({ address }) => address)
    this.#activeActive = covered.filter(({ mode }) => mode === 'active-active').map(({ address }) => address)
    if (addresses.join() === this.#vips.join()) return
    this.#vips = addresses
    this.#channel.publish(addresses.length === 0 ? undefined : addresses)
    if (addresses.length === 0) this.#nodes.clear()
  }

  /**
   * Takes the heart's status. Only this starts resets: statuses and batches arrive in order, so a batch from the next
   * holder is never judged by a status from before the hand-over.
   */
  useVips(vips: readonly VipStatus[], hasLeader: boolean): void {
    this.#hasLeader = hasLeader
    this.#stale.useStatus(vips)
    const { nodeId, log, services } = this.#context
    const quic = services.get(QuicService)
    const covered = new Set(this.#vips)
    const held = vips.filter(({ state, address }) => state === 'held' && covered.has(address))
    // All nodes hold an active-active VIP, and one sender is enough.
    const isFirstSurvivor = [...this.#nodes].every(([id, node]) => node.isGone || nodeId < id)
    for (const [id, node] of this.#nodes) {
      const taken = held.filter(({ drainers }) => drainers?.includes(id) !== true).map(({ address }) => address)
      const orphaned = node.isGone && isFirstSurvivor ? this.#activeActive : []
      for (const [vip, clients] of node.takeLost([...taken, ...orphaned])) {
        if (clients.length === 0) continue
        log('info', `resetting ${clients.length} client connections that ${id} had on ${vip}`)
        this.#sender.add({
          vip,
          clients,
          isLost: () => node.isLost(vip) && this.#nodes.get(id) === node,
          // Unlike a tickle ACK, a stateless reset ends a live connection too. The minority of a partition sends none.
          resetToken: (connectionId, port) =>
            taken.includes(vip) || this.#hasLeader ? quic.resetToken(connectionId, { address: vip, port }) : undefined,
        })
      }
    }
  }

  /** Handles a node that BFD has lost. The node is probed before its clients are reset. */
  async peerLost(id: string): Promise<void> {
    if (!this.#nodes.has(id)) return
    const { missing } = await this.#context.peers.query(topics.probe, undefined, probeMs)
    if (missing.includes(id)) this.#nodes.get(id)?.declareGone()
  }

  everySecond(): void {
    const { nodeId, peers, reports } = this.#context
    // A paused node's last report stays valid for some seconds, although its lease has ended.
    const others = reports().filter((report) => report.id !== nodeId && !this.#seenReports.has(report))
    for (const report of others) this.#seenReports.add(report)
    const held = others.flatMap(({ vips }) => vips.flatMap(({ state, address }) => (state === 'held' ? address : [])))
    void this.#stale.close([...new Set(this.#vips).intersection(new Set(held))])
    for (const [id, node] of this.#nodes) {
      node.tick()
      const workers = node.incompleteWorkers()
      if (workers.length > 0) peers.broadcast(topics.snapshot, { node: id, workers })
      if (node.isGone && node.size === 0 && !peers.otherNodes.includes(id)) this.#nodes.delete(id)
    }
  }

  metrics(page: Page): void {
    if (this.#vips.length === 0) return
    page.gauge(
      'haechi_peer_connections',
      'Client connections of another node that this node would reset after a failover.',
      [...this.#nodes].map(([peer, { size }]) => [{ peer }, size]),
    )
    page.counter(
      'haechi_peer_connections_dropped_total',
      'Client connections of other nodes that were not stored, because the table was full.',
      this.#dropped,
    )
    page.counter(
      'haechi_client_reset_packets_total',
      'Packets to the clients of a failed node: tickle ACKs (tcp), stateless resets (quic), and those that could not be sent.',
      Object.entries(this.#sender.counts).map(([result, count]) => [{ result }, count]),
    )
  }
}
