/** Collects what the visitors, both nodes' status and the kernel's memory figures show during the soak. */
import type { ChildProcess } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { monotonicMs } from '../../drills/measure/clock.ts'
import type { LabNode } from '../../lab/cluster.ts'
import { measureCpuUse } from '../../lab/cpu-use.ts'
import type { Lab } from '../../lab/lab.ts'
import { matchNodePriority } from '../../lab/priority.ts'
import type { Anomaly, VisitorReport } from './verdict.ts'

const statusEveryMs = 500
const memoryEveryMs = 5000
/** The default lease. A pause of the whole machine for this long can move the VIPs. */
const notableStallMs = 200

/** Without mapped files, whose resident part depends on the machine's page cache. */
function ownMemoryMib(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  return [...status.matchAll(/^Rss(?:Anon|Shmem):\s+(\d+)/gm)].reduce((sum, [, kib]) => sum + Number(kib), 0) / 1024
}

export class Observers {
  requests = 0
  longestStallMs = 0
  /** Notable stalls of the visitors, each within the second before `atMs`. */
  readonly stalls: { readonly atMs: number; readonly lengthMs: number }[] = []
  readonly anomalies: Anomaly[] = []
  readonly cpuUse: () => number = measureCpuUse()
  /** When a node was asked for a status that showed served traffic. */
  readonly greenMs: number[] = []
  /** MiB, by process. */
  readonly memory = new Map<string, number[]>()
  /** Processes that ended although no fault was meant to end them. */
  readonly ended = new Set<string>()
  readonly #visitors: ChildProcess
  readonly #memoryTimer: NodeJS.Timeout
  #isStopped = false

  /** @param lasting the node whose processes must last for the whole run */
  constructor(lab: Lab, rootPem: string, lasting: LabNode) {
    const program = [process.execPath, join(import.meta.dirname, 'visitors.ts'), rootPem]
    this.#visitors = lab.host('client').spawn(program, { stdio: ['pipe', 'pipe', 'inherit'] })
    // Real clients have their own machines. A node that restarts must not take their CPU.
    matchNodePriority(this.#visitors.pid!)
    this.#visitors.on('exit', () => this.#isStopped || this.ended.add('the visitors'))
    createInterface({ input: this.#visitors.stdout! }).on('line', (line) => {
      const { requests, anomalies, longestStallMs } = JSON.parse(line) as VisitorReport
      this.requests = requests
      this.longestStallMs = Math.max(this.longestStallMs, longestStallMs)
      if (longestStallMs >= notableStallMs) this.stalls.push({ atMs: monotonicMs(), lengthMs: longestStallMs })
      this.anomalies.push(...anomalies)
    })
    for (const node of lab.cluster.serving()) void this.#watchStatus(node)
    const pids = { 'control process': lasting.heartPid()!, 'data plane': lasting.childPid()! }
    this.#memoryTimer = setInterval(() => {
      for (const [process, pid] of Object.entries(pids)) this.#sampleMemory(`${lasting.name} ${process}`, pid)
    }, memoryEveryMs)
  }

  stop(): void {
    this.#isStopped = true
    clearInterval(this.#memoryTimer)
    this.#visitors.stdin!.end()
  }

  #sampleMemory(name: string, pid: number): void {
    try {
      this.memory.set(name, [...(this.memory.get(name) ?? []), ownMemoryMib(pid)])
    } catch {
      this.ended.add(name)
    }
  }

  async #watchStatus(node: LabNode): Promise<void> {
    while (!this.#isStopped) {
      const askedMs = monotonicMs()
      const view = await node.get<ClusterOverview>('/status', { timeoutMs: 1000 }).catch(() => undefined)
      if (view?.state?.traffic.state === 'served') this.greenMs.push(askedMs)
      await sleep(statusEveryMs)
    }
  }
}
