/** What every check of a change reports. `effectOf` turns it into the `Effect` of the API. */
import type { Message } from '../../../../messages/message.ts'
import type { SampledRequest } from './request.ts'

/** `address-gone`: a VIP is no longer served. `pool-empty`: no eligible member is left. */
export const effectKinds = [
  'address-gone',
  'listener-closed',
  'listener-moved',
  'listener-full',
  'member-drains',
  'member-moves',
  'pool-empty',
  'pool-down',
  'server-enabled',
  'state-extended',
  'route-shadowed',
  'risky-setting',
  'limit-unreachable',
  'guard-disabled',
  'guard-removed',
  'guard-bypassed',
  'access-widened',
  'unknown-hosts-guarded',
  'host-without-certificate',
  'certificate-refused',
  'vip-without-interface',
  'address-missing',
  'port-shared',
  'vip-withdrawn',
  'serves-worse',
  'split-brain',
  'managed-removed',
  'managed-changed',
  'object-taken',
  'sites-removed',
  'policy-unused',
  'requests-refused',
  'requests-redirected',
  'requests-responded',
  'requests-moved',
  'requests-admitted',
  'not-assessed',
] as const

/** The fields without a comment are described in the schema of `Effect`. */
export interface Hazard {
  readonly kind: (typeof effectKinds)[number]
  readonly object: string
  /** A JSON pointer into the draft. */
  readonly field?: string
  /** Clients are refused or disconnected, or a guard does not protect. */
  readonly isHard: boolean
  readonly message: Message
  /** What tells it from others of its kind and object, whatever the traffic. The id depends on it. Default: its text. */
  readonly identity?: string
  readonly isAccepted?: boolean
  readonly isMinor?: boolean
  readonly connections?: number
  readonly withinMs?: number | null
  readonly percent?: number
  readonly requests?: number
  readonly examples?: Pick<SampledRequest, 'method' | 'host' | 'path' | 'client'>[]
}

/** For each check. A response has no room for more. */
export const maxHazards = 100
