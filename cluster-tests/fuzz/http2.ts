/**
 * Fuzzes the HTTP/2 codec on the in-memory transport. One input is a whole scenario: clients and members send generated
 * and damaged frames in random order, stall and disconnect, and then fall silent until every timeout has passed.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Verdict, type Filter } from '../../node/traffic/proxy/http/filter.ts'
import { Http2Client } from '../../node/traffic/proxy/http2/client.ts'
import { FakeProxy, type FakeConnection } from '../../node/traffic/proxy/testing/fake-transport.ts'
import { Chance } from './inputs.ts'
import { Messages } from './http2-messages.ts'
import { Peer, tagName, tagsOf, type Role } from './http2-peers.ts'

type Trace = (line: string) => void

const protocols = ['http1', 'http2', 'auto'] as const
const retries = {
  after: ['connect-failure', 'reset', 'timeout'],
  statuses: [503],
  maxBodyBytes: 1024,
  grpcStatuses: ['unavailable'],
}
const variants = [
  {},
  { route: { retries } },
  { route: { mirror: { pool: 'shadow' } }, pool: { sendProxyProtocol: 'v1' } },
  {
    listener: { http2: { cleartext: true, maxConcurrentStreams: 2 }, maxRequestBodyBytes: 40 },
    pool: { connectionReuse: 'never' },
  },
  { member: { maxConnections: 1 }, pool: { queue: {} } },
] as const
/** Longer than every default timeout. */
const longMs = 2 * 3600_000
/** Timeouts that may follow one another: attempts, drain and linger. */
const maxTimeouts = 40

/** One proxy, which serves many inputs. Each leaves it without connections. */
class Target {
  /** Exchanges that ended without an error. */
  completed = 0
  readonly #protocol: (typeof protocols)[number]
  readonly #proxy: FakeProxy
  readonly #timedAtRest: number
  readonly #open = new Set<object>()
  #forwarded = 0

  constructor(
    protocol: (typeof protocols)[number],
    variant: Partial<Record<'route' | 'pool' | 'listener' | 'member', object>>,
  ) {
    const poolOf = (name: string): object => ({
      name,
      protocol,
      healthCheck: { type: 'none' },
      members: [1, 2].map((n) => ({ name: `m${n}`, address: `192.0.2.1${n}`, port: 80, ...variant.member })),
      ...(protocol === 'auto' ? { tls: { verify: false } } : {}),
      ...variant.pool,
    })
    const routes = [{ name: 'all', pool: 'web', ...variant.route }]
    const listener = {
      name: 'web',
      address: '127.0.0.1',
      port: 80,
      http2: { cleartext: true },
      routes,
      ...variant.listener,
    }
    this.#protocol = protocol
    this.#proxy = new FakeProxy({ haechi: 1, pools: [poolOf('web'), poolOf('shadow')], listeners: [listener] }, [
      () => this.#filter(),
    ])
    this.#timedAtRest = this.#proxy.runtime.timed.size
  }

  #filter(): Filter {
    return {
      onArrival: (exchange) => {
        if (this.#open.has(exchange)) throw new Error('an exchange began before the previous one had finished')
        this.#open.add(exchange)
      },
      onRequestHead: (_exchange, head) => {
        head.addLines(Buffer.from(`${tagName}: ${++this.#forwarded}\r\n`))
        return Verdict.continue
      },
      onFinish: (exchange, code) => {
        if (!this.#open.delete(exchange)) throw new Error('an exchange finished twice')
        if (code === '') this.completed++
      },
    }
  }

  /** Throws when an invariant is broken. */
  async run(chance: Chance, trace?: Trace): Promise<void> {
    const proxy = this.#proxy
    const messages = new Messages(chance)
    const peers: Peer[] = []
    const add = (connection: FakeConnection, role: Role): void => {
      const name = `${role.isHttp2 ? 'HTTP/2' : 'HTTP/1.1'} ${role.isClient ? 'client' : 'member'} ${peers.length}`
      peers.push(new Peer(connection, role, chance, messages, trace && ((line) => trace(`${name} ${line}`))))
    }
    /** @returns the peers whose connections are open */
    const observe = (): Peer[] => {
      for (const connection of proxy.connections.splice(0)) {
        const isHttp2 = this.#protocol === 'auto' ? chance.below(4) > 0 : this.#protocol === 'http2'
        if (this.#protocol === 'auto') Object.assign(connection, { tls: { alpn: isHttp2 ? 'h2' : 'http/1.1' } })
        // An upgrade that the member does not accept over HTTP/2 gets an HTTP/1.1 connection.
        add(connection, { isClient: false, isHttp2: isHttp2 && 'waiters' in connection.owner })
      }
      for (const peer of peers) peer.read()
      return peers.filter(({ connection }) => !connection.isClosed)
    }
    this.#forwarded = 0
    for (let count = chance.pick([1, 1, 2]); count > 0; count--) {
      const isHttp2 = this.#protocol === 'http1' || chance.below(4) > 0
      add(isHttp2 ? proxy.http2Client() : proxy.client(), { isClient: true, isHttp2 })
    }
    for (let steps = 4 + chance.below(36), open = observe(); steps > 0 && open.length > 0; steps--, open = observe()) {
      const peer = chance.pick(open)
      const kind = chance.below(100)
      if (kind < 2) {
        const ms = chance.pick([100, 2500, 6000, 70_000])
        trace?.(`${ms} ms pass`)
        proxy.passes(ms)
      } else if (kind === 2 && peer.connection.owner instanceof Http2Client) {
        trace?.('the listener drains a client')
        peer.connection.owner.drain(0)
      } else peer.act()
      if (kind % 2 === 0) await nextTurn()
    }
    for (let timeouts = 0; timeouts === 0 || observe().length > 0; timeouts++) {
      if (timeouts === maxTimeouts) throw new Error(`no timeout closes connection ${peers.indexOf(observe()[0]!)}`)
      trace?.('every timeout passes')
      proxy.passes(longMs)
      await nextTurn()
    }
    this.#checkRequests(peers)
    this.#checkRest()
  }

  #checkRequests(peers: readonly Peer[]): void {
    const sent = peers.reduce((sum, { requestsSent }) => sum + requestsSent, 0)
    if (this.#forwarded > sent) throw new Error(`${sent} requests were sent, and ${this.#forwarded} forwarded`)
    for (const { received, switched } of peers) {
      const tags = tagsOf(received, switched)
      if (new Set(tags).size < tags.length)
        throw new Error(`a member got a request twice on one connection: ${tags.join()}`)
    }
  }

  #checkRest(): void {
    const proxy = this.#proxy
    const left = {
      'unfinished exchanges': this.#open.size,
      'member slots': proxy.active(),
      'client slots': proxy.shared.connections(0),
      'queued requests': proxy.shared.waiting(0),
      'objects with a deadline': proxy.runtime.timed.size - this.#timedAtRest,
    }
    for (const [what, count] of Object.entries(left)) if (count !== 0) throw new Error(`${count} ${what} are left`)
  }
}

export interface Http2Outcome {
  /** Exchanges that ended without an error. */
  readonly completed: number
  /** With its replay command. */
  readonly fault?: string
}

/** Runs the inputs `first` to `first + count - 1` of a seed, up to the first fault. `trace` gets every event. */
export async function fuzzHttp2(seed: number, first: number, count: number, trace?: Trace): Promise<Http2Outcome> {
  const targets = protocols.flatMap((protocol) => variants.map((variant) => new Target(protocol, variant)))
  const completed = (): number => targets.reduce((sum, target) => sum + target.completed, 0)
  let index = first
  const replay = (): string => `replay: npm run fuzz -- --target http2 --seed ${seed} --index ${index}`
  // Frames are written in a later turn, where an exception ends the process.
  const onCrash = (): void => console.error(replay())
  process.on('uncaughtExceptionMonitor', onCrash)
  try {
    for (; index < first + count; index++)
      await targets[index % targets.length]!.run(new Chance(seed ^ Math.imul(index + 1, 0x9e3779b1)), trace)
    return { completed: completed() }
  } catch (error) {
    return { completed: completed(), fault: `${(error as Error).stack}\n${replay()}` }
  } finally {
    process.off('uncaughtExceptionMonitor', onCrash)
  }
}
