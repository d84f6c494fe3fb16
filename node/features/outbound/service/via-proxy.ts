/**
 * One request through an HTTP proxy. `https` uses a CONNECT tunnel (RFC 9110 §9.3.6). `http` uses the absolute form
 * (RFC 9112 §3.2.2), because proxies usually refuse tunnels to port 80.
 */
import { once } from 'node:events'
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http'
import { connect, isIP, type Socket } from 'node:net'
import { type ConnectionOptions, connect as connectTls } from 'node:tls'
import { MessageError } from '../../../../messages/message.ts'
import { checkHost, collectorRule, ruledLookup } from '../../../base/http-client/responder-address.ts'
import { type Received, send, type SendOptions } from '../../../base/http-client/send.ts'
import { hostOf } from '../../../config/values/proxy-exceptions.ts'
import { outboundMessages } from '../messages/en.ts'
import { checkDestination } from './destination.ts'

export interface ProxyServer {
  readonly url: URL
  /** Its credentials, if any. */
  readonly headers: OutgoingHttpHeaders
  readonly allowUnresolved: boolean
  /** The proxy has responded without refusing the credentials, whatever became of the destination. */
  readonly onAccepted: () => void
}

/** The proxy itself fails, whatever the destination. */
export class ProxyFailure extends MessageError {}
/** It refuses Haechi's user or password. */
export class ProxyRefusal extends ProxyFailure {}

const maxConnectMs: number = 10_000

export async function sendViaProxy(proxy: ProxyServer, url: URL, options: SendOptions): Promise<Received> {
  const { allowed, connectTimeoutMs: _connectTimeoutMs, ...rest } = options
  const host = hostOf(url)
  if (allowed !== 'any') await checkDestination(host, allowed, proxy.allowUnresolved)
  const socket = await open(proxy, url, options)
  const common = { allowed: 'any', agent: undefined } as const
  try {
    if (url.protocol === 'https:') {
      const tls = { ...(rest as ConnectionOptions), socket, host, servername: isIP(host) ? '' : host }
      return await send(url, { ...options, ...common, defaultPort: 443, createConnection: () => secure(socket, tls) })
    }
    const response = await send(url, {
      ...rest,
      ...common,
      defaultPort: 80,
      path: url.origin + url.pathname + url.search,
      headers: { ...rest.headers, ...proxy.headers },
      createConnection: () => socket,
    })
    if (response.status === 407) throw refusal(proxy, url, 407)
    // A 401 may come from the proxy or from the destination.
    if (!refusesCredentials(response.status)) proxy.onAccepted()
    return response
  } catch (error) {
    socket.destroy()
    throw error
  }
}

/**
 * Node refuses a request on a socket with unread bytes, which a fast server's handshake would be. So the tunnel counts
 * as connecting, and the handshake waits, until the request has its socket.
 */
function secure(tunnel: Socket, options: ConnectionOptions): Socket {
  Object.assign(tunnel, { connecting: true })
  setImmediate(() => {
    Object.assign(tunnel, { connecting: false })
    if (!tunnel.destroyed) tunnel.emit('connect')
  })
  return connectTls(options)
}

/** Connects to the proxy, and for `https` through it. */
async function open(proxy: ProxyServer, url: URL, options: SendOptions): Promise<Socket> {
  const limitMs = Math.min(maxConnectMs, options.timeoutMs ?? Infinity)
  const expired = AbortSignal.timeout(limitMs)
  const signal = options.signal === undefined ? expired : AbortSignal.any([expired, options.signal])
  const host = hostOf(proxy.url)
  checkHost(host, collectorRule)
  const socket = connect({ host, port: Number(proxy.url.port || 80), lookup: ruledLookup(collectorRule) })
  socket.on('error', () => {})
  let isConnected = false
  try {
    await once(socket, 'connect', { signal })
    isConnected = true
    if (url.protocol !== 'https:') return socket
    const path = `${url.hostname}:${url.port || 443}`
    const headers = { host: path, connection: 'keep-alive', 'user-agent': 'haechi', ...proxy.headers }
    const tunnel = request({ method: 'CONNECT', path, headers, createConnection: () => socket }).on('error', () => {})
    const [{ statusCode = 0 }] = (await once(tunnel.end(), 'connect', { signal })) as [IncomingMessage]
    if (!refusesCredentials(statusCode)) proxy.onAccepted()
    if (statusCode < 200 || statusCode > 299) throw refusal(proxy, url, statusCode)
    return socket
  } catch (error) {
    socket.destroy()
    if (error instanceof MessageError) throw error
    options.signal?.throwIfAborted()
    const { code, message } = error as NodeJS.ErrnoException
    const cause = expired.aborted ? outboundMessages.timeout({ seconds: limitMs / 1000 }) : (code ?? message)
    // A tunnel may fail because of its destination.
    throw new (isConnected ? MessageError : ProxyFailure)(
      outboundMessages.unreachable({ proxy: proxy.url.host, cause }),
    )
  }
}

/** Some proxies respond to a wrong password with 401. */
const refusesCredentials = (status: number): boolean => status === 407 || status === 401

function refusal({ url: { host: proxy } }: ProxyServer, { host }: URL, status: number): MessageError {
  return refusesCredentials(status)
    ? new ProxyRefusal(outboundMessages.credentialsRefused({ proxy, status }))
    : new MessageError(outboundMessages.refused({ proxy, host, status }))
}
