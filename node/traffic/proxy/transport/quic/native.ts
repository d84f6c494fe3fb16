/** The functions of the addon (`addon.c`), and the numbers that it shares with JavaScript (`quic.h`). */
import type { ServerTls } from '../transport.ts'
import type { SessionFacts } from './tls-facts.ts'

/** An event is `eventWords` numbers. `[start, end)` is a range of `Native.bytes`. */
export const Word = { type: 0, flags: 1, slot: 2, owner: 3, value: 4, start: 5, end: 6 } as const
export const eventWords = 7

export const EventType = {
  /** Owner: the endpoint. Bytes: the remote and the local address, and the connection id. */
  connection: 1,
  /** A handshake. Owner: the endpoint. Bytes: the remote address and the reason. */
  failed: 2,
  /** Bytes: the new address. */
  migrated: 3,
  /** Value: index in `closeReasons`. */
  closed: 4,
  /** Owner: the connection. Value: the stream id divided by 4. Bytes: fields. */
  head: 5,
  data: 6,
  trailers: 7,
  writable: 8,
  /** Flags: index in `resetSources`. Value: the error code. */
  reset: 9,
  /** Bytes: the connection id that the client now uses. */
  idChanged: 10,
} as const
export const Flag = { last: 1, truncated: 2 } as const
export const closeReasons = ['local', 'peer', 'idle', 'protocol', 'flood'] as const
export const resetSources = ['peer', 'local', 'connection'] as const
/** 16 bytes of address, and the port in network order. */
export const addressBytes = 18
export const connectionIdBytes = 16
/** The first receive window of a stream. */
export const streamWindow = 64 * 1024

/** `maxStreams`, `maxHeadBytes`, `maxHandshakes`, `handshakeMs`, `idleMs`, `tls` */
export type NativeSettings = readonly [number, number, number, number, number, ServerTls]

/** One per thread. A call for an endpoint, connection or stream that has ended does nothing. */
export interface Native {
  readonly events: ArrayBuffer
  readonly bytes: ArrayBuffer
  /** @returns the bound port, or a negative errno */
  open(endpoint: number, ...rest: [...NativeSettings, host: string, port: number]): number
  /** @returns 0, or a negative errno */
  configure(endpoint: number, ...settings: NativeSettings): number
  setAccepting(endpoint: number, accepting: 0 | 1): void
  counter(endpoint: number, index: number): number
  closeEndpoint(endpoint: number): void

  facts(connection: number): SessionFacts | undefined
  countReset(connection: number): void
  refundReset(connection: number): void
  shutdown(connection: number): void
  /** @param code of HTTP/3; 0: CONNECTION_REFUSED */
  close(connection: number, code: number): void
  /** Frees the slot after the `closed` event. */
  releaseConnection(connection: number): void

  sendHead(stream: number, status: number, lines: Buffer, length: number, last: 0 | 1): void
  send(stream: number, bytes: Buffer, start: number, end: number, last: 0 | 1): boolean
  sendTrailers(stream: number, lines: Buffer, length: number): void
  /** Reports request bytes that were passed on, and lets the client send `credit` more. */
  consume(stream: number, bytes: number, credit: number): void
  acknowledged(stream: number): number
  /** Frees the slot. @param code 0: the response is still delivered; otherwise the stream is reset with it */
  release(stream: number, code: number): void
}

export interface CoreExports {
  /**
   * @param onEvents gets the range of events to handle
   * @param onAdmit gets the client's port; its address is at the start of `Native.bytes`
   * @returns undefined: no memory or no descriptor
   */
  start(
    onEvents: (from: number, to: number) => void,
    onAdmit: (endpoint: number, port: number) => boolean,
  ): Native | undefined
}
