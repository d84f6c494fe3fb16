/**
 * Brings a document of any release to today's form: a revision, a scheduled change, a backup or a user's file. The rest
 * of the code knows only that form. Stored texts and their hashes never change. Pure.
 */
import { mapNamedPools, withoutWebDefaults } from '../expansion/named-pools.ts'
import { isFields, without, type Fields } from '../values/fields.ts'
import { withPoolRetries, withRetriesNumbers } from './pool-retries.ts'
import { keepingEffect, withoutClear } from './replaced-groups.ts'
import { withWholeRedirects } from './whole-redirects.ts'

/** A step gets unvalidated input, which it must not change. It returns what needs no change as the same objects. */
interface Step {
  /** Does nothing to a document that is in the new form already, because files do not say which form they have. */
  readonly up: (document: Fields) => Fields
  /** Undoes `up` for nodes of the last release, until `haechi upgrade finish`. The next release deletes it. */
  readonly down?: (document: Fields) => Fields
  /**
   * For a step that keeps the effect of a form whose meaning has changed: the command level of the new meaning. Files have
   * the new meaning, so only stored documents take the step, unless their `format` is at least this level.
   */
  readonly meaningLevel?: number
}

/** Up to 0.8.0, a declared pool had the schema's defaults even if a site named it. `withoutClear` undoes this step. */
const keepingPoolDefaults = (document: Fields): Fields => mapNamedPools(document, document['sites'], withoutWebDefaults)

/** Oldest first. Loading puts keys in order and fills in defaults, so those need no `up`. */
const steps: readonly Step[] = [
  { up: withPoolRetries, down: withRetriesNumbers },
  { up: withWholeRedirects, meaningLevel: 12 },
  { up: keepingEffect, down: withoutClear, meaningLevel: 12 },
  { up: keepingPoolDefaults, meaningLevel: 12 },
]

/** A key of stored texts and backups, but of no loaded document. */
const formatKey = 'format'

const migrateFrom = (format: number, document: Fields): Fields =>
  steps.reduce((older, { up, meaningLevel = Infinity }) => (format >= meaningLevel ? older : up(older)), document)

/** For a revision, a scheduled change or a backup. */
export function migrate(stored: unknown): unknown {
  if (!isFields(stored)) return stored
  const format = stored[formatKey]
  return typeof format === 'number' ? migrateFrom(format, without(stored, formatKey)) : migrateFrom(0, stored)
}

/** For what a user has written. */
export const migrateInput = (document: Fields): Fields => migrateFrom(Number.MAX_SAFE_INTEGER, document)

/**
 * Today's document as it is stored. It has a `format` only if `migrate` would otherwise change it.
 * @param isUpgrading nodes of the last release must be able to load it
 */
export function storedForm<Document extends Fields>(document: Document, isUpgrading: boolean): Document {
  if (isUpgrading) return steps.reduceRight<Fields>((newer, { down }) => down?.(newer) ?? newer, document) as Document
  const needed = steps.findLast(({ up, meaningLevel }) => meaningLevel !== undefined && up(document) !== document)
  return needed === undefined ? document : { ...document, [formatKey]: needed.meaningLevel }
}
