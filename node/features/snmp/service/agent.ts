/** Keeps the source filter, snmpd and the AgentX session of one plan running. */
import { join } from 'node:path'
import { backoff } from '../../../../libc/backoff.ts'
import { causeOf, type Message, MessageError } from '../../../../messages/message.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import type { ClusterServiceContext } from '../../../services/context.ts'
import { snmpMessages } from '../messages/en.ts'
import type { Snapshot } from './snapshot.ts'
import { type AgentPlan, filterRemoval, socketName, sourceFilter } from './snmpd-config.ts'
import { findSnmpd, secretFiles, type Snmpd, startSnmpd } from './snmpd.ts'
import { Subagent } from './subagent.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

/** An snmpd that is silent for this long is restarted. */
const maxSilentSeconds = 60
const maxRetrySeconds = 15
/** The filter is written again at this interval, in case another program has changed its rules. */
const refreshSeconds = 60

export class Agent {
  readonly plan: AgentPlan
  problem: Message | undefined
  readonly #context: ClusterServiceContext
  readonly #snapshot: () => Promise<Snapshot>
  readonly #directory: string
  readonly #table: string
  #snmpd: Snmpd | undefined
  #subagent: Subagent | undefined
  #hasSecretFiles = false
  #seconds = 0
  #aliveSecond = 0
  #retrySecond = 0
  #failures = 0

  constructor(context: ClusterServiceContext, plan: AgentPlan, snapshot: () => Promise<Snapshot>) {
    this.plan = plan
    this.#context = context
    this.#snapshot = snapshot
    this.#directory = join(context.cluster.directory, 'snmp')
    this.#table = `haechi-snmp-${context.nodeId}`
  }

  /** Undefined unless requests are being served. */
  get session(): Subagent | undefined {
    return this.#subagent?.state === 'ready' ? this.#subagent : undefined
  }

  /** Call it every second, after the previous call has finished. A failure becomes `problem`. */
  async tick(): Promise<void> {
    if (++this.#seconds < this.#retrySecond) return
    try {
      await (this.#snmpd === undefined ? this.#start() : this.#supervise(this.#snmpd))
    } catch (error) {
      const problem = snmpMessages.failed({ reason: causeOf(error) })
      if (problem.text !== this.problem?.text) this.#context.log('error', problem.text)
      this.problem = problem
      this.#retrySecond = this.#seconds + backoff(1, this.#failures++, maxRetrySeconds)
      await this.#stopSnmpd()
    }
  }

  async stop(): Promise<void> {
    await this.#stopSnmpd()
    await this.#context.nftables?.commit(filterRemoval(this.#table))
  }

  async #start(): Promise<void> {
    const program = await findSnmpd()
    await this.#writeFilter()
    this.#snmpd = await startSnmpd(program, this.#directory, this.plan, (sealed, purpose) =>
      openPassword(sealed, this.#context.sealer, purpose),
    )
    this.#hasSecretFiles = true
    this.#aliveSecond = this.#seconds
  }

  async #writeFilter(): Promise<void> {
    const reason = await this.#context.nftables!.commit(sourceFilter(this.#table, this.plan))
    if (reason !== undefined) throw new MessageError(snmpMessages.noFilter({ reason }))
  }

  async #supervise(snmpd: Snmpd): Promise<void> {
    const reason = snmpd.exitReason()
    if (reason !== undefined) throw new MessageError(snmpMessages.exited({ reason }))
    if (this.#seconds - this.#aliveSecond > maxSilentSeconds) throw new MessageError(snmpMessages.silent())
    if (this.#seconds % refreshSeconds === 0 || !this.#context.nftables!.tableExists(this.#table))
      await this.#writeFilter()
    if (this.#subagent === undefined || this.#subagent.state === 'closed')
      this.#subagent = new Subagent(join(this.#directory, socketName), this.#snapshot, () => this.#onAlive())
    this.session?.ping()
  }

  #onAlive(): void {
    this.#aliveSecond = this.#seconds
    this.#failures = 0
    this.problem = undefined
    if (this.#hasSecretFiles) for (const name of secretFiles) void this.#remove(join(this.#directory, name))
    this.#hasSecretFiles = false
  }

  async #stopSnmpd(): Promise<void> {
    this.#subagent?.close()
    await this.#snmpd?.stop()
    this.#snmpd = undefined
    await this.#remove(this.#directory)
  }

  #remove(path: string): Promise<void> {
    return waitingDisk
      .rm(path, { recursive: true, force: true })
      .catch((error: Error) => this.#context.log('warn', `SNMP: ${error.message}`))
  }
}
