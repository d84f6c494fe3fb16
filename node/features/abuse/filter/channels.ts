/** What the filters of this folder exchange with their services (`../service/`). */
import type { AddressSetData } from '../../../traffic/proxy/shared/address-set.ts'

export interface BanChange {
  readonly listener: string
  /** As `clientName` writes it. */
  readonly client: string
  /** 0: the ban is lifted. */
  readonly remainingMs: number
}

/** A client has exceeded a threshold. */
export interface Offense extends BanChange {
  readonly reason: 'requests' | 'errors'
  /** Empty: the threshold is the listener's or a site's. */
  readonly route: string
}

export interface BanChannel {
  /** `notices` is always the same memory (`ban-notices.ts`). */
  readonly state: { readonly nodeAddresses: AddressSetData; readonly notices: SharedArrayBuffer }
  readonly toWorker: readonly BanChange[]
  /** `subscribe`: the worker asks for all bans, and for every change from now on. */
  readonly toService: Offense | 'subscribe'
}

/** `page`: the request got the puzzle. `refused`: it was no navigation. `cleared`: it had a valid cookie. */
export const challengeResults = ['page', 'refused', 'cleared'] as const

export interface ChallengeChannel {
  /** `counts` is shared memory, by index in `challengeResults`. */
  readonly state: { readonly key: Uint8Array; readonly counts: Int32Array }
  readonly toWorker: never
  readonly toService: never
}
