/** Takes tasks to any machine of the cluster, saves their settings, and reports the clocks of this node and of the witnesses. */
import type { Readable } from 'node:stream'
import type { Peer } from '../../../../consensus/core/types.ts'
import { systemMessages } from '../../../../messages/en/system.ts'
import { causeOf, coded } from '../../../../messages/message.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import { type ClockState, clockState } from '../../../operations/system/clock.ts'
import { LocalMachine } from '../../../operations/system/local-machine.ts'
import {
  decodeOutcome,
  failed,
  type Outcome,
  readBounded,
  type Task,
  taskLimitMs,
} from '../../../operations/system/task.ts'
import { WitnessQueue } from '../../../operations/system/witness-queue.ts'
import { askMember } from '../../../operations/updates/member.ts'
import type { ClusterServiceContext, Service } from '../../../services/context.ts'
import { isStorageStalled } from '../../../base/threads/storage-flag.ts'
import type { TableWrites } from '../../../state/records.ts'
import { SettingsCollector } from './collector.ts'

const checkEveryMs = 10_000
/** The clock state of a witness that no longer polls is forgotten after this time. */
const validMs = 60_000

export class SystemService implements Service {
  readonly settings: SettingsCollector
  readonly #local: LocalMachine
  readonly #context: ClusterServiceContext
  readonly #queues = new Map<string, WitnessQueue>()
  readonly #clocks = new Map<string, { readonly state: ClockState; readonly atMs: number }>()

  constructor(context: ClusterServiceContext) {
    this.#context = context
    this.#local = new LocalMachine(context.cluster.directory)
    this.settings = new SettingsCollector(context, (machine) => {
      // A witness reports its clock with each poll. One that does not poll would only time out.
      const isSilent = machine.role === 'witness' && !this.#clocks.has(machine.id)
      return isSilent || isStorageStalled() ? undefined : this.run(machine, { kind: 'report' })
    })
  }

  async recordsToBackUp(): Promise<TableWrites> {
    return { machines: await this.settings.collect() }
  }

  /** Never rejects. `bundle` makes this node's support bundle. */
  async run(machine: Peer, task: Task, bundle?: () => Readable): Promise<Outcome> {
    const { nodeId, cluster } = this.#context
    if (machine.id === nodeId) return this.runHere(task, bundle)
    if (machine.role === 'witness') return this.queueOf(machine.id).run(task)
    try {
      const options = { body: task, timeoutMs: taskLimitMs(task) }
      const response = await askMember(cluster.directory, machine, 'POST', '/api/v1/system-relay/tasks', options)
      return decodeOutcome(await readBounded(response))
    } catch (error) {
      return failed('machine-unreachable', systemMessages.unreachable({ name: machine.id, cause: causeOf(error) }))
    }
  }

  /** Like `run`, on this machine. */
  runHere(task: Task, bundle?: () => Readable): Promise<Outcome> {
    return this.#local.run(task, bundle)
  }

  queueOf(witness: string): WitnessQueue {
    return this.#queues.getOrInsertComputed(witness, () => new WitnessQueue(witness))
  }

  setClock(machine: string, state: ClockState): void {
    this.#clocks.set(machine, { state, atMs: performance.now() })
  }

  everySecond(): void {
    const { nodeId } = this.#context
    for (const [id, { atMs }] of this.#clocks) if (performance.now() - atMs > validMs) this.#clocks.delete(id)
    if (performance.now() - (this.#clocks.get(nodeId)?.atMs ?? -Infinity) > checkEveryMs) void this.#readOwnClock()
    this.settings.everySecond()
  }

  async #readOwnClock(): Promise<void> {
    const state = await clockState().catch(() => undefined)
    if (state !== undefined) this.setClock(this.#context.nodeId, state)
  }

  troubles(): NodeTrouble[] {
    return [...this.#clocks].flatMap(([object, { state }]): NodeTrouble[] => {
      if (state === 'synchronized' || state === 'unknown') return []
      const detail = state === 'stale' ? systemMessages.synchronizationLost() : systemMessages.neverSynchronized()
      return [{ condition: 'clock-unsynchronized', object, severity: 'warning', ...coded('detail', detail) }]
    })
  }
}
