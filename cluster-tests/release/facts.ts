/** The format of a recorded public surface, and the comparison of a release's surface with a later one. Pure. */
import { hasUpgradeStep } from './upgrade-steps.ts'

/**
 * Facts by subject, such as `route GET /api/v1/status`. A fact is a path (empty for the subject itself), an operator
 * and an operand: `port:integer` (type), `protocol="http"` (allowed value), `name!` (required), `pools[]>Pool` (has
 * the facts of the subject `schema Pool`), `retries~2` (default), `name#maxLength 63` (limit).
 */
export type Surface = Readonly<Record<string, readonly string[]>>
export type Entry = readonly [subject: string, facts: readonly string[]]

/** The parts of JSON Schema that describe fields and values. */
export interface Schema {
  readonly $ref?: string
  readonly type?: string | readonly string[]
  readonly const?: unknown
  readonly enum?: readonly unknown[]
  readonly default?: unknown
  readonly maximum?: number
  readonly minimum?: number
  readonly exclusiveMaximum?: number
  readonly exclusiveMinimum?: number
  readonly maxLength?: number
  readonly minLength?: number
  readonly maxItems?: number
  readonly minItems?: number
  readonly maxProperties?: number
  readonly required?: readonly string[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly patternProperties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema | boolean
  readonly items?: Schema | readonly Schema[]
  readonly anyOf?: readonly Schema[]
  readonly oneOf?: readonly Schema[]
  readonly allOf?: readonly Schema[]
}

interface Fact {
  readonly path: string
  readonly operator: string
  readonly operand: string
  /** Where the fact is recorded, so that a change to a shared schema is reported once and not for every route. */
  readonly origin: string
}

/** The keywords that limit a value, with the types that each applies to. */
const limitTypes = {
  maximum: ['integer', 'number'],
  minimum: ['integer', 'number'],
  exclusiveMaximum: ['integer', 'number'],
  exclusiveMinimum: ['integer', 'number'],
  maxLength: ['string'],
  minLength: ['string'],
  maxItems: ['array'],
  minItems: ['array'],
  maxProperties: ['object'],
} as const
type LimitKeyword = keyof typeof limitTypes

/**
 * Lists the facts of a JSON Schema. Only an `input` schema has defaults and limits, and its fields that have a default
 * are not required.
 */
export function schemaFacts(schema: Schema, direction: 'input' | 'output', path: string = ''): string[] {
  const facts = shapeFacts(schema, direction, path)
  if (direction === 'output') return facts
  if (schema.default !== undefined) facts.push(defaultFact(path, schema.default))
  for (const keyword of Object.keys(limitTypes) as LimitKeyword[]) {
    if (schema[keyword] !== undefined) facts.push(limitFact(path, keyword, schema[keyword]))
  }
  return facts
}

export function defaultFact(path: string, value: unknown): string {
  return `${path}~${JSON.stringify(value)}`
}

export function limitFact(path: string, keyword: LimitKeyword, value: number): string {
  return `${path}#${keyword} ${value}`
}

function shapeFacts(schema: Schema, direction: 'input' | 'output', path: string): string[] {
  if (schema.$ref !== undefined) return [`${path}>${schema.$ref.split('/').at(-1)}`]
  if (schema.allOf !== undefined) return schema.allOf.flatMap((part) => schemaFacts(part, direction, path))
  const variants = schema.anyOf ?? schema.oneOf
  if (variants !== undefined) return unionFacts(variants.map((variant) => schemaFacts(variant, direction, path)))
  const values = schema.const === undefined ? schema.enum : [schema.const]
  if (values !== undefined) return values.map((value) => `${path}=${JSON.stringify(value)}`)

  const facts = [schema.type ?? 'any'].flat().map((type) => `${path}:${type}`)
  for (const [name, field] of Object.entries(schema.properties ?? {})) {
    const fieldPath = childPath(path, name)
    facts.push(...schemaFacts(field, direction, fieldPath))
    const hasDefault = direction === 'input' && field.default !== undefined
    if (schema.required?.includes(name) === true && !hasDefault) facts.push(`${fieldPath}!`)
  }
  for (const item of [schema.items ?? []].flat()) facts.push(...schemaFacts(item, direction, `${path}[]`))
  for (const value of [schema.additionalProperties, ...Object.values(schema.patternProperties ?? {})]) {
    if (typeof value === 'object') facts.push(...schemaFacts(value, direction, childPath(path, '*')))
  }
  return facts
}

/** A field of a union is required only if every variant that has the enclosing object requires it. */
function unionFacts(variants: readonly string[][]): string[] {
  return variants.flat().filter((fact) => {
    if (!fact.endsWith('!')) return true
    const enclosing = `${parentPath(fact.slice(0, -1))}:object`
    return variants.every((facts) => facts.includes(fact) || !facts.includes(enclosing))
  })
}

/** The text of a record: JSON, sorted, with one subject on each line. */
export function formatSurface(surface: Surface): string {
  const lines = Object.keys(surface)
    .sort()
    .map((subject) => `${JSON.stringify(subject)}:${JSON.stringify([...new Set(surface[subject])].sort())}`)
  return `{\n${lines.join(',\n')}\n}\n`
}

/**
 * Describes each change from `released` to `current` that can break a program, and that has no step in `upgradeNotes`.
 * Additions are not listed.
 */
export function breakingChanges(released: Surface, current: Surface, upgradeNotes: string = ''): string[] {
  const messages = new Map<string, string>()
  const removed = Object.keys(released).filter((subject) => current[subject] === undefined)
  // Shared schemas come first, so that a change to one is reported under its own name.
  const subjects = Object.keys(released).sort((a, b) => Number(isSchema(b)) - Number(isSchema(a)))
  for (const subject of subjects) {
    if (removed.some((other) => subject.startsWith(`${other} `))) continue
    if (current[subject] === undefined) {
      if (!hasUpgradeStep(upgradeNotes, { subject, path: '' })) messages.set(subject, `${subject} was removed`)
      continue
    }
    for (const [origin, path, change] of changesOf(subject, expand(released, subject), expand(current, subject))) {
      if (!messages.has(origin) && !hasUpgradeStep(upgradeNotes, { subject, path }))
        messages.set(origin, `${subject}: ${change}`)
    }
  }
  return [...new Set(messages.values())].sort()
}

/** The fields that a subject has gained, without the contents of new objects and lists. */
export function addedFields(released: Surface, current: Surface, subject: string): string[] {
  const before = new Set(['', ...expand(released, subject).map(({ path }) => path)])
  const after = new Set(expand(current, subject).map(({ path }) => path))
  return [...after].filter((path) => !before.has(path) && before.has(parentPath(path)))
}

type Change = [origin: string, path: string, text: string]

function* changesOf(subject: string, before: Fact[], after: Fact[]): Generator<Change> {
  const pathsBefore = new Set(['', ...before.map(({ path }) => path)])
  const pathsAfter = new Set(['', ...after.map(({ path }) => path)])
  const factsBefore = new Set(before.map(textOf))
  const factsAfter = new Set(after.map(textOf))
  const isResponse = / (response|sends) /.test(subject)

  for (const fact of before) {
    const { path, operator, operand, origin } = fact
    if (factsAfter.has(textOf(fact))) continue
    const name = path === '' ? 'the value' : path
    if (!pathsAfter.has(path)) {
      let outermost = path
      while (!pathsAfter.has(parentPath(outermost))) outermost = parentPath(outermost)
      yield [origin, outermost, `${outermost} was removed`]
    } else if (operator === '~') {
      const current = after.find((other) => other.path === path && other.operator === '~')?.operand ?? 'none'
      yield [origin, path, `the default of ${name} changed from ${operand} to ${current}`]
    } else if (operator === '#') {
      continue
    } else if (operator === '!') {
      if (isResponse) yield [origin, path, `${name} is no longer always present`]
    } else if (!widerTypes(fact).some((type) => factsAfter.has(`${path}:${type}`))) {
      yield [origin, path, `${name} lost the ${operator === '=' ? 'value' : 'type'} ${operand}`]
    }
  }

  yield* tighterLimits(before, after)

  // A shared schema is checked for required fields through the requests that use it.
  if (isResponse || isSchema(subject)) return
  for (const fact of after) {
    const isNewlyRequired = fact.operator === '!' && !factsBefore.has(textOf(fact))
    if (isNewlyRequired && pathsBefore.has(parentPath(fact.path)))
      yield [fact.origin, fact.path, `${fact.path} is now required`]
  }
}

/** Limits that refuse a value which the release accepted: lower maximums, higher minimums, and new limits. */
function* tighterLimits(before: Fact[], after: Fact[]): Generator<Change> {
  const factsBefore = new Set(before.map(textOf))
  const limitsBefore = widestLimits(before)
  for (const [key, { path, keyword, value, origin }] of widestLimits(after)) {
    const name = path === '' ? 'the value' : path
    const released = limitsBefore.get(key)?.value
    if (released === undefined) {
      const wasUnlimited = limitTypes[keyword].some((type) => factsBefore.has(`${path}:${type}`))
      if (wasUnlimited) yield [origin, path, `${name} has a new limit: ${keyword} ${value}`]
    } else if (isWider(keyword, released, value)) {
      yield [origin, path, `the ${keyword} of ${name} changed from ${released} to ${value}`]
    }
  }
}

type Limit = Fact & { readonly keyword: LimitKeyword; readonly value: number }

/** By path and keyword. The variants of a union can have different limits at one path; the widest counts. */
function widestLimits(facts: readonly Fact[]): Map<string, Limit> {
  const limits = new Map<string, Limit>()
  for (const fact of facts.filter(({ operator }) => operator === '#')) {
    const [keyword, text] = fact.operand.split(' ') as [LimitKeyword, string]
    const key = `${fact.path} ${keyword}`
    const known = limits.get(key)
    if (known === undefined || isWider(keyword, Number(text), known.value))
      limits.set(key, { ...fact, keyword, value: Number(text) })
  }
  return limits
}

function isWider(keyword: LimitKeyword, value: number, than: number): boolean {
  return /max/i.test(keyword) ? value > than : value < than
}

/** The wider types that accept every value of the fact's type. */
function widerTypes({ operator, operand }: Fact): string[] {
  if (operator === '=') return [typeof JSON.parse(operand)]
  return operand === 'integer' ? ['number'] : []
}

/** The facts of a subject, with each reference replaced by the facts of its schema. Recursion is cut off. */
function expand(surface: Surface, subject: string, prefix: string = '', enclosing: readonly string[] = []): Fact[] {
  return (surface[subject] ?? []).flatMap((text): Fact[] => {
    const at = text.search(/[:=!>~#]/)
    const path = childPath(prefix, text.slice(0, at))
    const [operator, operand] = [text.charAt(at), text.slice(at + 1)]
    if (operator !== '>' || enclosing.includes(operand)) {
      return [{ path, operator, operand, origin: `${subject} ${text}` }]
    }
    return expand(surface, `schema ${operand}`, path, [...enclosing, operand])
  })
}

function isSchema(subject: string): boolean {
  return subject.startsWith('schema ')
}

function textOf({ path, operator, operand }: Fact): string {
  return path + operator + operand
}

function childPath(parent: string, child: string): string {
  return parent === '' || child === '' || child.startsWith('[') ? parent + child : `${parent}.${child}`
}

function parentPath(path: string): string {
  return path.endsWith('[]') ? path.slice(0, -2) : path.slice(0, Math.max(0, path.lastIndexOf('.')))
}
