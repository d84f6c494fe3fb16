/** Copies the settings of every appliance into the replicated state, so that they outlive the machine. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Peer } from '../../../../consensus/core/types.ts'
import { parseHostPort } from '../../../../consensus/transport/address.ts'
import { same } from '../../../config/values/same.ts'
import {
  cardsOf,
  isSettingsReport,
  savedMachines,
  type SavedSettings,
  type SettingsReport,
} from '../../../operations/system/saved-settings.ts'
import type { Outcome } from '../../../operations/system/task.ts'
import type { ClusterServiceContext } from '../../../services/context.ts'
import { recordLimits, type RecordWrite } from '../../../state/records.ts'

/** Finds changes that were made at a machine. Each request starts its agent, so they are rare. */
const everyMs = 15 * 60_000
const retryMs = 30_000
/** After this time, a backup takes the stored settings of a machine. */
const waitMs = 5000
/** The number of former machines whose settings are kept. */
const maxFormer = 32

export const hostOf = ({ address }: Peer): string => parseHostPort(address)?.host ?? ''

export class SettingsCollector {
  readonly #context: ClusterServiceContext
  readonly #ask: (machine: Peer) => Promise<Outcome> | undefined
  /** A change of the membership replaces its objects, so all machines are due then. */
  readonly #dueMs = new WeakMap<Peer, number>()

  /** @param ask requests a report; undefined if the machine cannot be asked now */
  constructor(context: ClusterServiceContext, ask: (machine: Peer) => Promise<Outcome> | undefined) {
    this.#context = context
    this.#ask = ask
  }

  get #members(): Peer[] {
    const { voters, learners } = this.#context.cluster.state().membership
    return [...voters, ...learners]
  }

  everySecond(): void {
    const { cluster } = this.#context
    if (!cluster.isLeader('even-if-passive')) return
    for (const machine of this.#members)
      if ((this.#dueMs.get(machine) ?? 0) <= performance.now()) void this.#collect(machine, [])
  }

  /** Stores the settings of the machines that respond in time, and returns their records. Never rejects. */
  async collect(machines: readonly Peer[] = this.#members): Promise<RecordWrite[]> {
    const records: RecordWrite[] = []
    const all = Promise.all(machines.map((machine) => this.#collect(machine, records)))
    await Promise.race([all, sleep(waitMs, undefined, { ref: false })])
    return [...records]
  }

  async #collect(machine: Peer, records: RecordWrite[]): Promise<void> {
    const asked = this.#ask(machine)
    if (asked === undefined) return
    this.#dueMs.set(machine, Infinity)
    const { failure, value } = await asked
    let isDone = failure?.code === 'not-an-appliance'
    try {
      if (isSettingsReport(value) && !value.isOnTrial) {
        const record = this.#changedRecord(machine, value)
        if (record !== undefined) records.push(record)
        isDone = record === undefined || (await this.#store(record))
      }
    } catch (error) {
      this.#context.log('warn', `the system settings of ${machine.id} were not saved: ${(error as Error).message}`)
    }
    this.#dueMs.set(machine, performance.now() + (isDone ? everyMs : retryMs))
  }

  /** Undefined if the stored record is up to date. */
  #changedRecord(machine: Peer, report: SettingsReport): RecordWrite | undefined {
    const state = this.#context.cluster.state()
    const key = `${machine.id}/${report.installation}`
    const content = {
      clusterId: state.clusterId,
      address: hostOf(machine),
      settings: report.settings,
      cards: cardsOf(report),
    }
    const stored = savedMachines(state).find(({ id }) => id === key)
    if (stored?.inUse === true && same(stored, { ...stored, ...content })) return undefined
    const value = JSON.stringify({ ...content, atEpochMs: Date.now() } satisfies SavedSettings)
    if (value.length > recordLimits.value) throw new Error(`they exceed ${recordLimits.value} characters`)
    return { key, value }
  }

  async #store(record: RecordWrite): Promise<boolean> {
    const { cluster } = this.#context
    const former = savedMachines(cluster.state()).filter(({ inUse }) => !inUse)
    const writes = [...former.slice(maxFormer, recordLimits.writes).map(({ id }) => ({ key: id, value: null })), record]
    const result = await cluster.submit({ kind: 'records', actor: cluster.systemActor, table: 'machines', writes })
    if (result.ok && result.outcome.code !== 'ok') throw new Error(result.outcome.detail)
    return result.ok
  }
}
