/** Internet clients over TLS: `node:https`, `node:http2` (nghttp2) and `@grpc/grpc-js`. */
import { connect, constants, type ClientHttp2Session } from 'node:http2'
import { Agent, request } from 'node:https'
import { setTimeout as delay } from 'node:timers/promises'
import { createSecureContext } from 'node:tls'
import * as grpc from '@grpc/grpc-js'
import { grpcMethod, postBody, serverName, sitePorts, timeoutMs } from './calls.ts'
import type { Client, Outcome, Target } from './calls.ts'

type SendOne = (method: string, path: string, done: (outcome: Outcome) => void) => void

function clientOf(sendOne: SendOne, close: () => void): Client {
  return {
    close,
    async send(method, paths, thinkMs) {
      await delay(thinkMs)
      return await Promise.all(paths.map((path) => new Promise<Outcome>((done) => sendOne(method, path, done))))
    },
  }
}

const tlsOptions = (ca: string) => ({ servername: serverName, secureContext: createSecureContext({ ca }) })
const bodyOf = (method: string): Buffer | undefined => (method === 'POST' ? postBody : undefined)
const statusError = (status: number | undefined): string | undefined =>
  status === 200 ? undefined : `status ${status ?? 'missing'}`

/** Uses up to six connections, as browsers do. HTTP/1.1 cannot mark a request as unprocessed. */
export function http1Client({ address, authority }: Target): Client {
  const options = { keepAlive: true, maxSockets: 6, ...tlsOptions(authority) }
  let agent: Agent | undefined
  const sendOne: SendOne = (method, path, done) => {
    agent ??= new Agent(options)
    let bytes = 0
    let port: number | undefined
    const fail = ({ message }: Error): void => done({ bytes, error: `${message} (port ${port})` })
    const target = { host: address, port: sitePorts.https, headers: { host: serverName }, method, path }
    request({ ...target, agent, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
      response.on('data', (chunk: Buffer) => (bytes += chunk.length))
      response.on('end', () => done({ bytes, error: statusError(response.statusCode) })).on('error', fail)
    })
      .on('socket', (socket) => {
        if (socket.connecting) socket.once('connect', () => (port = socket.localPort))
        else port = socket.localPort
      })
      .on('error', fail)
      .end(bodyOf(method))
  }
  return clientOf(sendOne, () => (agent = void agent?.destroy()))
}

/** A slow download fits in, and causes a WINDOW_UPDATE near its end. A server that has closed responds with a reset. */
const windowBytes = 512 * 1024

export function http2Client({ address, authority }: Target): Client {
  const options = { ...tlsOptions(authority), settings: { initialWindowSize: windowBytes } }
  let session: ClientHttp2Session | undefined
  const sendOne: SendOne = (method, path, done) => {
    if (session === undefined || session.closed || session.destroyed)
      session = connect(`https://${address}:${sitePorts.https}`, options, (opened) => {
        if (!opened.destroyed) opened.setLocalWindowSize(windowBytes)
      }).on('error', () => undefined)
    const head = { ':method': method, ':path': path, ':authority': serverName }
    const stream = session.request(head, { signal: AbortSignal.timeout(timeoutMs) })
    let bytes = 0
    let error = statusError(undefined)
    stream.on('response', (headers) => (error = statusError(headers[':status'])))
    stream.on('data', (chunk: Buffer) => (bytes += chunk.length))
    stream.on('error', ({ message }: Error) => (error = message))
    // nghttp2 also gives this code to the streams above the last id of a GOAWAY (RFC 9113 §8.7).
    stream.on('close', () => done({ bytes, error, isUnprocessed: stream.rstCode === constants.NGHTTP2_REFUSED_STREAM }))
    stream.end(bodyOf(method))
  }
  return clientOf(sendOne, () => session?.close())
}

const same = (bytes: Buffer): Buffer => bytes

export function grpcClient({ address, authority }: Target): Client {
  const credentials = grpc.credentials.createSsl(Buffer.from(authority))
  let client: grpc.Client | undefined
  const close = (): void => (client = void client?.close())
  const sendOne: SendOne = (method, path, done) => {
    client ??= new grpc.Client(`ipv4:${address}:${sitePorts.https}`, credentials, {
      'grpc.enable_retries': 0,
      'grpc.enable_http_proxy': 0,
      'grpc.enable_channelz': 0,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.ssl_target_name_override': serverName,
      'grpc.default_authority': serverName,
    })
    const metadata = new grpc.Metadata()
    metadata.set('x-path', path)
    const [message, deadline] = [bodyOf(method) ?? Buffer.alloc(0), Date.now() + timeoutMs]
    client.makeUnaryRequest(grpcMethod, same, same, message, metadata, { deadline }, (error, response) => {
      // The channel would fail the next calls too, without a new attempt, until its back-off ends.
      if (error?.details.startsWith('No connection established')) close()
      const isUnprocessed = /Stream refused by server|NGHTTP2_REFUSED_STREAM/.test(error?.details ?? '')
      done({ bytes: response?.length ?? 0, error: error?.message, isUnprocessed })
    })
  }
  return clientOf(sendOne, close)
}
