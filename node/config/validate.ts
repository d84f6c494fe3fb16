/**
 * From any value to a complete configuration document, or to what is wrong with it. Deterministic and pure: the same code
 * runs in the API, in the CLI and, once more, when a revision is applied on each node.
 */
import { compile, type Known, ProblemList, type SchemaNode } from './schema/complete.ts'
import { ConfigurationDocument, type Problem } from './schema/document.ts'
import { canonicalText } from './schema/canonical.ts'
import { same } from './values/same.ts'
import { checkFilters } from './rules/filters/index.ts'
import { checkGslb } from './rules/gslb/gslb.ts'
import { checkSemantics } from './rules/semantics.ts'

const reader = compile(ConfigurationDocument as unknown as SchemaNode)

export type ValidationResult =
  /** Complete (every default filled in), keys in the schema's order, addresses and host names in their one spelling. */
  | { readonly ok: true; readonly document: ConfigurationDocument }
  /** At least one and at most 100 problems. `field` is a JSON pointer (RFC 6901); the whole document is the empty one. */
  | { readonly ok: false; readonly problems: Problem[] }

/** With the canonical text of the document. */
export type CheckResult =
  | { readonly ok: true; readonly document: ConfigurationDocument; readonly text: string }
  | { readonly ok: false; readonly problems: Problem[] }

/** Never throws, whatever the value is; the value is not changed and not kept. */
export function validateDocument(value: unknown): ValidationResult {
  const result = checkDocument(value)
  return result.ok ? { ok: true, document: result.document } : result
}

/**
 * The same for a successor of `known`, a frozen document that came from here: its pools and listeners, where the value has equal ones, are
 * not read again, and are the same objects in the result.
 */
export function checkDocument(value: unknown, known?: ConfigurationDocument): CheckResult {
  const out = new ProblemList(known === undefined ? undefined : knownParts(value, known))
  const document = reader.read(value, '', out) as ConfigurationDocument
  // References between parts that are not even well-formed would only repeat the same complaints.
  if (out.problems.length > 0) return { ok: false, problems: out.problems }
  const text = canonicalText(document)
  checkSemantics(document, text, out)
  checkFilters(document, out)
  checkGslb(document, out)
  return out.problems.length === 0 ? { ok: true, document, text } : { ok: false, problems: out.problems }
}

/** Entries of the value's lists, and the equal ones of `known` that take their places. */
function knownParts(value: unknown, known: ConfigurationDocument): Known {
  const all = new Map<string, ReadonlyMap<unknown, unknown>>()
  for (const kind of ['pools', 'listeners'] as const) {
    const parts = (value as Partial<Record<typeof kind, unknown>> | null | undefined)?.[kind]
    if (!Array.isArray(parts)) continue
    const found = new Map<unknown, unknown>()
    all.set(kind, found)
    const byName = new Map<unknown, unknown>(known[kind].map((part) => [part.name, part]))
    for (const part of parts as readonly unknown[]) {
      const before = byName.get((part as { readonly name?: unknown } | null | undefined)?.name)
      if (before !== undefined && same(before, part)) found.set(part, before)
    }
  }
  return all
}

/** A complete document without the values that are the defaults: what a person would have written. */
export function withoutDefaults(document: ConfigurationDocument): Record<string, unknown> {
  return { haechi: document.haechi, ...(reader.strip(document) as Record<string, unknown>) }
}
