/** An entry of the register: something that expires, or an outside service that can fail. Pure. */
import type { Reason } from '../../../messages/reason.ts'
import type { Condition } from '../conditions.ts'
import type { DependencyKind } from './kinds.ts'

/** Objects by name. A member is `pool/member`, and a server `address:port`. */
export type Scope = {
  readonly [Kind in 'sites' | 'listeners' | 'pools' | 'members' | 'servers']?: readonly string[] | undefined
}

export interface Dependency {
  readonly kind: DependencyKind
  /** Unique within its kind, and the same on every node. */
  readonly name: string
  /** What breaks without it. It is called only when the entry is shown. */
  readonly affects?: () => Scope
  readonly deadline?: Deadline | undefined
  /** Only for an outside service. */
  readonly contact?: Contact | undefined
  /** Where the service is, if the document does not say. It is never shown or reported. */
  readonly url?: string | undefined
  /** The finding that reports its failures already, in place of `dependency-failing`. */
  readonly ownFinding?: Condition | undefined
}

export interface Deadline {
  /** The start of its lifetime, if that is known. */
  readonly startEpochMs?: number | undefined
  readonly endEpochMs: number
  /** When it should have renewed itself. Undefined: a person renews it. */
  readonly renewalDueEpochMs?: number | undefined
  /** For a renewal time that is a guess: until then, a late renewal is only a warning. */
  readonly criticalEpochMs?: number | undefined
  /** The part that ends, such as the subject of an intermediate certificate. */
  readonly what?: Reason | undefined
  /** It is one of several roots in a bundle, and Haechi cannot see whether anybody needs this one. */
  readonly mayBeUnused?: boolean | undefined
  /** Why the register does not warn: nothing needs it, or its owner has a finding for the date. */
  readonly silence?: 'unused' | 'own-finding' | undefined
}

/** This node's attempts to use an outside service. */
export interface Contact {
  readonly lastSuccessEpochMs?: number | undefined
  readonly lastFailure?: { readonly atEpochMs: number; readonly cause: Reason } | undefined
  /** The failures have lasted long enough for a finding. */
  readonly isFailing: boolean
}
