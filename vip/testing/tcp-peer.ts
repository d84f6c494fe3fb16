/**
 * Both ends of TCP connections, for the tests. `tcp-peer.ts NAME` responds to everything on port 7000 with NAME, and
 * takes one JSON command a line: it prints one line of results for each.
 */
import { connect, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'

export type PeerCommand =
  /** Opens a connection to each address, from `localPort` if given. Results as for `ask`. */
  | { readonly type: 'open'; readonly set: string; readonly addresses: readonly string[]; readonly localPort?: number }
  /** Sends a byte on each connection. Results: the server's name, an error code, or `silent` after `patienceMs`. */
  | { readonly type: 'ask'; readonly set: string; readonly patienceMs?: number }
  /** For each connection, without sending: the error that ended it, or `open`. */
  | { readonly type: 'look'; readonly set: string }
  | { readonly type: 'reset'; readonly set: string }

const sets = new Map<string, readonly Socket[]>()
const stateOf = (socket: Socket): string => (socket.errored as NodeJS.ErrnoException | null)?.code ?? 'open'

function ask(socket: Socket, patienceMs = 30_000): Promise<string> {
  return new Promise((resolve) => {
    if (socket.destroyed) return resolve(stateOf(socket))
    socket
      .once('data', (data) => resolve(String(data)))
      .once('close', () => resolve(stateOf(socket)))
      .write('?')
    setTimeout(() => resolve('silent'), patienceMs)
  })
}

function obey(command: PeerCommand): readonly (string | Promise<string>)[] {
  if (command.type === 'open') {
    const { addresses, localPort } = command
    const open = (host: string, index: number): Socket =>
      connect({ host, port: 7000, ...(localPort === undefined ? {} : { localPort: localPort + index }) })
    sets.set(
      command.set,
      addresses.map((host, index) => open(host, index).on('error', () => undefined)),
    )
  }
  return sets.get(command.set)!.map((socket) => {
    if (command.type === 'reset') socket.resetAndDestroy()
    if (command.type === 'reset' || command.type === 'look') return stateOf(socket)
    return ask(socket, command.type === 'ask' ? command.patienceMs : undefined)
  })
}

createServer((socket) => socket.on('error', () => undefined).on('data', () => socket.write(process.argv[2]!))).listen(
  { port: 7000, host: '::', backlog: 4096, reusePort: true },
  () => console.log('[]'),
)
for await (const line of createInterface(process.stdin)) {
  console.log(JSON.stringify(await Promise.all(obey(JSON.parse(line) as PeerCommand))))
}
process.exit(0)
