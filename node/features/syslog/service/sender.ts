/** Sends to one collector: keeps a connection, empties the queues into it, and confirms audit entries. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { backoff } from '../../../../libc/backoff.ts'
import { MessageError } from '../../../../messages/message.ts'
import type { Reason } from '../../../../messages/reason.ts'
import type { AuditEntry } from '../../../state/types.ts'
import { syslogMessages } from '../messages/en.ts'
import { queueBytes } from '../values.ts'
import { explainConnectionError } from '../../../base/http-client/connection-error.ts'
import { Connection } from './connection.ts'
import { auditMessagesOf, messagesOf, severities, type Batch } from './format.ts'
import { Queue } from './queue.ts'
import type { SenderStatus, Target } from './thread-messages.ts'

const idleMs = 50
const retryMs = { min: 100, max: 5000 } as const
/** A refusal arrives after the connection has opened: ICMP for UDP, or an alert about the client certificate. */
const refusalMs = 300
/** The time that a collector gets to store audit entries that it has read. */
const settleMs = 2000
/** UDP notices no move of the collector, so its name is resolved again after this time. */
const udpLifetimeMs = 60_000
const droppingMs = 60_000

export class Sender {
  readonly #nodeId: string
  readonly #queues = { access: new Queue(queueBytes.access), system: new Queue(queueBytes.system) }
  #target: Target
  #connection: Connection | undefined
  /** The collector has not refused the current connection. */
  #isAccepted = false
  #error: Reason = ''
  #isStopped = false

  constructor(nodeId: string, target: Target) {
    this.#nodeId = nodeId
    this.#target = target
    void this.#run()
  }

  get target(): Target {
    return this.#target
  }

  /** Waiting lines go to the new address. */
  configure(target: Target): void {
    if (isDeepStrictEqual(target, this.#target)) return
    this.#target = target
    this.#error = ''
    for (const log of ['access', 'system'] as const) if (!target[log]) this.#queues[log].clear()
    this.#connection?.close()
  }

  add(batch: Batch): void {
    const { log, severity } = batch
    if (this.#target[log] && (log === 'access' || severity <= severities[this.#target.systemLevel]))
      this.#queues[log].add(batch)
  }

  /** For lines that were lost before they reached the queue. */
  countDropped(log: Batch['log'], lines: number): void {
    if (this.#target[log]) this.#queues[log].countDropped(lines)
  }

  get #next(): Batch | undefined {
    return this.#queues.system.first ?? this.#queues.access.first
  }

  async #run(): Promise<void> {
    for (let failures = 0; !this.#isStopped;) {
      const connection = (this.#connection = new Connection(this.#target))
      try {
        await connection.open()
        await this.#sendAll(connection)
        if (connection.hasEnded) continue
      } catch (error) {
        // A TLS port accepts a plain connection for as long as it is idle.
        if (connection.hasPendingFirstMessage) this.#isAccepted = false
        // Collectors close idle connections, so only a failure to connect again is reported.
        if (!this.#isAccepted && connection.target === this.#target) this.#error = reasonOf(error)
      }
      connection.close()
      failures = this.#isAccepted || connection.target !== this.#target ? 0 : failures + 1
      this.#isAccepted = false
      await sleep(backoff(retryMs.min, failures, retryMs.max))
    }
  }

  async #sendAll(connection: Connection): Promise<void> {
    const isUdp = connection.target.transport === 'udp'
    const untilMs = isUdp ? performance.now() + udpLifetimeMs : Infinity
    while (performance.now() < untilMs) {
      connection.check()
      const batch = this.#next
      if (batch === undefined) await sleep(idleMs)
      else await connection.send(messagesOf(batch, this.#nodeId, connection.target))
      // The collector gets time to refuse the first datagrams or an idle stream. `send` waits for a stream's first batch.
      if (!this.#isAccepted && (batch !== undefined || !isUdp)) {
        if (isUdp || batch === undefined) await sleep(refusalMs)
        connection.check()
        this.#isAccepted = true
      }
      if (batch !== undefined) this.#queues[batch.log].markSent(batch)
      this.#error = ''
      if (connection.hasEnded) return
    }
  }

  /**
   * Syslog has no acknowledgements. So the entries get a connection of their own, whose orderly end shows that the
   * collector has read them. If the main connection is still open a little later, the collector has not restarted.
   * @returns why the entries must be sent again, or ''
   */
  async deliver(entries: readonly AuditEntry[]): Promise<Reason> {
    const target = this.#target
    const isUdp = target.transport === 'udp'
    if (!isUdp && !this.#isAccepted) return this.#error || syslogMessages.closed()
    const connection = new Connection(target)
    const watched = isUdp ? connection : this.#connection!
    try {
      await connection.open()
      await connection.send(entries.flatMap((entry) => auditMessagesOf(entry, target)))
      const closesAfterMessage = connection.hasEnded
      if (!isUdp && !closesAfterMessage) await connection.finish()
      await sleep(isUdp ? refusalMs : settleMs)
      if (!closesAfterMessage) watched.check()
      return ''
    } catch (error) {
      return reasonOf(error)
    } finally {
      connection.close()
    }
  }

  status(): SenderStatus {
    const { access, system } = this.#queues
    return {
      name: this.#target.name,
      isConnected: this.#isAccepted || (this.#target.transport === 'udp' && this.#error === ''),
      isDropping: performance.now() - Math.max(access.droppedMs, system.droppedMs) < droppingMs,
      error: this.#error,
      access: access.counts,
      system: system.counts,
    }
  }

  /** Sends what waits, for at most `limitMs`, unless the collector is failing. */
  async stop(limitMs = 0): Promise<void> {
    const untilMs = performance.now() + limitMs
    while (this.#next !== undefined && this.#error === '' && performance.now() < untilMs) await sleep(idleMs)
    this.#isStopped = true
    this.#connection?.close()
  }
}

function reasonOf(error: unknown): Reason {
  if (error instanceof MessageError) return error.coded
  // OpenSSL's `reason` is the readable part of its message. A failure of several addresses has only a code.
  const { reason, message, code } = error as NodeJS.ErrnoException & { reason?: string }
  return explainConnectionError(error) ?? (reason || message || String(code)).trim().slice(0, 300)
}
