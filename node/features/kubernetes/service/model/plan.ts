/** The input and the result of a plan. */
import type { Message } from '../../../../../messages/message.ts'
import type { ConfigurationDocument } from '../../../../config/schema/document.ts'
import type { ValidationResult } from '../../../../config/validate.ts'
import type { KubernetesController } from '../../schema.ts'
import type { Credentials } from './credentials.ts'
import type { GatewayKind, Kind } from './names.ts'
import type { ApiObject, Ingress, KubernetesNode, Secret, Service } from './objects.ts'
import type { Revision } from '../../../../config/revision/revision.ts'

export interface SecretState {
  /** Whether the certificate store has a version of it, or is about to. */
  readonly isUsable: boolean
  /** The host names in that version, in lower case. */
  readonly names?: readonly string[]
  /** Whether that version has a name that the stored one lacks. */
  readonly hasNewNames?: boolean
  readonly problem?: Message
}

export interface PlanInput {
  readonly active: Revision
  readonly connection: string
  readonly settings: KubernetesController
  readonly services: readonly Service[]
  readonly ingresses: readonly Ingress[]
  readonly nodes: readonly KubernetesNode[]
  readonly gatewayApi?: Partial<Record<GatewayKind, readonly ApiObject[]>>
  /** Names and labels. Only with `gatewayApi`. */
  readonly namespaces?: readonly ApiObject[]
  /** Looks up a Secret of any type, or a ConfigMap, by `namespace/name`. A ConfigMap's `data` is plain text. */
  readonly referenced?: (kind: 'Secret' | 'ConfigMap', key: string) => Secret | undefined
  /** By `namespace/name`: the Secrets that the Ingresses name. */
  readonly secrets: ReadonlyMap<string, SecretState>
  /** Left out for a plan that is not applied. */
  readonly credentials?: Credentials
  /** Addresses of the Haechi cluster's machines. */
  readonly ownAddresses: readonly string[]
  /** The result of `takenPorts`. */
  readonly takenPorts?: ReadonlySet<string>
  /** The cluster's command level. */
  readonly level: number
  /** Empty at first, and passed to each of a controller's plans. It never affects the result. */
  readonly cache?: { discovery?: unknown; results?: ReadonlyMap<string, ValidationResult> }
}

export interface Outcome {
  readonly kind: Kind
  readonly object: ApiObject
  /**
   * The wanted status of a Gateway API object, with only this controller's `parents` or `ancestors`. The publisher adds
   * `observedGeneration` and `lastTransitionTime` to its conditions.
   */
  readonly status?: object
  /** partial: served except for what `reasons` name. outdated: the last good form is served. refused: nothing is. */
  readonly state: 'served' | 'partial' | 'outdated' | 'refused'
  /** Whether it is refused because a guard cannot be enforced, so that its requests get 403. */
  readonly isBlocked?: boolean
  readonly addresses: readonly string[]
  /** VIP: a Service's packets reach the nodes with the VIP as their destination. */
  readonly ipMode?: 'VIP' | 'Proxy'
  readonly reasons: readonly (Message | string)[]
}

export interface Plan {
  /** Valid and complete. */
  readonly document: ConfigurationDocument
  readonly outcomes: readonly Outcome[]
}
