/** Sets up QUIC packet steering: the cluster's keys, the socket between nodes, and whose connections are gone. */
import { lookup } from 'node:dns/promises'
import { parseHostPort } from '../../../consensus/transport/address.ts'
import { quicSteeringMessages } from '../../../messages/en/quicSteering.ts'
import { MessageError, type Message } from '../../../messages/message.ts'
import type { VipStatus } from '../../../vip/kernel/types.ts'
import { waitingDisk } from '../../base/disk/disk.ts'
import { hasHttp3 } from '../../config/rules/http3.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import type { Page } from '../../observe/metrics/metrics.ts'
import { loadQuicAddon, quicAddonFile } from '../../traffic/proxy/transport/quic/load.ts'
import {
  Steering,
  type ForwardingAddress,
  type HeldVip,
  type NativeSteering,
} from '../../traffic/proxy/transport/quic/steering.ts'
import type { ServiceContext, Service } from '../context.ts'
import { QuicNodes } from './nodes.ts'

const topic = 'quic-forwarding'
/** How long a node that BFD has lost gets to show that it is alive. */
const probeMs = 250

/** Undefined if it cannot be used. The listeners report why. */
function loadAddon(): NativeSteering | undefined {
  try {
    return loadQuicAddon<NativeSteering>()
  } catch (error) {
    if (error instanceof MessageError) return undefined
    throw error
  }
}

export class QuicService implements Service {
  readonly #context: ServiceContext
  readonly #nodes = new QuicNodes()
  /** Undefined until a document has HTTP/3. It then stays, for the connections of listeners that are removed. */
  #steering: Steering | undefined
  #held: readonly HeldVip[] = []
  #socket: { readonly wanted: string; readonly at: ForwardingAddress } | undefined
  #isOpening = false
  #isStopped = false
  #problem: Message | undefined

  constructor(context: ServiceContext) {
    this.#context = context
  }

  async probeFiles({ listeners }: EffectiveDocument): Promise<void> {
    if (this.#steering === undefined && listeners.some(hasHttp3)) await waitingDisk.probe(quicAddonFile)
  }

  configure(document: EffectiveDocument): void {
    if (this.#steering !== undefined || !document.listeners.some(hasHttp3)) return
    const addon = loadAddon()
    if (addon === undefined) return
    const { nodeId, peers } = this.#context
    this.#steering = new Steering(addon, this.#context.key('quic'), nodeId)
    peers.listen(topic, (from, announcement) => {
      this.#nodes.heard(from, announcement)
      this.#publish()
      return this.#socket?.at
    })
    this.#publish()
    void this.#open()
  }

  /** Takes the heart's view. It names a VIP's drainers no later than it reports the VIP as held. */
  useVips(vips: readonly VipStatus[]): void {
    this.#held = vips
      .filter(({ state }) => state === 'held')
      .map(({ address, drainers = [] }) => ({ address, drainers }))
    this.#publish()
  }

  /** The node is asked before its connections are reset. */
  async peerLost(node: string): Promise<void> {
    if (this.#steering === undefined) return
    if ((await this.#ask(probeMs)).includes(node)) this.#nodes.lost(node)
    this.#publish()
  }

  /** The QUIC connections to a local address. */
  connections(address: string): number {
    return this.#steering?.connections(address) ?? 0
  }

  /** The stateless reset token of a connection id. Undefined while no listener has had HTTP/3. */
  resetToken(connectionId: Uint8Array, local: ForwardingAddress): Uint8Array | undefined {
    return this.#steering?.resetToken(connectionId, local)
  }

  everySecond(): void {
    if (this.#steering === undefined) return
    const { peers } = this.#context
    this.#nodes.tick(peers.otherNodes)
    this.#publish()
    if (peers.otherNodes.length > 0) peers.broadcast(topic, this.#socket?.at)
    void this.#open()
  }

  problems(): readonly Message[] {
    return this.#problem === undefined ? [] : [this.#problem]
  }

  metrics(page: Page): void {
    if (this.#steering === undefined) return
    page.counter(
      'haechi_quic_steered_packets_total',
      'QUIC packets that arrived away from the owner of their connection: passed to a worker or node, received from a node, dropped, or rejected as not authentic.',
      Object.entries(this.#steering.counters()).map(([result, count]) => [{ result }, count]),
    )
  }

  stop(): void {
    this.#isStopped = true
    this.#steering?.stop()
  }

  #publish(): void {
    this.#steering?.setNodes(this.#nodes.peers(), this.#held)
  }

  /** Exchanges addresses with the other nodes. @returns those that did not respond */
  async #ask(limitMs: number): Promise<readonly string[]> {
    const { byNode, missing } = await this.#context.peers.query(topic, this.#socket?.at, limitMs)
    for (const [node, announcement] of byNode) this.#nodes.heard(node, announcement)
    this.#publish()
    return missing
  }

  /** The socket is at the node's advertised address, on the UDP port with the number of its API port. */
  async #open(): Promise<void> {
    const { cluster, nodeId, peers, log } = this.#context
    if (cluster === undefined || this.#isOpening || peers.otherNodes.length === 0) return
    const { voters, learners } = cluster.state().membership
    const own = [...voters, ...learners].find(({ id }) => id === nodeId)
    const host = parseHostPort(own?.address ?? '')?.host
    const port = parseHostPort(own?.apiAddress ?? '')?.port
    if (host === undefined || port === undefined || this.#socket?.wanted === `${host} ${port}`) return
    this.#isOpening = true
    const error = await this.#listen(host, port)
    this.#isOpening = false
    const problem = error === '' ? undefined : quicSteeringMessages.cannotForward({ address: host, port, error })
    if (problem !== undefined && problem.text !== this.#problem?.text) log('warn', problem.text)
    this.#problem = problem
    if (this.#socket !== undefined) await this.#ask(probeMs)
  }

  /** @returns the code of the error, or empty */
  async #listen(host: string, port: number): Promise<string> {
    this.#socket = undefined
    try {
      const { address } = await lookup(host)
      if (this.#isStopped) return ''
      const bound = this.#steering!.listen({ address, port })
      if (typeof bound === 'string') return bound
      this.#socket = { wanted: `${host} ${port}`, at: { address, port: bound } }
      return ''
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      return code ?? message
    }
  }
}
