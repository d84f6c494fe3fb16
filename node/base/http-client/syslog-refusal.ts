/**
 * Syslog over TCP has no acknowledgements, but a collector shows that it cannot read the first message. A TLS port
 * that gets plain text sends an alert, resets the connection or only closes it, depending on its TLS library. Simple
 * collectors also close after they have read a message, so a second connection finds out what a close means.
 */
import { connect as connectTcp, type Socket } from 'node:net'
import { connect as connectTls, TLSSocket, type ConnectionOptions } from 'node:tls'
import { connectionMessages } from '../../../messages/en/connection.ts'
import { MessageError, type Message } from '../../../messages/message.ts'

const refusalMs: number = 200
const maxRefusalMs: number = 3000
/** The time that a collector gets for each step of the second connection. */
const probeMs: number = 1500
/** A collector may log the probe's handshake as a message, so a good result is kept for this time. */
const rememberMs: number = 600_000
/** The content type of a TLS alert record (RFC 8446 §5.1). */
const alertType: number = 21

/** The collectors that have lately been found to close after reading. */
const closingCollectors: Set<string> = new Set()

type Peer = ConnectionOptions & { readonly host: string; readonly port: number }

/**
 * Writes a connection's first message, and rejects if the collector refuses it. Do not end the socket meanwhile.
 * The collector may have closed it when this resolves.
 * @param connectMs how long connecting took, which stands for the round-trip time
 * @param tls the server name and the client certificate of a TLS connection
 */
export async function writeFirstMessage(
  socket: Socket,
  data: Buffer,
  connectMs: number,
  tls: ConnectionOptions = {},
): Promise<void> {
  const isTls = socket instanceof TLSSocket
  const closed = isTls ? connectionMessages.syslogClosedTls() : connectionMessages.syslogClosed()
  // The probe sends no message, so it need not verify the collector.
  const peer: Peer = { ...tls, host: socket.remoteAddress!, port: socket.remotePort!, rejectUnauthorized: false }
  const state = await write(socket, data, Math.min(maxRefusalMs, refusalMs + 2 * connectMs))
  if (state === 'reset') throw new MessageError(closed)
  const key = JSON.stringify([isTls, peer.host, peer.port, tls.cert])
  if (state === 'open' || closingCollectors.has(key)) return
  const refusal = await probe(peer, isTls, closed)
  if (refusal !== undefined) throw new MessageError(refusal)
  closingCollectors.add(key)
  setTimeout(() => closingCollectors.delete(key), rememberMs).unref()
}

/** Returns the connection's state at most `waitMs` after the write. */
function write(socket: Socket, data: Buffer, waitMs: number): Promise<'open' | 'closed' | 'reset'> {
  return new Promise((resolve, reject) => {
    const fail = (error: NodeJS.ErrnoException): void =>
      error.code === 'ECONNRESET' || error.code === 'EPIPE' ? resolve('reset') : reject(error)
    socket
      .on('error', fail)
      .once('end', () => resolve(socket.writableLength === 0 ? 'closed' : 'reset'))
      .once('close', () => resolve('reset'))
    socket.once('data', (reply: Buffer) => {
      if (reply[0] === alertType) reject(new MessageError(connectionMessages.syslogNeedsTls()))
    })
    socket.write(data, (error) => (error ? fail(error) : after(waitMs, () => resolve('open'))))
  })
}

/** A close was a refusal if the collector also closes a silent connection, or if a plain port turns out to speak TLS. */
async function probe(peer: Peer, isTls: boolean, closed: Message): Promise<Message | undefined> {
  if (!(await staysOpen(isTls ? connectTls(peer) : connectTcp(peer)))) return closed
  return !isTls && (await speaksTls(peer)) ? connectionMessages.syslogNeedsTls() : undefined
}

function staysOpen(socket: Socket): Promise<boolean> {
  return new Promise<boolean>((resolve) => {
    for (const event of ['error', 'end']) socket.on(event, () => resolve(false))
    socket.resume()
    after(probeMs, () => resolve(!socket.connecting))
  }).finally(() => socket.destroy())
}

/** A TLS port completes the handshake, or ends it after its first response, for example for a missing certificate. */
function speaksTls(peer: Peer): Promise<boolean> {
  const socket = connectTls({ ...peer, minVersion: 'TLSv1', ciphers: 'ALL:@SECLEVEL=0' })
  return new Promise<boolean>((resolve) => {
    // Keys are derived only after a server's hello.
    socket.once('keylog', () => resolve(true))
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => resolve(code.includes('ALERT')))
    after(probeMs, () => resolve(false))
  }).finally(() => socket.destroy())
}

/** After a stall of this thread, timers run before input that has already arrived is read. This reads it first. */
function after(ms: number, run: () => void): void {
  setTimeout(() => setImmediate(run), ms).unref()
}
