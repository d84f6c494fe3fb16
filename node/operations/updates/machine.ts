/**
 * One machine's part in a rolling update: it reads the replicated job, takes its next step, and reports progress. It
 * keeps no state that must survive a restart: that is in the job and in its agent.
 */
import { reasonOfUpdate } from './facts.ts'
import type { Reason } from '../../../messages/reason.ts'
import { causeOf, messageAt, textOf } from '../../../messages/message.ts'
import { updatesMessages } from '../../../messages/en/updates.ts'
import type { Log } from '../../observe/node-log/log.ts'
import {
  hasTurn,
  isAtEnd,
  isRollback,
  type UpdateJob,
  type UpdateMachine,
  type UpdateStep,
} from '../../state/update-job.ts'
import { AgentRefusal, type AgentStatus, askAgent, NoAgent } from './agent.ts'

/** The rest of the cluster, as this machine reaches it. */
export interface Surroundings {
  readonly id: string
  /** The agent's socket path; undefined for the appliance's default. */
  readonly agent?: string
  readonly log: Log
  job(): UpdateJob | undefined
  /** What keeps this machine from beginning its turn, or from restarting in it; empty: nothing. */
  obstacle(job: UpdateJob): Reason
  /** Whether a hand-over is needed: this node leads or holds VIPs, and another node could. */
  holds(): boolean
  /** Waits until another node has taken over. Resolves with why none does, or with an empty text. */
  handOver(): Promise<Reason>
  /** Progress of the drain that follows the hand-over; empty when there is none. */
  draining?(): Reason
  /** Gets the release from another machine and puts it on this one. */
  fetch(job: UpdateJob): Promise<void>
  /** Reports this machine's progress. Resolves with false if the cluster has not accepted it. */
  report(job: UpdateJob, step: UpdateStep, percent: number, text: Reason): Promise<boolean>
  /** Monotonic milliseconds. */
  now(): number
}

/** The update is abandoned after this many milliseconds with no node to take over, or no machine with the release. */
const patienceMs = 10 * 60_000
/** If a VIP outage is allowed, proceed after this many milliseconds with no successor: stopping releases the VIPs. */
const takeOverMs = 60_000
/** Each report of a drain's progress is an entry in the log. */
const drainReportEveryMs = 5000
/** If the machine has not rebooted within this time, the request is repeated. */
const restartAgainMs = 120_000
/** The check of a rollback reads the whole slot. */
const checkTimeoutMs = 10 * 60_000
/** Progress is reported in steps of this many percent. */
const percentStep = 10

export class UpdatingMachine {
  readonly #around: Surroundings
  #isBusy = false
  /** The job for which the installation was requested. */
  #begun = ''
  #restartedMs = -Infinity
  #drainReportedMs = -Infinity
  /** The operation that keeps failing, and since when. */
  #failing: { readonly what: string; readonly sinceMs: number } | undefined
  #tidied = ''

  constructor(around: Surroundings) {
    this.#around = around
  }

  /** To be called every second or so. Never rejects. */
  async tick(): Promise<void> {
    const job = this.#around.job()
    const machine = job?.machines.find(({ id }) => id === this.#around.id)
    if (this.#isBusy || job === undefined || machine === undefined) return
    this.#isBusy = true
    try {
      if (isAtEnd(machine)) await this.#tidy(job)
      else if (job.state === 'running' || hasTurn(machine)) await this.#act(job, machine)
    } catch (error) {
      this.#around.log('warn', `the update of this machine is stalled: ${(error as Error).message}`)
    } finally {
      this.#isBusy = false
    }
  }

  #ask<T>(method: string, path: string, body?: unknown): Promise<T> {
    return askAgent<T>(method, path, body === undefined ? {} : { body }, this.#around.agent)
  }

  /** Asks the agent to check the job's release, or to make it the one that boots next. */
  #askFor(job: UpdateJob, step: 'check' | 'install'): Promise<unknown> {
    const { version, sha256, allowDowngrade } = job
    if (!isRollback(job)) return this.#ask('POST', `/updates/${step}`, { sha256, allowDowngrade })
    const path = `/updates/rollback/${step === 'check' ? step : 'select'}`
    return askAgent('POST', path, { body: { version }, timeoutMs: checkTimeoutMs }, this.#around.agent)
  }

  async #act(job: UpdateJob, machine: UpdateMachine): Promise<void> {
    let status: AgentStatus
    try {
      status = await this.#ask('GET', '/status')
    } catch (error) {
      if (!(error instanceof NoAgent)) throw error
      await this.#orFail(job, machine, 'agent', causeOf(error))
      return
    }
    // The agent is reachable again.
    if (this.#failing?.what === 'agent') this.#failing = undefined
    switch (machine.step) {
      case 'waiting':
      case 'fetching':
        return this.#prepare(job, machine, status)
      case 'ready': {
        const obstacle = this.#around.obstacle(job)
        if (obstacle === '') await this.#say(job, machine, 'leaving', 0, '')
        else if (textOf(obstacle) !== machine.text) await this.#say(job, machine, 'ready', 0, obstacle)
        return
      }
      case 'leaving':
        return this.#leave(job, machine)
      case 'installing':
        // After a power cut between the installation and its report, the new release may already be running.
        return status.release.version === job.version
          ? this.#restart(job, machine, status)
          : this.#install(job, machine, status)
      case 'restarting':
        return this.#restart(job, machine, status)
    }
  }

  async #prepare(job: UpdateJob, machine: UpdateMachine, { release, bundle, update }: AgentStatus): Promise<void> {
    // A trial may be left from an earlier update. Two machines on trial could restart at once.
    if (
      release.version === job.version &&
      update?.version === job.version &&
      (update.state === 'installed' || update.state === 'on-trial')
    ) {
      return void (await this.#say(job, machine, machine.step, 0, updatesMessages.healthCheckPending()))
    }
    if (release.version === job.version)
      return void (await this.#say(job, machine, 'done', 100, updatesMessages.alreadyInstalled()))
    if (isRollback(job)) await this.#say(job, machine, 'waiting', 0, updatesMessages.checkingSlot())
    else if (bundle?.sha256 !== job.sha256) {
      // Keep showing the last error during a retry.
      if (machine.step !== 'fetching') await this.#say(job, machine, 'fetching', 0, '')
      try {
        await this.#around.fetch(job)
      } catch (error) {
        // Do not retry a release that this machine refuses.
        if (error instanceof AgentRefusal && error.code !== 'busy')
          await this.#say(job, machine, 'failed', 0, causeOf(error))
        else await this.#orFail(job, machine, 'fetch', causeOf(error))
        return
      }
    }
    try {
      await this.#askFor(job, 'check')
    } catch (error) {
      if (!(error instanceof AgentRefusal)) throw error
      await this.#say(job, machine, 'failed', 0, causeOf(error))
      return
    }
    this.#failing = undefined
    await this.#say(job, machine, 'ready', 0, '')
  }

  async #leave(job: UpdateJob, machine: UpdateMachine): Promise<void> {
    if (job.state !== 'running')
      return void (await this.#say(job, machine, 'failed', 0, updatesMessages.nothingInstalled({ reason: job.reason })))
    if (this.#around.holds()) {
      const why = await this.#around.handOver()
      if (why === '') return
      const isOver = this.#failing?.what === 'leave' && this.#around.now() - this.#failing.sinceMs > takeOverMs
      if (!job.allowInterruption || !isOver)
        return this.#orFail(job, machine, 'leave', updatesMessages.noTakeOver({ reason: why }))
    }
    this.#failing = undefined
    const draining = this.#around.draining?.() ?? ''
    if (draining !== '') {
      if (this.#around.now() - this.#drainReportedMs < drainReportEveryMs) return
      this.#drainReportedMs = this.#around.now()
      return void (await this.#say(job, machine, 'leaving', 0, draining))
    }
    await this.#say(job, machine, 'installing', 0, '')
  }

  async #install(job: UpdateJob, machine: UpdateMachine, { installation, update, bootId }: AgentStatus): Promise<void> {
    const isInstalled = update?.version === job.version && update.state === 'installed' && update.bootId === bootId
    if (installation.state === 'running') {
      this.#begun = job.id
      if (installation.percent >= machine.percent + percentStep)
        await this.#say(job, machine, 'installing', installation.percent, messageAt(installation, 'text'))
    } else if (isInstalled && (this.#begun === job.id || installation.state !== 'failed')) {
      await this.#say(job, machine, 'restarting', 0, '')
    } else if (this.#begun === job.id && installation.state === 'failed') {
      await this.#say(job, machine, 'failed', installation.percent, messageAt(installation, 'text'))
    } else if (job.state !== 'running') {
      await this.#say(job, machine, 'failed', 0, updatesMessages.nothingInstalled({ reason: job.reason }))
    } else {
      try {
        await this.#askFor(job, 'install')
        this.#begun = job.id
      } catch (error) {
        if (!(error instanceof AgentRefusal) || error.code === 'busy') throw error
        // A different release was uploaded to this machine meanwhile.
        if (error.code === 'no-bundle') return this.#fetchAgain(job, machine)
        await this.#say(job, machine, 'failed', 0, causeOf(error))
      }
    }
  }

  async #restart(job: UpdateJob, machine: UpdateMachine, status: AgentStatus): Promise<void> {
    const { update, bootId, release, rollback } = status
    const { now, holds, handOver } = this.#around
    if (update?.version !== job.version) {
      await this.#say(
        job,
        machine,
        release.version === job.version ? 'done' : 'failed',
        100,
        release.version === job.version ? '' : updatesMessages.updateUnknown(),
      )
      return
    }
    switch (update.state) {
      case 'installed':
        if (update.bootId !== bootId)
          return void (await this.#say(job, machine, 'restarting', 50, updatesMessages.healthCheckPending()))
        if (job.state !== 'running') {
          await this.#ask('POST', '/updates/withdraw')
          await this.#say(job, machine, 'failed', 0, updatesMessages.oldReleaseStays({ reason: job.reason }))
          return
        }
        if (now() - this.#restartedMs < restartAgainMs) return
        // Installing took minutes: another machine may have failed since, and this one may have the VIPs again.
        const obstacle = this.#around.obstacle(job) || (isRollback(job) ? messageAt(rollback, 'obstacle') : '')
        const alone = obstacle === '' && holds() ? await handOver() : ''
        if (obstacle !== '' || (alone !== '' && !job.allowInterruption)) {
          return this.#orFail(job, machine, 'restart', obstacle || updatesMessages.noTakeOver({ reason: alone }), () =>
            this.#ask('POST', '/updates/withdraw'),
          )
        }
        this.#failing = undefined
        if (machine.text !== '') await this.#say(job, machine, 'restarting', 0, '')
        await this.#ask('POST', '/reboot')
        this.#restartedMs = now()
        return
      case 'on-trial':
      case 'unfit':
        return void (await this.#say(job, machine, 'restarting', 50, reasonOfUpdate(update)))
      case 'good':
        return void (await this.#say(job, machine, 'done', 100, ''))
      case 'rolled-back':
        return void (await this.#say(job, machine, 'rolled-back', 100, reasonOfUpdate(update)))
    }
  }

  /** A release that all machines have is not needed any more. */
  async #tidy(job: UpdateJob): Promise<void> {
    if (job.state !== 'done' || this.#tidied === job.id) return
    this.#tidied = job.id
    const { bundle } = await this.#ask<AgentStatus>('GET', '/status')
    if (bundle?.sha256 === job.sha256) await this.#ask('DELETE', '/updates/bundle')
  }

  async #fetchAgain(job: UpdateJob, machine: UpdateMachine): Promise<void> {
    try {
      await this.#around.fetch(job)
    } catch (error) {
      return this.#orFail(job, machine, 'fetch', causeOf(error))
    }
    this.#failing = undefined
  }

  /** Allows retries for a while, then calls `giveUp` and fails the update. */
  async #orFail(
    job: UpdateJob,
    machine: UpdateMachine,
    what: string,
    text: Reason,
    giveUp?: () => Promise<unknown>,
  ): Promise<void> {
    const now = this.#around.now()
    if (this.#failing?.what !== what) this.#failing = { what, sinceMs: now }
    if (now - this.#failing.sinceMs > patienceMs) {
      await giveUp?.()
      await this.#say(job, machine, 'failed', machine.percent, text)
    } else if (textOf(text) !== machine.text)
      await this.#say(
        job,
        machine,
        machine.step === 'waiting' && what === 'fetch' ? 'fetching' : machine.step,
        machine.percent,
        text,
      )
  }

  async #say(
    job: UpdateJob,
    machine: UpdateMachine,
    step: UpdateStep,
    percent: number,
    reason: Reason,
  ): Promise<boolean> {
    const text = textOf(reason)
    if (step === machine.step && percent === machine.percent && text === machine.text) return true
    const isTaken = await this.#around.report(job, step, percent, reason)
    if (isTaken && step !== machine.step)
      this.#around.log(
        step === 'failed' || step === 'rolled-back' ? 'error' : 'info',
        `update to ${job.version}: ${step}${text === '' ? '' : `, ${text}`}`,
      )
    return isTaken
  }
}
