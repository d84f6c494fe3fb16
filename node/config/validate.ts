/**
 * Turns any value into a complete configuration document, or its problems. Pure: the same code runs in the CLI and on
 * the node that proposes a change. Other nodes only load the result (`load.ts`).
 */
import { atOnce, type Steps } from '../base/slices/steps.ts'
import { mapParts } from './parts.ts'
import type { Fields } from './values/fields.ts'
import { frozen } from './values/frozen.ts'
import { compile, ProblemList, type Reader, type SchemaNode } from './schema/complete.ts'
import { ConfigurationDocument, type ExpandedDocument, type Problem } from './schema/document.ts'
import { cacheMapText, canonicalText, partText } from './schema/canonical.ts'
import { incremental } from './values/per-part.ts'
import { same } from './values/same.ts'
import { checkSemantics } from './rules/semantics.ts'
import { featureRules } from './feature-rules.ts'
import { recordChangedRoutes, recordUnchangedParts } from './rules/changed-routes.ts'
import type { Expansion } from './expansion/expand.ts'
import { distinctProblems, inStored } from './expansion/origins.ts'
import { checkClear } from './rules/clear.ts'
import { withoutInheritedProblems } from './rules/inherited-problems.ts'
import { checkSiteRouting } from './rules/site-routing.ts'
import { shortSite } from './typed-sites.ts'
import { Revision } from './revision/revision.ts'

const reader = compile(ConfigurationDocument as unknown as SchemaNode)
const partReaders = new Map<SchemaNode, Reader>()
/** Frozen results of `checkSteps`. */
const validated = new WeakSet<ConfigurationDocument>()

interface Draft {
  readonly known: WeakRef<Revision>
  readonly text: string
}

/**
 * Where the result for the latest draft is kept. A change is checked for its preview, and again when it is made. It
 * gets the same object each time, so that the expansion and the indexes of that document are built only once too.
 */
const slotOf = incremental<Draft, { result?: CheckResult }>(({ known, text }, previous) =>
  previous?.input.text === text && previous.input.known.deref() === known.deref() ? previous.result : {},
)

export type ValidationResult =
  /** Complete (every default filled in), keys in the schema's order, addresses and host names in their one spelling. */
  | {
      readonly ok: true
      readonly document: ConfigurationDocument
      /** Only for user input: the operational switches that it writes with their defaults (`explicitDefaults`). */
      readonly explicit?: readonly string[]
    }
  /** 1 to 100 problems. `field` is a JSON pointer (RFC 6901); the empty one means the whole document. */
  | { readonly ok: false; readonly problems: Problem[] }

/** With the canonical text of the document. */
export type CheckResult =
  | { readonly ok: true; readonly document: ConfigurationDocument; readonly text: string }
  | { readonly ok: false; readonly problems: Problem[] }

/** Never throws, and neither changes nor retains the value. */
export function validateDocument(value: unknown): ValidationResult {
  const result = checkDocument(value)
  return result.ok ? { ok: true, document: result.document } : result
}

/**
 * The same for a successor of `known`, whose document is frozen and came from here. Parts that equal those of `known`
 * are the same objects in the result, which is frozen too. `known.next(document)` is its revision, already expanded.
 */
export function checkDocument(value: unknown, known?: Revision): CheckResult {
  return atOnce(checkSteps(value, known))
}

/** `checkDocument` in steps. */
export function* checkSteps(value: unknown, known?: Revision): Steps<CheckResult> {
  const out = new ProblemList()
  const document = yield* completeSteps(value, known?.stored, out)
  // References between parts that are not even well-formed would only repeat the same complaints.
  if (out.problems.length > 0) return { ok: false, problems: out.problems }
  // Rules remember their findings only for frozen lists.
  if (known !== undefined) frozen(document)
  yield
  if (known !== undefined) for (const map of document.maps ?? []) yield* cacheMapText(map)
  const text = canonicalText(document)
  const slot = known === undefined ? {} : slotOf({ known: new WeakRef(known), text })
  if (slot.result !== undefined) return slot.result
  const before = known && (yield* known.expand())
  const expansion = yield* (known?.next(document) ?? new Revision(document)).expand()
  checkSiteRouting(expansion, out)
  checkClear(document, out)
  if (out.problems.length > 0) return { ok: false, problems: out.problems }
  yield* checkExpanded(expansion, before?.document, text, out)
  if (out.problems.length > 0)
    return {
      ok: false,
      problems: withoutInheritedProblems(document, distinctProblems(inStored(expansion, out.problems))),
    }
  if (known !== undefined) validated.add(document)
  return (slot.result = { ok: true, document, text })
}

/** The rules know only listeners, routes and pools, so the fields of their problems are those of the expanded document. */
function* checkExpanded(
  { document, sites }: Expansion,
  known: ExpandedDocument | undefined,
  text: string,
  out: ProblemList,
): Steps {
  if (known !== undefined && sites.size > 0) recordUnchangedParts(known, document, out)
  out.hasSameRouting = known !== undefined && hasSameRouting(known, document)
  out.hasSameSiteHosts = known !== undefined && hasSameSiteHosts(known, document)
  out.hasSameConnections = known !== undefined && same(known.discovery, document.discovery)
  yield* checkSemantics(document, text, out)
  for (const { check, checkInSteps } of featureRules) {
    if (checkInSteps !== undefined) yield* checkInSteps(document, out)
    yield
    check(document, out)
    yield
  }
}

/** Checks a value against the schema alone, and completes it. The result is a document unless `out` gets a problem. */
export function* completeSteps(
  value: unknown,
  known: ConfigurationDocument | undefined,
  out: ProblemList,
): Steps<ConfigurationDocument> {
  const withParts = yield* completeParts(value, known, out)
  // Faulty parts are read again, so that problems come in the order of the document.
  out.problems.length = 0
  return reader.read(withParts, '', out) as ConfigurationDocument
}

function hasSameRouting(before: ExpandedDocument, after: ExpandedDocument): boolean {
  return (
    (['vips', 'listeners', 'maps'] as const).every((list) => same(before[list], after[list])) &&
    before.pools.length === after.pools.length &&
    after.pools.every((pool, at) => pool === before.pools[at] || pool.name === before.pools[at]!.name)
  )
}

function hasSameSiteHosts({ sites: before = [] }: ExpandedDocument, { sites = [] }: ExpandedDocument): boolean {
  const keys = ['name', 'hosts', 'listeners'] as const
  return sites.every((site, at) => site === before[at] || keys.every((key) => same(site[key], before[at]?.[key])))
}

/** Whether this very object has passed `checkDocument` as the successor of a known document. */
export function isValidated(document: ConfigurationDocument): boolean {
  return validated.has(document)
}

/** Replaces each well-formed part by its completed form, and records it in `out`. */
function completeParts(value: unknown, known: ConfigurationDocument | undefined, out: ProblemList): Steps<unknown> {
  return mapParts(value, known, (part, { schema, list, before }) => {
    let result: unknown = before
    if (!same(before, part)) {
      const problems = out.problems.length
      if (!partReaders.has(schema)) partReaders.set(schema, compile(schema, list))
      result = partReaders.get(schema)!.read(part, '', out)
      if (out.full || out.problems.length > problems) return part
      if (same(before, result)) result = before
    }
    if (result === before && list !== 'entries') out.unchanged.add(before!)
    else if (list === 'listeners' && before !== undefined) recordChangedRoutes(result as Fields, before, out)
    // A map's entries are already frozen, one by one.
    if (known !== undefined && list === 'maps') Object.freeze((result as { entries: unknown }).entries)
    // The text is cached now, one part at a time.
    if (known !== undefined) frozen(result)
    if (known !== undefined && list !== 'entries' && list !== 'maps') partText(result)
    out.completed.set(result, schema)
    return result
  })
}

/** A complete document without the values that are the defaults: what a person would have written. */
export function withoutDefaults(document: ConfigurationDocument): Record<string, unknown> {
  return { haechi: document.haechi, ...(reader.strip(document) as Record<string, unknown>) }
}

/** `withoutDefaults`, with the short forms that only user input can have. */
export function asTyped(document: ConfigurationDocument): Record<string, unknown> {
  const value = withoutDefaults(document)
  return document.sites === undefined ? value : { ...value, sites: (value['sites'] as Fields[]).map(shortSite) }
}
