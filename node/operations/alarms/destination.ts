/** One alarm destination: its settings, the alarms that it has received, and its retries. */
import { backoff } from '../../../libc/backoff.ts'
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { AlarmSettings, AlarmWebhook, WebhookFormat } from '../../config/schema/alarm.ts'
import type { GatedCall } from '../../observe/budget/gate.ts'
import type { Severity } from '../../observe/conditions.ts'
import type { Contact, Dependency } from '../../observe/dependencies/dependency.ts'
import { type Answer, answerOf, type Deliver } from './connection.ts'
import { Heartbeat, heartbeatKey } from './heartbeat.ts'
import { mail } from './mail.ts'
import { type Notice, noticesOf, type Situation, type DeliveryState, afterDelivery } from './notices.ts'
import { syslog } from './syslog.ts'
import { formats, webhook } from './webhook.ts'

/** A configured destination, with the function that delivers to it. */
export interface DestinationPlan {
  readonly name: string
  readonly kind: 'webhook' | 'mail' | 'syslog'
  /** Only for webhooks. */
  readonly format?: WebhookFormat
  /** The destination's address, for display. */
  readonly to: string
  readonly minimumSeverity: Severity
  readonly authority: string | undefined
  readonly heartbeatInterval?: string | undefined
  /** What its budget belongs to. */
  readonly call: GatedCall
  readonly deliver: Deliver
}

/** `open` decrypts a sealed secret or webhook URL. It returns undefined if this cluster did not seal it. */
export function destinationPlans(
  settings: AlarmSettings | undefined,
  open: (secret: string, kind: 'secret' | 'url') => string | undefined,
): readonly DestinationPlan[] {
  if (settings === undefined) return []
  /** If a secret cannot be decrypted, deliveries fail instead of being sent unsigned or unauthenticated. */
  const opened = (secret: string | undefined, make: (secret: string | undefined) => Deliver): Deliver => {
    const clear = secret === undefined ? undefined : open(secret, 'secret')
    if (secret === undefined || clear !== undefined) return make(clear)
    return async () => answerOf(false, alarmsMessages.secretUnreadable())
  }
  const hook = ({ url, format, routingKey }: AlarmWebhook, secret: string | undefined): Deliver => {
    const clear = open(url, 'url')
    return clear === undefined
      ? async () => answerOf(false, alarmsMessages.urlUnreadable())
      : opened(routingKey, (key) => webhook(clear, secret, format, key))
  }
  const common = ({
    name,
    minimumSeverity,
    authority,
    heartbeatInterval,
  }: AlarmSettings['syslog'][number] | AlarmSettings['mail'][number] | AlarmSettings['webhooks'][number]) => ({
    name,
    minimumSeverity,
    authority,
    heartbeatInterval,
  })
  return [
    ...settings.webhooks.map((one): DestinationPlan => ({
      ...common(one),
      kind: 'webhook',
      format: one.format ?? 'haechi',
      to: URL.parse(one.url)?.host ?? one.url,
      call: { service: `alarms ${one.url}`, credential: JSON.stringify([one.secret, one.routingKey]) },
      deliver: opened(one.secret, (secret) => hook(one, secret)),
    })),
    ...settings.mail.map((one): DestinationPlan => ({
      ...common(one),
      kind: 'mail',
      to: one.to.join(', '),
      call: {
        service: `smtp ${one.host}:${one.port}`,
        credential: JSON.stringify([one.user, one.password, one.oauth]),
      },
      deliver: opened(one.oauth?.clientSecret ?? one.password, (secret) => mail(one, secret)),
    })),
    ...settings.syslog.map((one): DestinationPlan => ({
      ...common(one),
      kind: 'syslog',
      to: `${one.host}:${one.port} (${one.transport})`,
      call: { service: `syslog ${one.host}:${one.port}`, credential: '' },
      deliver: syslog(one),
    })),
  ]
}

const retryMs = 5000
const maxRetryMs = 600_000
/** Consecutive failures after which the destination gets its own alarm. */
const failuresBeforeAlarm = 3

type Delivery = Answer & { readonly atEpochMs: number }
type Send = (plan: DestinationPlan, notices: readonly Notice[]) => Promise<Answer>

export class Destination {
  plan: DestinationPlan
  #delivered: DeliveryState = new Map()
  #busy = false
  #failures = 0
  #retryAtMs = -Infinity
  #repeatedMs = -Infinity
  /** The heartbeat exists only on the node that sends. */
  #heartbeat: Heartbeat | undefined
  #last: Delivery | undefined
  #history: Omit<Contact, 'isFailing'> = {}

  constructor(plan: DestinationPlan) {
    this.plan = plan
  }

  /** Sets the destination's settings and resets its retry backoff, after a configuration change or a passed test. */
  use(plan: DestinationPlan): void {
    // A new webhook format means another service, which has not received the active alarms. Send them again.
    if (plan.format !== this.plan.format) this.#delivered = new Map()
    this.plan = plan
    this.#failures = 0
    this.#retryAtMs = -Infinity
    this.#heartbeat = undefined
  }

  /** The result of the last delivery; undefined if there has been none since the start. */
  get last(): Delivery | undefined {
    return this.#last
  }

  set last(delivery: Delivery) {
    this.#last = delivery
    this.record(delivery)
  }

  /** For the register, where a test counts too. */
  record(delivery: Delivery): void {
    const { ok, atEpochMs } = delivery
    const lastFailure = { atEpochMs, cause: messageAt(delivery, 'text') }
    this.#history = { ...this.#history, ...(ok ? { lastSuccessEpochMs: atEpochMs } : { lastFailure }) }
  }

  get dependency(): Dependency {
    const { kind, name } = this.plan
    const contact = { ...this.#history, isFailing: this.problem !== '' }
    return { kind: kind === 'syslog' ? 'alarm-syslog' : kind, name, contact, ownFinding: 'destination-failing' }
  }

  get told(): DeliveryState {
    return this.#delivered
  }

  /** Copies another node's record of which alarms this destination has received, unless a delivery is running. */
  adopt(told: DeliveryState): void {
    if (!this.#busy) this.#delivered = told
  }

  /** Why deliveries keep failing, or empty. */
  get problem(): Reason {
    return this.#failures >= failuresBeforeAlarm && this.last !== undefined
      ? messageAt(this.last, 'text')
      : (this.#heartbeat?.problem ?? '')
  }

  #sendHeartbeat({ mine }: Situation, nowMs: number, send: Send, after: () => void): void {
    const { heartbeatInterval } = this.plan
    const isSender = heartbeatInterval !== undefined && mine(heartbeatKey, false)
    this.#heartbeat = isSender ? (this.#heartbeat ?? new Heartbeat(heartbeatInterval)) : undefined
    this.#heartbeat?.sendIfDue(
      nowMs,
      (notice) => send(this.plan, [notice]),
      (answer) => {
        // An accepted heartbeat must not hide why alarms are refused.
        if (this.#failures === 0) this.last = { ...answer, atEpochMs: Date.now() }
        after()
      },
    )
  }

  /** Starts the next delivery if one is due, and calls `after` when it ends. `now` is a monotonic clock. */
  notify(situation: Situation, now: () => number, send: Send, after: () => void): void {
    this.#sendHeartbeat(situation, now(), send, after)
    if (this.#busy) return
    const { format } = this.plan
    const policy = format === undefined ? undefined : formats[format]
    const repeatMs = policy?.state?.repeatMs
    const repeat = repeatMs !== undefined && now() - this.#repeatedMs >= repeatMs
    const notices = noticesOf(this.#delivered, situation, policy, repeat)
    // Nothing is left to send, so earlier failures no longer matter.
    if (notices.length === 0) this.#failures = 0
    if (notices.length === 0 || now() < this.#retryAtMs) return
    this.#busy = true
    void send(this.plan, notices).then((answer) => {
      this.#busy = false
      this.last = { ...answer, atEpochMs: Date.now() }
      if (answer.ok && format === this.plan.format) this.#delivered = afterDelivery(this.#delivered, notices)
      if (answer.ok && repeat) this.#repeatedMs = now()
      this.#failures = answer.ok ? 0 : this.#failures + 1
      // Cap the backoff at the repeat interval: Alertmanager resolves alerts that are not repeated in time.
      this.#retryAtMs = answer.ok ? -Infinity : now() + backoff(retryMs, this.#failures - 1, repeatMs ?? maxRetryMs)
      after()
    })
  }
}
