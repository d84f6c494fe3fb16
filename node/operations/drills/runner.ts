/**
 * Runs this node's part in drills, as the log directs: the observer measures, the holder injects the fault. Both act
 * only on new entries: those replayed at a start were already handled, by a process that may have died of it.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { auditMessages } from '../../../messages/en/audit.ts'
import { drillsMessages } from '../../../messages/en/drills.ts'
import { causeOf, messageAt, MessageError, textOf, type Message } from '../../../messages/message.ts'
import { isMessage, type Reason } from '../../../messages/reason.ts'
import type { Submission, SubmitResult } from '../../state/types.ts'
import type { DrillKind, DrillReport } from './schemas.ts'
import type { Log } from '../../observe/node-log/log.ts'
import { codedEntry } from '../../state/audit-content.ts'
import { observe, type ObservedNode, type Figures } from './observation.ts'
import { DrillRecord, ended, strike, type RunningDrill } from './record.ts'
import { signatureOf } from './signature.ts'

export interface DrillContext extends ObservedNode {
  readonly version: string
  readonly directory: string
  submit(submission: Submission): Promise<SubmitResult>
  handOver(to: string, group?: string): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }>
}

/** Entries that arrive later than this are ignored: this node was cut off, and another has taken over the drill. */
const freshMs = 5000
/** Length limit of a problem's text and of its code as JSON, so that the report fits into an audit entry. */
const maxProblemLength = 500

const nothing: Figures = {
  blackoutMs: null,
  dualHolderMs: null,
  asked: 0,
  unanswered: 0,
  failed: 0,
  underWay: null,
  sessions: { before: 0, kept: 0 },
  timeline: [],
}

export class DrillRunner {
  readonly #context: DrillContext
  readonly #log: Log
  readonly #record = new DrillRecord()
  /** The last drill whose fault order is in the log. */
  #struckId = ''

  constructor(context: DrillContext, log: Log) {
    this.#context = context
    this.#log = log
  }

  /** Call it when the state has changed. `live`: the entries are new to this node, not replayed. */
  applied(live: boolean): void {
    const news = this.#record.follow(this.#context.state())
    if (!live) return
    const over = new Set(news.flatMap((item) => (item.type === 'ended' ? [item.id] : [])))
    for (const item of news) {
      if (item.type === 'ended' || over.has(item.drill.id)) continue
      if (item.type === 'strike') this.#struckId = item.drill.id
      const lateMs = Math.abs(Date.now() - item.atEpochMs)
      const part = item.type === 'began' ? item.drill.observer : item.drill.holder
      if (part !== this.#context.selfId) continue
      if (lateMs > freshMs)
        this.#log('warn', 'drill: skipped, because the entry is old or a clock is wrong', {
          drill: item.drill.drill,
          lateMs,
        })
      else if (item.type === 'began')
        this.#observe(item.drill).catch((error: Error) => this.#log('error', `drill: no report: ${error.message}`))
      else this.#strikeSelf(item.drill)
    }
  }

  async #observe(drill: RunningDrill): Promise<void> {
    const context = this.#context
    const { figures, failure } = await this.#figures(drill)
    const problem = textOf(failure).slice(0, maxProblemLength)
    const report: DrillReport = {
      kind: 'haechi-drill',
      id: drill.id,
      drill: drill.drill,
      clusterId: context.state().clusterId,
      atEpochMs: drill.startedEpochMs,
      by: drill.by,
      version: context.version,
      vip: drill.vip,
      listener: drill.listener.name,
      holder: drill.holder,
      observer: context.selfId,
      problem,
      ...figures,
    }
    const words =
      problem === ''
        ? auditMessages.drillMeasured({ drill: drill.drill, blackoutMs: String(figures.blackoutMs) })
        : auditMessages.drillNotMeasured({
            drill: drill.drill,
            problem: textOf(failure) === problem ? failure : problem,
          })
    this.#log(problem === '' ? 'info' : 'warn', `drill: ${words.text}`)
    const hasCode = isMessage(failure) && JSON.stringify(failure).length <= maxProblemLength
    const signature = signatureOf(report, context.directory)
    await this.#write(ended, words, { report, signature, ...(hasCode ? { problemCoded: failure } : {}) })
  }

  async #figures(drill: RunningDrill): Promise<{ readonly figures: Figures; readonly failure: Reason }> {
    const context = this.#context
    const begin = async (to: string): Promise<void> => {
      if (to === '') await this.#orderStrike(drill)
      if (drill.drill !== 'hand-over') return
      // If the VIP is in a group, that group is handed over.
      const { group } = context.state().document.vips.find(({ name }) => name === drill.vip) ?? {}
      const result = await context.handOver(to, group)
      if (!result.ok) throw new MessageError(drillsMessages.handOverFailed({ reason: messageAt(result, 'detail') }))
    }
    try {
      return { figures: await observe({ context, drill, strike: begin }), failure: '' }
    } catch (error) {
      return { figures: nothing, failure: causeOf(error) }
    }
  }

  /** The holder is usually the leader, and may inject the fault before it confirms the entry. The log then decides. */
  async #orderStrike({ id, drill, holder }: RunningDrill): Promise<void> {
    try {
      await this.#write(strike, auditMessages.drillStrike({ drill, holder }), { id })
    } catch (error) {
      const deadlineMs = performance.now() + freshMs
      while (this.#struckId !== id && performance.now() < deadlineMs) await delay(20)
      if (this.#struckId !== id) throw error
    }
  }

  /** @throws Error if the entry is not committed */
  async #write(action: string, words: Message, content: object): Promise<void> {
    const actor = { name: 'system', from: '', node: this.#context.selfId }
    const result = await this.#context.submit({ kind: 'audit', actor, action, ...codedEntry(words, content) })
    if (!result.ok) throw new MessageError(drillsMessages.notRecorded({ reason: messageAt(result.refusal, 'detail') }))
  }

  #strikeSelf({ drill, vip }: RunningDrill): void {
    const heart = this.#context.heart()
    if (drill === 'hand-over') return
    if (heart?.vips.find(({ name }) => name === vip)?.state !== 'held') {
      this.#log('warn', `drill: ${drill} left out, this node does not hold ${vip} any more`)
      return
    }
    this.#log('warn', `drill: ${drill}, now`)
    faults[drill](heart.heartPid)
  }
}

const faults: Readonly<Record<Exclude<DrillKind, 'hand-over'>, (heartPid: number) => void>> = {
  'data-plane-kill': () => void process.kill(process.pid, 'SIGKILL'),
  // Stops all threads. The heart kills the frozen process, so no SIGCONT is needed.
  'data-plane-freeze': () => void process.kill(process.pid, 'SIGSTOP'),
  'service-kill': (heartPid) => {
    process.kill(heartPid, 'SIGKILL')
    process.kill(process.pid, 'SIGKILL')
  },
}
