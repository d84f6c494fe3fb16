/** Tells from the audit log whether an operator has forced a move. Pure. */
import { auditMessages } from '../../../messages/en/audit.ts'
import { textOf, type Message } from '../../../messages/message.ts'
import { isMessage } from '../../../messages/reason.ts'
import type { ClusterState } from '../../state/machine/state.ts'

/** For how long after its audit entry a move is attributed to a hand-over, and to a drill. */
const validMs = { handOver: 10_000, drill: 120_000 }

const codes = {
  ifSafe: auditMessages.handOverIfSafe({ what: '' }).code,
  ofGroup: auditMessages.ofGroup({ group: '', what: '' }).code,
  done: auditMessages.handOverDone().code,
}

interface Request {
  /** Undefined: all VIPs. */
  readonly scope: string | undefined
  readonly isForced: boolean
  readonly untilMs: number
}

type State = Pick<ClusterState, 'appliedIndex' | 'auditTotal' | 'auditSince' | 'auditMessage'>

export class HandOvers {
  #seen: Pick<State, 'appliedIndex' | 'auditTotal'> | undefined
  #requests: readonly Request[] = []

  /** Reads the entries that are new since the last call. */
  update(state: State, nowMs: number): void {
    const seen = this.#seen
    this.#seen = { appliedIndex: state.appliedIndex, auditTotal: state.auditTotal }
    if (seen === undefined || seen.auditTotal === state.auditTotal) return
    const entries = state.auditSince(seen.appliedIndex, Infinity, /^(cluster\.hand-over|drill\.begin)$/)
    const added = entries.flatMap(({ index, action }): Request[] =>
      action === 'drill.begin'
        ? [{ scope: undefined, isForced: true, untilMs: nowMs + validMs.drill }]
        : requestsIn(state.auditMessage(index), nowMs + validMs.handOver),
    )
    this.#requests = [...this.#requests.filter(({ untilMs }) => untilMs > nowMs - validMs.handOver), ...added]
  }

  /** Whether a move of this scope at this time may only raise the alarm. The newest request decides. */
  isForced(scope: string, atMs: number): boolean {
    return this.#requests.findLast((one) => (one.scope ?? scope) === scope && atMs <= one.untilMs)?.isForced === true
  }
}

function innerOf(message: Message | undefined): Message | undefined {
  const what = message?.params['what']
  return isMessage(what) ? what : undefined
}

/** An entry that does not say otherwise counts as a forced hand-over of all VIPs. */
function requestsIn(message: Message | undefined, untilMs: number): Request[] {
  const isOfGroup = message?.code === codes.ofGroup
  const code = (isOfGroup ? innerOf(message) : message)?.code
  if (code === codes.done) return []
  const scope = isOfGroup ? textOf(message.params['group'] ?? '') : undefined
  return [{ scope, isForced: code !== codes.ifSafe, untilMs }]
}
