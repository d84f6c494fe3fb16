/** Computes the figures of one run from its trace. Pure. */
import {
  blackout,
  dualAtEnd,
  dualHolder,
  failedRequests,
  firstClaim,
  lastClaimBefore,
  longestGapBefore,
  type ClaimSample,
  type DualHolder,
  type HttpSample,
} from './analysis.ts'
import { httpPeriodMs, type ProbeResult } from './prober.ts'

/** Figures for clients that have sent nothing since before the fault. */
export interface WaitingFigures {
  readonly connections: number
  /** Connections that were still open when the probe ended. */
  readonly hanging: number
  /** From the fault to the end of the last connection. Null while some hang. */
  readonly reset_ms: number | null
}

/** Figures of one run. Milliseconds; `_ms` names as in the report. */
export interface RunFigures {
  readonly blackout_ms: number
  /** The longer overlap of the IPv4 and the IPv6 VIP. */
  readonly dual_holder_ms: number
  /** Claims of a VIP by the old holder after the first one of the new holder. */
  readonly dual_holder_replies: number
  /** The same by HTTP responses: sent after the new holder had answered, answered by the old one. */
  readonly dual_http_answers: number
  readonly failed_requests: number
  readonly terms_passed: number
  /** Only for faults that lose connections. */
  readonly waiting?: WaitingFigures
}

export interface RunDetails {
  readonly holder_before: string
  readonly holder_after: string
  readonly holder_changes: number
  /** Two nodes still answered when the probe ended: `dual_holder_ms` is a lower bound. */
  readonly dual_holder_open: boolean
  /** How long the fault took to inject. */
  readonly inject_ms: number
  /** From the fault to the old holder's last claim of the VIP (ARP): negative when it fell silent before. */
  readonly old_holder_silent_ms: number | null
  /** From the fault to the new holder's first claim of the VIP. */
  readonly new_holder_claims_ms: number | null
  /**
   * The service had not come back when the probe ended: `blackout_ms` is a lower bound. Only where that is asked for.
   */
  readonly blackout_open: boolean
  /** From the fault to the last success before the blackout: a large one is a later pause, not the take-over. */
  readonly blackout_from_ms: number
  /** Longest gap in the steady time before the fault, less the period: what the machine does without any fault. */
  readonly steady_gap_ms: number
  /** From the fault to the first HTTP response after the blackout. */
  readonly served_again_ms: number
  readonly requests: number
  readonly arp_claims: number
  /** Claims of the IPv6 VIP; 0 if the system has none. */
  readonly neighbour_claims: number
  /** The probe's own longest stall during the blackout, which inflates that figure. */
  readonly probe_stall_ms: number
  /** From the repairing to a healthy cluster. */
  readonly healthy_again_ms: number
}

export interface Measured {
  readonly figures: RunFigures
  readonly details: RunDetails
}

export type RunResult =
  | ({
      readonly run: number
      readonly ok: true
      readonly phase_ms: number
      /** Of a randomised drill. */ readonly what?: string
    } & Measured)
  | {
      readonly run: number
      readonly ok: false
      readonly phase_ms: number
      readonly what?: string
      readonly error: string
    }

type Dual = Pick<DualHolder, 'dualMs' | 'replies'>
interface Host {
  readonly host: { readonly mac: string }
}

export interface Judged {
  readonly trace: ProbeResult
  readonly holder: Host
  readonly others: readonly Host[]
  readonly faultMs: number
  readonly injectMs: number
  readonly healthyMs: number
  readonly before: { readonly holder: string; readonly term: number }
  readonly after: { readonly holder: string; readonly term: number }
  /** Who counts as two holders: `analysis.ts` for one fault at a time, `overlap.ts` for those that strike faster. */
  readonly dualHolder: (claims: readonly ClaimSample[]) => Dual
  readonly dualAnswers: (http: readonly HttpSample[]) => number
}

/** Undefined when nothing was answered before the fault: then there is nothing to measure against. */
export function figuresOf(judge: Judged): Measured | undefined {
  const { trace, holder, others, faultMs, injectMs, healthyMs, before, after, dualAnswers } = judge
  const away = blackout(trace, faultMs, httpPeriodMs)
  if (away === undefined) return undefined
  const [four, six] = [trace.arp, trace.neighbour].map((claims) => judge.dualHolder(claims)) as [Dual, Dual]
  const claims = others.map((node) => firstClaim(trace.arp, node.host.mac, faultMs)).filter((at) => at !== undefined)
  const newMac = others.find((node) => firstClaim(trace.arp, node.host.mac, faultMs) === Math.min(...claims))?.host.mac
  const silent = newMac === undefined ? undefined : lastClaimBefore(trace.arp, holder.host.mac, newMac, faultMs)
  return {
    figures: {
      blackout_ms: round(away.blackoutMs),
      dual_holder_ms: round(Math.max(four.dualMs, six.dualMs)),
      dual_holder_replies: four.replies + six.replies,
      dual_http_answers: dualAnswers(trace.http),
      failed_requests: failedRequests(trace.http, trace.startMs),
      terms_passed: after.term - before.term,
    },
    details: {
      holder_before: before.holder,
      holder_after: after.holder,
      holder_changes: dualHolder(trace.arp).changes,
      dual_holder_open: (four.dualMs > 0 && dualAtEnd(trace.arp)) || (six.dualMs > 0 && dualAtEnd(trace.neighbour)),
      inject_ms: round(injectMs),
      old_holder_silent_ms: silent === undefined ? null : round(silent - faultMs),
      new_holder_claims_ms: claims.length === 0 ? null : round(Math.min(...claims) - faultMs),
      blackout_open: away.open,
      blackout_from_ms: round(away.fromMs - faultMs),
      steady_gap_ms: round(longestGapBefore(trace.http, faultMs, httpPeriodMs)),
      served_again_ms: round(away.toMs - faultMs),
      requests: trace.http.length,
      arp_claims: trace.arp.length,
      neighbour_claims: trace.neighbour.length,
      probe_stall_ms: round(
        Math.max(
          0,
          ...trace.stalls
            .filter((stall) => stall.atMs >= away.fromMs && stall.atMs <= away.toMs + stall.lateMs)
            .map((stall) => stall.lateMs),
        ),
      ),
      healthy_again_ms: round(healthyMs),
    },
  }
}

const round = (milliseconds: number): number => Math.round(milliseconds * 1000) / 1000
