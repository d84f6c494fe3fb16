/**
 * Keeps a verdict for each pair of a `forward: direct` listener and a member. A fault excludes the member from that
 * listener only, so that a new listener cannot take a pool away from its other users. The member is down when no user
 * of the pool is left for it.
 */
import { vipCheckMessages } from '../../../messages/en/forwarding/vipCheck.ts'
import { causeOf, coded, messageAt, textOf, type Message } from '../../../messages/message.ts'
import type { ConfigurationDocument, HealthCheck, Member } from '../../config/schema/document.ts'
import { durationMs } from '../../config/values/duration.ts'
import { bytesOf } from '../probe/payload.ts'
import type { ProbeResult } from '../probe/target.ts'
import { afterProbe, afterWrongRole, unchecked, type Transitions } from '../transitions.ts'
import { vipsByPool, type PoolVips, type VipOutcome, type VipProber, type VipRequest, type VipTarget } from './plan.ts'

export interface VipChecksOptions {
  readonly prober: VipProber
  /** `fault` is why the listener must not use the member; undefined when it may again. */
  readonly onChange: (listener: string, member: string, fault: Message | undefined) => void
  readonly log: (level: 'info' | 'warn', message: string, fields?: Record<string, unknown>) => void
}

interface Verdict {
  readonly listener: string
  readonly member: string
  transitions: Transitions
  fault: Message | undefined
}

/** A verdict holds as long as all of this stays the same. */
const keyOf = ({ listener, vip, protocol, port, tunneled }: VipTarget, { name, address }: Member): string =>
  `${listener} ${vip} ${protocol} ${port} ${tunneled} ${name} ${address}`

export class VipChecks {
  readonly #options: VipChecksOptions
  #pools = new Map<string, PoolVips>()
  #verdicts = new Map<string, Verdict>()
  #lastError = ''

  constructor(options: VipChecksOptions) {
    this.#options = options
  }

  /** @param document with its discovered members */
  configure(document: ConfigurationDocument): void {
    this.#pools = vipsByPool(document)
    const before = this.#verdicts
    this.#verdicts = new Map()
    for (const { name, members, healthCheck } of document.pools) {
      if (healthCheck.type === 'none') this.#pools.delete(name)
      for (const target of this.#pools.get(name)?.targets ?? []) {
        for (const member of members) {
          const key = keyOf(target, member)
          const fresh = { listener: target.listener, member: member.name, transitions: unchecked, fault: undefined }
          this.#verdicts.set(key, before.get(key) ?? fresh)
          before.delete(key)
        }
      }
    }
    const probed = [...this.#pools.values()].flatMap(({ targets }) => targets.map(({ vip }) => vip))
    this.#options.prober.configure(
      [...new Set(probed)],
      document.vips.map(({ address }) => address),
    )
    for (const { listener, member, fault } of before.values())
      if (fault !== undefined) this.#options.onChange(listener, member, undefined)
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
      this.#record(keyOf(target, member), outcome, check)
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

  /** The first probe decides at once. Later ones follow `rise` and `fall`. */
  #record(key: string, outcome: VipOutcome, check: HealthCheck): void {
    const verdict = this.#verdicts.get(key)
    if (verdict === undefined || outcome === 'unknown') return
    const { listener, member, transitions, fault: before } = verdict
    verdict.transitions =
      outcome === 'passed' ? afterProbe(transitions, true, check) : afterWrongRole(transitions, check)
    const fault = verdict.transitions.verdict !== 'down' ? undefined : outcome === 'passed' ? before : outcome
    if (fault?.text === before?.text) return
    verdict.fault = fault
    if (fault === undefined) this.#options.log('info', `listener ${listener}: member ${member} passes the VIP check`)
    else this.#options.log('warn', `listener ${listener}: member ${member} fails the VIP check`, { detail: fault.text })
    this.#options.onChange(listener, member, fault)
  }
}
