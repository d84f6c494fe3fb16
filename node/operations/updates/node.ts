/** Updates of a node, which itself supplies its cluster state. Does nothing unless it runs on an appliance. */
import { setTimeout as sleep } from 'node:timers/promises'
import { coded } from '../../../messages/message.ts'
import { updatesMessages } from '../../../messages/en/updates.ts'
import { drainOf, drainProgress } from '../../observe/takeover/draining.ts'
import type { HeartStatus } from '../../base/ipc/link.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { ClusterOverview } from '../../observe/schemas.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { Submission, SubmitResult } from '../../state/types.ts'
import { hasTurn } from '../../state/update-job.ts'
import { type AgentStatus, askAgent } from './agent.ts'
import { AgentSync, auditCommandOf } from './agent-sync.ts'
import { factsOf, type MachineFacts } from './facts.ts'
import { fetchRelease } from './fetch.ts'
import { UpdatingMachine } from './machine.ts'
import { obstacleTo } from './order.ts'

export interface UpdateContext {
  readonly selfId: string
  readonly directory: string
  state(): ClusterState
  heart(): HeartStatus | undefined
  overview(history: boolean): ClusterOverview
  submit(submission: Submission): Promise<SubmitResult>
}

/** Milliseconds before retrying an agent that did not respond or know its slot: it may start after the node. */
const askAgainMs = 60_000
/** After this time the health check has decided whether a release that had run before stays, milliseconds. */
const decidedMs = 300_000
/** If no node takes over within this many milliseconds, none can. */
const takeOverMs = 5000

export class NodeUpdates {
  readonly #context: UpdateContext
  readonly #machine: UpdatingMachine
  readonly #sync: AgentSync
  readonly #tellHeart: (leaving: boolean) => void
  #leaving = false
  #facts: MachineFacts | undefined
  #askedMs = -Infinity
  readonly #startedMs = performance.now()
  /** The state of the update when the agent was last queried. */
  #seen = ''

  /** `tellHeart`: whether this machine is about to restart, whenever that changes. */
  constructor(context: UpdateContext, log: Log, tellHeart: (leaving: boolean) => void) {
    this.#context = context
    this.#tellHeart = tellHeart
    const { selfId: id, directory } = context
    this.#sync = new AgentSync(async (entry) => (await context.submit(auditCommandOf(id, entry))).ok)
    this.#machine = new UpdatingMachine({
      id,
      log,
      job: () => context.state().update,
      obstacle: (job) => obstacleTo(id, job, context.overview(false)) ?? '',
      holds: () => this.#holds(),
      // Unlike an operator's hand-over, this leaves the operator's placement unchanged for after the restart.
      handOver: async () => {
        for (const untilMs = performance.now() + takeOverMs; performance.now() < untilMs; await sleep(50))
          if (!this.#holds()) return ''
        return updatesMessages.noReadyNode()
      },
      draining: () => {
        const drain = drainOf(context.heart()?.vips ?? [])
        return drain === undefined ? '' : drainProgress(drain)
      },
      fetch: (job) => {
        const { voters, learners } = context.state().membership
        return fetchRelease({
          directory,
          job,
          nodes: [...voters, ...learners].filter((peer) => peer.role === 'node' && peer.id !== id),
        })
      },
      report: async ({ id: updateId }, step, percent, text) => {
        const result = await context.submit({
          kind: 'update-step',
          actor: { name: 'system', from: '', node: id },
          updateId,
          machine: id,
          step,
          percent,
          ...coded('text', text),
        })
        return result.ok && result.outcome.code === 'ok'
      },
      now: () => performance.now(),
    })
  }

  /** Undefined unless the node is an appliance. */
  get machine(): MachineFacts | undefined {
    return this.#facts
  }

  #holds(): boolean {
    const { selfId } = this.#context
    const heart = this.#context.heart()
    const hasOther = this.#context
      .overview(false)
      .nodes.some((node) => node.role === 'node' && node.id !== selfId && node.reachable)
    return (
      hasOther &&
      heart !== undefined &&
      (heart.consensus.role === 'leader' || heart.vips.some(({ state }) => state === 'held'))
    )
  }

  /** Call once a second. */
  tick(): void {
    const { update, clusterId, level } = this.#context.state()
    const own = update?.machines.find(({ id }) => id === this.#context.selfId)
    // The agent exits when idle, so query it only at startup and when this machine's step changes.
    const seen = `${update?.id ?? ''} ${own?.step ?? ''}`
    const now = performance.now()
    const isUnknown = this.#facts === undefined || this.#facts.slot === ''
    const isNews = now - this.#startedMs > decidedMs && this.#askedMs - this.#startedMs < decidedMs
    if (seen !== this.#seen || isNews || (isUnknown && now - this.#askedMs > askAgainMs)) {
      this.#seen = seen
      this.#askedMs = now
      askAgent<AgentStatus>('GET', '/status').then(
        (status) => (this.#facts = factsOf(status)),
        () => undefined,
      )
    }
    // After the reboot, the machine's turn lasts until the new release has passed its health check.
    const leaving =
      update !== undefined &&
      own !== undefined &&
      hasTurn(own) &&
      (own.step !== 'restarting' || (this.#facts !== undefined && this.#facts.version !== update.version))
    if (leaving !== this.#leaving) this.#tellHeart((this.#leaving = leaving))
    void this.#machine.tick()
    if (this.#facts !== undefined)
      void this.#sync.tick({ clusterId, level }, update?.state === 'running' && this.#context.overview(false).quorum)
  }
}
