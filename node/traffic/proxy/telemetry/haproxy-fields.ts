/** Derives the timers, termination state and counters of HAProxy's log lines. Only that format runs this. */
import type { HaproxyFields } from '../../../observe/access-log/access-line.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { Shared } from '../shared/memory.ts'
import type { Finished } from './observer.ts'

/**
 * The termination state of an error (HAProxy's manual, section 8.5). A single letter is followed by the stage that was
 * reached. All other errors are refusals by the proxy, `P`.
 */
const states: Partial<Record<ErrorCode, string>> = {
  'client-closed': 'C',
  'client-reset': 'C',
  'client-timeout': 'c',
  'request-timeout': 'cR',
  'tunnel-timeout': 'cD',
  'no-member-available': 'SC',
  'member-connect-failed': 'SC',
  'member-tls-failed': 'SC',
  'member-connect-timeout': 'sC',
  'member-closed': 'S',
  'member-reset': 'S',
  'member-timeout': 's',
  'route-timeout': 's',
  'grpc-timeout': 's',
  'queue-timeout': 'sQ',
  'member-down': 'D',
  'member-drained': 'K',
  'drain-timeout': 'K',
  'descriptor-limit': 'R',
  'resource-limit': 'R',
  'compression-failed': 'I',
  'script-failed': 'I',
  'auth-required': 'LR',
  'file-not-found': 'LR',
  maintenance: 'LR',
}

/** One per worker, reused for each line. */
export class HaproxyFacts implements HaproxyFields {
  clientPort = 0
  requestMs = 0
  queueMs = 0
  connectMs = 0
  responseMs = 0
  cause = '-'
  stage = '-'
  nodeConnections = 0
  listenerConnections = 0
  poolConnections = 0
  memberConnections = 0
  queuePosition = 0
  /** One more than the highest slot that a listener has had. */
  listenerSlots = 0
  readonly #shared: Shared

  constructor(shared: Shared) {
    this.#shared = shared
  }

  setTimers(what: Finished, code: ErrorCode | '', totalMs: number): void {
    const { arrivedMs, chosenMs, connectedMs, answeredMs, member, queuedBehind = -1 } = what
    const isConnected = hasConnection(what)
    // The stock filter of fail2ban matches a 401 with -1 here. git and browsers get a challenge before each login.
    const isFailedLogin = what.status === 401 && member < 0 && what.note?.hasCredentials === true
    this.requestMs = what.note === undefined || isFailedLogin ? -1 : 0
    if (queuedBehind >= 0) this.queueMs = member < 0 ? totalMs : chosenMs - arrivedMs
    else this.queueMs = member < 0 || code === 'no-member-available' ? -1 : 0
    this.connectMs = isConnected ? Math.max(0, connectedMs - arrivedMs - this.queueMs) : -1
    this.responseMs = isConnected && answeredMs > 0 ? answeredMs - connectedMs : -1
    this.queuePosition = queuedBehind + 1
  }

  setState(what: Finished, code: ErrorCode | '', isHttp: boolean): void {
    let state = code === '' ? '--' : (states[code] ?? 'P')
    // A deny rule is a fixed response, and has no error code.
    if (code === '' && isHttp && what.member < 0) state = what.status === 403 || what.status === 429 ? 'PR' : 'LR'
    this.cause = state[0]!
    this.stage = state[1] ?? stageOf(what, isHttp)
  }

  setCounters({ pool, member }: Finished, listenerSlot: number): void {
    const shared = this.#shared
    this.nodeConnections = 0
    for (let slot = 0; slot < this.listenerSlots; slot++) this.nodeConnections += shared.connections(slot)
    this.listenerConnections = shared.connections(listenerSlot)
    this.poolConnections = pool === undefined ? 0 : shared.poolActive(pool.plan.slot) + shared.waiting(pool.plan.slot)
    this.memberConnections = pool === undefined || member < 0 ? 0 : shared.active(pool.plan.members[member]!.slot)
  }
}

/** Whether the last attempt has reached its member. */
function hasConnection({ member, chosenMs, connectedMs }: Finished): boolean {
  return member >= 0 && connectedMs >= chosenMs
}

function stageOf(what: Finished, isHttp: boolean): string {
  if (what.answeredMs > 0) return 'D'
  if (hasConnection(what)) return isHttp ? 'H' : 'D'
  if (what.member >= 0) return 'C'
  return (what.queuedBehind ?? -1) >= 0 ? 'Q' : 'R'
}
