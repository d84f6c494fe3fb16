/**
 * A node's cluster network: a TLS listener and a UDP socket on the same address. It keeps one WebSocket (the log
 * stream) to every other member, and sends latency-sensitive messages that may be lost as authenticated datagrams.
 *
 * Both peers connect: the lower id at once, the higher id after a delay. If both succeed, the lower id's stream is
 * kept. Datagram messages are also sent over the stream until the peer confirms that UDP gets through.
 */
import { X509Certificate } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer, type Server } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import type { SecureContextOptions, TLSSocket } from 'node:tls'
import { WebSocket, WebSocketServer } from 'ws'
import { every } from '../../libc/ticker.ts'
import { datagramTypes, type NodeId, type Peer, type PeerMessage } from '../core/types.ts'
import {
  realClock,
  type Network,
  type NetworkHandlers,
  type NetworkParts,
  type Request,
  type SnapshotMessage,
  type SnapshotPayload,
} from '../contract/environment.ts'
import { commonNameOf, memberAgent, pinnedFingerprint, verifiedPeer } from './trust.ts'
import type { KnownNetworks } from './known-networks.ts'
import { formatHostPort, parseHostPort, type HostPort } from './address.ts'
import { comparisonPath, requestComparison, serveComparison } from './comparison.ts'
import { DatagramSocket } from './datagrams.ts'
import { HandshakeBudget } from './handshake-budget.ts'
import { JoinServer } from './join.ts'
import type { Credentials, PathStatus } from '../contract/consensus.ts'
import { recordProbeReply, isUp, newPath, Paths, statusOf, type Path } from './paths.ts'
import { ProbeSchedule } from './probe-schedule.ts'
import { ReceivingSessions, SendingSession } from './sessions.ts'
import { IncomingSnapshot, OutgoingSnapshots } from './snapshots.ts'
import { defaultVersions, type OldestPeer, type Versions } from '../contract/versions.ts'
import { otherGeneration, Stream, type StreamHandlers } from './stream.ts'
import { encodeFrame, maxFrameBytes, maxGossipBytes, notSupported, type ReceivedFrame } from './wire.ts'

/** Appends to a peer are dropped while its send buffer exceeds this. The core retries them. */
const maxBufferedBytes = 8 * 1024 * 1024
const maxBufferedGossipBytes = 1024 * 1024
const firstBackoffMs = 50
const maxBackoffMs = 1000
/** Average delay before the peer with the higher id dials, so that the lower id usually connects first. */
const dialDelayMs = 250
const dialTimeoutMs = 1500
const aliveEveryMs = 500
const maxConnections = 256
/** Limit on connections without a member's certificate (joins, scanners). Beyond it, the oldest is closed. */
const maxUnauthenticated = 64
/** How long a clean stop waits for queued frames to be sent. */
const flushMs = 200
/** After a stream is replaced, how long its pending requests wait for a reply on the new stream. */
const lateReplyMs = 2000
/** Limit on concurrently served requests per peer. */
const maxServedRequests = 8192
const streamPath = '/log'
/** Minimum interval between log messages about refused connections from one peer. */
const refusalLogEveryMs = 30_000
/** Response header that says why a connection was refused, so that a removed or replaced node can report it. */
const refusalHeader = 'haechi-refusal'
const otherCertificate = 'other-certificate'
const notAMember = 'not-a-member'

export interface TransportOptions extends NetworkParts, Credentials {
  readonly self: NodeId
  readonly clusterId: string
  readonly listen: HostPort
  /** The versions that this node announces. Default: this build's. */
  readonly versions?: Versions
  readonly oldestPeer?: OldestPeer | undefined
  /** An address to dial in turn with the recorded one, for a member that may have moved there. */
  readonly movedTo?: (id: NodeId) => string | undefined
  /** Gets each HTTP request first, and returns whether it responds. */
  readonly serve?: (request: IncomingMessage, response: ServerResponse) => boolean
  /** A stream to the peer at `host` was closed, because one side has been through `haechi recover`. */
  readonly onOtherGeneration?: (id: NodeId, host: string) => void
  /** The members' additional addresses, persisted across restarts. */
  readonly known?: Pick<KnownNetworks, 'of' | 'remember'>
  readonly log: (level: 'debug' | 'info' | 'warn' | 'error', message: string, fields?: Record<string, unknown>) => void
}

interface PendingRequest {
  /** The stream that carried the request. The reply may arrive on another one. */
  readonly stream: Stream
  readonly resolve: (reply: unknown) => void
}

interface PeerLink {
  readonly id: NodeId
  /** The address to connect to; undefined for a peer whose connections this node only accepts. */
  address: HostPort | undefined
  datagramAddress: HostPort | undefined
  /** The peer's addresses on additional networks; undefined until it announces them. */
  otherAddresses: readonly string[] | undefined
  /** The network paths to the peer: its advertised address first. Empty until `otherAddresses` is known. */
  paths: Path[]
  streams: Stream[]
  /** The connection to this peer on which frames are sent; undefined while there is none. */
  active: Stream | undefined
  /** The key and counter that sign outgoing datagrams. Set once the peer has acknowledged the key. */
  sending: SendingSession | undefined
  /** Datagram keys that were sent in a connection's handshake and that the peer has not acknowledged yet. */
  offered: Map<Stream, SendingSession>
  /** The peer has confirmed that it receives this node's datagrams. */
  datagramsArrive: boolean
  datagramsSent: number
  datagramsHeard: number
  lastHeardMs: number
  /** When the peer's machine last refused a TCP connection. */
  portClosedMs: number
  dialing: boolean
  backoffMs: number
  /** Number of consecutive failed dials. */
  failures: number
  retry: NodeJS.Timeout | undefined
  nextRequest: number
  /** The certificate fingerprint in the peer's member record; undefined if the record has none. */
  fingerprint: string | undefined
  /** When a refused connection was last logged, so that repeated attempts do not flood the log. */
  refusalLoggedMs: number
  /** The address at which the peer last refused a stream. */
  refusedAt: HostPort | undefined
  readonly requests: Map<number, PendingRequest>
  served: number
  /** The versions that the peer announced in its last handshake, even if incompatible; undefined before the first. */
  versions: Versions | undefined
  incoming: IncomingSnapshot | undefined
  readonly outgoing: OutgoingSnapshots
}

export class Transport implements Network {
  readonly #options: TransportOptions
  readonly #handlers: NetworkHandlers
  readonly #links = new Map<NodeId, PeerLink>()
  readonly #receiving: ReceivingSessions
  readonly #streamHandlers: StreamHandlers
  readonly #sockets = new Set<Socket>()
  /** TCP connections without an authenticated stream, oldest first. */
  readonly #unauthenticated = new Map<string, Socket>()
  readonly #handshakes = new HandshakeBudget()
  #credentials: Credentials
  readonly #authority: X509Certificate
  #floodLoggedMs = -Infinity
  #server!: Server
  #upgrades!: WebSocketServer
  #datagrams!: DatagramSocket
  #stopChecks: (() => void) | undefined
  #probing: ProbeSchedule | undefined
  #paths!: Paths
  #closed = false
  #rejectedDatagrams = 0
  #unknownFrames = 0
  readonly #versions: Versions

  private constructor(options: TransportOptions) {
    this.#options = options
    this.#handlers = options.handlers
    this.#credentials = options
    this.#authority = new X509Certificate(options.ca)
    this.#versions = options.versions ?? defaultVersions
    this.#receiving = new ReceivingSessions(options.self)
    this.#streamHandlers = {
      ready: (stream, session, key) => this.#streamReady(stream, session, key),
      frame: (stream, frame) => this.#frame(stream, frame),
      refused: (stream, versions, why) => this.#versionRefused(stream, versions, why),
      closed: (stream, why) => this.#streamClosed(stream, why),
    }
  }

  /** Listens (TCP and UDP on the same port). Rejects when the address cannot be used. */
  static async open(options: TransportOptions): Promise<Transport> {
    const transport = new Transport(options)
    await transport.#listen()
    transport.#stopChecks = every(aliveEveryMs, () => transport.#checkStreams())
    transport.#probing = new ProbeSchedule(realClock, () => transport.#probe())
    return transport
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }
  /** Number of datagrams dropped as malformed, forged or from an unknown session. Replays are not counted. */
  get rejectedDatagrams(): number {
    return this.#rejectedDatagrams
  }
  get unknownFrames(): number {
    return this.#unknownFrames
  }
  get versions(): Versions {
    return this.#versions
  }

  protocol(id: NodeId): number | undefined {
    return this.#links.get(id)?.active?.protocol
  }

  announced(id: NodeId): Versions | undefined {
    return this.#links.get(id)?.versions
  }

  /** The status of each network path to `id` that has worked at least once. */
  paths(id: NodeId): PathStatus[] {
    return statusOf(this.#links.get(id)?.paths ?? [], performance.now())
  }

  connected(id: NodeId): boolean {
    return this.#links.get(id)?.active !== undefined
  }

  /** Time (`performance.now()`) of the last authenticated datagram or frame from `id`; undefined if none. */
  lastHeardMs(id: NodeId): number | undefined {
    const at = this.#links.get(id)?.lastHeardMs
    return at === undefined || at < 0 ? undefined : at
  }

  hasStopped(id: NodeId): boolean {
    const link = this.#links.get(id)
    return link !== undefined && link.portClosedMs > link.lastHeardMs
  }

  /** Presents renewed certificates on new connections. Open connections are not affected. */
  useCredentials(credentials: Credentials): void {
    this.#credentials = credentials
    this.#server.setSecureContext(serverContext(credentials))
  }

  setPeers(peers: readonly Peer[]): void {
    if (this.#closed) return
    for (const peer of peers) {
      if (peer.id === this.#options.self) continue
      const link = this.#link(peer.id)
      if (link.fingerprint !== peer.fingerprint) {
        link.fingerprint = peer.fingerprint
        this.#dropMismatchedStreams(link)
      }
      const address = parseHostPort(peer.address)
      if (address === undefined || (link.address?.host === address.host && link.address.port === address.port)) continue
      link.address = address
      link.datagramAddress = undefined
      link.paths = []
      void this.#resolveDatagramAddress(link, address)
      this.#scheduleDial(link, this.#dialDelay(link))
    }
    const listed = new Set(peers.map(({ id }) => id))
    for (const [id, link] of this.#links) {
      if (listed.has(id)) continue
      link.address = undefined
      link.fingerprint = undefined
      if (!this.#options.mayConnect(id)) this.#drop(link)
    }
  }

  /** Sends a message as a datagram or over the stream, by its type. False if it was definitely not sent. */
  send(message: PeerMessage): boolean {
    const link = this.#links.get(message.to)
    if (link === undefined) return false
    if (!datagramTypes.has(message.type)) {
      const stream = link.active
      if (stream === undefined || (message.type === 'append' && stream.bufferedBytes > maxBufferedBytes)) return false
      stream.send({ kind: 'message', message })
      return true
    }
    const { sending, datagramAddress } = link
    if (sending !== undefined && datagramAddress !== undefined) {
      const datagram = sending.seal(message)
      if (datagram !== undefined) {
        this.#datagrams.send(datagram, datagramAddress)
        // Send the same datagram on every path. The receiver takes the first copy and drops the rest as replays.
        for (const path of link.paths) if (path.datagrams !== this.#datagrams) path.datagrams.send(datagram, path.to)
      }
      link.datagramsSent += 1
      this.#probing?.datagramSent()
      if (link.datagramsArrive) return true
    }
    if (link.active === undefined || link.active.bufferedBytes > maxBufferedBytes) return false
    link.active.send({ kind: 'message', message })
    return true
  }

  request(to: NodeId, request: Request): Promise<unknown> | 'not-sent' {
    const link = this.#links.get(to)
    if (link?.active === undefined || link.active.bufferedBytes > maxBufferedBytes * 4) return 'not-sent'
    const id = link.nextRequest
    link.nextRequest += 1
    const { active } = link
    return new Promise((resolve) => {
      link.requests.set(id, { stream: active, resolve })
      active.send({ kind: 'request', id, request })
    })
  }

  compare(to: NodeId, report: unknown, done: (differs: boolean) => void): void {
    const link = this.#links.get(to)
    if (this.#closed || link?.refusedAt === undefined) return
    const { certificate: cert, key, ca } = this.#credentials
    const agent = memberAgent(this.#authority, (presented) =>
      commonNameOf(presented) === to && matchesRecord(link, pinnedFingerprint(presented))
        ? undefined
        : new Error(`the certificate is not that of ${to}`),
    )
    const connection = { ...link.refusedAt, cert, key, ca, agent, minVersion: 'TLSv1.3' } as const
    void requestComparison(connection, this.#options.clusterId, report).then((differs) => {
      if (differs !== undefined && !this.#closed && link.active === undefined) done(differs)
    })
  }

  /** Broadcasts `data` to every connected peer whose send buffer is not full. */
  gossip(data: Uint8Array): void {
    if (data.length > maxGossipBytes) throw new Error(`gossip of ${data.length} bytes exceeds ${maxGossipBytes}`)
    let frame: Buffer | undefined
    for (const { active } of this.#links.values()) {
      if (active === undefined || active.bufferedBytes > maxBufferedGossipBytes) continue
      frame ??= encodeFrame({ kind: 'gossip', data })
      active.sendEncoded(frame)
    }
  }

  async sendSnapshot(message: SnapshotMessage, payload: SnapshotPayload): Promise<boolean> {
    const link = this.#links.get(message.to)
    if (link?.active === undefined) return false
    return link.outgoing.send(link.active, message, payload)
  }

  /** Closes all sockets and timers. Unless `abruptly` is set, first waits up to `flushMs` for queued frames. */
  async close(abruptly = false): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#stopChecks?.()
    this.#probing?.stop()
    const streams = [...this.#links.values()].flatMap((link) => link.streams)
    for (const link of this.#links.values()) this.#drop(link)
    const closed = new Promise((resolve) => this.#server.close(resolve))
    this.#upgrades.close()
    if (!abruptly)
      await Promise.race([
        Promise.all(streams.map((stream) => stream.ended)),
        sleep(flushMs, undefined, { ref: false }),
      ])
    for (const stream of streams) stream.terminate('closed')
    this.#datagrams.close()
    this.#paths.close()
    for (const socket of this.#sockets) socket.destroy()
    await closed
  }

  // — listening —

  async #listen(): Promise<void> {
    const { listen, log } = this.#options
    const join = new JoinServer(this.#options.join, (message, fields) => log('info', message, fields))
    // A joining machine has no certificate, so TLS only requests one, and the WebSocket upgrade requires it.
    this.#server = createServer(
      {
        ...serverContext(this.#credentials),
        requestCert: true,
        rejectUnauthorized: false,
        handshakeTimeout: 5000,
        headersTimeout: 5000,
        requestTimeout: 20_000,
        connectionsCheckingInterval: 2000,
        maxHeaderSize: 8192,
      },
      (request, response) =>
        void (
          this.#options.serve?.(request, response) ||
          this.#serveComparison(request, response) ||
          join.handle(request, response)
        ),
    )
    this.#server.maxConnections = maxConnections
    this.#upgrades = new WebSocketServer({
      noServer: true,
      maxPayload: maxFrameBytes,
      perMessageDeflate: false,
      clientTracking: false,
    })
    this.#server.on('upgrade', (request, socket, head) => this.#upgrade(request, socket as TLSSocket, head))
    this.#server.on('connection', (socket: Socket) => {
      if (!this.#admits(socket)) return void socket.destroy()
      this.#sockets.add(socket)
      const remote = remoteOf(socket)
      this.#unauthenticated.set(remote, socket)
      socket.once('close', () => {
        this.#sockets.delete(socket)
        this.#unauthenticated.delete(remote)
      })
      if (this.#unauthenticated.size > maxUnauthenticated) this.#unauthenticated.values().next().value?.destroy()
    })
    this.#server.on('tlsClientError', () => undefined)
    // With port 0, the UDP port of the same number may be in use. Then try another port.
    for (let attempt = 1; ; attempt += 1) {
      await new Promise<void>((resolve, reject) => {
        this.#server.once('error', reject)
        this.#server.listen(listen.port, listen.host, () => {
          this.#server.off('error', reject)
          resolve()
        })
      })
      const { address, port } = this.#server.address() as AddressInfo
      try {
        this.#datagrams = await DatagramSocket.bind(
          { host: address, port },
          (data, from) => this.#datagram(data, { host: from.address, port: from.port }, this.#datagrams),
          (text) => log('debug', text),
        )
        break
      } catch (error) {
        await new Promise((resolve) => this.#server.close(resolve))
        if (listen.port !== 0 || attempt >= 20) throw error
      }
    }
    this.#server.on('error', (error) => log('error', `consensus listener: ${error.message}`))
    this.#paths = new Paths({
      main: { host: listen.host, port: this.port },
      receive: (data, from, by) => this.#datagram(data, from, by),
      connection: (socket) => void this.#server.emit('connection', socket),
      peers: () => [...this.#links.values()].flatMap(({ otherAddresses = [] }) => otherAddresses),
      changed: () => {
        for (const link of this.#links.values()) {
          this.#findPaths(link)
          link.active?.send({ kind: 'paths', addresses: this.#paths.addresses })
        }
      },
      log: (text) => log('debug', text),
    })
    await this.#paths.refresh()
  }

  /** Whether a connection may start a TLS handshake. Member addresses are exempt, so a flood cannot lock them out. */
  #admits({ remoteAddress }: Socket): boolean {
    if (remoteAddress === undefined) return false
    for (const { datagramAddress, paths } of this.#links.values()) {
      if (datagramAddress?.host === remoteAddress || paths.some(({ to }) => to.host === remoteAddress)) return true
    }
    const now = performance.now()
    if (this.#handshakes.admit(remoteAddress, now)) return true
    if (now - this.#floodLoggedMs >= refusalLogEveryMs) {
      this.#floodLoggedMs = now
      this.#options.log(
        'warn',
        'too many connections to the port of the cluster from machines that are no members: some are closed unread',
        { from: remoteAddress },
      )
    }
    return false
  }

  /** Returns false if the request is another one, or lacks a certificate of the cluster. */
  #serveComparison(request: IncomingMessage, response: ServerResponse): boolean {
    if (request.url !== comparisonPath || request.method !== 'POST') return false
    const presented = verifiedPeer(request.socket as TLSSocket, this.#authority)
    const id = presented && commonNameOf(presented)
    // The name is shown to the operator, and a removed node can issue itself any.
    if (id === undefined || !/^[\w.-]{1,64}$/.test(id)) return false
    const host = request.socket.remoteAddress ?? ''
    serveComparison(request, response, this.#options.clusterId, (report) =>
      this.#handlers.compare?.(id, host, report),
    ).catch(() => response.destroy())
    return true
  }

  #upgrade(request: { url?: string | undefined }, socket: TLSSocket, head: Buffer): void {
    socket.on('error', () => socket.destroy())
    const presented = verifiedPeer(socket, this.#authority)
    const id = presented && commonNameOf(presented)
    const mayConnect = this.#closed || id === undefined ? undefined : this.#options.mayConnect(id)
    const refusal =
      id === undefined
        ? 'no certificate of this cluster'
        : id === this.#options.self
          ? 'the name of this node itself'
          : request.url !== streamPath
            ? 'no such path'
            : mayConnect === undefined
              ? 'this node is starting or stopping'
              : mayConnect
                ? undefined
                : notAMember
    if (refusal !== undefined || id === undefined) {
      this.#options.log('debug', `a stream was refused: ${refusal}`, { peer: id, from: socket.remoteAddress })
      socket.end(forbidden(refusal === notAMember ? notAMember : ''))
      return
    }
    const fingerprint = pinnedFingerprint(presented!)
    const link = this.#links.get(id)
    if (link !== undefined && !matchesRecord(link, fingerprint)) {
      this.#warn(link, otherCertificateText(id), { from: socket.remoteAddress })
      this.#handlers.certificateMismatch?.(id)
      socket.end(forbidden(otherCertificate))
      return
    }
    this.#unauthenticated.delete(remoteOf(socket))
    this.#upgrades.handleUpgrade(request as never, socket, head, (ws) =>
      this.#adopt(ws, socket, this.#link(id), false, fingerprint),
    )
  }

  /** Closes a peer's connections and drops its datagram keys if any uses a certificate other than the recorded one. */
  #dropMismatchedStreams(link: PeerLink): void {
    if (link.streams.every((stream) => matchesRecord(link, stream.fingerprint))) return
    this.#warn(link, otherCertificateText(link.id), {})
    this.#receiving.forget(link.id)
    link.sending = undefined
    // Close all connections, because all of the peer's datagram keys are gone. The real member reconnects at once.
    for (const stream of link.streams) stream.terminate(otherCertificate)
  }

  #warn(link: PeerLink, text: string, fields: Record<string, unknown>): void {
    const now = performance.now()
    if (now - link.refusalLoggedMs < refusalLogEveryMs) return
    link.refusalLoggedMs = now
    this.#options.log('warn', text, { peer: link.id, ...fields })
  }

  // — dialling —

  #link(id: NodeId): PeerLink {
    let link = this.#links.get(id)
    if (link === undefined) {
      link = {
        id,
        address: undefined,
        datagramAddress: undefined,
        otherAddresses: this.#options.known?.of(id),
        paths: [],
        streams: [],
        active: undefined,
        sending: undefined,
        offered: new Map(),
        datagramsArrive: false,
        datagramsSent: 0,
        datagramsHeard: 0,
        lastHeardMs: -1,
        portClosedMs: -1,
        dialing: false,
        backoffMs: firstBackoffMs,
        failures: 0,
        fingerprint: undefined,
        refusalLoggedMs: -Infinity,
        refusedAt: undefined,
        retry: undefined,
        nextRequest: 1,
        requests: new Map(),
        served: 0,
        versions: undefined,
        incoming: undefined,
        outgoing: new OutgoingSnapshots(),
      }
      this.#links.set(id, link)
      if (link.otherAddresses !== undefined) void this.#paths.refresh()
    }
    return link
  }

  #dialDelay(link: PeerLink): number {
    return this.#options.self < link.id ? 0 : dialDelayMs * (0.5 + Math.random())
  }

  #scheduleDial(link: PeerLink, delayMs: number): void {
    clearTimeout(link.retry)
    if (this.#closed || link.address === undefined) return
    link.retry = setTimeout(() => void this.#dial(link), delayMs)
  }

  async #dial(link: PeerLink): Promise<void> {
    const { address } = link
    if (this.#closed || link.dialing || link.streams.length > 0 || address === undefined) return
    link.dialing = true
    try {
      await this.#resolveDatagramAddress(link, address)
      // If the path to the advertised address is down, dial over another path that is up.
      const others = link.paths.filter((path) => path.datagrams !== this.#datagrams)
      const other = others.find((path) => isUp(path, performance.now()))
      const isDead = link.paths.some((path) => path.datagrams === this.#datagrams && !isUp(path, performance.now()))
      // Otherwise try each path in turn, because it is not known which ones work just after this node starts.
      const moved = parseHostPort(this.#options.movedTo?.(link.id) ?? '')
      const candidates = [address, ...(moved === undefined ? [] : [moved]), ...others.map(({ to }) => to)]
      const untried = candidates[link.failures % candidates.length]!
      await this.#connect(link, other !== undefined && isDead ? other.to : untried)
    } catch (error) {
      if (this.#closed) return
      this.#options.log('debug', `no stream to ${link.id}: ${(error as Error).message}`)
      if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED') link.portClosedMs = performance.now()
      link.failures += 1
      if (link.streams.length === 0) this.#dialLater(link)
    } finally {
      link.dialing = false
    }
  }

  #dialLater(link: PeerLink): void {
    this.#scheduleDial(link, link.backoffMs * (0.75 + Math.random() / 2))
    link.backoffMs = Math.min(link.backoffMs * 2, maxBackoffMs)
  }

  async #resolveDatagramAddress(link: PeerLink, address: HostPort): Promise<void> {
    const host = await this.#datagrams.resolve(address.host)
    if (host === undefined || link.address !== address) return
    link.datagramAddress = { host, port: address.port }
    this.#findPaths(link)
  }

  #findPaths(link: PeerLink): void {
    const { datagramAddress: to, otherAddresses, paths } = link
    if (to === undefined || otherAddresses === undefined) return
    const main = paths.find((path) => path.datagrams === this.#datagrams && path.to.host === to.host)
    if (main !== undefined) main.name = this.#paths.mainName
    link.paths = [
      main ?? newPath(this.#paths.mainName, to, this.#datagrams),
      ...this.#paths.pathsTo(otherAddresses, paths),
    ]
  }

  #connect(link: PeerLink, address: HostPort): Promise<void> {
    const { certificate, key, ca } = this.#credentials
    let fingerprint = ''
    return new Promise((resolve, reject) => {
      const ws = new WebSocket(`wss://${formatHostPort(address)}${streamPath}`, {
        cert: certificate,
        key,
        ca,
        minVersion: 'TLSv1.3',
        handshakeTimeout: dialTimeoutMs,
        maxPayload: maxFrameBytes,
        perMessageDeflate: false,
        // Identify the peer by its certificate's common name and fingerprint, not by the address that was dialled.
        agent: memberAgent(this.#authority, (presented) => {
          if (commonNameOf(presented) !== link.id) return new Error(`the certificate is not that of ${link.id}`)
          fingerprint = pinnedFingerprint(presented)
          if (matchesRecord(link, fingerprint)) return undefined
          this.#warn(link, otherCertificateText(link.id), { at: formatHostPort(address) })
          this.#handlers.certificateMismatch?.(link.id)
          return new Error('another certificate')
        }),
      } as ConstructorParameters<typeof WebSocket>[2])
      let socket: Socket | undefined
      // The peer's certificate has been verified by now, so its reason for refusing can be trusted.
      ws.once('unexpected-response', (request, response) => {
        request.destroy()
        const why = response.headers[refusalHeader]
        link.refusedAt = address
        if (why === otherCertificate) this.#handlers.certificateRejected?.(link.id)
        if (why === notAMember) this.#handlers.membershipRejected?.(link.id)
        // Warn only after repeated refusals: the peer may be starting, or may not know of a new member yet.
        if (why === notAMember && link.backoffMs >= maxBackoffMs) {
          this.#warn(
            link,
            `${link.id} refuses this node, which is no member of its cluster: was it removed, or has the cluster been recovered without it?`,
            {},
          )
        }
        reject(new Error(`refused (status ${response.statusCode})`))
      })
      ws.once('upgrade', (response) => (socket = response.socket))
      ws.once('error', reject)
      ws.once('open', () => {
        ws.off('error', reject)
        // Check the certificate again, because the peer's recorded fingerprint may have changed during the handshake.
        if (this.#closed || socket === undefined || !matchesRecord(link, fingerprint)) ws.terminate()
        else this.#adopt(ws, socket, link, true, fingerprint)
        resolve()
      })
    })
  }

  #adopt(ws: WebSocket, raw: Socket, link: PeerLink, dialled: boolean, fingerprint: string): void {
    const { oldestPeer } = this.#options
    const session = new SendingSession()
    const stream = new Stream(
      ws,
      raw,
      {
        self: this.#options.self,
        peer: link.id,
        fingerprint,
        clusterId: this.#options.clusterId,
        versions: this.#versions,
        oldestPeer,
        awaitsHello: (link.versions?.commandLevel ?? Infinity) < (oldestPeer?.commandLevel ?? 0),
        dialled,
        session: session.id,
        key: session.key,
      },
      this.#streamHandlers,
    )
    link.streams.push(stream)
    link.offered.set(stream, session)
  }

  // — streams —

  #streamReady(stream: Stream, session: Uint8Array, key: Uint8Array): void {
    const link = this.#links.get(stream.peer)
    if (link === undefined || !link.streams.includes(stream)) return stream.terminate('not a member any more')
    link.lastHeardMs = performance.now()
    link.backoffMs = firstBackoffMs
    link.failures = 0
    link.versions = stream.versions
    this.#receiving.add(link.id, session, key)
    stream.send({ kind: 'hello-ack' })
    stream.send({ kind: 'paths', addresses: this.#paths.addresses })
    const before = link.active
    link.active = this.#preferred(link)
    for (const other of link.streams) if (other !== link.active && other.ready) other.close('another stream is used')
    if (before === link.active) return
    if (before !== undefined) return this.#handlers.reconnected?.(link.id)
    this.#options.log('debug', `stream to ${link.id} is up`, { dialler: stream.dialler })
    this.#handlers.connected(link.id)
  }

  #versionRefused(stream: Stream, versions: Versions, why: string): void {
    const link = this.#links.get(stream.peer)
    if (link === undefined || !link.streams.includes(stream)) return
    link.versions = versions
    link.portClosedMs = -1 // It runs, and may still serve.
    this.#warn(link, why, {})
  }

  /** Chooses among a peer's connections. Both ends pick the newest one opened by the node with the lower id. */
  #preferred(link: PeerLink): Stream | undefined {
    const lower = this.#options.self < link.id ? this.#options.self : link.id
    const ready = link.streams.filter((stream) => stream.ready)
    return ready.findLast((stream) => stream.dialler === lower) ?? ready.at(-1)
  }

  #streamClosed(stream: Stream, why: string): void {
    const link = this.#links.get(stream.peer)
    if (link === undefined || !link.streams.includes(stream)) return
    link.streams = link.streams.filter((other) => other !== stream)
    link.offered.delete(stream)
    link.outgoing.streamClosed(stream)
    if (link.incoming?.stream === stream) {
      link.incoming.abort()
      link.incoming = undefined
    }
    if (why === otherGeneration) {
      this.#warn(link, `the stream to ${link.id} was given up: ${why}`, {})
      this.#options.onOtherGeneration?.(link.id, stream.remoteAddress ?? '')
    }
    const wasActive = link.active === stream
    if (wasActive) link.active = this.#preferred(link)
    if (link.streams.length === 0) {
      this.#failRequests(link)
      this.#dialLater(link)
    } else if ([...link.requests.values()].some((request) => request.stream === stream)) {
      // Requests on the closed stream may be lost. Wait briefly, since replies can arrive on its replacement.
      setTimeout(() => this.#failRequests(link, stream), lateReplyMs).unref()
    }
    if (!wasActive || link.active !== undefined) return
    this.#options.log('debug', `stream to ${link.id} is down: ${why}`)
    this.#handlers.disconnected(link.id)
  }

  /** Resolves the pending requests (all, or those sent on `stream`) with undefined: their outcome is unknown. */
  #failRequests(link: PeerLink, stream?: Stream): void {
    for (const [id, request] of link.requests) {
      if (stream !== undefined && request.stream !== stream) continue
      link.requests.delete(id)
      request.resolve(undefined)
    }
  }

  #drop(link: PeerLink): void {
    clearTimeout(link.retry)
    const { streams } = link
    this.#failRequests(link)
    link.incoming?.abort()
    for (const stream of streams) link.outgoing.streamClosed(stream)
    this.#links.delete(link.id)
    this.#receiving.forget(link.id)
    for (const stream of streams) stream.close('not a member any more')
    if (link.active !== undefined) this.#handlers.disconnected(link.id)
  }

  #frame(stream: Stream, frame: ReceivedFrame): void {
    const link = this.#links.get(stream.peer)
    if (link === undefined || !link.streams.includes(stream)) return
    link.lastHeardMs = performance.now()
    switch (frame.kind) {
      case 'message':
        // Take the sender from the certificate, not from the message.
        this.#handlers.message({ ...frame.message, from: link.id })
        break
      case 'hello-ack': {
        const session = link.offered.get(stream)
        if (session === undefined) break
        link.offered.delete(stream)
        link.sending = session
        link.datagramsArrive = false
        break
      }
      case 'alive':
        if (frame.datagrams) link.datagramsArrive = true
        else if (link.datagramsSent >= 3) link.datagramsArrive = false
        link.datagramsSent = 0
        break
      case 'gossip':
        if (frame.data.length <= maxGossipBytes) this.#handlers.gossip(link.id, frame.data)
        break
      case 'request':
        void this.#serve(link, frame.id, frame.request)
        break
      case 'reply': {
        const asked = link.requests.get(frame.id)
        link.requests.delete(frame.id)
        asked?.resolve(frame.reply)
        break
      }
      case 'snapshot-begin': {
        link.incoming?.abort()
        link.incoming = undefined
        const message = { ...frame.message, from: link.id }
        const sink =
          message.to === this.#options.self ? this.#handlers.snapshot(link.id, message, frame.sha256) : undefined
        if (sink === undefined) stream.send({ kind: 'snapshot-credit', stream: frame.stream, ok: false })
        else link.incoming = new IncomingSnapshot(stream, frame.stream, sink)
        break
      }
      case 'snapshot-chunk':
      case 'snapshot-end':
        if (link.incoming?.number !== frame.stream || link.incoming.stream !== stream) break
        if (frame.kind === 'snapshot-chunk') link.incoming.chunk(frame.number, frame.checksum, frame.data)
        else {
          link.incoming.end()
          link.incoming = undefined
        }
        break
      case 'snapshot-ready':
        link.outgoing.ready(frame.stream, frame.from)
        break
      case 'snapshot-credit':
        link.outgoing.credit(frame.stream, frame.ok)
        break
      case 'unknown-request':
        this.#unknownFrames += 1
        stream.send({
          kind: 'reply',
          id: frame.id,
          reply: notSupported(this.#options.self, this.#versions, frame.type),
        })
        break
      case 'unknown':
        this.#unknownFrames += 1
        break
      case 'paths':
        link.otherAddresses = frame.addresses
        this.#options.known?.remember(link.id, frame.addresses)
        this.#findPaths(link)
        void this.#paths.refresh()
        break
      case 'hello':
        break
    }
  }

  async #serve(link: PeerLink, id: number, request: Request): Promise<void> {
    if (link.served >= maxServedRequests) {
      link.active?.send({ kind: 'reply', id, reply: { overloaded: true } })
      return
    }
    link.served += 1
    let reply: unknown
    try {
      reply = await this.#handlers.request(link.id, request)
    } catch (error) {
      this.#options.log('error', `a ${request.type} request of ${link.id} failed: ${(error as Error).message}`)
      reply = undefined
    }
    link.served -= 1
    // Reply on the current stream, which may differ from the one that carried the request.
    link.active?.send({ kind: 'reply', id, reply })
  }

  // — datagrams and liveness —

  #datagram(datagram: Buffer, from: HostPort, by: DatagramSocket): void {
    if (this.#closed) return
    const opened = this.#receiving.open(datagram)
    if (!opened.ok) {
      // Replays are normal, because each datagram is sent on every path.
      if (opened.reason !== 'replayed') this.#rejectedDatagrams += 1
      return
    }
    const link = this.#links.get(opened.from)
    if (link === undefined) return
    link.lastHeardMs = performance.now()
    const { message } = opened
    // A reply goes to the probe's source, so it does not show that datagrams to the recorded address arrive.
    if (message.type !== 'probe-reply') {
      link.datagramsHeard += 1
      if (opened.firstOfSession) link.active?.send({ kind: 'alive', datagrams: true })
    }
    if (message.type === 'probe') {
      if (link.sending !== undefined)
        by.send(link.sending.sealProbe({ type: 'probe-reply', sentMs: message.sentMs }), from)
      return
    }
    if (message.type === 'probe-reply') {
      const path = link.paths.find((one) => one.datagrams === by && one.to.host === from.host)
      if (path !== undefined) recordProbeReply(path, message.sentMs, link.lastHeardMs)
      return
    }
    // The datagram shows that the peer is up, so dial now instead of waiting for the backoff.
    if (link.streams.length === 0 && !link.dialing && link.backoffMs > firstBackoffMs) {
      link.backoffMs = firstBackoffMs
      this.#scheduleDial(link, 0)
    }
    this.#handlers.message(message)
  }

  #probe(): void {
    const now = performance.now()
    for (const { sending, paths, active } of this.#links.values()) {
      if (sending === undefined || paths.length < 1) continue
      for (const path of paths) path.datagrams.send(sending.sealProbe({ type: 'probe', sentMs: now }), path.to)
      if (active === undefined || !paths.some((path) => isUp(path, now))) continue
      // If the stream's path is down while another is up, reconnect now instead of waiting for a timeout.
      const used = paths.find((path) => path.to.host === active.remoteAddress)
      if (used !== undefined && used.heardMs > -Infinity && !isUp(used, now))
        active.terminate('its network is down, another one is not')
    }
  }

  #checkStreams(): void {
    for (const link of this.#links.values()) {
      for (const stream of link.streams) {
        // The periodic gossip follows in this tick, so each peer is woken once for all of it.
        stream.gatherWrites()
        if (stream.ready) stream.send({ kind: 'alive', datagrams: link.datagramsHeard > 0 })
        stream.checkAlive()
      }
      link.datagramsHeard = 0
    }
  }
}

function remoteOf(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort}`
}

function forbidden(reason: string): string {
  const why = reason === '' ? '' : `${refusalHeader}: ${reason}\r\n`
  return `HTTP/1.1 403 Forbidden\r\n${why}Connection: close\r\nContent-Length: 0\r\n\r\n`
}

/** Whether `fingerprint` matches the peer's member record. A record without a fingerprint matches any. */
function matchesRecord(link: PeerLink, fingerprint: string): boolean {
  return link.fingerprint === undefined || link.fingerprint === fingerprint
}

function otherCertificateText(id: NodeId): string {
  return `the certificate of ${id} is not that of the member ${id}: refused; was the node removed and joined again, and is its old data directory in use?`
}

/** The chain includes the CA certificate, because the join token pins it. */
function serverContext({ certificate, key, ca }: Credentials): SecureContextOptions {
  return { cert: `${certificate}${ca}`, key, ca, minVersion: 'TLSv1.3' }
}
