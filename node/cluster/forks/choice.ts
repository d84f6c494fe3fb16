/** Carries out the operator's choice of a history. `README.md` describes the steps. */
import { randomUUID } from 'node:crypto'
import { forkMessages } from '../../../messages/en/fork.ts'
import { coded, messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import { received } from '../../../messages/received.ts'
import type { Consensus, ConsensusOptions, Outcome } from '../../../consensus/contract/consensus.ts'
import { type Clock, pause } from '../../../consensus/contract/environment.ts'
import { find } from '../../../consensus/core/membership.ts'
import type { Membership, NodeId, Peer } from '../../../consensus/core/types.ts'
import { gossipTag, tagged, tickMs } from '../failover/gossip.ts'
import type { PendingAudit } from './pending-audit.ts'
import type { ForkSurvey } from './survey.ts'

const responseMs = 4000
/** Longer than both steps of a choice. */
const preparedMs = 15_000

type Step =
  /** `audit`: a command, in base64. */
  { readonly type: 'keep'; readonly audit: string } | { readonly type: 'prepare' | 'leave' | 'cancel' }
type Response = { readonly type: 'response' } & Outcome
type Envelope = { readonly to: NodeId; readonly id: string } & (Step | Response)

interface Options {
  readonly id: NodeId
  readonly consensus: () => Pick<Consensus, 'status' | 'gossip' | 'propose' | 'addPeer'>
  readonly survey: Pick<ForkSurvey, 'reports' | 'view'>
  readonly pending: PendingAudit
  readonly clock: Clock
  readonly log: ConsensusOptions['log']
  readonly canWrite: () => boolean
  readonly isStopping: () => boolean
  /** Stops this member, sets its log aside, and restarts it as a member of `keeper`'s history. */
  readonly leave: (keeper: NodeId, membership: Membership) => void
}

const refusal = (detail: Reason): Outcome => ({ ok: false, ...coded('detail', detail) })

export class ForkChoice {
  readonly #options: Options
  readonly #waiting = new Map<string, (outcome: Outcome) => void>()
  #prepared: { readonly keeper: NodeId; readonly membership: Membership; readonly untilMs: number } | undefined
  /** The member whose history an operator is choosing on this node. */
  #chosenHere: NodeId | undefined

  constructor(options: Options) {
    this.#options = options
  }

  /** Keeps the history of `member`. Resolves when the members of the others have been told to leave theirs. */
  async keep(member: NodeId, audit: Uint8Array): Promise<Outcome> {
    const { id, survey } = this.#options
    const view = survey.view()
    if (view === undefined) return refusal(forkMessages.none())
    const members = view.histories.find((history) => history.members.includes(member))?.members
    if (members === undefined) return refusal(forkMessages.unknownMember({ node: member }))
    const isListedByAll = (one: NodeId): boolean => survey.reports().every(({ membership }) => find(membership, one))
    const keeper = members.find(isListedByAll) ?? members[0]!
    if (keeper === id) return this.#keepOwn(audit)
    this.#chosenHere = keeper
    const step = { type: 'keep', audit: Buffer.from(audit).toString('base64') } as const
    return this.#request(keeper, step, 2 * responseMs).finally(() => (this.#chosenHere = undefined))
  }

  /** Call once consensus is open. Records a choice whose audit entry had not committed when this member stopped. */
  async resume(): Promise<void> {
    const audit = await this.#options.pending.load()
    if (audit !== undefined) await this.#finish(audit, [])
  }

  heard(from: NodeId, data: Uint8Array): void {
    const message = parse(data)
    if (message?.to !== this.#options.id) return
    const { id } = message
    if (message.type === 'response') this.#waiting.get(id)?.(outcomeOf(message))
    else void this.#serve(from, message).then((outcome) => this.#send({ type: 'response', to: from, id, ...outcome }))
  }

  async #serve(from: NodeId, step: Step): Promise<Outcome> {
    const { id: node, consensus, clock, leave } = this.#options
    if (step.type === 'prepare' || step.type === 'keep') {
      // A removed machine can connect while no leader is known, and must not be able to choose.
      if (from !== this.#chosenHere && find(consensus().status().membership, from) === undefined)
        return refusal(forkMessages.notListed({ node, sender: from }))
      return step.type === 'keep' ? this.#keepOwn(Buffer.from(String(step.audit), 'base64')) : this.#prepare(from)
    }
    const prepared = this.#prepared
    if (prepared?.keeper !== from || clock.now() > prepared.untilMs) return refusal(forkMessages.none())
    if (step.type === 'cancel') this.#prepared = undefined
    // The delay lets this node's API respond first, if the operator has asked here.
    else if (step.type === 'leave') clock.after(tickMs, () => leave(from, prepared.membership))
    return { ok: true }
  }

  #prepare(keeper: NodeId): Outcome {
    const { id: node, survey, clock, canWrite, isStopping } = this.#options
    const membership = survey.reports().find(({ peer }) => peer.id === keeper)?.membership
    if (membership === undefined) return refusal(forkMessages.unknownMember({ node: keeper }))
    if (isStopping() || clock.now() <= (this.#prepared?.untilMs ?? -Infinity))
      return refusal(forkMessages.busy({ node }))
    if (!canWrite()) return refusal(forkMessages.cannotWrite({ node }))
    this.#prepared = { keeper, membership, untilMs: clock.now() + preparedMs }
    return { ok: true }
  }

  async #keepOwn(audit: Uint8Array): Promise<Outcome> {
    const { id, survey, log, pending } = this.#options
    const kept = survey.view()?.histories.find(({ members }) => members.includes(id))
    if (kept === undefined) return refusal(forkMessages.none())
    if (kept.obstacle !== '') return refusal(messageAt(kept, 'obstacle'))
    const own = this.#prepare(id)
    if (!own.ok) return own
    const others = survey.reports().flatMap(({ peer }) => (kept.members.includes(peer.id) ? [] : peer))
    const tell = (type: 'prepare' | 'leave' | 'cancel'): Promise<Outcome[]> =>
      Promise.all(others.map((peer) => this.#request(peer.id, { type }, responseMs)))
    const refused =
      (await tell('prepare')).find(({ ok }) => !ok) ??
      (await pending.save(audit).then(
        () => undefined,
        () => refusal(forkMessages.cannotWrite({ node: id })),
      ))
    if (refused !== undefined) {
      this.#prepared = undefined
      void tell('cancel')
      return refused
    }
    log('warn', `an operator keeps this history, and sets aside that of ${others.map((peer) => peer.id).join(', ')}`)
    // A member that misses this stays forked, and the choice can be repeated.
    void tell('leave')
    void this.#finish(audit, others)
    return { ok: true }
  }

  /** Retries until the kept history has a leader. The audit command has an id, so it is applied once. */
  async #finish(audit: Uint8Array, others: readonly Peer[]): Promise<void> {
    const { clock, isStopping, log, pending } = this.#options
    const consensus = this.#options.consensus()
    const { voters, learners } = consensus.status().membership
    // This node was reverted to before the first join. Any other history may have removed a machine on purpose.
    const joining = voters.length + learners.length === 1 ? others : []
    const steps = [...joining.map((peer) => () => consensus.addPeer(peer)), () => consensus.propose(audit, 'normal')]
    for (const step of steps) {
      let result = await step()
      while (!result.ok && result.code !== 'invalid' && !isStopping()) {
        await pause(clock, tickMs)
        result = await step()
      }
      if (!result.ok && isStopping()) return
      if (!result.ok) log('error', `the choice of a history was not recorded completely: ${result.detail}`)
    }
    // If the file stays, the next start only repeats the command.
    await pending.clear().catch(() => undefined)
  }

  async #request(to: NodeId, step: Step, timeoutMs: number): Promise<Outcome> {
    const { clock } = this.#options
    const id = randomUUID()
    const { promise, resolve } = Promise.withResolvers<Outcome>()
    const timer = clock.after(timeoutMs, () => resolve(refusal(forkMessages.noResponse({ node: to }))))
    this.#waiting.set(id, resolve)
    this.#send({ to, id, ...step })
    const outcome = await promise
    clock.cancel(timer)
    this.#waiting.delete(id)
    return outcome
  }

  #send(message: Envelope): void {
    this.#options.consensus().gossip(tagged(gossipTag.forkChoice, Buffer.from(JSON.stringify(message))))
  }
}

const outcomeOf = (response: Response): Outcome =>
  response.ok ? { ok: true } : { ok: false, ...received('detail', String(response.detail), response.detailCoded) }

function parse(data: Uint8Array): Envelope | undefined {
  try {
    return JSON.parse(Buffer.from(data).toString()) as Envelope
  } catch {
    return undefined
  }
}
