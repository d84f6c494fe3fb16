/** How many connections one place may have open: the API has few, and whoever takes them all locks the administrators out. */
import type { Server, Socket } from 'node:net'
import { placeOf } from '../auth/sign-in-limit.ts'

/** `most` of one address (IPv6: one /64); others are closed at once. Counts TCP connections, whatever is or is not said on them. */
export function limitConnections(server: Server, most: number): void {
  const open = new Map<string, number>()
  server.prependListener('connection', (socket: Socket) => {
    if (socket.remoteAddress === undefined) return
    const place = placeOf(socket.remoteAddress.replace(/^::ffff:/, ''))
    const count = (open.get(place) ?? 0) + 1
    if (count > most) return void socket.destroy()
    open.set(place, count)
    socket.once('close', () => {
      const left = open.get(place)! - 1
      if (left === 0) open.delete(place)
      else open.set(place, left)
    })
  })
}
