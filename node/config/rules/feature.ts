/** The validation rules that a feature adds. Each gets a document with defaults filled in, and has no side effects. */
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ConfigurationDocument, ExpandedDocument, Problem } from '../schema/document.ts'
import type { ConfiguredPort } from '../values/port-use.ts'

export interface FieldLevel {
  /** JSON pointer; `[]` stands for every entry of a list: `/pools/[]/name`. */
  readonly field: string
  /** If set, only this value needs the command level; the field itself existed before. */
  readonly value?: string
  /** If set, only values that pass this test need the command level; the field itself existed before. */
  readonly when?: (value: unknown, document: ConfigurationDocument) => boolean
  readonly level: number
}

export interface MemoryNeed {
  /** JSON pointer of the setting that reduces it. */
  readonly field: string
  readonly bytes: number
}

export interface NodeHost {
  readonly id: string
  /** The host of its advertised address. */
  readonly host: string
}

/** The problems that a value has as a submitted document. */
export type ProblemsOf = (value: unknown) => readonly Problem[]

export interface FeatureRules {
  /** Cross-field checks. A stricter one needs a step in `../format/migrate.ts` that repairs stored documents. */
  readonly check: (document: ExpandedDocument, out: ProblemList) => void
  /** More of the same, where they may take long. */
  readonly checkInSteps?: (document: ExpandedDocument, out: ProblemList) => Steps
  /** Checks that reject only newly submitted documents, and warn for stored ones. `current` is the active one. */
  readonly submissionErrors?: (document: ExpandedDocument, current?: ExpandedDocument) => Problem[]
  /** Does the slow part of `submissionErrors` ahead, and caches it. */
  readonly prepareSubmission?: (document: ExpandedDocument) => Steps
  /** As `submissionErrors`, for settings from which objects are derived later: it can validate samples of those. */
  readonly derivedErrors?: (document: ExpandedDocument, problemsOf: ProblemsOf) => Problem[]
  readonly warnings?: (document: ExpandedDocument) => Problem[]
  /** The memory that its settings take on each node when they are fully used. */
  readonly memory?: (document: ExpandedDocument, workers: number) => MemoryNeed[]
  /** The ports that its settings open on a node. A change is refused if they collide with others. */
  readonly ports?: (document: ExpandedDocument, node: NodeHost) => ConfiguredPort[]
  /** The settings that `haechi run` refuses, because they need a cluster. */
  readonly standaloneErrors?: (document: ExpandedDocument) => Problem[]
  /** For each listener protocol of this feature, why the API cannot send a test request to such a listener. */
  readonly notTestable?: Readonly<Record<string, Message>>
  /** The cluster command level needed by new values of existing fields. New fields set `level` in their schema. */
  readonly levels?: readonly FieldLevel[]
}
