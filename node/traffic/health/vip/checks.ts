/**
 * Keeps a verdict for each pair of a `forward: direct` listener and a member. A fault excludes the member from that
 * listener only, so that a new listener cannot take a pool away from its other users. The member is down when no user
 * of the pool is left for it.
 */
import { vipCheckMessages } from '../../../../messages/en/vipCheck.ts'
import { causeOf, coded, messageAt, textOf, type Message } from '../../../../messages/message.ts'
import type { EffectiveDocument, HealthCheck, Member } from '../../../config/schema/document.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { bytesOf } from '../probe/payload.ts'
import type { ProbeResult } from '../probe/target.ts'
import { afterProbe, afterWrongRole, unchecked, type Transitions } from '../transitions.ts'
import { vipsByPool, type PoolVips, type VipOutcome, type VipProber, type VipRequest, type VipTarget } from './plan.ts'

export interface VipChecksOptions {
  readonly prober: VipProber
  /** `faultOf` has changed for a member of this pool. */
  readonly onChange: (pool: string) => void
  readonly log: (level: 'info' | 'warn', message: string, fields?: Record<string, unknown>) => void
}

interface Verdict {
  /** The verdict holds as long as this stays the same. */
  readonly subject: string
  transitions: Transitions
  fault: Message | undefined
}

const subjectOf = ({ vip, protocol, port, tunneled }: VipTarget, { address }: Member): string =>
  `${vip} ${protocol} ${port} ${tunneled} ${address}`

export class VipChecks {
  readonly #options: VipChecksOptions
  #pools = new Map<string, PoolVips>()
  /** By `listener/member`. */
  #verdicts = new Map<string, Verdict>()
  #lastError = ''

  constructor(options: VipChecksOptions) {
    this.#options = options
  }

  /**
   * Does not call `onChange` for the faults that it forgets.
   * @param document with its discovered members
   */
  configure(document: EffectiveDocument): void {
    this.#pools = vipsByPool(document)
    const before = this.#verdicts
    // A renamed listener or member keeps its verdict.
    const bySubject = new Map([...before.values()].map((verdict) => [verdict.subject, verdict]))
    this.#verdicts = new Map()
    for (const { name, members, healthCheck } of this.#pools.size === 0 ? [] : document.pools) {
      if (healthCheck.type === 'none') this.#pools.delete(name)
      for (const target of this.#pools.get(name)?.targets ?? []) {
        for (const member of members) {
          const [key, subject] = [`${target.listener}/${member.name}`, subjectOf(target, member)]
          const known = before.get(key)
          this.#verdicts.set(
            key,
            known?.subject === subject
              ? known
              : { subject, transitions: unchecked, fault: undefined, ...bySubject.get(subject) },
          )
        }
      }
    }
    const probed = [...this.#pools.values()].flatMap(({ targets }) => targets.map(({ vip }) => vip))
    this.#options.prober.configure(
      [...new Set(probed)],
      document.vips.map(({ address }) => address),
    )
  }

  /** The names of the pools that need `afterSuccess`. */
  get pools(): ReadonlySet<string> {
    return new Set(this.#pools.keys())
  }

  /** Why the listener must not use the member; undefined if it may. */
  faultOf(listener: string, member: string): Message | undefined {
    return this.#verdicts.get(`${listener}/${member}`)?.fault
  }

  /** Probes the VIPs on a member that has passed its pool's check, and returns the combined result. */
  async afterSuccess(
    { pool, member, check }: { readonly pool: string; readonly member: Member; readonly check: HealthCheck },
    result: ProbeResult,
    signal: AbortSignal,
  ): Promise<ProbeResult> {
    const vips = this.#pools.get(pool)
    if (vips === undefined) return result
    const datagram = bytesOf(check.type === 'udp' ? (check.send ?? '') : '')
    const request = { member: member.address, datagram, timeoutMs: durationMs(check.timeout) }
    const outcomes = await Promise.all(vips.targets.map((target) => this.#probe({ ...target, ...request }, signal)))
    if (signal.aborted) return result
    const faults = vips.targets.flatMap((target, index) => {
      const outcome = outcomes[index]!
      if (this.#record(target, member, outcome, check)) this.#options.onChange(pool)
      return typeof outcome === 'string' ? [] : { listener: target.listener, reason: outcome }
    })
    const [first] = faults
    if (first === undefined) return result
    if (!vips.isShared && faults.length === vips.targets.length)
      return { ...result, success: false, ...coded('detail', first.reason) }
    return {
      ...result,
      ...coded('detail', vipCheckMessages.excluded({ result: messageAt(result, 'detail'), ...first })),
    }
  }

  async #probe(request: VipRequest, signal: AbortSignal): Promise<VipOutcome> {
    try {
      return await this.#options.prober.probe(request, signal)
    } catch (error) {
      // The node is at fault, not the member.
      const cause = textOf(causeOf(error))
      if (cause !== this.#lastError) this.#options.log('warn', `cannot check VIPs on members: ${cause}`)
      this.#lastError = cause
      return 'unknown'
    }
  }

  /** The first probe decides at once. Later ones follow `rise` and `fall`. Returns whether the fault changed. */
  #record(target: VipTarget, member: Member, outcome: VipOutcome, check: HealthCheck): boolean {
    const verdict = this.#verdicts.get(`${target.listener}/${member.name}`)
    if (verdict?.subject !== subjectOf(target, member) || outcome === 'unknown') return false
    const { transitions, fault: before } = verdict
    verdict.transitions =
      outcome === 'passed' ? afterProbe(transitions, true, check) : afterWrongRole(transitions, check)
    const fault = verdict.transitions.verdict !== 'down' ? undefined : outcome === 'passed' ? before : outcome
    if (fault?.text === before?.text) return false
    const who = `listener ${target.listener}: member ${member.name}`
    verdict.fault = fault
    if (fault === undefined) this.#options.log('info', `${who} passes the VIP check`)
    else this.#options.log('warn', `${who} fails the VIP check`, { detail: fault.text })
    return true
  }
}
