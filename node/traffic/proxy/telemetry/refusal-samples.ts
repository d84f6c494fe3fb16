/** A worker's samples of the requests and connections that Haechi itself refuses, for the top lists. */
import type { RefusalSample } from '../../../observe/requests/top-lists.ts'
import { isDenyRoute } from '../../../config/values/guards.ts'
import type { ListenerPlan } from '../route/table.ts'
import { errorKinds, type ErrorCode } from '../shared/error-codes.ts'
import type { RandomWords } from './random-words.ts'
import { Sampler } from './sampler.ts'
import type { Policy } from '../route/policy.ts'

/**
 * Why Haechi refused a request or session that is not a server error. Empty: it did not, as with a member's own 403.
 * @param route index into the listener's routes; -1: none
 */
export function refusalCause(listener: ListenerPlan, route: number, code: ErrorCode | '', policy?: Policy): string {
  if (code === '' && policy?.layers.some(({ settings }) => settings.deny) === true) return 'fixed-response'
  if (code === '') return route >= 0 && isDenyRoute(listener.routes[route]) ? 'fixed-response' : ''
  const { status = 0 } = errorKinds[code]
  return (status >= 400 && status !== 408) || code === 'tls-name-refused' ? code : ''
}

export class RefusalSamples {
  readonly #random: RandomWords
  /** One sampler per cause, so that a flood of one kind does not hide the others. */
  readonly #samplers = new Map<string, Sampler>()
  #samples: RefusalSample[] = []

  constructor(random: RandomWords) {
    this.#random = random
  }

  get length(): number {
    return this.#samples.length
  }

  /** @param status 0: the connection ended without a response */
  add(listener: string, address: string | Uint8Array, cause: string, status: number): void {
    let sampler = this.#samplers.get(cause)
    if (sampler === undefined) this.#samplers.set(cause, (sampler = new Sampler(this.#random)))
    const weight = sampler.next()
    if (weight === 0) return
    const client = typeof address === 'string' ? address : Buffer.from(address).toString('latin1')
    this.#samples.push({ weight, listener, client, cause, status })
  }

  adapt(elapsedMs: number): void {
    for (const sampler of this.#samplers.values()) sampler.adapt(elapsedMs)
  }

  take(): RefusalSample[] {
    return this.#samples.splice(0)
  }
}
