/**
 * A worker's view of pool health: counts the members' results on live traffic, checks the circuit breaker, and holds
 * the pool's local replies. The main thread acts on the counts (`../control/member-watch.ts`).
 */
import { Circuit, circuitCells } from '../../health/circuit.ts'
import { maintenanceReply, type ErrorPages, type LocalReply } from '../http/message/errors.ts'
import type { PoolPlan } from '../route/table.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { RequestSource } from '../shared/failed-paths.ts'
import { MemberField, type Shared } from '../shared/memory.ts'

/** Failures for which a pool may have a reply of its own: no member got the request. */
const ownCodes: readonly ErrorCode[] = [
  'maintenance',
  'no-member-available',
  'circuit-open',
  'queue-full',
  'queue-timeout',
]
const connectCodes: readonly ErrorCode[] = ['member-connect-failed', 'member-connect-timeout', 'member-tls-failed']

export class PoolHealth {
  /** Whether the pool tracks results. `answered`, `succeeded` and `failed` are called only then. */
  readonly counts: boolean
  /** Whether `refuses` has to be asked before a member is chosen. */
  readonly gated: boolean
  readonly #shared: Shared
  readonly #poolSlot: number
  readonly #ejects: boolean
  readonly #comparesMembers: boolean
  readonly #failing: readonly number[]
  readonly #circuit: Circuit | undefined
  readonly #closed: boolean
  /** Further failures that are reported as if no member were available. */
  readonly #unavailableCodes: readonly ErrorCode[]
  /** The pool's replies in place of the plain ones. */
  readonly #replies: ReadonlyMap<ErrorCode, LocalReply> | undefined

  constructor({ health, slot, unavailableOnConnectFailure }: PoolPlan, shared: Shared) {
    const { circuit, maintenance } = health
    this.#shared = shared
    this.#poolSlot = slot
    this.#ejects = health.ejection !== undefined
    this.#comparesMembers = (health.ejection?.minimumClients ?? 1) > 1
    this.#failing = health.failing
    this.#circuit = circuit === undefined ? undefined : new Circuit(shared.circuits, slot * circuitCells, circuit)
    this.#closed = maintenance?.enabled === true
    this.counts = this.#ejects || circuit !== undefined
    this.gated = this.#closed || circuit !== undefined
    this.#unavailableCodes = unavailableOnConnectFailure ? connectCodes : []
    this.#replies =
      maintenance === undefined
        ? undefined
        : new Map([...ownCodes, ...this.#unavailableCodes].map((code) => [code, maintenanceReply(maintenance, code)]))
  }

  /** The pool's own reply to a failure, if it has one. */
  replyFor(code: ErrorCode, pages: ErrorPages): LocalReply | undefined {
    return this.#replies?.get(code) ?? (this.#unavailableCodes.includes(code) ? pages.withStatus(code, 503) : undefined)
  }

  /** Why a request gets no member, or empty. Asked once for each, because a circuit that is half-open counts. */
  refuses(): Extract<ErrorCode, 'maintenance' | 'circuit-open'> | '' {
    if (this.#closed) return 'maintenance'
    return this.#circuit === undefined || this.#circuit.admits() ? '' : 'circuit-open'
  }

  /** The circuit, if the requests that it admits now are trials. */
  get halfOpenCircuit(): Circuit | undefined {
    return this.#circuit?.isHalfOpen === true ? this.#circuit : undefined
  }

  /** The response of a member has begun. `slot`: the member's. */
  answered(slot: number, sent: number, client: Uint8Array | undefined, request?: RequestSource): void {
    // A status above 599 counts as a server error (RFC 9110 §15).
    const status = sent > 599 ? 500 : sent
    const failing = this.#failing
    for (let i = 0; i < failing.length; i += 2) {
      if (status >= failing[i]! && status <= failing[i + 1]!) return this.failed(slot, client, request)
    }
    this.succeeded(slot, request)
  }

  succeeded(slot: number, request?: RequestSource): void {
    if (this.#comparesMembers) {
      this.#shared.addMember(slot, MemberField.successes, 1)
      this.#shared.failedPaths.noteSuccess(this.#poolSlot, request)
    }
    // Only read while the member is healthy, so that workers do not contend for the cache line.
    if (this.#ejects && Atomics.load(this.#shared.failures, slot) !== 0) Atomics.store(this.#shared.failures, slot, 0)
    this.#circuit?.succeeded()
  }

  /** The connection failed, the response timed out, or it was invalid. */
  failed(slot: number, client?: Uint8Array, request?: RequestSource, wasRefused = false): void {
    if (this.#ejects) {
      const isFirst = Atomics.add(this.#shared.failures, slot, 1) === 0
      if (this.#comparesMembers) {
        this.#shared.failedClients.note(slot, client, isFirst)
        this.#shared.failedPaths.noteFailure(slot, request, isFirst)
      }
      Atomics.store(this.#shared.refusals, slot, wasRefused ? 1 : 0)
      Atomics.add(this.#shared.failuresTotal, slot, 1)
    }
    this.#circuit?.failed()
    this.#shared.markFailed(this.#poolSlot)
  }
}
