/**
 * The command level (`../state/level.ts`) from which a field is allowed. The last release cannot load a document with a
 * field that it lacks, so the proposer refuses the field until the upgrade is finished.
 */
import { isFields } from './values/fields.ts'
import { schemaFields } from './schema/fields.ts'
import { annotationsOf } from './schema/base/parts.ts'
import type { ConfigurationDocument } from './schema/document.ts'
import { featureRules } from './feature-rules.ts'
import type { FieldLevel } from './rules/feature.ts'

export type { FieldLevel }

const annotatedLevels = schemaFields().flatMap(({ path, schema }) => {
  const { level } = annotationsOf(schema)
  return level === undefined ? [] : [{ field: path, level }]
})

/**
 * The fields and values that the last release lacks. A new field has a `level` annotation in the schema; a new value of
 * an existing field needs a line here or in its feature's `levels`. The contents of a new object or list need neither.
 */
export const fieldLevels: readonly FieldLevel[] = [
  ...annotatedLevels,
  ...featureRules.flatMap(({ levels = [] }) => levels),
]

/** The fields and values of a valid document that need a higher level than `level`. */
export function newerFields(
  document: ConfigurationDocument,
  level: number,
  levels: readonly FieldLevel[] = fieldLevels,
): { readonly field: string; readonly level: number }[] {
  const found: { field: string; level: number }[] = []
  for (const rule of levels) {
    if (rule.level <= level) continue
    const steps = rule.field.split('/').slice(1)
    const keys: (string | number)[] = []
    const visit = (value: unknown, depth: number): void => {
      const step = steps[depth]
      if (step === undefined) {
        const isNew =
          value !== undefined && (rule.when?.(value, document) ?? (rule.value === undefined || rule.value === value))
        if (isNew) found.push({ field: ['', ...keys].join('/'), level: rule.level })
      } else if (Array.isArray(value)) {
        for (let index = 0; index < value.length; index++) visit(value[(keys[depth] = index)], depth + 1)
      } else if (isFields(value)) visit(value[(keys[depth] = step)], depth + 1)
    }
    visit(document, 0)
  }
  return found
}
