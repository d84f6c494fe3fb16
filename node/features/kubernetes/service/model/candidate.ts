/** An object on its way into the document, and what its translation can use. */
import { about } from '../../../../../messages/en/common.ts'
import { messageAt, type Message } from '../../../../../messages/message.ts'
import type { ObjectLists } from '../../../../config/change/managed.ts'
import type { ConfigurationDocument, Problem, Route } from '../../../../config/schema/document.ts'
import { kubernetesMessages } from '../../messages/en.ts'
import type { CanaryRules } from './canary.ts'
import type { Kind } from './names.ts'
import type { Ingress, Service } from './objects.ts'
import type { PlanInput } from './plan.ts'
import type { Targets } from './pools.ts'

/** What one object adds to the document, validated. */
export interface Form extends ObjectLists {
  readonly routes: readonly Route[]
  /** See `IngressRoutes`. */
  readonly closedHosts?: readonly string[]
  /** The routes are not served themselves, but attached to those of another Ingress. */
  readonly canary?: CanaryRules
}

export const emptyForm: Form = { vips: [], pools: [], listeners: [], accessLists: [], routes: [] }

export interface Candidate {
  readonly kind: Kind
  readonly object: Service | Ingress
  readonly owner: string
  /** Undefined once it is found invalid. */
  wanted: Form | undefined
  /** The form in the current document. For a blocked Ingress, the form that blocks its hosts instead. */
  lastGood: Form | undefined
  /** The `sizeOf` its form in the current document. */
  readonly servedSize: number
  /** Its place in the order of admission, if its forms do not show its size. */
  readonly rank?: () => number
  /** Whether its forms respond with 403, because it has a guard that is not enforced. */
  isBlocked?: boolean
  /** Set if it has guards: replaces both forms by blocking ones, when the wanted form cannot be served. */
  block?: ((cause: Message | string) => void) | undefined
  reasons: (Message | string)[]
}

export const formOf = ({ wanted, lastGood }: Candidate): Form | undefined => wanted ?? lastGood
export const sizeOf = (form: Form | undefined): number =>
  form === undefined ? 0 : form.routes.length + form.pools.length

export interface Allocation {
  readonly addresses: readonly string[]
  readonly reasons: readonly Message[]
}

export interface Translation {
  readonly input: PlanInput
  readonly targets: Targets
  /** All Services, by key. */
  readonly services: ReadonlyMap<string, Service>
  readonly addressesOf: (owner: string) => Allocation
  /** Validates part of a document and fills in its defaults. The result is shared: do not change it. @throws MessageError */
  readonly validated: (lists: object) => ConfigurationDocument
}

export function reasonOf(problems: readonly Problem[]): Message {
  const problem = problems[0]!
  // The rest of the pointer would change with every other object.
  const field = problem.field.split('/').findLast((step) => /^[a-z]/.test(step))
  const cause = messageAt(problem, 'message')
  return kubernetesMessages.invalidResult({ cause: field === undefined ? cause : about(field, cause) })
}
