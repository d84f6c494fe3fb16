/** Merges the schemas of all features. */
import * as features from '../../features/schemas.ts'
import type { FeatureSchema } from './base/feature.ts'

type Features = (typeof features)[keyof typeof features]
type Intersection<Union> = (Union extends unknown ? (one: Union) => void : never) extends (all: infer All) => void
  ? All
  : never
type PartOf<Feature, Key extends string> = Feature extends Record<Key, infer Part> ? Part : never

/** The order of keys in exported files. Other features follow by name. */
const first = [
  features.tracingSchema,
  features.cacheSchema,
  features.compressionSchema,
  features.authSchema,
  features.corsSchema,
  features.wafSchema,
  features.geoSchema,
  features.abuseSchema,
]
const schemas: readonly FeatureSchema[] = [...new Set([...first, ...Object.values(features)])]

/** One part of the schemas of all features, such as their fields of a pool. */
export function ofFeatures<Key extends keyof FeatureSchema>(key: Key): Intersection<PartOf<Features, Key>> {
  return Object.assign({}, ...schemas.map((schema) => schema[key]))
}

/** The settings of filters, in listeners and routes. */
export const filterFields = ofFeatures('filters')
