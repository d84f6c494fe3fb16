/** A running probe as a drill sees it: starts `probe.ts` in the client's namespace and reads what it says. */
import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { Lab } from '../../lab/lab.ts'
import { tap } from '../../lab/links.ts'
import { ports } from '../../lab/plan.ts'
import { Hopeless, waitFor, waitForStart } from '../../lab/wait.ts'
import type { ProbeMessage, ProbeOptions } from './probe.ts'

export const httpPeriodMs = 10

export type ProbeResult = Extract<ProbeMessage, { type: 'result' }>
type Change = Extract<ProbeMessage, { type: 'change' }>
type Tick = Extract<ProbeMessage, { type: 'tick' }>

export interface ProberOptions {
  /** Default: the lab's VIP. */
  readonly vip?: string
  readonly vip6?: string
  /** Requests go to the IPv6 VIP. */
  readonly ipv6?: boolean
  /** Where the HTTP requests go. Default: the lab's listener on the VIP. */
  readonly port?: number
  readonly path?: string
  /** Between two requests. Default: `httpPeriodMs`. */
  readonly periodMs?: number
}

export class Prober {
  readonly #child: ChildProcess
  readonly #changes: Change[] = []
  readonly #ticks: Tick[] = []
  readonly #periodMs: number
  #ready = false
  #result: ProbeResult | undefined
  #failure = ''

  constructor(lab: Lab, options: ProberOptions = {}) {
    this.#periodMs = options.periodMs ?? httpPeriodMs
    const settings: ProbeOptions = {
      vip: options.vip ?? lab.plan.vip,
      vip6: options.vip6 ?? lab.plan.vip6,
      ipv6: options.ipv6 ?? false,
      port: options.port ?? ports.listener,
      path: options.path ?? '/',
      httpPeriodMs: this.#periodMs,
      httpTimeoutMs: 1000,
      interface: lab.host('client').plan.hasTap === true ? tap : 'eth0',
      claimMac: '02:00:00:77:00:fe',
    }
    const program = fileURLToPath(new URL('probe.ts', import.meta.url))
    this.#child = lab
      .host('client')
      .spawn([process.execPath, program, JSON.stringify(settings)], { stdio: ['pipe', 'pipe', 'inherit'] })
    // The exit handler below reports a probe that has ended.
    this.#child.stdin?.on('error', () => {})
    this.#child.on('error', (error) => (this.#failure = error.message))
    this.#child.on('exit', (code, signal) => {
      if (code !== 0 && this.#failure === '') this.#failure = `the probe ended with ${signal ?? code}`
    })
    createInterface({ input: this.#child.stdout! }).on('line', (line) => this.#take(JSON.parse(line) as ProbeMessage))
  }

  #take(message: ProbeMessage): void {
    if (message.type === 'ready') this.#ready = true
    else if (message.type === 'change') this.#changes.push(message)
    else if (message.type === 'tick') {
      this.#ticks.push(message)
      if (this.#ticks.length > 100) this.#ticks.shift()
    } else if (message.type === 'result') this.#result = message
    else this.#failure = message.detail
  }

  /**
   * Waits until every request of the last `forMs` was answered.
   * @throws Error when that does not come about within 20 s of the probe's start.
   */
  async steady(forMs = 1000): Promise<void> {
    // Until it has started, the probe has a lower priority than the nodes of any lab.
    await waitForStart(
      'the probe',
      { hasEnded: () => this.#failure !== '', log: () => this.#failure },
      () => this.#ready,
    )
    await waitFor(
      'steady answers',
      () => {
        this.#check()
        const last = this.#ticks.at(-1)
        const before = this.#ticks.findLast((tick) => last !== undefined && last.atMs - tick.atMs >= forMs)
        if (last === undefined || before === undefined) return 'the probe has just started'
        if (last.failed > before.failed) return `${last.failed - before.failed} requests failed just now`
        // Requests of the last 20 ms may still be on their way; a machine under load may lose some ticks.
        return last.ok - before.ok >= 0.7 * (forMs / this.#periodMs)
          ? true
          : `only ${last.ok - before.ok} answers in ${forMs} ms`
      },
      { timeoutMs: 20_000, everyMs: 20 },
    )
  }

  /** Waits for a response after `afterMs` from a node or MAC not in `known`, and returns its time. */
  async newHolder(known: readonly string[], afterMs: number, timeoutMs: number): Promise<number> {
    return await waitFor(
      'responses from a new holder',
      () => {
        this.#check()
        return this.#changes.find((change) => change.atMs > afterMs && !known.includes(change.who))?.atMs
      },
      { timeoutMs, everyMs: 5 },
    )
  }

  /** The trace since it began or was last taken; the probe goes on. */
  async take(): Promise<ProbeResult> {
    this.#changes.length = 0
    this.#child.stdin?.write('\n')
    const result = await this.#trace()
    this.#result = undefined
    return result
  }

  /** Ends the probe; the rest of its trace. */
  async stop(): Promise<ProbeResult> {
    this.#child.stdin?.end()
    return await this.#trace()
  }

  async #trace(): Promise<ProbeResult> {
    return await waitFor(
      'the trace of the probe',
      () => {
        if (this.#result !== undefined) return this.#result
        this.#check()
        return undefined
      },
      { timeoutMs: 10_000, everyMs: 10 },
    )
  }

  /** Ends it without asking for the trace. Safe at any time. */
  abandon(): void {
    this.#child.kill('SIGKILL')
  }

  #check(): void {
    if (this.#failure !== '') throw new Hopeless(this.#failure)
  }
}
