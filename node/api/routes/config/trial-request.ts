/**
 * Sends one request through a listener, as a client would, and reports who responded, how long it took and where it
 * failed. It goes only to the listener's own address, so it reaches nothing that clients cannot.
 */
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { connect, isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { ExpandedDocument, Listener } from '../../../config/schema/document.ts'
import type { TestRequestView } from '../../contract/types.ts'
import { addressesOf } from '../../../config/values/listener-address.ts'
import { siteAddressesOn } from '../../../config/values/site-addresses.ts'

export interface TestRequest {
  readonly address: string
  readonly listener: Listener
  /** The Host header and SNI name; empty: use the address. */
  readonly host: string
  readonly path: string
  /** The secret header value that makes the proxy name the member that responded. */
  readonly memberQuestion: string
  readonly timeoutMs: number
  /** Gets the response head while its connection is still open. */
  readonly onResponse?: (response: IncomingMessage) => void
}

type Result = Omit<TestRequestView, 'node' | 'address' | 'port'>

/** A TCP connection counts as served after this many milliseconds: a proxy without a member closes it at once. */
const tcpLastsMs = 500

/** The address to try: `host` if the listener has it, or else the first that serves `host`. A wildcard is tried on loopback. */
export function addressOf(document: ExpandedDocument, listener: Listener, host: string = ''): string {
  const addresses = siteAddressesOn(listener, host) ?? addressesOf(listener, document)
  const address = addresses.find((one) => one === host || `[${one}]` === host) ?? addresses[0]!
  return address === '0.0.0.0' ? '127.0.0.1' : address === '::' ? '::1' : address
}

/** Always resolves: every failure is a result. */
export function sendTestRequest(test: TestRequest): Promise<Result> {
  const { protocol, tls } = test.listener
  const isHttp = protocol === 'http' || protocol === 'https'
  return new Promise((resolve) => {
    const startedMs = performance.now()
    let connected = false
    let end: (() => void) | undefined
    const done = (found: Partial<Result>): void => {
      clearTimeout(timer)
      resolve({
        ok: false,
        status: 0,
        error: '',
        answeredBy: '',
        member: '',
        ...found,
        durationMs: Math.round((performance.now() - startedMs) * 10) / 10,
      })
      end?.()
    }
    const timer = setTimeout(() => done({ error: connected ? 'no-answer' : 'no-connection' }), test.timeoutMs)
    const failed = (error: NodeJS.ErrnoException): void =>
      done({ error: errorOf(error, connected, protocol !== 'http' && (protocol !== 'tcp' || tls !== undefined)) })
    if (isHttp) {
      const outgoing = (protocol === 'https' ? httpsRequest : httpRequest)({
        host: test.address,
        port: test.listener.port,
        path: test.path,
        agent: false,
        ...nameFor(test),
        headers: {
          host: test.host === '' ? authority(test) : test.host,
          'user-agent': 'haechi-test',
          accept: '*/*',
          connection: 'close',
          'x-haechi-who-answers': test.memberQuestion,
        },
      })
      end = () => outgoing.destroy()
      outgoing.on('socket', (socket) => socket.on('connect', () => (connected = true)))
      outgoing.on('response', (response) => {
        test.onResponse?.(response)
        done(readAnswer(response))
      })
      outgoing.on('error', failed)
      outgoing.end()
      return
    }
    const secure = protocol === 'tls-passthrough' || tls !== undefined
    const place = { host: test.address, port: test.listener.port }
    const socket: Socket = secure ? connectTls({ ...place, ...nameFor(test) }) : connect(place)
    let lasts: NodeJS.Timeout | undefined
    end = () => {
      clearTimeout(lasts)
      socket.destroy()
    }
    socket.on('connect', () => (connected = true))
    socket.on(secure ? 'secureConnect' : 'connect', () => {
      const connectedMs = performance.now() - startedMs
      lasts = setTimeout(() => done({ ok: true }), Math.max(0, Math.min(tcpLastsMs, test.timeoutMs - connectedMs - 1)))
    })
    socket.on('data', () => done({ ok: true }))
    socket.on('end', () => done({ error: 'closed' }))
    socket.on('error', failed)
  })
}

/** The certificate is not verified, because this node may not know the name that clients use. */
function nameFor({ host }: TestRequest): { readonly rejectUnauthorized: false; readonly servername?: string } {
  const name = host.replace(/:\d+$/, '')
  return {
    rejectUnauthorized: false,
    ...(name === '' || isIP(name) !== 0 || name.startsWith('[') ? {} : { servername: name }),
  }
}

function authority({ address, listener: { port, protocol } }: TestRequest): string {
  const host = address.includes(':') ? `[${address}]` : address
  return port === (protocol === 'https' ? 443 : 80) ? host : `${host}:${port}`
}

function readAnswer({ statusCode = 0, headers }: IncomingMessage): Partial<Result> {
  const last = (name: string): string =>
    String(headers[name] ?? '')
      .split(',')
      .at(-1)!
      .trim()
  const member = last('x-haechi-member')
  // The member may be another Haechi, whose error header is not this proxy's.
  const error = member === '' ? last('x-haechi-error') : ''
  return { ok: error === '', status: statusCode, error, member, answeredBy: last('via').split(' ')[1] ?? '' }
}

function errorOf({ code = '' }: NodeJS.ErrnoException, connected: boolean, secure: boolean): string {
  if (code === 'ECONNREFUSED') return 'refused'
  if (code === 'EHOSTUNREACH' || code === 'ENETUNREACH') return 'unreachable'
  if (code === 'ETIMEDOUT') return 'no-connection'
  if (code.startsWith('HPE_')) return 'not-http'
  if (code === 'ECONNRESET' || code === 'EPIPE') return 'closed'
  return connected && secure ? 'tls' : 'failed'
}
