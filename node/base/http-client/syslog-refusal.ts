/**
 * Syslog over TCP has no acknowledgements, but a collector shows that it cannot read the first messages. A TLS port
 * that gets plain text sends an alert, resets the connection or only closes it, depending on its TLS library.
 */
import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { connectionMessages } from '../../../messages/en/connection.ts'
import { MessageError } from '../../../messages/message.ts'

const refusalMs: number = 200
const maxRefusalMs: number = 3000
/** The content type of a TLS alert record (RFC 8446 §5.1). */
const alertType: number = 21

/**
 * Writes a connection's first messages, and rejects if the collector refuses them. Do not end the socket meanwhile:
 * the collector's close in reply would look like a refusal.
 * @param connectMs how long connecting took, which stands for the round-trip time
 */
export function writeFirstMessages(socket: Socket, data: Buffer, connectMs: number): Promise<void> {
  const closed = socket instanceof TLSSocket ? connectionMessages.syslogClosedTls : connectionMessages.syslogClosed
  return new Promise((resolve, reject) => {
    const fail = (error?: NodeJS.ErrnoException): void => {
      const isClose = error === undefined || error.code === 'ECONNRESET' || error.code === 'EPIPE'
      reject(isClose ? new MessageError(closed()) : error)
    }
    socket
      .on('error', fail)
      .once('end', fail)
      .once('close', () => fail())
    socket.once('data', (reply: Buffer) => {
      if (reply[0] === alertType) reject(new MessageError(connectionMessages.syslogNeedsTls()))
    })
    socket.write(data, (error) => {
      if (error) return fail(error)
      // After a stall of this thread, timers run before a refusal that has already arrived is read.
      setTimeout(() => setImmediate(resolve), Math.min(maxRefusalMs, refusalMs + 2 * connectMs))
    })
  })
}
