/** Watches a cluster throughout a draw: what a client gets, who claims the VIPs, and what the nodes say. */
import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { overlapOfClaims } from '../drills/measure/overlap.ts'
import { Prober, type ProbeResult } from '../drills/measure/prober.ts'
import { judge, type LabNode } from '../lab/cluster.ts'
import type { Lab } from '../lab/lab.ts'
import { changesIn, readChanges } from './changes.ts'
import type { Violation } from './verdict.ts'

interface NodeState {
  readonly status: ClusterOverview
  readonly history: string
}

export interface Sample {
  /** Of the nodes whose API responded. */
  readonly statuses: readonly ClusterOverview[]
  /** The changes in the client's latest response. Undefined: its requests fail. */
  readonly served: readonly string[] | undefined
  /** Why the cluster is not whole; empty if it is. */
  readonly lack: string
}

export const isWhole = ({ lack }: Sample): boolean => lack === ''

/** How long a green status may stand over the same two different histories. Replication takes milliseconds. */
const maxFalseGreenMs = 6000

async function stateOf(node: LabNode): Promise<NodeState[]> {
  try {
    const status = await node.get<ClusterOverview>('/status', { timeoutMs: 3000 })
    return [{ status, history: (await readChanges(node)).changes.join(' ') }]
  } catch {
    return []
  }
}

export class Watcher {
  readonly #lab: Lab
  readonly #prober: Prober
  readonly #traces: ProbeResult[] = []
  #disagreement = { text: '', sinceMs: 0 }
  #falseGreen: Violation[] = []

  constructor(lab: Lab) {
    this.#lab = lab
    this.#prober = new Prober(lab, { periodMs: 100 })
  }

  /** Returns the first sample that is wanted, or the last one within the time. */
  async until(isWanted: (sample: Sample) => boolean, timeoutMs: number): Promise<Sample> {
    const endMs = performance.now() + timeoutMs
    for (;;) {
      const sample = await this.sample()
      if (isWanted(sample) || performance.now() >= endMs) return sample
    }
  }

  async sample(): Promise<Sample> {
    // Earlier responses say nothing about the present.
    this.#traces.push(await this.#prober.take())
    await delay(400)
    const states = (await Promise.all(this.#lab.cluster.serving().map(stateOf))).flat()
    const trace = await this.#prober.take()
    this.#traces.push(trace)
    const body = trace.http.findLast(({ ok }) => ok)?.backend
    this.#checkGreen(states)
    return {
      statuses: states.map(({ status }) => status),
      served: body === undefined ? undefined : changesIn(body),
      lack: this.#lackOf(states, body),
    }
  }

  /** Ends the probe, and returns what must not happen at any time. */
  async stop(): Promise<Violation[]> {
    this.#traces.push(await this.#prober.stop())
    const overlaps = (['arp', 'neighbour'] as const)
      .map((kind) => ({ kind, ...overlapOfClaims(this.#traces.flatMap((trace) => trace[kind])) }))
      .filter(({ replies }) => replies > 0)
      .map(({ kind, dualMs }) => ({
        rule: 'two-holders',
        text: `${kind} replies overlapped for ${Math.ceil(dualMs)} ms`,
      }))
    return [...overlaps, ...this.#falseGreen]
  }

  #lackOf(states: readonly NodeState[], body: string | undefined): string {
    const statuses = states.map(({ status }) => status)
    const silent = this.#lab.cluster.serving().find(({ name }) => !statuses.some(({ self }) => self === name))
    if (silent !== undefined) return `the API of ${silent.name} does not respond`
    const members = this.#lab.nodes().length
    const health = judge(statuses, members)
    if (typeof health === 'string') return health
    if (body === undefined) return 'the client is not served'
    for (const { status, history } of states) {
      if (history !== body) return `${status.self} has "${history}", and the client gets "${body}"`
      const finding = status.findings?.find(({ remedy }) => remedy.includes('haechi recover'))
      if (finding !== undefined) return `${status.self} reports ${finding.code}: ${finding.cause}`
      const redundancy = status.state?.redundancy
      if (members > 2 && redundancy?.state !== 'redundant') return `${status.self}: ${JSON.stringify(redundancy)}`
    }
    return ''
  }

  #checkGreen(states: readonly NodeState[]): void {
    const isGreen = states.some(({ status }) => status.state?.redundancy.state === 'redundant')
    const differ = new Set(states.map(({ history }) => history)).size > 1
    const text =
      isGreen && differ ? states.map(({ status, history }) => `${status.self} has "${history}"`).join(', ') : ''
    if (text !== this.#disagreement.text) this.#disagreement = { text, sinceMs: performance.now() }
    else if (text !== '' && performance.now() - this.#disagreement.sinceMs > maxFalseGreenMs)
      this.#falseGreen = [{ rule: 'green-over-fork', text }]
  }
}
