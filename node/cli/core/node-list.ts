/** Sends each request to one of several nodes, and moves to the next only where that cannot execute it twice. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type ApiAnswer, type ApiRequest, ConnectionFailed, isRead, request, type Target } from './client.ts'

export type Outcome = ApiAnswer | ConnectionFailed

/** A request that has taken this long starts a probe of the nodes. Much less would probe during every large change. */
const patienceMs = 1000
const probeTimeoutMs = 2000
/** How long the remaining nodes get to elect a leader. */
const electionMs = 15_000
const retryPauseMs = 300
/** With these, a node says that it has done nothing, and that another may serve the request. */
const declines: ReadonlySet<unknown> = new Set(['no-quorum', 'not-ready', 'overloaded', 'stopping'])

const problemCode = ({ body }: ApiAnswer): unknown => (body as { code?: unknown } | null | undefined)?.code
const isDeclined = (outcome: Outcome): boolean =>
  !(outcome instanceof ConnectionFailed) && outcome.status === 503 && declines.has(problemCode(outcome))

/** The request may have been executed, but its result is not known. */
export const isLost = (outcome: Outcome): boolean =>
  outcome instanceof ConnectionFailed ? outcome.wasSent : problemCode(outcome) === 'unknown-fate'

export const attempt = (target: Target, sent: ApiRequest): Promise<Outcome> =>
  request(target, sent).catch((error: unknown) => {
    if (error instanceof ConnectionFailed) return error
    throw error
  })

/** Why the node does not respond; undefined if it does. The probe carries no credentials. */
async function probe(target: Target, signal: AbortSignal): Promise<ConnectionFailed | undefined> {
  const anonymous = 'url' in target ? { url: target.url, ...(target.ca !== undefined && { ca: target.ca }) } : target
  const outcome = await attempt(anonymous, { method: 'GET', path: '/api/v1/health', timeoutMs: probeTimeoutMs, signal })
  return outcome instanceof ConnectionFailed ? new ConnectionFailed(outcome.message, outcome.code, false) : undefined
}

export class NodeList {
  /** The current node comes first. */
  readonly #targets: Target[]
  /** Why each node failed the last request. */
  readonly failures: Map<Target, Outcome> = new Map()

  constructor(targets: readonly Target[]) {
    this.#targets = [...targets]
  }

  get targets(): readonly Target[] {
    return this.#targets
  }

  /** The first final response. If there is none, a lost request comes before other failures: it may have taken effect. */
  async send(sent: ApiRequest): Promise<Outcome> {
    const deadlineMs = performance.now() + Math.min(electionMs, sent.timeoutMs || electionMs)
    const isRepeatable = isRead(sent) || sent.headers?.['idempotency-key'] !== undefined
    let lost: Outcome | undefined
    this.failures.clear()
    for (let count = 1; ; count++) {
      const target = this.#targets[0]!
      const { outcome, isConsumed } = await this.#sendTo(target, sent, isRepeatable)
      if (!(outcome instanceof ConnectionFailed || isDeclined(outcome) || isLost(outcome))) return outcome
      if (isConsumed || (isLost(outcome) && !isRepeatable)) return outcome
      if (isLost(outcome) && !isRead(sent)) lost = outcome
      this.failures.set(target, outcome)
      this.#targets.push(this.#targets.shift()!)
      if (count % this.#targets.length !== 0) continue
      const response = this.failures.values().find((one) => !(one instanceof ConnectionFailed))
      if (response === undefined || performance.now() >= deadlineMs) return lost ?? response ?? outcome
      await sleep(retryPauseMs)
    }
  }

  /** `isConsumed`: a streamed body has been read or delivered in part. */
  async #sendTo(target: Target, sent: ApiRequest, isRepeatable: boolean) {
    const ended = new AbortController()
    const { signal } = ended
    const silence = isRepeatable ? undefined : await this.#silence(target, signal)
    if (silence !== undefined) return { outcome: silence, isConsumed: false }
    let isConsumed = sent.stream !== undefined
    const { receive } = sent
    const noting = (piece: Buffer): void => {
      isConsumed = true
      receive?.(piece)
    }
    const watch = async (): Promise<void> => {
      for (;;) {
        await sleep(patienceMs, undefined, { signal })
        if (isConsumed) return
        const cause = await this.#silence(target, signal)
        if (cause !== undefined && !isConsumed) return ended.abort(cause)
      }
    }
    if (isRepeatable) watch().catch(() => undefined)
    try {
      const outcome = await attempt(target, { ...sent, signal, ...(receive && { receive: noting }) })
      return { outcome, isConsumed }
    } finally {
      ended.abort()
    }
  }

  /** Why `target` does not respond, provided that another node does. If all are slow, waiting is the best choice. */
  async #silence(target: Target, signal: AbortSignal): Promise<ConnectionFailed | undefined> {
    const cause = await probe(target, signal)
    if (cause?.code !== 'ETIMEDOUT') return cause
    const others = await Promise.all(this.#targets.filter((one) => one !== target).map((one) => probe(one, signal)))
    return others.includes(undefined) ? cause : undefined
  }
}
