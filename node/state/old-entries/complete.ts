/** Gives a document the key order and the defaults with which releases up to 0.7.0 stored it. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import { partsPerStep } from '../../config/parts.ts'
import { partLists } from '../../config/schema/canonical.ts'
import { isFields, type Fields } from '../../config/values/fields.ts'
import { same } from '../../config/values/same.ts'
import { shapesText } from './shapes.ts'

interface Field {
  /** For an object or a list of objects: the index of their shape. */
  readonly shape?: number
  readonly default?: unknown
  /** The command level from which the field, or one of its values, was allowed. */
  readonly level?: number
  readonly valueLevels?: Readonly<Record<string, number>>
}

type Shape = Readonly<Record<string, Field>>

export interface Completed {
  /** Unchanged objects are those of the input. */
  readonly value: unknown
  /** The command level that its fields need. Infinity: it has a field that 0.7.0 did not know. */
  readonly level: number
}

/** Revisions share their frozen parts, so each is visited once. */
const completedParts = new WeakMap<object, Completed>()

export function completeOld(document: unknown): Steps<Completed> {
  // Parsing takes less than a millisecond, and spares the memory once a cluster has left level 10.
  const shapes = JSON.parse(shapesText) as Shape[]
  return completeObject(document, shapes[0]!, shapes)
}

function* completeObject(value: unknown, shape: Shape, shapes: readonly Shape[]): Steps<Completed> {
  if (!isFields(value)) return { value, level: 1 }
  const result: Record<string, unknown> = {}
  let level = Object.keys(value).every((key) => Object.hasOwn(shape, key)) ? 1 : Infinity
  for (const key in shape) {
    const field = shape[key]!
    const given = value[key] ?? field.default
    if (given === undefined) continue
    const inner = field.shape === undefined ? undefined : shapes[field.shape]
    const child = inner === undefined ? { value: given, level: 1 } : yield* completeField(key, given, inner, shapes)
    result[key] = child.value
    level = Math.max(
      level,
      child.level,
      field.level ?? 1,
      (typeof given === 'string' && field.valueLevels?.[given]) || 1,
    )
  }
  return { value: same(value, result) ? value : result, level }
}

function* completeField(key: string, value: unknown, shape: Shape, shapes: readonly Shape[]): Steps<Completed> {
  if (!Array.isArray(value)) return yield* completeObject(value, shape, shapes)
  const items: unknown[] = []
  let level = 1
  for (const item of value as Fields[]) {
    const completed = completedParts.get(item) ?? (yield* completeObject(item, shape, shapes))
    if (partLists.includes(key) && isFields(item) && Object.isFrozen(item)) completedParts.set(item, completed)
    level = Math.max(level, completed.level)
    if (items.push(completed.value) % partsPerStep === 0) yield
  }
  return { value: same(value, items) ? value : items, level }
}
