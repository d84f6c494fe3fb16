/**
 * Updates of a witness, which stores the log but does not read it, and has no API. This small non-root process asks the
 * nodes what to do, using the witness's certificate, and then acts like every other machine.
 */
import { textOf } from '../../../messages/message.ts'
import { updatesMessages } from '../../../messages/en/updates.ts'
import type { Peer } from '../../../consensus/core/types.ts'
import { loadIdentity } from '../../../consensus/identity/identity.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { UpdateJob, UpdateStep } from '../../state/update-job.ts'
import { type AgentStatus, askAgent } from './agent.ts'
import { AgentSync, type MenuAudit } from './agent-sync.ts'
import { factsOf, type MachineFacts } from './facts.ts'
import { fetchRelease } from './fetch.ts'
import { UpdatingMachine } from './machine.ts'
import { askMember, jsonOf } from './member.ts'
import { peersOf } from './peers.ts'

/** A witness's report to a node. */
export interface WitnessWord {
  readonly machine: MachineFacts
  /** An entry of the witness's menu for the audit log. */
  readonly audit?: Omit<MenuAudit, 'id'>
  /** The witness's update progress, if it has changed. */
  readonly step?: {
    readonly updateId: string
    readonly step: UpdateStep
    readonly percent: number
    readonly text: string
  }
}

/** The node's response to that report. */
export interface Instructions {
  /** Whether the reported step or audit entry was accepted; true if there was none. */
  readonly isTaken: boolean
  readonly job: UpdateJob | null
  /** Why the witness may not begin its turn, or empty. */
  readonly obstacle: string
  /** The cluster hears the witness, and has a quorum. */
  readonly isHeard: boolean
  readonly appliedIndex: number
  /** The cluster's command level. */
  readonly level: number
}

/** Nodes that a member without an API can ask. Rejects when it belongs to no cluster. */
export const nodesOf = (directory: string): Peer[] => peersOf(directory).filter(({ role }) => role === 'node')

/** Sends the report to the nodes, and returns the most up-to-date response. Rejects if none responds. */
export async function askNodes(directory: string, word: WitnessWord): Promise<Instructions> {
  const ask = async (peer: Peer): Promise<Instructions> =>
    (await jsonOf(await askMember(directory, peer, 'POST', '/api/v1/updates/witness', { body: word }))) as Instructions
  const peers = nodesOf(directory)
  if (word.step !== undefined || word.audit !== undefined) {
    // One node is enough, because it replicates it through the log.
    let failure = new Error('there is no node to ask')
    for (const peer of peers) {
      try {
        return await ask(peer)
      } catch (error) {
        failure = error as Error
      }
    }
    throw failure
  }
  const answers = await Promise.allSettled(peers.map(ask))
  const best = answers
    .flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []))
    .toSorted((a, b) => b.appliedIndex - a.appliedIndex)[0]
  if (best !== undefined) return best
  const failed = answers.find((answer) => answer.status === 'rejected')
  throw failed === undefined ? new Error('there is no node to ask') : (failed.reason as Error)
}

export interface WitnessOptions {
  readonly directory: string
  readonly agent?: string
  readonly log: Log
}

export class WitnessUpdates {
  readonly #options: WitnessOptions
  readonly #machine: UpdatingMachine
  readonly #sync: AgentSync
  readonly #clusterId: string
  #last: Instructions | undefined
  #facts: MachineFacts | undefined

  constructor(options: WitnessOptions) {
    this.#options = options
    const { directory, agent, log } = options
    const { id, clusterId } = loadIdentity(directory)
    this.#clusterId = clusterId
    this.#sync = new AgentSync(async ({ action, detail }) => {
      const { isTaken } = await askNodes(directory, { machine: await this.#machineFacts(), audit: { action, detail } })
      return isTaken
    }, agent)
    this.#machine = new UpdatingMachine({
      id,
      ...(agent === undefined ? {} : { agent }),
      log,
      job: () => this.#last?.job ?? undefined,
      obstacle: () => this.#last?.obstacle ?? updatesMessages.noNodeResponds().text,
      // A witness holds no VIP, and hands over any leadership when it stops.
      holds: () => false,
      handOver: async () => '',
      fetch: (job) =>
        fetchRelease({ directory, job, nodes: nodesOf(directory), ...(agent === undefined ? {} : { agent }) }),
      report: async ({ id: updateId }, step, percent, text) => {
        this.#last = await askNodes(directory, {
          machine: await this.#machineFacts(),
          step: { updateId, step, percent, text: textOf(text) },
        })
        return this.#last.isTaken
      },
      now: () => performance.now(),
    })
  }

  async #machineFacts(): Promise<MachineFacts> {
    const { agent } = this.#options
    // A machine that has just started may not know its slot yet.
    if (this.#facts === undefined || this.#facts.slot === '')
      this.#facts = factsOf(await askAgent<AgentStatus>('GET', '/status', {}, agent))
    return this.#facts
  }

  /** An update is under way: the next tick should come soon. */
  get isBusy(): boolean {
    return this.#last?.job?.state === 'running'
  }

  /** Rejects when no node can be asked, or there is no agent. */
  async tick(): Promise<void> {
    // Query the installed releases again, because they may have changed.
    if (this.isBusy) this.#facts = undefined
    this.#last = await askNodes(this.#options.directory, { machine: await this.#machineFacts() })
    await this.#sync.tick({ clusterId: this.#clusterId, level: this.#last.level }, this.isBusy && this.#last.isHeard)
    await this.#machine.tick()
  }
}
