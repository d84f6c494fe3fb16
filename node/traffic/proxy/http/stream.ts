/**
 * The seam between an exchange and the codecs of the HTTP versions. `../testing/stream-contract.ts` is the suite that
 * every codec passes, on the client side and on the member side.
 */
import type { Attempts } from '../pool/attempts.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { Observer } from '../telemetry/observer.ts'
import type { Connection, ConnectionFacts } from '../transport/transport.ts'
import type { LocalReply } from './message/errors.ts'
import type { Head } from './message/head.ts'

/** Interim responses (1xx) that a member may send before its final one. */
export const maxInterimResponses = 16

/** The body of one message, without transfer framing. Buffers are valid only during the call. */
export interface BodyStream {
  /** @returns false: the bytes were taken, but the sender must stop until the receiver has drained */
  data(bytes: Buffer, start: number, end: number, last: boolean): boolean
  /** Ends the body in place of a last `data`. @param fields lines of `name: value` and CRLF */
  trailers(fields: Buffer): void
}

/** One direction of one exchange. */
export interface Stream extends BodyStream {
  /** @param head valid only during the call; interim (1xx) heads may come first. @param last no body follows */
  head(head: Head, last: boolean): void
  /** Aborts the message. The receiver must not mistake what it has for a complete one. */
  reset(code: ErrorCode): void
}

/** A client behind a trusted proxy, as if it had connected itself. */
export interface ForwardedClient extends ConnectionFacts {
  /** The proxy's address as ASCII text. */
  readonly proxyAddress: Uint8Array
}

/** The facts about a client that are forwarded to members. */
export interface Peer {
  readonly connection: ConnectionFacts
  /** The client's address as ASCII text. */
  readonly address: Uint8Array
  /** Set while `address` is from the header of a trusted proxy. */
  readonly forwarded?: ForwardedClient | undefined
  /** The listener port that the client connected to. */
  readonly port: number
  /** Whether the connection is from one of the proxies in `clientAddress`; undefined without that setting. */
  readonly isTrustedProxy?: boolean | undefined
  /** The scheme is https: a trusted proxy says so, or else the connection uses TLS. */
  readonly secure: boolean
  /** Field lines about the client's certificate; undefined: none. */
  readonly certificateFields: Uint8Array | undefined
  /** The client's own X-Forwarded-* fields are not trusted. */
  readonly replaceForwarded: boolean
}

/** The client side of an exchange: a codec that delivers the request and writes the response. */
export interface Downstream extends Stream, Peer {
  /** These four change between requests on a listener with `clientAddress` (`client-identity.ts`). */
  address: Uint8Array
  forwarded: ForwardedClient | undefined
  isTrustedProxy: boolean | undefined
  secure: boolean
  /** `address` as a string. */
  readonly addressText: string
  /** The codec accepts a body that still has its HTTP/1.1 chunk framing (`Head.framed`). */
  readonly relaysChunks: boolean
  /** The codec has delivered the whole request. */
  readonly requestComplete: boolean
  /** The client has closed or half-closed its connection. Absent: the codec aborts the exchange when a client leaves. */
  readonly hasEnded?: boolean
  /** The connection has carried an earlier request, and this one is not likely to be the client's retry. */
  readonly reused: boolean
  /** Set to end the connection after this exchange. */
  lastExchange: boolean
  /** Coarse time of the last progress, for idle timeouts. */
  activeMs: number
  /** Resets the stream with the code that asks the client to send its request again. Absent: HTTP/1.x. */
  refuseStream?(): void
  /** Whether the client is to repeat its request over HTTP/1.1 instead of getting this 401. */
  needsHttp1?(challenge: Head): boolean
  /** Writes a head that was held back to share a write with the first body bytes. @returns as `data` */
  flush(): boolean
  /** As `flush`, but the head may wait for body bytes until the end of this turn. Absent: the codec does so anyway. */
  flushSoon?(): void
  /** As `UnsentLimit.lift`. */
  liftLimit?(): boolean
  /** The body of the current response may be passed to `sendFile`. */
  readonly acceptsFiles?: boolean
  /** As `Connection.writeFile`. The next `data`, which may be empty, reports backpressure. */
  sendFile?(file: number, position: number, length: number): number
  /** Writes a whole local reply. @param head only the fields that filters added. @param code empty if no error */
  reply(reply: LocalReply, head: Head, code: ErrorCode | ''): void
  /** The request body has to wait: there is no member connection yet. */
  pauseRequest(): void
  /** Until the next `pauseRequest`: buffers a bounded part of the paused body, to notice a close behind it. */
  watchForEnd?(): void
  /** The request body may continue. */
  resumeRequest(): void
  /** The exchange is over, and the next one may begin. */
  done(): void
  /** @returns true: the connection is closing, and will record the finished exchange when its outcome is known */
  holdRecord?(observer: Observer): boolean
  /** Turns both connections into a tunnel. @param slot of the member. @param over called when the tunnel ends */
  tunnel(member: Connection, slot: number, over: (code: ErrorCode | '') => void): void
}

/** Receives the response of an `Upstream`. After `reset`, `Upstream.cause` says what happened. */
export interface UpstreamOwner extends Stream {
  /** Limits of a response head. */
  readonly maxHeadBytes: number
  readonly maxHeaders: number
  /** The request head is on its way to the member; the body may follow. */
  onConnected(): void
  /** Bytes have arrived from the member. */
  onProgress(): void
  /** The member takes more of the request body. */
  onDrained(): void
  /** No body bytes arrived together with the head. */
  flush(): void
  /** After status 101: the connection is the owner's now. `[start, end)` arrived behind the head. */
  onUpgrade(connection: Connection, bytes: Buffer, start: number, end: number): void
}

/** All empty if there is no request. */
export interface RequestLine {
  readonly method: string
  readonly host: string
  readonly target: string
}

/** The member side of an exchange. `head` only encodes the request; each `open` sends it to another connection. */
export interface Upstream extends Stream {
  /** As `Downstream.relaysChunks`. */
  readonly relaysChunks: boolean
  /** Why the response was reset, for the log. */
  readonly cause: string
  /** The response was reset because a pooled connection closed before any byte of it arrived. */
  readonly stale: boolean
  /** With `stale`: the member has provably read none of the request (`../transport/crossed-close.ts`). */
  readonly unread: boolean
  /** The member reset the connection before any byte of the response. It may have read the request. */
  readonly wasReset: boolean
  /** The member has said that it did not process the request. With `stale`, it may get the request again. */
  readonly refused: boolean
  /** The member has ended the request for a reason that its client can cause, which says nothing about its health. */
  readonly rejected: boolean
  /** The connection can carry another request after this response. */
  readonly reusable: boolean
  /** The connection belongs to this client alone (NTLM, Negotiate). */
  readonly isPrivate: boolean
  /**
   * Gets a connection to the member that the attempts have picked. A new one starts by itself when it is established.
   * @param reuse a pooled connection may be taken
   * @returns true: one was taken, and the owner calls `start`
   */
  open(reuse: boolean): boolean
  /** Overwrites a field value of the encoded request head with one of the same length, for the next `open`. */
  replaceValue(before: Buffer, after: Buffer): void
  /** Reads the encoded request back, so that no request needs a copy just in case it fails. */
  requestLine(): RequestLine
  /** Sends the request head, and calls `onConnected`. */
  start(): void
  /** Replaces a `stale` connection with a new one. */
  reopen(): void
  /** The index of the member at which the client has a private connection; -1: none. */
  pinnedMember(pool: PoolRuntime | undefined): number
  /** During a response body: hands the codec to another owner permanently. @returns false: not possible now */
  transfer(owner: UpstreamOwner, attempts: Attempts): boolean
  /** Stops and continues the delivery of the response. */
  pause(): void
  resume(): void
  /** Whether the member was silent for `idleMs`. One that still takes the request slowly is not. */
  isIdle(sinceMs: number, nowMs: number, idleMs: number): boolean
  /** After a complete response: pools the connection, or closes it. */
  release(): void
  /** Between exchanges: frees the encoded request. */
  rest(): void
  /** No exchange will follow: closes the client's private connections. */
  close(): void
}

/** A worker's connections to members. */
export interface Upstreams {
  /** @param protocol one of `MemberProtocol`. @param anonymous a PROXY header does not name the client */
  create(protocol: number, owner: UpstreamOwner, attempts: Attempts, client: Peer, anonymous: boolean): Upstream
}
