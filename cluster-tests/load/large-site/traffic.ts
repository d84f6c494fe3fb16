/** The members and the clients of the large site. */
import { spawn, type ChildProcess } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { Agent, get } from 'node:https'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createSecureContext, type SecureContext } from 'node:tls'
import { hostName, memberAddress, memberPort, membersPerPool, sitePort, siteVip, type SiteSize } from './site.ts'

export interface Failure {
  /** When the request began and failed, by `performance.now()`. */
  readonly startMs: number
  readonly endMs: number
  readonly reason: string
}

const clients = 4
const requestsPerVisit = 5
const visitEveryMs = 100
const requestTimeoutMs = 10_000

/** One nginx is all members. It responds with the address that it was reached at. */
export function startMembers(directory: string): ChildProcess {
  const file = join(directory, 'nginx.conf')
  writeFileSync(
    file,
    `pid ${directory}/nginx.pid; daemon off; master_process off;
    events { worker_connections 19000; multi_accept on; }
    http { access_log off; server { listen ${memberPort} backlog=4096; return 200 $server_addr; } }`,
  )
  return spawn('nginx', ['-c', file, '-e', join(directory, 'nginx.log')], { stdio: 'ignore' })
}

/** Clients that visit random hosts, and verify each certificate and the pool of each response. */
export class Traffic {
  requests = 0
  readonly failures: Failure[] = []
  /** The nodes that responded, with one entry for each change. */
  readonly holders: string[] = []
  readonly #size: SiteSize
  readonly #secureContext: SecureContext

  /** @param root PEM of the root certificate */
  constructor(size: SiteSize, root: string) {
    this.#size = size
    this.#secureContext = createSecureContext({ ca: root })
  }

  /** Sends up to 200 requests per second until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const client = async (): Promise<void> => {
      while (!signal.aborted) {
        const host = Math.floor(Math.random() * this.#size.hosts)
        let left = requestsPerVisit
        await Promise.all([this.visit(host, () => --left > 0), sleep(visitEveryMs)])
      }
    }
    await Promise.all(Array.from({ length: clients }, client))
  }

  /**
   * Sends requests over one new connection, and resolves with whether all succeeded.
   * @param wantsMore gets the index of the member that responded
   */
  async visit(host: number, wantsMore: (member: number) => boolean): Promise<boolean> {
    const agent = new Agent({ keepAlive: true, secureContext: this.#secureContext })
    let startMs = performance.now()
    try {
      while (wantsMore(await this.#request(host, agent))) startMs = performance.now()
      return true
    } catch (error) {
      const reason = `${hostName(host)}: ${(error as Error).message}`
      this.failures.push({ startMs, endMs: performance.now(), reason })
      return false
    } finally {
      agent.destroy()
    }
  }

  #request(host: number, agent: Agent): Promise<number> {
    const pool = host % this.#size.pools
    const addresses = Array.from({ length: membersPerPool }, (_, member) => memberAddress(pool, member))
    const options = { host: siteVip, port: sitePort, servername: hostName(host), headers: { host: hostName(host) } }
    this.requests++
    return new Promise((resolve, reject) => {
      get({ ...options, agent, signal: AbortSignal.timeout(requestTimeoutMs) }, (response) => {
        let body = ''
        response.on('data', (data: Buffer) => (body += data.toString())).on('error', reject)
        response.on('end', () => {
          if (!addresses.includes(body)) return reject(new Error(`${response.statusCode} ${body.slice(0, 200)}`))
          const holder = String(response.headers['via']).split(' ')[1]!
          if (this.holders.at(-1) !== holder) this.holders.push(holder)
          resolve(addresses.indexOf(body))
        })
      }).on('error', reject)
    })
  }
}
