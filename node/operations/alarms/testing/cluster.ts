/** For tests: the alarm services of several nodes, with data directories, on a stepped clock. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { AlarmSettings } from '../../../config/schema/alarm.ts'
import { Budgets } from '../../../observe/budget/budget.ts'
import type { Assessment } from '../../../observe/findings/assess.ts'
import type { Finding } from '../../../observe/findings/finding.ts'
import { Peers } from '../../../services/peers.ts'
import { entryDetail } from '../../../state/audit-content.ts'
import { ClusterState } from '../../../state/machine/state.ts'
import type { AuditEntry } from '../../../state/types.ts'
import { Alarms } from '../alarms.ts'
import { acknowledged } from '../record.ts'
import { assessed, nodeOf } from './overview.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const startEpochMs = 1_790_000_000_000
const healthy = assessed({})
const { membership, document: emptyDocument } = ClusterState.empty()

export class AlarmCluster {
  nowMs = 0
  leader = 'n1'
  /** What every node finds. */
  findings: readonly Finding[] = []
  /** The nodes that run. */
  readonly nodes = new Map<string, Alarms>()
  readonly names: readonly string[]
  readonly #peers = new Map<string, Peers>()
  readonly #audit: AuditEntry[] = []
  /** In memory, because the clock waits for each sync of a file. */
  readonly #directory = mkdtempSync('/dev/shm/haechi-alarms-')
  #document = emptyDocument
  #deliveries = 0

  constructor(names: readonly string[] = ['n1', 'n2']) {
    this.names = names
    for (const name of names) this.start(name)
  }

  get sender(): Alarms {
    return this.nodes.get(this.leader)!
  }

  configure(settings: Partial<AlarmSettings>): void {
    this.#document = { ...this.#document, alarms: { webhooks: [], mail: [], syslog: [], ...settings } }
  }

  /** Records an acknowledgement as the API does. */
  acknowledge(condition: string, object: string): void {
    const alarm = this.sender.view().present.find((one) => one.condition === condition && one.object === object)
    if (alarm === undefined) return
    this.#audit.push({
      index: this.#audit.length + 1,
      atEpochMs: startEpochMs + this.nowMs,
      actor: { name: 'admin', from: '', node: this.leader },
      action: acknowledged,
      detail: entryDetail('words', { condition, object, severity: alarm.severity, comment: '' }),
      revision: null,
    })
  }

  /** Starts a node, or restarts it. */
  start(nodeId: string): void {
    const directory = join(this.#directory, nodeId)
    mkdirSync(directory, { recursive: true })
    const otherNodes = this.names.filter((name) => name !== nodeId)
    const peers = new Peers({
      otherNodes: () => otherNodes,
      broadcast: (data) => otherNodes.forEach((to) => this.#peers.get(to)?.hear(nodeId, data)),
    })
    this.#peers.set(nodeId, peers)
    const alarms = new Alarms({
      nodeId,
      directory,
      peers,
      budgets: new Budgets(),
      log: () => undefined,
      sealer: undefined,
      told: () => void this.#deliveries--,
      rule: async () => {
        this.#deliveries++
        return (address) => address === '127.0.0.1'
      },
      nowMs: () => this.nowMs,
      nowEpochMs: () => startEpochMs + this.nowMs,
      assessment: () => this.#assessment(nodeId),
      state: () => ({
        active: revisionOf(this.#document),
        certificates: [],
        isPassive: false,
        level: 11,
        membership,
        clusterId: 'c',
        auditTotal: this.#audit.length,
        auditSince: (after, limit) => this.#audit.slice(after, after + limit),
      }),
    })
    this.nodes.set(nodeId, alarms)
  }

  kill(nodeId: string): void {
    this.nodes.delete(nodeId)
    this.#peers.delete(nodeId)
  }

  #assessment(self: string): Assessment {
    const nodes = this.names.map((id) => nodeOf(id, this.nodes.has(id) ? {} : { reachable: false, report: null }))
    const overview = { ...healthy.overview, self, leader: this.leader, nodes }
    return { ...healthy, overview, incidents: this.findings.map((cause) => ({ cause, consequences: [] })) }
  }

  /** Advances the clock. It stands still during deliveries and writes. */
  async pass(seconds: number, stepSeconds = 2): Promise<void> {
    for (let second = 0; second < seconds; second += stepSeconds) {
      this.nowMs += stepSeconds * 1000
      for (const node of this.nodes.values()) node.tick()
      while (this.#deliveries > 0) await new Promise((resolve) => setTimeout(resolve, 1))
      for (const [from, { shared, sharedHistory }] of this.nodes)
        for (const [to, node] of this.nodes) {
          if (to === from) continue
          node.heardHistory(sharedHistory)
          if (shared !== undefined) node.heard(from, shared)
        }
      await Promise.all([...this.nodes.values()].map((node) => node.save()))
    }
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
