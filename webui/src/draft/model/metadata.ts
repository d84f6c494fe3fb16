/** Reads the field metadata that is generated from the schema: look-up by pointer, defaults and applicability. Pure. */
import type { ConfigurationDocument, ExpandedDocument } from '../../../../node/api/contract/types.ts'
import { fieldMetadata, type FieldMetadata } from '../../../../node/config/field-metadata.ts'
import { effectiveKindOf } from '../../../../node/config/values/route-kinds.ts'

type Properties = Readonly<Record<string, unknown>>

type Step<T, Key> = Key extends '[]'
  ? T extends readonly (infer Item)[]
    ? Item
    : never
  : Key extends keyof T
    ? NonNullable<T[Key]>
    : never
/** The type of the value at a path such as `/pools/[]/queue`. */
type ValueAt<Path, T = ConfigurationDocument> = Path extends `/${infer Key}/${infer Rest}`
  ? ValueAt<`/${Rest}`, Step<T, Key>>
  : Path extends `/${infer Key}`
    ? Step<T, Key>
    : T

export interface Property extends FieldMetadata {
  readonly name: string
  readonly path: string
}

const propertiesByPath = new Map<string, Property[]>()
for (const [path, metadata] of Object.entries(fieldMetadata)) {
  const slash = path.lastIndexOf('/')
  const parent = path.slice(0, slash)
  const property = { ...metadata, name: path.slice(slash + 1), path }
  propertiesByPath.set(parent, [...(propertiesByPath.get(parent) ?? []), property])
}

/** The properties of the object at a path, in the order of the schema. A list has one, named `[]`. */
export const propertiesOf = (path: string): readonly Property[] => propertiesByPath.get(path) ?? []

/** The metadata of the field at a JSON pointer such as `/pools/0/retries`; undefined if not in the schema. */
export const metadataAt = (pointer: string): FieldMetadata | undefined =>
  fieldMetadata[pointer.replace(/\/\d+(?=\/|$)/g, '/[]')]

/** The value that has the same effect as omitting an optional field. The field must have the `implied` annotation. */
export function impliedAt<Path extends string>(path: Path): ValueAt<Path> {
  const implied = metadataAt(path)?.implied
  if (implied === undefined) throw new Error(`${path} has no implied value`)
  return implied as ValueAt<Path>
}

function complete(path: string, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => complete(`${path}/[]`, item))
  if (typeof value !== 'object' || value === null) return value
  const properties = propertiesOf(path).flatMap((property) => {
    const { [property.name]: own = property.inherits ? undefined : property.default } = value as Properties
    return own === undefined ? [] : [[property.name, complete(property.path, own)] as const]
  })
  return { ...value, ...Object.fromEntries(properties) }
}

/** The object at `path` with defaults filled in at every depth. `given` must have the fields without a default. */
export function withDefaults<Path extends string>(
  path: Path,
  given: NoInfer<Partial<ValueAt<Path>>> = {},
): ValueAt<Path> {
  return complete(path, given) as ValueAt<Path>
}

/** Omits the operational switches that have their default, as the node's YAML does: in a file, they would end a drain. */
export function withoutFilledSwitches(value: unknown, path = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutFilledSwitches(item, `${path}/[]`))
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).flatMap(([name, own]) => {
    const field = fieldMetadata[`${path}/${name}`]
    const isSwitch = field?.operational ?? (name === 'enabled' && fieldMetadata[path]?.operational)
    return isSwitch && own === field?.default ? [] : [[name, withoutFilledSwitches(own, `${path}/${name}`)]]
  })
  return Object.fromEntries(entries)
}

/** Whether a listener of this protocol, a route of this kind, or a health check of this type uses the field. */
export const appliesTo = (field: FieldMetadata | undefined, kind: string): boolean =>
  field?.appliesTo?.includes(kind) ?? true

/**
 * Whether the listener, route or health check that contains the field at `pointer` uses it. True for all other fields,
 * and for one that a route has, so that the user can remove it.
 */
export function appliesAt(document: ExpandedDocument, pointer: string): boolean {
  const [, i, j, name = ''] = /^\/listeners\/(\d+)\/routes\/(\d+)\/(\w+)$/.exec(pointer) ?? []
  const { protocol = '', routes } = document.listeners[Number(i)] ?? {}
  const route = routes?.[Number(j)]
  if (route !== undefined) return name in route || appliesTo(metadataAt(pointer), effectiveKindOf(protocol, route))
  const [, listener, check] = /^(\/listeners\/\d+)|^(.*\/(?:healthCheck|additionalChecks\/\d+))\//.exec(pointer) ?? []
  const keys = (listener === undefined ? `${check}/type` : `${listener}/protocol`).split('/').slice(1)
  const kind = keys.reduce<unknown>((value, key) => (value as Properties | undefined)?.[key], document)
  return appliesTo(metadataAt(pointer), String(kind))
}

/** Removes the fields of a listener, route or health check that `kind` does not use, or resets those with a default. */
export function onlyApplicable<T extends object>(path: string, object: T, kind: string): T {
  const next = { ...object } as Record<string, unknown>
  for (const property of propertiesOf(path)) {
    if (appliesTo(property, kind)) continue
    if (property.default === undefined) delete next[property.name]
    else next[property.name] = complete(property.path, property.default)
  }
  return next as T
}
