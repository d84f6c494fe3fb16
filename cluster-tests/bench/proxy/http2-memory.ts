/**
 * The case `http2-memory`: resident memory of idle HTTP/2 connections, and the effect of stalled downloads on other
 * clients.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect, createSecureContext, type TLSSocket } from 'node:tls'
import { Flag, frame, FrameType, headerBlock, preface, windowUpdate } from './http2-frames.ts'
import { h2load } from './http2-loads.ts'
import { downloadMemberPort } from './http2-systems.ts'
import { paced, residentBytes, saturated } from './loads.ts'
import { median, verdict } from './figures.ts'
import { keepAwake, stop, withProxy } from './processes.ts'
import { hosts, ports, smallBody, type System } from './systems.ts'

/** The first connections also pay for compiled code and the heap's growth, so only the later ones are measured. */
const firstConnections = 2000
const measuredConnections = 4000
const connectionsAtOnce = 50
const idleLimitBytes = 16_000
const stalledStreams = 100
const downloadBytes = 1e9
const maxWindow = 2 ** 31 - 1
const secureContext = createSecureContext({ ecdhCurve: 'X25519' })

type Protocol = 'h2' | 'http/1.1'
/**
 * `window`: the client reads, but never extends a flow-control window. `socket`: its windows are open, but it does not
 * read.
 */
type Stall = 'window' | 'socket'

async function open(host: string, port: number, protocol: Protocol): Promise<TLSSocket> {
  const socket = connect({
    host,
    port,
    secureContext,
    servername: 'bench.example',
    ALPNProtocols: [protocol],
    rejectUnauthorized: false,
  })
  await once(socket, 'secureConnect')
  if (protocol === 'h2' && socket.alpnProtocol !== 'h2') throw new Error(`${host}:${port} did not negotiate HTTP/2`)
  return socket.on('error', () => undefined)
}

function request(stream: number): Buffer {
  const fields = { ':method': 'GET', ':scheme': 'https', ':authority': 'bench.example', ':path': '/' }
  return frame(FrameType.headers, Flag.endHeaders | Flag.endStream, stream, headerBlock(fields))
}

/** Exchanges SETTINGS. The server's are the first frame that it sends (RFC 9113 §3.4). */
async function openHttp2(host: string, port: number, settings?: Buffer): Promise<TLSSocket> {
  const socket = await open(host, port, 'h2')
  socket.write(Buffer.concat([preface, frame(FrameType.settings, 0, 0, settings)]))
  await once(socket, 'data')
  socket.write(frame(FrameType.settings, Flag.ack, 0))
  return socket
}

/** A connection that has had one response. */
async function idleConnection(host: string, protocol: Protocol): Promise<TLSSocket> {
  const socket = await (protocol === 'h2' ? openHttp2(host, ports.tls) : open(host, ports.tls, protocol))
  socket.write(protocol === 'h2' ? request(1) : 'GET / HTTP/1.1\r\nHost: bench.example\r\n\r\n')
  return new Promise((resolve, reject) => {
    let received = ''
    socket.on('data', (data: Buffer) => (received += data.toString('latin1')).includes(smallBody) && resolve(socket))
    socket.on('close', () => reject(new Error(`${host} closed an ${protocol} connection before its response`)))
  })
}

function bytesPerIdleConnection(system: System, protocol: Protocol): Promise<number> {
  return withProxy(system, async (pid) => {
    const sockets: TLSSocket[] = []
    const residentWith = async (count: number): Promise<number> => {
      while (sockets.length < count) {
        const batch = Array.from({ length: connectionsAtOnce }, () => idleConnection(hosts[system.name], protocol))
        sockets.push(...(await Promise.all(batch)))
      }
      await sleep(1000)
      return residentBytes(pid)
    }
    const before = await residentWith(firstConnections)
    const after = await residentWith(firstConnections + measuredConnections)
    if (sockets.some((socket) => socket.destroyed))
      throw new Error(`${system.name} closed idle ${protocol} connections`)
    for (const socket of sockets) socket.destroy()
    return (after - before) / measuredConnections
  })
}

/** A member that sends 1 GB for each request, as fast as the proxy reads. */
async function startDownloadMember(): Promise<{ active(): number; close(): void }> {
  const chunk = Buffer.alloc(50_000)
  let active = 0
  const server = createServer((_request, response) => {
    let left = downloadBytes
    const send = (): void => {
      while (left > 0) {
        left -= chunk.length
        if (!response.write(chunk)) return
      }
      response.end()
    }
    active++
    response.writeHead(200, { 'content-length': downloadBytes })
    response.on('drain', send).on('close', () => active--)
    send()
  })
  await once(server.listen(downloadMemberPort, '127.0.0.1'), 'listening')
  return { active: () => active, close: () => server.close().closeAllConnections() }
}

async function stallDownloads(host: string, stall: Stall): Promise<TLSSocket> {
  // SETTINGS_INITIAL_WINDOW_SIZE at its maximum.
  const settings = stall === 'socket' ? Buffer.from([0, 4, 0x7f, 0xff, 0xff, 0xff]) : undefined
  const socket = await openHttp2(host, ports.download, settings)
  if (stall === 'socket') socket.pause().write(windowUpdate(maxWindow - 65_535))
  socket.write(Buffer.concat(Array.from({ length: stalledStreams }, (_, index) => request(2 * index + 1))))
  return socket
}

interface StalledFigures {
  readonly stall: Stall
  /** Growth of resident memory: 2 s after the downloads began, and after the latency rounds. */
  readonly addedBytes: readonly [number, number]
  readonly quietP99Ms: number
  readonly stalledP99Ms: number
}

async function measureStall(
  host: string,
  pid: number,
  stall: Stall,
  runs: number,
  seconds: number,
): Promise<StalledFigures> {
  const p99Ms = async (): Promise<number> => {
    const rounds: number[] = []
    for (let round = 0; round < runs; round++) rounds.push((await paced(host, ports.http, seconds)).p99Ms)
    return median(rounds)
  }
  const member = await startDownloadMember()
  const quietP99Ms = await p99Ms()
  const before = residentBytes(pid)
  const client = await stallDownloads(host, stall)
  await sleep(2000)
  const early = residentBytes(pid) - before
  const stalledP99Ms = await p99Ms()
  const late = residentBytes(pid) - before
  if (member.active() !== stalledStreams) throw new Error(`${member.active()} of ${stalledStreams} downloads are open`)
  client.destroy()
  member.close()
  return { stall, addedBytes: [early, late], quietP99Ms, stalledP99Ms }
}

/**
 * Prints the figures of one proxy, and returns them. Each measurement has a fresh process, whose heap has no slack from
 * the last.
 */
export async function http2Memory(system: System, folder: string, runs: number, seconds: number): Promise<object> {
  const { name } = system
  const host = hosts[name]
  const http1Bytes = await bytesPerIdleConnection(system, 'http/1.1')
  const http2Bytes = await bytesPerIdleConnection(system, 'h2')
  const extra = http2Bytes - http1Bytes
  console.log(
    `  ${name.padEnd(8)} idle connection: HTTP/2 ${http2Bytes.toFixed(0)} − HTTP/1.1 ${http1Bytes.toFixed(0)} = ${extra.toFixed(0)} bytes, wanted ${idleLimitBytes}: ${verdict(extra <= idleLimitBytes)}`,
  )
  const stalled: StalledFigures[] = []
  for (const stall of ['window', 'socket'] as const) {
    const figures = await withProxy(system, async (pid) => {
      await h2load(folder, `${host}:${ports.tls}`, '/', 2)
      await saturated(host, 3)
      const spinner = keepAwake()
      return measureStall(host, pid, stall, runs, seconds).finally(() => stop(spinner))
    })
    const [early, late] = figures.addedBytes.map((bytes) => (bytes / 2 ** 20).toFixed(1))
    const { quietP99Ms, stalledP99Ms } = figures
    console.log(
      `  ${name.padEnd(8)} ${stalledStreams} streams stalled by the ${stall}: ${early} MiB more after 2 s, ${late} at the end; p99 ${stalledP99Ms.toFixed(2)} ms, quiet ${quietP99Ms.toFixed(2)} ms, wanted at most twice: ${verdict(stalledP99Ms <= 2 * quietP99Ms)}`,
    )
    stalled.push(figures)
  }
  return { system: name, http1Bytes, http2Bytes, stalled }
}
