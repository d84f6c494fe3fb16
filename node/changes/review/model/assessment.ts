/** What a feature implements so that a review can predict its filter. Without it, a change is "not assessed". */
import type { Message } from '../../../../messages/message.ts'
import type { AnyDocument, EffectiveDocument } from '../../../config/schema/document.ts'
import type { FilterName } from '../../../config/schema/filter-settings.ts'
import type { Services } from '../../../services/services.ts'
import type { SampledRequest } from './request.ts'
import type { AppliedFilter } from '../../../config/filters/resolve.ts'
import type { GuardClient, GuardContext, RequestFacts } from '../../../traffic/proxy/guards/guard.ts'

/** A response of Haechi's own. `status` 0: the connection is refused. */
export interface Reply {
  readonly status: number
  /** The setting responsible, such as `route admin`. */
  readonly cause: Message
  /** No rule refuses the request: a route, a member or the listener is missing. */
  readonly isOutage?: boolean
  readonly isMaintenance?: boolean
  /** Tells two replies with the same status apart, such as by their location. */
  readonly content?: string
}

/** Something that the sample cannot decide. It is reported unless the other document has the same doubt. */
export interface Doubt {
  /** Completes "Not assessed: ...". */
  readonly reason: Message
  /** All the settings that the real verdict depends on. */
  readonly settings: unknown
}

/** An empty verdict lets the request pass. */
export interface Verdict {
  readonly reply?: Reply
  readonly doubt?: Doubt
}

export interface AssessmentContext {
  /** The document that is being replayed: the active one or the draft. */
  readonly document: EffectiveDocument
  /** The geo databases that it names are the ones that this node has loaded. */
  readonly canLocate: boolean
  readonly services: Pick<Services, 'get' | 'call'>
}

export type Judge = (client: GuardClient, request: SampledRequest & RequestFacts) => Verdict

export interface Assessment<Name extends FilterName> {
  readonly filter: Name
  /**
   * Called once for each setting that a sampled request meets. It must not send anything. A guard's assessment
   * only describes the decision of that guard.
   */
  prepare(filter: AppliedFilter<Name>, context: AssessmentContext & GuardContext): Judge
  /** The sections of the document whose change has no effect beyond the verdicts. */
  coveredSections?(active: EffectiveDocument, draft: EffectiveDocument): (keyof AnyDocument)[]
}

export type AnyAssessment = { [Name in FilterName]: Assessment<Name> }[FilterName]
