/** What a feature adds to the schema of the document. */
import Type, { type TProperties } from 'typebox'
import type { Message } from '../../../../messages/message.ts'
import { annotated, closed, type Annotations } from './parts.ts'
import type { Fields } from '../../values/fields.ts'

/** Bounds of a duration field, both inclusive. */
export interface DurationLimits {
  readonly minimumMs: number
  readonly maximumMs: number
}

/** Declare it with `satisfies`, so that the document's type gets the fields. */
export interface FeatureSchema {
  /** Top-level fields. */
  readonly document?: TProperties
  readonly pool?: TProperties
  readonly listener?: TProperties
  readonly route?: TProperties
  /** Fields of a site that its expansion reads. */
  readonly site?: TProperties
  /** Fields of HTTP listeners and of routes, made with `FilterField`. Filters read them with `settingsOf`. */
  readonly filters?: TProperties
  /** Conditions in the `match` of a route. */
  readonly match?: TProperties
  /** Lists of connections in `discovery`, and fields of a pool's `discover` entries. */
  readonly connections?: TProperties
  readonly source?: TProperties
  /** For each of its patterns, words that complete “expected …”. */
  readonly patternText?: Readonly<Record<string, Message>>
  /** For each of its duration fields, by field name. */
  readonly durationLimits?: Readonly<Record<string, DurationLimits>>
}

const enabled = annotated(
  Type.Optional(
    Type.Boolean({ description: 'false: turns the filter off, such as for one route of a listener. Left out: true.' }),
  ),
  { implied: true, inherited: false },
)

/**
 * An optional field of listeners, routes, sites and paths. `inheritedBy` says how their values combine.
 * It is a guard unless it says otherwise, so that a new filter cannot be bypassed by omission.
 */
export const FilterField = <Properties extends TProperties, By extends Annotations['inheritedBy'] = undefined>(
  properties: Properties,
  description: string,
  annotations: Required<Pick<Annotations, 'appliesToRoutes'>> &
    Pick<Annotations<Fields>, 'level' | 'guard' | 'notApplicable' | 'operational'> & { readonly inheritedBy?: By },
) => {
  const field = annotated(Type.Optional(Type.Object({ enabled, ...properties }, { ...closed, description })), {
    guard: 'request',
    ...(annotations as Pick<Annotations, 'operational'>),
  })
  return field as typeof field & InheritedBy<By>
}

/** Gives the type of a filter its `inheritedBy`, so that the types of the lower levels can follow. */
export interface InheritedBy<By> {
  readonly '~inheritedBy': By
}
