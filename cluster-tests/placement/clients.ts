/** Runs `client-program.ts` behind the gateway, and evaluates what it has seen in the current draw. */
import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import type { ClaimSample } from '../drills/measure/analysis.ts'
import { overlapOfClaims } from '../drills/measure/overlap.ts'
import type { Batch, Order, RequestSample, Target } from './client-program.ts'
import { nodeNames, pools, type DrawnService, type NodeName } from './draw.ts'
import type { Served } from './model.ts'

/** A lost SYN is retransmitted after a second. */
const delayedMs = 950

export interface Window {
  readonly fromMs: number
  readonly toMs: number
}

/** A time in which only one node claimed a VIP. */
export interface Tenure {
  readonly node: NodeName
  readonly fromMs: number
  toMs: number
}

const isDelayed = ({ node, sentMs, doneMs }: RequestSample): boolean => node === null || doneMs - sentMs >= delayedMs

const targetOf = ({ name, vip, pool }: DrawnService): Target => ({
  service: name,
  host: vip.address,
  port: pools[pool].port,
})

export class Clients {
  silencesMs: Batch['silencesMs'] = {}
  readonly #lab: Lab
  readonly #program: ChildProcess
  #requests: RequestSample[] = []
  readonly #claims = new Map<string, ClaimSample[]>()
  #completeMs = 0

  /** They end with the lab. */
  constructor(lab: Lab) {
    this.#lab = lab
    const argv = [process.execPath, fileURLToPath(new URL('client-program.ts', import.meta.url))]
    this.#program = lab.host('client').spawn(argv, { stdio: ['pipe', 'pipe', 'inherit'] })
    // `completed` reports a program that has ended.
    this.#program.stdin!.on('error', () => {})
    createInterface({ input: this.#program.stdout! }).on('line', (line) => {
      const { requests, claims, silencesMs, completeMs } = JSON.parse(line) as Batch
      this.#requests.push(...requests)
      for (const [vip, samples] of Object.entries(claims))
        if (this.#claims.get(vip)?.push(...samples) === undefined) this.#claims.set(vip, [...samples])
      this.silencesMs = silencesMs
      this.#completeMs = completeMs
    })
  }

  /** Forgets what has been seen, and requests these services from now on. */
  use(services: readonly DrawnService[]): void {
    this.#requests = []
    this.#claims.clear()
    this.#send({ requests: services.map(targetOf), downloads: [] })
  }

  /** Ends all downloads, and starts one from each of these services. Returns when they are under way. */
  async download(services: readonly DrawnService[]): Promise<void> {
    this.#send({ downloads: services.map(targetOf) })
    await waitFor('the downloads', () => services.every(({ name }) => name in this.silencesMs), { timeoutMs: 5000 })
  }

  #send(order: Order): void {
    this.#program.stdin!.write(`${JSON.stringify(order)}\n`)
  }

  /** The time from `fromMs` until each service has served a new request; null if one has not. */
  recoveryMs(services: readonly DrawnService[], fromMs: number): number | null {
    const served = this.#requests.filter(({ node, sentMs }) => node !== null && sentMs >= fromMs)
    const firstMs = services.map(({ name }) => served.find(({ service }) => service === name)?.doneMs ?? Infinity)
    return firstMs.includes(Infinity) ? null : Math.round(Math.max(...firstMs) - fromMs)
  }

  /** Waits until every request that was sent before `atMs` has ended. */
  async completed(atMs: number): Promise<void> {
    await waitFor("the clients' results", () => this.#completeMs >= atMs, { timeoutMs: 20_000 })
  }

  /** Whether requests have been sent since `fromMs`, and all were served at once. */
  isContent(fromMs: number, nowMs: number): boolean {
    const recent = this.#requests.filter(({ doneMs }) => doneMs >= fromMs)
    return recent.length > 0 && !recent.some(isDelayed) && nowMs - this.#completeMs < delayedMs
  }

  /**
   * A service counts as served by a node if any request succeeded there, because packet loss fails some by chance.
   * @param paths the number of nodes that the requests were spread over
   */
  served(services: readonly DrawnService[], { fromMs, toMs }: Window, paths: number): Served {
    const sent = this.#requests.filter(({ sentMs }) => sentMs >= fromMs && sentMs < toMs)
    const shares: Record<string, number> = {}
    for (const { name } of services) {
      const own = sent.filter(({ service }) => service === name)
      if (own.length === 0) throw new Error(`no request was sent to ${name}`)
      shares[name] = Math.min(1, new Set(own.flatMap(({ node }) => node ?? [])).size / Math.max(1, paths))
    }
    const counted = sent.filter(({ service }) => shares[service] === 1)
    return { shares, delayed: counted.filter(isDelayed).length / Math.max(1, counted.length) }
  }

  /** The services to which a connection was opened before `toMs`. */
  reached(toMs: number): string[] {
    const connected = this.#requests.filter(({ isConnected, doneMs }) => isConnected && doneMs < toMs)
    return [...new Set(connected.map(({ service }) => service))]
  }

  tenures(address: string): Tenure[] {
    const tenures: Tenure[] = []
    for (const { mac, atMs } of this.#claims.get(address) ?? []) {
      const node = nodeNames.find((name) => this.#lab.host(name).mac === mac)
      const last = tenures.at(-1)
      if (last !== undefined && last.node === node) last.toMs = atMs
      else if (node !== undefined) tenures.push({ node, fromMs: atMs, toMs: atMs })
    }
    return tenures
  }

  dualHolderMs(): number {
    return Math.max(0, ...[...this.#claims.values()].map((claims) => overlapOfClaims(claims).dualMs))
  }
}
