/**
 * Requests the serve-alone override from the heart, and audits it. Nothing commits without a quorum, so the audit
 * entries wait in a file, also across restarts, until the cluster has a leader.
 */
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { auditMessages } from '../../messages/en/audit.ts'
import { coded, messageAt, type Message } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import type { Outcome } from '../../consensus/contract/consensus.ts'
import { readPlainFile, replaceFile } from '../../consensus/storage/durable-file.ts'
import { pendingAuditFile as fileName } from '../cluster/control-process/repair-audit.ts'
import type { Actor } from '../state/types.ts'
import type { Parts } from './parts.ts'
import { waitingDisk } from '../base/disk/disk.ts'
import { atStartup } from '../base/disk/startup.ts'

/** Beyond this many waiting entries, the oldest are only in the node's log. */
const maxEntries = 1000
/** A stalled disk delays the override by at most this time. */
const writeWaitMs = 2000

interface Entry {
  /** The command id, so that a repeated submission is applied once. */
  readonly id: string
  readonly actor: Actor
  readonly action: string
  readonly detail: Message
}

type Options = Pick<Parts, 'identity' | 'directory' | 'log' | 'heart' | 'replica' | 'proposals'>

export class ServeAloneRequests {
  readonly #options: Options
  #entries: readonly Entry[] = []
  #written: Promise<void> = Promise.resolve()
  #isSubmitting = false
  /** Whether the end of the override has yet to be recorded. */
  #isServing = false

  constructor(options: Options) {
    this.#options = options
    try {
      const stored = JSON.parse(atStartup(() => readPlainFile(join(options.directory, fileName)))) as Entry[]
      this.#entries = stored.filter(({ id, actor, action, detail }) =>
        [id, actor.name, action, detail.text].every((text) => typeof text === 'string'),
      )
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      if (code !== 'ENOENT') options.log('error', `${fileName} cannot be read: ${message}`)
    }
  }

  async start(actor: Actor): Promise<Outcome> {
    const { heart, replica } = this.#options
    await this.#follow()
    const detail = auditMessages.serveAloneRequested({ ...this.#nodeAndTime(), revision: replica.state.revision })
    await this.record(actor, 'cluster.serve-alone', detail)
    const result = await heart.request((id) => ({ type: 'serve-alone', id, wanted: true }))
    if (result.ok) {
      this.#isServing = true
      return { ok: true }
    }
    const cause = messageAt(result, 'detail')
    await this.#recordEnd(actor, 'cluster.serve-alone-refused', cause)
    return { ok: false, ...coded('detail', cause) }
  }

  async end(actor: Actor): Promise<void> {
    void this.#follow()
    await this.#options.heart.request((id) => ({ type: 'serve-alone', id, wanted: false }))
    await this.#follow(actor)
  }

  /** Call once a second. */
  async tick(): Promise<void> {
    const { heart, proposals } = this.#options
    void this.#follow()
    if (this.#isSubmitting || (heart.status?.consensus.leader ?? '') === '') return
    this.#isSubmitting = true
    for (const { id, actor, action, detail } of this.#entries) {
      if (!(await proposals.submit({ kind: 'audit', actor, action, ...coded('detail', detail) }, id)).ok) break
      await this.#store(this.#entries.filter((entry) => entry.id !== id))
    }
    this.#isSubmitting = false
  }

  /** Records the end of the override once the heart reports it. */
  async #follow(actor = this.#options.proposals.systemActor): Promise<void> {
    const status = this.#options.heart.status?.serveAlone
    if (status?.state === 'serving') this.#isServing = true
    if (status?.state !== 'ended' || !this.#isServing) return
    this.#isServing = false
    await this.#recordEnd(actor, 'cluster.serve-alone-end', messageAt(status, 'reason'))
  }

  /** An audit entry carries the time of its submission, so the detail states when the event happened. */
  #nodeAndTime(): { readonly node: string; readonly time: string } {
    return { node: this.#options.identity.id, time: new Date().toISOString() }
  }

  #recordEnd(actor: Actor, action: string, cause: Reason): Promise<void> {
    return this.record(actor, action, auditMessages.serveAloneEnded({ ...this.#nodeAndTime(), cause }))
  }

  record(actor: Actor, action: string, detail: Message): Promise<void> {
    this.#options.log('warn', action, { user: actor.name, from: actor.from, detail: detail.text })
    return this.#store([...this.#entries, { id: randomUUID(), actor, action, detail }].slice(-maxEntries))
  }

  #store(entries: readonly Entry[]): Promise<void> {
    const { directory, log } = this.#options
    this.#entries = entries
    this.#written = this.#written
      .then(() =>
        waitingDisk.run(directory, () => replaceFile(directory, fileName, JSON.stringify(this.#entries), 0o600)),
      )
      .catch((error: Error) => log('error', `${fileName} cannot be written: ${error.message}`))
    return Promise.race([this.#written, sleep(writeWaitMs, undefined, { ref: false })])
  }
}
