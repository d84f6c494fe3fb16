/** A fault that a change introduces, and that is known without a replay of requests. */
import type { Message } from '../../../../messages/message.ts'

export interface Hazard {
  readonly kind:
    | 'route-shadowed'
    | 'guard-disabled'
    | 'guard-removed'
    | 'guard-bypassed'
    | 'access-widened'
    | 'unknown-hosts-guarded'
    | 'not-assessed'
    | 'host-without-certificate'
    | 'pool-down'
    | 'risky-setting'
    | 'server-enabled'
    | 'vip-without-interface'
    | 'address-missing'
    | 'port-shared'
    | 'vip-withdrawn'
    | 'split-brain'
  readonly object: string
  /** A JSON pointer into the draft. */
  readonly field: string
  /** Clients are refused, or a guard does not protect. */
  readonly isHard: boolean
  readonly message: Message
  /** What tells it from others of its kind and object. Default: its text. */
  readonly identity?: string
}

/** For each check. A response has no room for more. */
export const maxHazards = 100
