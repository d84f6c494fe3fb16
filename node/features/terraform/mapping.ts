/** Maps the configuration's schema and values to Terraform's resources and attributes. Pure. */
import { annotationsOf } from '../../config/schema/base/parts.ts'
import { compile, type Reader, type SchemaNode } from '../../config/schema/complete.ts'
import { ConfigurationDocument } from '../../config/schema/document.ts'
import { isFields } from '../../config/values/fields.ts'

/** The host is reserved (RFC 2606), so no registry can supply another provider under this address. */
export const providerSource = 'haechi.invalid/haechi/haechi'

export interface Attribute {
  /** In Terraform, such as `health_check`. */
  readonly name: string
  /** In the configuration, such as `healthCheck`. */
  readonly field: string
  readonly schema: SchemaNode
  readonly required: boolean
  readonly sensitive: boolean
}

/** A resource type whose objects are in the configuration document. */
export interface ResourceKind {
  readonly type: string
  /** The list that holds the objects, in the document or in the parent. */
  readonly list: string
  readonly schema: SchemaNode
  /** The parent's list in the document, and the attribute that names the parent. */
  readonly parent?: { readonly list: string; readonly attribute: string }
  /** A list that the resource manages only if it is set, because its entries can be resources themselves. */
  readonly children?: string
}

function kindOf(type: string, list: string, relations: Pick<ResourceKind, 'parent' | 'children'> = {}): ResourceKind {
  const root = ConfigurationDocument as unknown as SchemaNode
  const owner = relations.parent === undefined ? root : root.properties![relations.parent.list]!.items!
  return { type, list, schema: owner.properties![list]!.items!, ...relations }
}

/** An import id is `NAME`, or `PARENT/NAME` for a kind with a parent. */
export const resourceKinds: readonly ResourceKind[] = [
  kindOf('haechi_vip', 'vips'),
  kindOf('haechi_pool', 'pools', { children: 'members' }),
  kindOf('haechi_member', 'members', { parent: { list: 'pools', attribute: 'pool' } }),
  kindOf('haechi_listener', 'listeners', { children: 'routes' }),
  kindOf('haechi_route', 'routes', { parent: { list: 'listeners', attribute: 'listener' } }),
  kindOf('haechi_access_list', 'accessLists'),
  kindOf('haechi_map', 'maps'),
  kindOf('haechi_site', 'sites'),
]

export const attributeName = (field: string): string =>
  field.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)

const attributes = new WeakMap<SchemaNode, readonly Attribute[]>()
const readers = new WeakMap<SchemaNode, Reader>()

/** The attributes of an object. `managedBy` is not among them, because only a controller sets it. */
export function attributesOf(object: SchemaNode): readonly Attribute[] {
  if (!attributes.has(object)) {
    const fields = Object.entries(object.properties ?? {}).filter(([field]) => field !== 'managedBy')
    attributes.set(
      object,
      fields.map(([field, schema]) => {
        const { secret, hidden = false } = annotationsOf(schema)
        const required = object.required?.includes(field) === true && schema.default === undefined
        return { name: attributeName(field), field, schema, required, sensitive: hidden || secret !== undefined }
      }),
    )
  }
  return attributes.get(object)!
}

/** Fills in (`read`) and removes (`strip`) the defaults of one object. */
export function readerOf({ schema, list }: ResourceKind): Reader {
  return readers.getOrInsertComputed(schema, () => compile(schema, list))
}

/** A configuration value with Terraform's names. Every attribute is present, and null if it is not set. */
export function toTerraform(schema: SchemaNode, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => toTerraform(schema.items!, item))
  if (!isFields(value)) return value ?? null
  return Object.fromEntries(attributesOf(schema).map((one) => [one.name, toTerraform(one.schema, value[one.field])]))
}

/** The reverse of `toTerraform`. */
export function fromTerraform(schema: SchemaNode, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => fromTerraform(schema.items!, item))
  if (!isFields(value)) return value
  const given = attributesOf(schema).filter(({ name }) => (value[name] ?? null) !== null)
  return Object.fromEntries(given.map((one) => [one.field, fromTerraform(one.schema, value[one.name])]))
}
