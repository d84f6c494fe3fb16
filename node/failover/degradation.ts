/**
 * What keeps a node that serves from serving as well as another one might: VIPs that it cannot hold, members that it alone does
 * not reach, workers that stay dead, a restart of its machine that is due. Such a leader hands over, but only to a node that says it has no such trouble, so
 * that two nodes with the same trouble leave everything where it is. Pure: instants come as arguments, milliseconds.
 */
import type { VipStatus } from '../../vip/kernel/types.ts'

/** A VIP that was tried and could not be held is not tried again by the others' hand-overs for this long, or until VIPs change. */
const vipsFailMs = 300_000

export class Degradation {
  /** Known without trying: it ends when it ends. */
  #obstacle = ''
  #failure = ''
  #failedVip = ''
  #failedMs = -Infinity
  #child = ''
  /** Whether its machine is about to restart. */
  leaving = false
  #vipsWanted = ''

  /** What became of the VIPs. */
  vips(status: readonly VipStatus[], nowMs: number): void {
    const describe = ({ name, error }: VipStatus) => `VIP ${name} cannot be held here (${error})`
    const obstructed = status.find((vip) => vip.obstructed)
    this.#obstacle = obstructed === undefined ? '' : describe(obstructed)
    // A later attempt has succeeded.
    if (status.some(({ name, state }) => name === this.#failedVip && state === 'held')) this.#failedMs = -Infinity
    const failed = status.find(({ state, obstructed }) => state === 'failed' && !obstructed)
    if (failed === undefined) return
    this.#failure = describe(failed)
    this.#failedVip = failed.name
    this.#failedMs = nowMs
  }

  /** What the child says that it lacks; empty for nothing. */
  child(reason: string): void {
    this.#child = reason
  }

  /** Other VIPs may fare better. `wanted`: all there is to know of them, as text. */
  configured(wanted: string): void {
    if (wanted === this.#vipsWanted) return
    this.#vipsWanted = wanted
    this.#failedMs = -Infinity
  }

  /** A VIP cannot be held here at all. */
  get obstructed(): boolean {
    return this.#obstacle !== ''
  }

  /** Why another node would serve better, or an empty text. */
  reason(nowMs: number): string {
    return (
      this.#obstacle ||
      (nowMs - this.#failedMs < vipsFailMs ? this.#failure : '') ||
      this.#child ||
      (this.leaving ? 'its machine is about to restart' : '')
    )
  }
}
