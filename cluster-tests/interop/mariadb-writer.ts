/**
 * Keeps MariaDB connections to each `ADDRESS:PORT` argument, and inserts rows on all of them. It never gives up on a
 * connection, so one that a proxy leaves open keeps writing. The user `app` has no password.
 */
import { connect } from 'node:net'

const connectionsPerTarget = 3
/** More than one, so that a frozen proxy has requests in its buffers. */
const maxOutstanding = 3
const protocol41 = 0x0200
const secureConnection = 0x8000

function packet(sequence: number, payload: Buffer): Buffer {
  return Buffer.concat([Buffer.of(payload.length, 0, 0, sequence), payload])
}

function keepWriting(host: string, port: number): void {
  const login = Buffer.concat([Buffer.alloc(32), Buffer.from('app\0\0')])
  login.writeUInt32LE(protocol41 | secureConnection)
  const insert = packet(0, Buffer.from(`\x03INSERT INTO app.log VALUES (UNIX_TIMESTAMP(NOW(6)), '${host}')`))
  // Just after a partition, a new VIP holder does not yet know which waiting clients to reset.
  const socket = connect({ host, port, noDelay: true, keepAlive: true, keepAliveInitialDelay: 1000 })
  let credit = 0
  const timer = setInterval(() => credit-- > 0 && socket.write(insert), 30)
  socket.once('data', () => socket.on('data', () => (credit = maxOutstanding)).write(packet(1, login)))
  socket.on('error', () => socket.destroy())
  socket.on('close', () => {
    clearInterval(timer)
    setTimeout(keepWriting, 50, host, port)
  })
}

for (const target of process.argv.slice(2)) {
  const [host, port] = target.split(':')
  for (let count = 0; count < connectionsPerTarget; count++) keepWriting(host!, Number(port))
}
