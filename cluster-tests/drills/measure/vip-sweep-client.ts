/**
 * A client for many VIPs: `vip-sweep-client.ts PORT ADDRESS…`. For each input line, it waits for an HTTP response from
 * the last two addresses and prints `last`, then waits for one from every address and prints `all`.
 */
import { connect, type Socket } from 'node:net'
import { createInterface } from 'node:readline'

const [port, ...addresses] = process.argv.slice(2)
const concurrency = 32

/** Starts a request every `everyMs` until one gets a 200, because TCP repeats a lost SYN only after a second. */
function served(host: string, everyMs: number): Promise<void> {
  const sockets: Socket[] = []
  return new Promise((resolve) => {
    const attempt = (): void => {
      const socket = connect(Number(port), host).on('error', () => undefined)
      if (sockets.push(socket) > 50) sockets.shift()!.destroy()
      socket.write('GET / HTTP/1.1\r\nHost: lab\r\nConnection: close\r\n\r\n')
      socket.once('data', (data) => {
        if (!String(data).startsWith('HTTP/1.1 200')) return
        clearInterval(timer)
        for (const one of sockets) one.destroy()
        resolve()
      })
    }
    const timer = setInterval(attempt, everyMs)
    attempt()
  })
}

for await (const _ of createInterface(process.stdin)) {
  await Promise.all(addresses.slice(-2).map((address) => served(address, 10)))
  console.log('last')
  const left = [...addresses]
  const sweep = async (): Promise<void> => {
    while (left.length > 0) await served(left.pop()!, 200)
  }
  await Promise.all(Array.from({ length: concurrency }, sweep))
  console.log('all')
}
