/** Test clients and servers that record what a proxy does with real requests. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { connect as connectTls, createSecureContext, TLSSocket } from 'node:tls'
import { Backend } from '../../../traffic/proxy/testing/proxy.ts'

export interface Visit {
  readonly host: string
  readonly isSecure: boolean
  readonly path: string
  /** The common name; empty without TLS. */
  readonly certificate: string
  /** `200 PORT PATH` from a server, `STATUS LOCATION`, `503 maintenance`, or only a status. */
  readonly reply: string
}

/** A client on a loopback address of its own, which keeps its cookies. */
export interface Browser {
  readonly address: string
  readonly cookies: Map<string, string>
}

const secureContext = createSecureContext({ ca: [] })

/** A server that reports its port and the path that it got. */
export const startServer = (): Promise<Backend> =>
  Backend.start((socket, data) => {
    const path = data.toString('latin1').split(' ')[1]
    socket.write(`HTTP/1.1 200 OK\r\nX-Server: ${socket.localPort} ${path}\r\nContent-Length: 0\r\n\r\n`)
  })

/** Pipelines the requests on a new connection. An empty host stands for HTTP/1.0 without a Host header. */
export async function visit(
  port: number,
  isSecure: boolean,
  host: string,
  paths: readonly string[],
  browser?: Browser,
): Promise<Visit[]> {
  const target = { port, host: '127.0.0.1', ...(browser && { localAddress: browser.address }) }
  const cookies = [...(browser?.cookies ?? [])].map((cookie) => cookie.join('=')).join('; ')
  const fields = `Host: ${host}\r\n${cookies && `Cookie: ${cookies}\r\n`}`
  const socket = isSecure
    ? connectTls({ ...target, servername: host, secureContext, rejectUnauthorized: false })
    : connect(target)
  await once(socket, isSecure ? 'secureConnect' : 'connect')
  const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate()!.subject.slice(3) : ''
  const heads =
    host === '' ? [`GET ${paths[0]} HTTP/1.0\r\n`] : paths.map((path) => `GET ${path} HTTP/1.1\r\n${fields}`)
  socket.write(`${heads.join('\r\n')}Connection: close\r\n\r\n`)
  const responses = Buffer.concat(await socket.toArray())
    .toString('latin1')
    .split('HTTP/1.1 ')
    .slice(1)
  if (responses.length === 0) throw new Error(`no response for ${host}${paths[0]}`)
  for (const [line, name, value] of responses.join('').matchAll(/^Set-Cookie: ([^=]+)=([^;\r]*).*/gm))
    if (line.includes('Max-Age=0')) browser?.cookies.delete(name!)
    else browser?.cookies.set(name!, value!)
  const visits = responses.map((text, at) => {
    const [, value, error] = /^(?:x-server|location): (.*)|^x-haechi-error: (maintenance)/im.exec(text) ?? []
    const reply = `${text.slice(0, 3)} ${value ?? error ?? ''}`.trim().replace(host || 'HOST', 'HOST')
    return { host, isSecure, path: paths[at]!, certificate, reply }
  })
  const rest = paths.slice(visits.length)
  return rest.length === 0 ? visits : [...visits, ...(await visit(port, isSecure, host, rest, browser))]
}
