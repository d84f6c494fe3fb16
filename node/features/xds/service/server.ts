/** The aggregated discovery service: authenticates streams, keeps them within the limits, and pushes changes. */
import { hash } from 'node:crypto'
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2'
import { GrpcStream } from './grpc-stream.ts'
import { limits } from './limits.ts'
import { Ports, type Connection } from './ports.ts'
import { decodeRequest } from './protocol.ts'
import { Resources } from './resources.ts'
import { plainLine, Subscriptions } from './subscriptions.ts'
import {
  tokenKey,
  type EndReason,
  type ServedPool,
  type ServerSettings,
  type ServerStatus,
  type ToThread,
} from './thread-messages.ts'

const adsPath = '/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources'
const unsupportedMethod =
  'only state-of-the-world ADS v3 (StreamAggregatedResources) is served; delta xDS is not supported'

type Usage = Record<'names' | 'requestBytes' | 'responseBytes', number>

interface Client {
  readonly stream: GrpcStream
  readonly connection: Connection
  readonly subscriptions: Subscriptions
  readonly usage: Usage
  readonly sinceEpochMs: number
  tokenHash: string
  /** Nothing is sent until the node has confirmed that it has missed no withdrawal of the token. */
  isConfirmed: boolean
  id: string
  userAgent: string
}

export class AdsServer {
  readonly #resources = new Resources()
  readonly #ports = new Ports((...parameters) => this.#accept(...parameters))
  readonly #staged = new Map<string, ServedPool | undefined>()
  /** When each stream that has not authenticated began, oldest first. */
  readonly #anonymous = new Map<Client, number>()
  readonly #clients = new Set<Client>()
  /** Those that may be owed a response. */
  readonly #due = new Set<Client>()
  readonly #usage: Usage = { names: 0, requestBytes: 0, responseBytes: 0 }
  readonly #ended = { unauthenticated: 0, limit: 0, unsupported: 0, malformed: 0, slow: 0, unavailable: 0 }
  #settings: ServerSettings = { ports: [], credentials: {}, maxClients: 0 }
  #responses = 0
  #nacks = 0
  readonly #checkCredentials: () => Promise<boolean>

  /** @param checkCredentials resolves with true once the settings have the cluster's current credentials */
  constructor(checkCredentials: () => Promise<boolean>) {
    this.#checkCredentials = checkCredentials
  }

  handle(message: ToThread): void {
    if (message.kind === 'pool') this.#staged.set(message.name, message.pool)
    else if (message.kind === 'settings') this.#configure(message.settings)
    else if (this.#staged.size > 0) this.#commit()
  }

  #configure(settings: ServerSettings): void {
    this.#settings = settings
    for (const { tokenHash, stream } of this.#clients)
      if (settings.credentials[tokenHash] === undefined) stream.end('unauthenticated', 'the credential was withdrawn')
    for (const { stream } of [...this.#clients].slice(settings.maxClients))
      stream.end('limit', 'xds.maxClients was lowered')
    this.#ports.configure(settings.ports)
  }

  #commit(): void {
    const changes = this.#resources.update(this.#staged)
    this.#staged.clear()
    for (const client of this.#clients) {
      client.subscriptions.notify(changes)
      this.#schedule(client)
    }
  }

  #accept(http2: ServerHttp2Stream, headers: IncomingHttpHeaders, connection: Connection): void {
    const stream = new GrpcStream(http2, {
      reserve: (bytes) =>
        this.#clients.has(client)
          ? bytes <= limits.requestBytes && this.#account(client, 'requestBytes', bytes) <= limits.totalBufferBytes
          : bytes <= limits.anonymousRequestBytes,
      onMessage: (message) => this.#receive(client, message),
      onEnd: (reason) => this.#release(client, reason),
    })
    const client: Client = {
      stream,
      connection,
      subscriptions: new Subscriptions(this.#resources),
      usage: { names: 0, requestBytes: 0, responseBytes: 0 },
      sinceEpochMs: Date.now(),
      tokenHash: '',
      isConfirmed: false,
      id: '',
      userAgent: '',
    }
    if (headers[':path'] !== adsPath) stream.end('unsupported', unsupportedMethod)
    else if (headers.authorization === undefined) this.#anonymous.set(client, performance.now())
    else this.#authenticate(client, headers.authorization.replace(/^Bearer /i, ''))
    if (this.#anonymous.size > limits.anonymous)
      this.#anonymous.keys().next().value!.stream.end('limit', 'too many streams have not authenticated')
  }

  #authenticate(client: Client, token = ''): void {
    // Looking up a hash does not reveal by its timing how much of the token is right.
    client.tokenHash = hash('sha256', token)
    if (this.#settings.credentials[client.tokenHash] === undefined)
      return client.stream.end('unauthenticated', 'the token is missing or not valid; see `haechi xds bootstrap`')
    if (this.#clients.size >= this.#settings.maxClients) return client.stream.end('limit', 'xds.maxClients is reached')
    this.#anonymous.delete(client)
    this.#clients.add(client)
    client.connection.addClients(1)
    void this.#confirm(client)
  }

  async #confirm(client: Client): Promise<void> {
    client.isConfirmed = await this.#checkCredentials()
    if (!client.isConfirmed) client.stream.end('unavailable', 'this node has not caught up with the cluster yet')
    else if (this.#clients.has(client)) this.#schedule(client)
  }

  #receive(client: Client, message: Buffer): void {
    this.#account(client, 'requestBytes', 0)
    const request = decodeRequest(message)
    if (request === undefined) return client.stream.end('malformed', 'the message is not a DiscoveryRequest')
    const { node, names, error } = request
    if (this.#anonymous.has(client))
      this.#authenticate(client, node?.metadata?.fields.find(({ key }) => key === tokenKey)?.value?.text)
    if (!this.#clients.has(client)) return
    if (names.length > limits.names) return client.stream.end('limit', `more than ${limits.names} resource names`)
    client.id ||= plainLine(node?.id ?? '', 128)
    client.userAgent ||= node === null ? '' : plainLine(`${node.agentName} ${node.agentVersion}`.trim(), 64)
    if (error !== null) this.#nacks++
    client.subscriptions.receive(request)
    if (this.#account(client, 'names', client.subscriptions.nameCount) > limits.totalNames)
      return client.stream.end('limit', 'the node has too many subscriptions')
    this.#schedule(client)
  }

  /** Sets what a client holds, and returns the total of all clients. */
  #account({ usage }: Client, key: keyof Usage, amount: number): number {
    this.#usage[key] += amount - usage[key]
    usage[key] = amount
    return this.#usage[key]
  }

  #release(client: Client, reason: EndReason | undefined): void {
    if (reason !== undefined) this.#ended[reason]++
    for (const key of ['names', 'requestBytes', 'responseBytes'] as const) this.#account(client, key, 0)
    this.#anonymous.delete(client)
    this.#due.delete(client)
    if (this.#clients.delete(client)) client.connection.addClients(-1)
  }

  /** Requests that arrive together get one response. */
  #schedule(client: Client): void {
    if (this.#due.size === 0) setImmediate(() => this.#due.forEach((due) => this.#push(due)))
    this.#due.add(client)
  }

  /** One response at a time: a slow reader skips versions instead of queueing them. */
  #push(client: Client): void {
    this.#due.delete(client)
    if (client.usage.responseBytes > 0 || !client.isConfirmed) return
    const frame = client.subscriptions.next(
      Math.max(limits.smallResponseBytes, limits.totalBufferBytes - this.#usage.responseBytes),
    )
    if (frame === undefined) return
    this.#responses++
    this.#account(client, 'responseBytes', frame.length)
    client.stream.write(frame, () => {
      this.#account(client, 'responseBytes', 0)
      this.#schedule(client)
    })
  }

  /** Enforces the time limits, and retries the responses for which there was no room. */
  tick(nowMs: number): void {
    for (const [{ stream }, sinceMs] of this.#anonymous)
      if (nowMs - sinceMs > limits.anonymousMs) stream.end('unauthenticated', 'no token was sent in time')
    for (const client of this.#clients) {
      const { stream, connection, subscriptions } = client
      subscriptions.tick(nowMs)
      if (nowMs - Math.min(stream.readingSinceMs, stream.writingSinceMs) <= limits.transferMs) this.#schedule(client)
      else {
        stream.end('slow', 'the client is too slow')
        connection.close()
      }
    }
    this.#ports.tick(nowMs)
  }

  status(): ServerStatus {
    const all = [...this.#clients].map(
      ({ id, userAgent, connection: { address }, tokenHash, sinceEpochMs, subscriptions }) => ({
        id,
        userAgent,
        address,
        credential: this.#settings.credentials[tokenHash]!,
        sinceEpochMs,
        ...subscriptions.status(),
      }),
    )
    const { rejected = [], pending = [], synced = [] } = Object.groupBy(all, ({ state }) => state)
    return {
      ...this.#ports.status(),
      clientCount: all.length,
      rejectingCount: rejected.length,
      clients: [...rejected, ...pending, ...synced].slice(0, limits.listedClients),
      responses: this.#responses,
      nacks: this.#nacks,
      ended: this.#ended,
    }
  }
}
