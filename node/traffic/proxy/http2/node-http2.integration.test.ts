/** Random exchanges between Node's own clients and servers through the proxy, with the bytes split at random points. */
import { createHash } from 'node:crypto'
import { createServer, request, type IncomingHttpHeaders } from 'node:http'
import { connect, constants, performServerHandshake, type Http2Stream, type SessionOptions } from 'node:http2'
import type { Socket } from 'node:net'
import type { Duplex, Readable, Writable } from 'node:stream'
import test, { type ExecutionContext } from 'ava'
import { FakeNetwork, type Random } from '../testing/fake-network.ts'
import { FakeProxy } from '../testing/fake-transport.ts'

const seed = Number(process.env['HAECHI_SEED'] ?? Math.floor(Math.random() * 2 ** 31))
const rounds = Number(process.env['HAECHI_ROUNDS'] ?? 20)
const maxHeaderSize = 65_536
/** Enough for CONTINUATION frames, also in the Huffman code. */
const largeBlockBytes = 36_000
/** Within the proxy's limit for the trailers of a chunked body. */
const http1TrailerBytes = 4000

type Version = 'http1' | 'http2'
type Fields = Record<string, string>

interface Message {
  readonly fields: Fields
  /** One write each. */
  readonly pieces: readonly Buffer[]
  readonly statesLength: boolean
  readonly trailers: Fields
  /** The sender resets the stream in place of ending it. */
  readonly breaksOff: boolean
}

interface Received {
  readonly fields: Fields
  readonly body: Buffer[]
  trailers: Fields
  /** Set when the stream has closed. */
  isComplete?: boolean
}

interface Exchange {
  readonly method: string
  readonly cookies: readonly string[]
  readonly request: Message
  readonly status: number
  readonly sendsHints: boolean
  readonly response: Message
  /** The client cancels when the response head arrives. */
  readonly cancels: boolean
  atMember?: Received & { readonly method: unknown; readonly cookie: unknown }
  atClient?: Received & { readonly status: unknown }
  hints: number
  isOver: boolean
}

function randomOf(name: string): Random {
  let state = createHash('sha256').update(name).digest().readUInt32BE() || 1
  return (limit) => {
    state ^= state << 13
    state ^= state >>> 17
    state ^= state << 5
    return (state >>> 0) % limit
  }
}

const noise = createHash('shake256', { outputLength: 400_000 }).digest()
const pick = <T>(random: Random, list: readonly T[]): T => list[random(list.length)]!
const times = <T>(count: number, make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at))

function fieldsOf(random: Random, prefix: string, count: number, maxBytes: number): Fields {
  const maxLength = random(5) === 0 ? Math.floor(maxBytes / (count + 1)) : 20
  const value = (): string => noise.toString('base64', 0, maxLength).slice(random(maxLength >> 1))
  return Object.fromEntries(times(count, (at) => [`${prefix}${at}`, value()]))
}

/** @param window of the receiver, in bytes; 0: the message has no body */
function messageOf(random: Random, window: number, maxTrailerBytes: number): Message {
  const pieces = times(window === 0 ? 0 : random(5), () => {
    const start = random(100_000)
    return noise.subarray(start, start + 1 + random(Math.min(10 * window, pick(random, [10, 3000, 20_000, 150_000]))))
  })
  const statesLength = window > 0 && random(3) === 0
  const trailers = fieldsOf(random, 'x-t', window === 0 || statesLength ? 0 : random(3), maxTrailerBytes)
  const breaksOff = pieces.length > 0 && !statesLength && random(10) === 0
  return { fields: fieldsOf(random, 'x-h', random(8), largeBlockBytes), pieces, statesLength, trailers, breaksOff }
}

/** Without a stream limit: node:http2 counts streams against it for a moment after they have closed. */
function sessionOptionsOf(random: Random): SessionOptions & { settings: { initialWindowSize: number } } {
  const { PADDING_STRATEGY_NONE, PADDING_STRATEGY_ALIGNED, PADDING_STRATEGY_MAX } = constants
  return {
    paddingStrategy: pick(random, [PADDING_STRATEGY_NONE, PADDING_STRATEGY_ALIGNED, PADDING_STRATEGY_MAX]),
    maxSendHeaderBlockLength: 2 * maxHeaderSize,
    maxSessionMemory: 100,
    settings: {
      initialWindowSize: pick(random, [1, 17, 1000, 65_535, 65_535, 1 << 20]),
      headerTableSize: pick(random, [0, 100, 4096, 65_536]),
      maxFrameSize: pick(random, [16_384, 100_000]),
    },
  }
}

const ownFields = (headers: IncomingHttpHeaders | NodeJS.Dict<string>): Fields =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => /^x-[ht]\d/.test(name))) as Fields

function headOf({ fields, pieces, statesLength }: Message): Fields {
  return statesLength ? { ...fields, 'content-length': String(Buffer.concat(pieces).length) } : fields
}

function writeBody(target: Writable, { pieces, breaksOff }: Message): void {
  for (const piece of pieces.slice(0, -1)) target.write(piece)
  if (breaksOff) target.write(pieces.at(-1)!, () => setImmediate(() => target.destroy(new Error('planned'))))
  else target.end(pieces.at(-1))
}

const hasTrailers = ({ trailers }: Message): boolean => Object.keys(trailers).length > 0

function writeHttp2Body(stream: Http2Stream, message: Message): void {
  stream.on('wantTrailers', () => stream.sendTrailers(message.trailers))
  if (stream.writable) writeBody(stream, message)
}

function readHttp2(stream: Http2Stream, into: Received, onEnd?: () => void): void {
  stream.on('data', (data: Buffer) => into.body.push(data))
  stream.on('trailers', (trailers: Fields) => (into.trailers = ownFields(trailers)))
  // node:http2 also emits `end` for a stream that was reset.
  stream.on('end', () => (into.isComplete = !stream.aborted && !stream.rstCode) && onEnd?.())
  stream.on('close', () => (into.isComplete ??= false))
}

function readHttp1(message: Readable & { trailers: NodeJS.Dict<string> }, into: Received, onEnd?: () => void): void {
  message.on('error', () => undefined).on('data', (data: Buffer) => into.body.push(data))
  message.on('end', () => {
    Object.assign(into, { trailers: ownFields(message.trailers), isComplete: true })
    onEnd?.()
  })
  message.on('close', () => (into.isComplete ??= false))
}

const received = (headers: IncomingHttpHeaders): Received => ({ fields: ownFields(headers), body: [], trailers: {} })

function http2Member(exchanges: readonly Exchange[], options: SessionOptions): (socket: Duplex) => void {
  return (socket) => {
    const session = performServerHandshake(socket, options).on('error', () => undefined)
    session.on('stream', (stream, headers) => {
      const exchange = exchanges[Number(headers[':path']!.slice(1))]!
      const { response, status } = exchange
      exchange.atMember = { ...received(headers), method: headers[':method'], cookie: headers.cookie }
      readHttp2(
        stream.on('error', () => undefined),
        exchange.atMember,
        () => {
          if (stream.destroyed || stream.closed) return
          if (exchange.sendsHints) stream.additionalHeaders({ ':status': 103, link: '</a>' })
          stream.respond({ ':status': status, ...headOf(response) }, { waitForTrailers: hasTrailers(response) })
          writeHttp2Body(stream, response)
        },
      )
    })
  }
}

function http1Member(exchanges: readonly Exchange[]): (socket: Duplex) => void {
  const server = createServer({ maxHeaderSize }, (incoming, outgoing) => {
    const exchange = exchanges[Number(incoming.url!.slice(1))]!
    exchange.atMember = { ...received(incoming.headers), method: incoming.method, cookie: incoming.headers.cookie }
    readHttp1(incoming, exchange.atMember, () => {
      if (exchange.sendsHints) outgoing.writeEarlyHints({ link: '</a>; rel=preload' })
      outgoing.writeHead(exchange.status, headOf(exchange.response)).addTrailers(exchange.response.trailers)
      writeBody(outgoing, exchange.response)
    })
  })
  return (socket) => server.emit('connection', socket)
}

function sendHttp2(exchanges: readonly Exchange[], socket: Duplex, options: SessionOptions): void {
  const session = connect('http://example.com', { ...options, createConnection: () => socket })
  session.on('error', () => undefined)
  for (const [id, exchange] of exchanges.entries()) {
    const { method, cookies, request: message } = exchange
    const stream = session.request(
      { ':method': method, ':path': `/${id}`, cookie: [...cookies] as unknown as string, ...headOf(message) },
      { endStream: !hasBody(method), waitForTrailers: hasTrailers(message) },
    )
    stream.on('error', () => undefined).on('close', () => (exchange.isOver = true))
    stream.on('headers', () => exchange.hints++)
    stream.on('response', (headers) => {
      readHttp2(stream, (exchange.atClient = { ...received(headers), status: headers[':status'] }))
      if (exchange.cancels) stream.close(constants.NGHTTP2_CANCEL)
    })
    writeHttp2Body(stream, message)
  }
}

function sendHttp1(exchange: Exchange, id: number, socket: Duplex): void {
  const { method, cookies, request: message } = exchange
  const framing = hasBody(method) && !message.statesLength ? { 'transfer-encoding': 'chunked' } : {}
  const headers = { host: 'example.com', cookie: cookies.join('; '), ...framing, ...headOf(message) }
  const outgoing = request({ method, path: `/${id}`, headers, maxHeaderSize, createConnection: () => socket as Socket })
  outgoing.on('error', () => undefined).on('close', () => (exchange.isOver = true))
  outgoing.on('information', () => exchange.hints++)
  outgoing.on('response', (incoming) => {
    readHttp1(incoming, (exchange.atClient = { ...received(incoming.headers), status: incoming.statusCode }))
    if (exchange.cancels) outgoing.destroy()
  })
  outgoing.addTrailers(message.trailers)
  writeBody(outgoing, message)
}

const hasBody = (method: string): boolean => !['GET', 'HEAD', 'DELETE'].includes(method)

function exchangeOf(random: Random, memberWindow: number, clientWindow: number, maxTrailerBytes: number): Exchange {
  const method = pick(random, ['GET', 'HEAD', 'DELETE', 'POST', 'POST', 'PUT', 'PATCH', 'PROPFIND'])
  const status = pick(random, [200, 200, 201, 204, 304, 404, 500])
  return {
    method,
    cookies: times(1 + random(4), (at) => `c${at}=${random(1000)}`),
    request: messageOf(random, hasBody(method) ? memberWindow : 0, maxTrailerBytes),
    status,
    sendsHints: random(5) === 0,
    response: messageOf(
      random,
      method === 'HEAD' || status === 204 || status === 304 ? 0 : clientWindow,
      maxTrailerBytes,
    ),
    cancels: random(10) === 0,
    hints: 0,
    isOver: false,
  }
}

/** A message that may be cut short must still be a prefix of what was sent. */
function checkMessage(t: ExecutionContext, sent: Message, got: Received, mayBeCut: boolean, where: string): void {
  const [whole, body] = [Buffer.concat(sent.pieces), Buffer.concat(got.body)]
  t.deepEqual(got.fields, sent.fields, where)
  t.true(whole.subarray(0, body.length).equals(body), `${where}: the body differs`)
  if (sent.breaksOff) t.false(got.isComplete, `${where}: a broken message seems complete`)
  else if (!mayBeCut)
    t.deepEqual([got.isComplete, body.length, got.trailers], [true, whole.length, sent.trailers], where)
}

function check(t: ExecutionContext, exchange: Exchange, where: string): void {
  const { atMember, atClient, response } = exchange
  if (atMember !== undefined) {
    t.deepEqual([atMember.method, atMember.cookie], [exchange.method, exchange.cookies.join('; ')], where)
    checkMessage(t, exchange.request, atMember, false, `${where}, request`)
  }
  if (exchange.request.breaksOff) return
  // A reset may overtake the head of the response.
  if (response.breaksOff && (atClient === undefined || atClient.status === 502)) return
  t.deepEqual([atClient?.status, exchange.hints], [exchange.status, exchange.sendsHints ? 1 : 0], where)
  if (atClient !== undefined) checkMessage(t, response, atClient, exchange.cancels, `${where}, response`)
}

async function runRound(t: ExecutionContext, client: Version, member: Version, round: number): Promise<void> {
  const random = randomOf(`${seed} ${client} ${member} ${round}`)
  const [clientOptions, memberOptions] = [sessionOptionsOf(random), sessionOptionsOf(random)]
  const exchanges = times(1 + random(10), () =>
    exchangeOf(
      random,
      memberOptions.settings.initialWindowSize,
      clientOptions.settings.initialWindowSize,
      client === member ? largeBlockBytes : http1TrailerBytes,
    ),
  )
  const proxy = FakeProxy.with(1, { http2: { cleartext: true } }, { protocol: member })
  const serve = member === 'http2' ? http2Member(exchanges, memberOptions) : http1Member(exchanges)
  const network = new FakeNetwork(proxy, random, serve)
  if (client === 'http2') sendHttp2(exchanges, network.socketOf(proxy.http2Client()), clientOptions)
  else for (const [id, exchange] of exchanges.entries()) sendHttp1(exchange, id, network.socketOf(proxy.client()))
  const isOpen = ({ isOver, atMember, atClient }: Exchange): boolean =>
    !isOver || [atMember, atClient].some((side) => side !== undefined && side.isComplete === undefined)
  const ended = await network.runUntil(() => !exchanges.some(isOpen) && proxy.active() === 0)
  const where = `round ${round} (errors ${JSON.stringify(proxy.errors())})`
  t.true(ended, `${where}: stalled at exchange ${exchanges.findIndex(isOpen)}, with ${proxy.active()} slots in use`)
  for (const [id, exchange] of exchanges.entries()) check(t, exchange, `${where}, exchange ${id}`)
  network.close()
}

for (const [client, member] of [
  ['http2', 'http2'],
  ['http2', 'http1'],
  ['http1', 'http2'],
] as const) {
  test.serial(`${client} client, ${member} member: every message arrives intact, or visibly broken`, async (t) => {
    t.log(
      `replay: HAECHI_SEED=${seed} HAECHI_ROUNDS=${rounds} npm test -- node/traffic/proxy/http2/node-http2.integration.test.ts`,
    )
    for (let round = 0; round < rounds; round++) await runRound(t, client, member, round)
  })
}
