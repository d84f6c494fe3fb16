/** Real clients. Each pipelines its requests on one keep-alive connection to each port. */
import { connect, isIPv6, type Socket } from 'node:net'
import { connect as connectTls, createSecureContext } from 'node:tls'
import { office, outsider, partner, type Client, type Port, type Visit } from './model.ts'

type Request = Pick<Visit, 'host' | 'path'>
type Response = Pick<Visit, 'status' | 'reached'>

export const user = { name: 'ann', password: 'only-for-this-test' }
const authorization = `Authorization: Basic ${btoa(`${user.name}:${user.password}`)}\r\n`
const secureContext = createSecureContext({ ca: [] })
const ipv6Clients: readonly Client[] = [true, false].map((hasPassword) => ({ address: '::1', hasPassword }))

export class Visitors {
  readonly #sockets = new Map<string, Socket>()

  /** Every client requests every path of every host, and of the bare address, on every port. */
  async visit(
    ports: readonly Port[],
    hosts: readonly string[],
    paths: readonly string[],
    ipv4Clients: readonly Client[] = [office, partner, outsider],
  ): Promise<Visit[]> {
    const visits = ports.flatMap((to) => {
      const [bare, clients] = isIPv6(to.address) ? [`[${to.address}]`, ipv6Clients] : [to.address, ipv4Clients]
      const requests = [...hosts, bare].flatMap((host) => paths.map((path) => ({ host, path })))
      return clients.map((client) => this.#request(to, client, requests))
    })
    return (await Promise.all(visits)).flat()
  }

  close(): void {
    for (const socket of this.#sockets.values()) socket.destroy()
    this.#sockets.clear()
  }

  /** Status 0: even a new connection got no response. */
  async #request(to: Port, client: Client, requests: readonly Request[]): Promise<Visit[]> {
    const key = JSON.stringify([to.address, to.port, client])
    const responses: Response[] = []
    while (responses.length < requests.length) {
      const isNew = this.#sockets.get(key)?.writable !== true
      if (isNew) this.#sockets.set(key, open(to, client))
      const next = await exchange(this.#sockets.get(key)!, client, requests.slice(responses.length))
      responses.push(...(isNew && next.length === 0 ? [{ status: 0 }] : next))
    }
    return requests.map((request, at) => ({ to, client, ...request, ...responses[at]! }))
  }
}

function open({ address, port, isSecure }: Port, client: Client): Socket {
  const target = { host: address, port, localAddress: client.address }
  const socket = isSecure ? connectTls({ ...target, secureContext, rejectUnauthorized: false }) : connect(target)
  return socket.setEncoding('latin1').on('error', () => socket.destroy())
}

/** Resolves with fewer responses than requests if the connection closes. */
function exchange(socket: Socket, client: Client, requests: readonly Request[]): Promise<Response[]> {
  const { promise, resolve } = Promise.withResolvers<Response[]>()
  const responses: Response[] = []
  let text = ''
  const finish = (): void => {
    socket.off('data', read).off('close', finish)
    resolve(responses)
  }
  const read = (data: string): void => {
    text += data
    for (let end = text.indexOf('\r\n\r\n'); end >= 0; end = text.indexOf('\r\n\r\n')) {
      const head = text.slice(0, end)
      const length = end + 4 + Number(/^content-length: (\d+)/im.exec(head)?.[1] ?? 0)
      if (text.length < length) break
      const [, server, path] = /^x-server: (\d+) (.*)/im.exec(head) ?? []
      responses.push({ status: Number(head.slice(9, 12)), ...(path && { reached: { server: Number(server), path } }) })
      text = text.slice(length)
    }
    if (responses.length === requests.length) finish()
  }
  const fields = client.hasPassword ? authorization : ''
  socket.on('data', read).on('close', finish)
  socket.write(requests.map(({ host, path }) => `GET ${path} HTTP/1.1\r\nHost: ${host}\r\n${fields}\r\n`).join(''))
  return promise
}
