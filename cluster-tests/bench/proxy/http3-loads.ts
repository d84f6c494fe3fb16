/**
 * The loads of the HTTP/3 benchmark. `gtlsclient` reports statuses only in a log of every packet, which would slow it
 * down. So it saves each body to a file below `folder`, and every file is compared with the body of the member's 200
 * response.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { requestOverHttp3 } from '../../interop/http3/gtlsclient.ts'
import { waitFor } from '../../lab/wait.ts'
import { onCore, output } from './loads.ts'
import { streamsPerConnection } from './http3-systems.ts'
import { largeBytes, ports, smallBody } from './systems.ts'

export interface Http3Case {
  readonly name: string
  readonly text: string
  readonly path: string
  readonly body: Buffer
  /** Enough that the handshake is about 1 % of a connection's cost. */
  readonly requestsPerConnection: number
}

const serverName = 'bench.example'
const connectionsAtOnce = 4
const shape = `${connectionsAtOnce} connections of ${streamsPerConnection} streams, to an HTTP/1.1 member`

export const http3Cases: readonly Http3Case[] = [
  {
    name: 'small',
    text: `96-byte body, ${shape}`,
    path: '/small',
    body: Buffer.from(smallBody),
    requestsPerConnection: 5000,
  },
  {
    name: 'large',
    text: `100 KB body, ${shape}`,
    path: '/large',
    body: Buffer.alloc(largeBytes, 'y'),
    requestsPerConnection: 500,
  },
]

/** Waits until the proxy serves the case with status 200. */
export async function assertServesHttp3(host: string, { path, body }: Http3Case): Promise<void> {
  const request = () => requestOverHttp3(host, ports.tls, path, { serverName, idleMs: 2000 })
  const response = await waitFor(`${host} serves HTTP/3`, request, { timeoutMs: 10_000 })
  if (response.status !== 200 || !response.body.equals(body))
    throw new Error(`${host} responds to ${path} with status ${response.status} and ${response.body.length} bytes`)
}

/** Sends `count` requests on each of several connections. Throws unless every response has the whole body. */
async function download(
  folder: string,
  host: string,
  { path, body }: Http3Case,
  connections: number,
  count: number,
): Promise<void> {
  const directory = mkdtempSync(join(folder, 'downloads-'))
  // The query gives each response a file of its own.
  const targets = Array.from({ length: connections }, (_, connection) =>
    Array.from({ length: count }, (__, request) => `${path}?${connection}-${request}`),
  )
  const options = ['--quiet', '--exit-on-all-streams-close', `--sni=${serverName}`, `--download=${directory}`]
  try {
    await Promise.all(
      targets.map((own) => {
        const urls = own.map((target) => `https://${serverName}${target}`)
        return output(
          onCore(
            1,
            ['gtlsclient', '--groups=-GROUP-ALL:+GROUP-X25519', ...options, host, String(ports.tls), ...urls],
            'read',
          ),
        )
      }),
    )
    for (const target of targets.flat()) {
      const received = readFileSync(join(directory, target), { flag: 'a+' })
      if (!received.equals(body)) throw new Error(`${host} sent ${received.length} unexpected bytes for ${target}`)
    }
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

/** @returns the number of requests, all of which succeeded */
export async function sendBatch(folder: string, host: string, what: Http3Case): Promise<number> {
  await download(folder, host, what, connectionsAtOnce, what.requestsPerConnection)
  return connectionsAtOnce * what.requestsPerConnection
}

/** Opens `count` connections, a few at a time. Each sends one small request and closes. */
export async function openConnections(folder: string, host: string, count: number): Promise<void> {
  const atOnce = 20
  for (let left = count; left > 0; left -= atOnce)
    await download(folder, host, http3Cases[0]!, Math.min(left, atOnce), 1)
}
