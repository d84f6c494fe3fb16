/**
 * The sections of a document, which are all its fields but the lists of objects. A part lies over them by the rule of
 * inheritance, except that it replaces a named entry whole. Values need not be valid. Pure.
 */
import type { FieldRule } from '../inheritance/fields.ts'
import { identityOf } from '../inheritance/inherit.ts'
import { annotationsOf } from '../schema/base/parts.ts'
import { pointerToken, type SchemaNode } from '../schema/complete.ts'
import { ConfigurationDocument } from '../schema/document.ts'
import { isFields } from '../values/fields.ts'
import { objectLists } from './plan.ts'

/** @param appends lists without named entries add up, and an entry that is present is not added again */
function ruleOf(schema: SchemaNode, appends: boolean): FieldRule {
  const { properties, items } = schema
  if (properties !== undefined)
    return { fields: Object.fromEntries(Object.entries(properties).map(([key, one]) => [key, ruleOf(one, appends)])) }
  const fields = items?.properties ?? {}
  const keys = annotationsOf(schema).identifiedBy ?? ('name' in fields ? ['name'] : appends ? Object.keys(fields) : [])
  if (keys.length === 0) return appends ? { addsUp: true } : {}
  const usualOf = (key: string): unknown => fields[key]!.default ?? annotationsOf(fields[key]!).implied ?? null
  return { identifiedBy: Object.fromEntries(keys.map((key) => [key, usualOf(key)])) }
}

function sectionRules(appends: boolean): ReadonlyMap<string, FieldRule> {
  const rules = ruleOf(ConfigurationDocument as unknown as SchemaNode, appends).fields!
  return new Map(Object.entries(rules).filter(([key]) => !objectLists.some((list) => list === key)))
}

export const sectionsOfParts = sectionRules(false)
/** For a part with `x-haechi-part: add`. */
export const sectionsOfAdditions = sectionRules(true)

export interface Statement {
  /** The same in every part that states this setting or entry. */
  readonly key: string
  /** JSON pointer from the section. */
  readonly field: string
  /** Of an entry. */
  readonly name?: string
}

/** The settings and named entries that a part's version of a section states. */
export function statementsOf(rule: FieldRule, value: unknown, field = ''): Statement[] {
  if (rule.fields !== undefined && isFields(value))
    return Object.entries(value).flatMap(([key, inner]) =>
      statementsOf(rule.fields![key] ?? {}, inner, `${field}/${pointerToken(key)}`),
    )
  if (rule.identifiedBy === undefined || !Array.isArray(value)) return [{ key: field, field }]
  const hasNames = 'name' in rule.identifiedBy
  return value.map((entry, index) => {
    const name = identityOf(rule, entry)
    return { key: `${field}/${name}`, field: `${field}/${index}${hasNames ? '/name' : ''}`, ...(hasNames && { name }) }
  })
}

/** A section without the entries that `isPruned` selects by their `name`, and that none of the parts has. */
export function pruned(
  rule: FieldRule,
  section: unknown,
  parts: readonly unknown[],
  isPruned: (name: string) => boolean,
): unknown {
  if (Array.isArray(section) && rule.identifiedBy?.['name'] !== undefined) {
    const own = new Set(parts.flat().map((entry) => identityOf(rule, entry)))
    return section.filter((entry) => own.has(identityOf(rule, entry)) || !isPruned(identityOf(rule, entry)))
  }
  if (!isFields(section)) return section
  const partsAt = (key: string): unknown[] => parts.filter(isFields).map((part) => part[key])
  return Object.fromEntries(
    Object.entries(section).map(([key, value]) => [
      key,
      pruned(rule.fields?.[key] ?? {}, value, partsAt(key), isPruned),
    ]),
  )
}

/** The settings and entries of a section that a part states. */
export function statedBy(rule: FieldRule, section: unknown, part: unknown): unknown {
  if (Array.isArray(section) && Array.isArray(part) && rule.identifiedBy !== undefined) {
    const own = new Set(part.map((entry) => identityOf(rule, entry)))
    return section.filter((entry) => own.has(identityOf(rule, entry)))
  }
  if (!isFields(section) || !isFields(part)) return section
  const stated = Object.entries(section).filter(([key]) => Object.hasOwn(part, key))
  return Object.fromEntries(stated.map(([key, value]) => [key, statedBy(rule.fields?.[key] ?? {}, value, part[key])]))
}

/** Where a field of a merged section is in a part's version. Undefined: it comes from elsewhere. */
export function pathInPart(merged: unknown, part: unknown, path: readonly string[]): readonly string[] | undefined {
  const [key, ...rest] = path
  if (key === undefined || merged === part) return path
  if (Array.isArray(merged) && Array.isArray(part)) {
    const at = part.indexOf(merged[Number(key)])
    return at < 0 ? undefined : [String(at), ...rest]
  }
  if (!isFields(merged) || !isFields(part)) return undefined
  if (merged[key] !== undefined && part[key] === undefined) return undefined
  const inner = merged[key] === undefined ? rest : pathInPart(merged[key], part[key], rest)
  return inner && [key, ...inner]
}
