/**
 * The periodic heartbeat of one destination. It has its own retries, so that it never delays an alarm. Nodes share no
 * state for it: a node that becomes the sender begins with a heartbeat.
 */
import { backoff } from '../../../libc/backoff.ts'
import { messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import { durationMs } from '../../config/values/duration.ts'
import type { Answer } from './connection.ts'
import type { Notice } from './notices.ts'

const retryMs: number = 5000
const maxRetryMs: number = 600_000
const failuresBeforeAlarm: number = 3

export const heartbeatKey: string = 'heartbeat/'
export const isHeartbeat = ({ condition }: Notice): boolean => condition === 'heartbeat'

export class Heartbeat {
  /** Why heartbeats keep failing, or empty. */
  problem: Reason = ''
  readonly #interval: string
  #dueMs: number = -Infinity
  #failures: number = 0

  /** @param interval a duration, such as `5m` */
  constructor(interval: string) {
    this.#interval = interval
  }

  /** Sends a heartbeat if one is due, and calls `after` with the result. `send` must not reject. */
  sendIfDue(nowMs: number, send: (notice: Notice) => Promise<Answer>, after: (answer: Answer) => void): void {
    if (nowMs < this.#dueMs) return
    this.#dueMs = Infinity
    void send(noticeOf(this.#interval)).then((answer) => {
      this.#failures = answer.ok ? 0 : this.#failures + 1
      this.problem = this.#failures >= failuresBeforeAlarm ? messageAt(answer, 'text') : ''
      const backoffMs = answer.ok ? Infinity : backoff(retryMs, this.#failures - 1, maxRetryMs)
      this.#dueMs = nowMs + Math.min(durationMs(this.#interval), backoffMs)
      after(answer)
    })
  }
}

function noticeOf(interval: string): Notice {
  return {
    status: 'raised',
    key: heartbeatKey,
    condition: 'heartbeat',
    object: '',
    severity: 'info',
    title: 'Heartbeat: the cluster can send notifications',
    next: `The next one is due in ${interval}`,
    sinceEpochMs: null,
    clearedEpochMs: null,
    stage: '',
  }
}
