/**
 * Enforces the annotation `administratorOnly`. Such fields determine which servers nodes call, and with which secrets.
 */
import { annotationsOf, type AdministratorOnly } from '../../config/schema/base/parts.ts'
import type { AnyDocument } from '../../config/schema/document.ts'
import { schemaFields } from '../../config/schema/fields.ts'
import type { Fields } from '../../config/values/fields.ts'
import { pathKey, type PathSelector } from '../../config/values/site-path.ts'

type Section = AdministratorOnly & { readonly keys: readonly string[] }

export const administratorSections: readonly Section[] = schemaFields().flatMap(({ path, schema }) => {
  const { administratorOnly } = annotationsOf(schema)
  if (administratorOnly === undefined) return []
  return { ...administratorOnly, keys: path.split('/').slice(1) }
})

/** The protected part as text. An omitted list equals an empty one. Entries of lists on the way count by name or path. */
function protectedText(section: Section, value: unknown, depth = 0): string {
  const key = section.keys[depth]
  if (value === undefined) return '[]'
  if (key === undefined) return JSON.stringify(section.select?.(value) ?? value)
  if (key !== '[]') return protectedText(section, (value as Fields)[key], depth + 1)
  const entries = (value as readonly Fields[]).flatMap((entry) => {
    const text = protectedText(section, entry, depth + 1)
    return text === '[]' ? [] : `${JSON.stringify(entry['name'] ?? pathKey(entry as Fields & PathSelector))}:${text}`
  })
  return `[${entries.sort().join()}]`
}

/** The first section that differs. Secrets are compared as they were sent: opening them would confirm a guess. */
export function changedSection(
  sections: readonly Section[],
  before: AnyDocument,
  after: AnyDocument,
): Section | undefined {
  return sections.find((one) => protectedText(one, before) !== protectedText(one, after))
}
