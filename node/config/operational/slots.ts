/** The fields that the schema marks as `operational`. Pure. */
import { annotationsOf, type OperationalKind } from '../schema/base/parts.ts'
import type { SchemaNode } from '../schema/complete.ts'
import { ConfigurationDocument } from '../schema/document.ts'
import { isFields, type Fields } from '../values/fields.ts'
import { valueAt, type Path } from './paths.ts'
import type { Slot } from './states.ts'

export interface SlotValue extends Slot {
  readonly value: unknown
  readonly schema: SchemaNode
}

type Visit = (value: unknown, path: Path[number][], found: (slot: SlotValue) => void) => void

/** Undefined: nothing below `schema` is selected. */
function visitOf(schema: SchemaNode, select: (field: SchemaNode) => boolean): Visit | undefined {
  const visitItem = schema.items && visitOf(schema.items, select)
  if (visitItem !== undefined)
    return (list, path, found) => (list as unknown[]).forEach((item, at) => visitItem(item, [...path, at], found))
  const children = Object.entries(schema.properties ?? {}).flatMap(([field, child]): Visit[] => {
    const visit = visitOf(child, select)
    if (annotationsOf(child).operational === undefined ? visit === undefined : !select(child)) return []
    return [
      (object, owner, found) => {
        const value = (object as Fields)[field]
        if (value === undefined || value === null) return
        if (visit === undefined) found({ owner, field, value, schema: child })
        else visit(value, [...owner, field], found)
      },
    ]
  })
  if (children.length === 0) return undefined
  return (object, path, found) => children.forEach((visit) => visit(object, path, found))
}

function finderOf(
  select: (field: SchemaNode) => boolean,
): (document: object, test: (slot: SlotValue) => boolean) => SlotValue[] {
  const visit = visitOf(ConfigurationDocument as unknown as SchemaNode, select)!
  return (document, test) => {
    const slots: SlotValue[] = []
    visit(document, [], (slot) => void (test(slot) && slots.push(slot)))
    return slots
  }
}

/** The slots of a valid document that have a value, and pass the test. */
export const findSlots = finderOf(() => true)

/** The state that a value stands for; undefined if it is none. */
export const kindOf = ({ schema, value }: Pick<SlotValue, 'schema' | 'value'>): OperationalKind | undefined =>
  value === undefined ? undefined : annotationsOf(schema).operational!(value)

/** The part of a value that turns its state on and off. */
export const switchOf = (value: unknown): unknown => (isFields(value) ? value['enabled'] !== false : value)

const defaultOf = (schema: SchemaNode): unknown => (schema.properties?.['enabled'] ?? schema).default
const findDefaulted = finderOf((schema) => defaultOf(schema) !== undefined)

/** Whether validation fills this switch in, so that a complete document cannot tell if its author wrote it. */
export const hasDefault = ({ schema, value }: SlotValue): boolean => switchOf(value) === defaultOf(schema)

export const switchPath = ({ owner, field, value }: SlotValue): Path =>
  isFields(value) ? [...owner, field, 'enabled'] : [...owner, field]

/** The switches that `input` writes although they have their default, such as `pools/0/members/1/state`. */
export const explicitDefaults = (input: object): string[] =>
  findDefaulted(input, (slot) => hasDefault(slot) && valueAt(input, switchPath(slot)) !== undefined).map((slot) =>
    switchPath(slot).join('/'),
  )

/** A complete document without the switches that validation has filled in, so that a node sees what the file says. */
export function withoutFilledSwitches(document: ConfigurationDocument, explicit: readonly string[] = []): object {
  const written = new Set(explicit)
  const filled = findDefaulted(document, (slot) => hasDefault(slot) && !written.has(switchPath(slot).join('/')))
  const result = JSON.parse(JSON.stringify(document)) as object
  for (const path of filled.map(switchPath))
    Reflect.deleteProperty(valueAt(result, path.slice(0, -1)) as object, path.at(-1)!)
  return result
}
