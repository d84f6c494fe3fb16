/** Writes a configuration as the provider's resources, each with an import block. Pure. */
import { withoutManaged } from '../../../config/change/managed.ts'
import { annotationsOf } from '../../../config/schema/base/parts.ts'
import { issuedKeyPairsOf } from '../../../config/schema/certificate-names.ts'
import type { SchemaNode } from '../../../config/schema/complete.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { withoutDefaults } from '../../../config/validate.ts'
import { isFields, type Fields } from '../../../config/values/fields.ts'
import { attributesOf, minimalOf, providerSource, resourceKinds, valueOf, type ResourceKind } from '../mapping.ts'
import { block, Expression, quote, uniqueIdentifiers, type HclObject, type HclValue } from './syntax.ts'
import { declaredDocument } from '../../../config/operational/states.ts'
import { type Expansion } from '../../../config/expansion/expand.ts'
import { Revision } from '../../../config/revision/revision.ts'

/** The attributes of an imported `haechi_certificate`. */
export type CertificateAttributes = HclObject & { readonly name: string }
type Named = Fields & { readonly name: string }

const certificateType = 'haechi_certificate'
/** Members and routes stay inside their parents, which keeps their order. */
const kinds = resourceKinds.filter(({ parent }) => parent === undefined)

/** The resource type that each field of a listener or site names, at any depth. */
const listenerReferences: Readonly<Record<string, string>> = {
  vip: 'haechi_vip',
  pool: 'haechi_pool',
  poolMap: 'haechi_map',
  allow: 'haechi_access_list',
  deny: 'haechi_access_list',
  listener: 'haechi_listener',
  listeners: 'haechi_listener',
  defaultOn: 'haechi_listener',
  allowLists: 'haechi_access_list',
  denyLists: 'haechi_access_list',
  trustedLists: 'haechi_access_list',
}
const poolMapReferences = { value: 'haechi_pool', default: 'haechi_pool' }

const preamble = `terraform {
  required_providers {
    haechi = {
      source = ${quote(providerSource)}
    }
  }
}

# Connects as the haechi command does: by HAECHI_SERVER and HAECHI_TOKEN, HAECHI_DIR, or the last sign-in.
provider "haechi" {}
`

/** A complete Terraform module. Its first comment names what it leaves out. */
export function toHcl(stored: ConfigurationDocument, store: readonly CertificateAttributes[]): string {
  const document = withoutManaged(declaredDocument(stored))
  const sections = withoutDefaults(document)
  const { expansion } = new Revision(document)
  const issued = new Set(issuedKeyPairsOf(expansion.document).map(({ text }) => text))
  const certificates = store.filter(({ name }) => !issued.has(name))

  const writer = new ResourceWriter(expansion)
  writer.declare(certificateType, certificates)
  for (const kind of kinds) writer.declare(kind.type, objectsOf(sections, kind))
  const resources = [
    ...certificates.map((one) => writer.resource(certificateType, one.name, one)),
    ...kinds.flatMap((kind) =>
      objectsOf(sections, kind).map((one) => writer.resource(kind.type, one.name, writer.attributes(kind, one))),
    ),
  ]

  const settings = Object.keys(sections).filter((key) => key !== 'haechi' && !kinds.some(({ list }) => list === key))
  const managed = kinds.flatMap((kind) => objectsOf(stored, kind)).filter((one) => one['managedBy'] !== undefined)
  const omissions = [
    'users, tokens, uploaded files and private keys',
    ...(settings.length === 0 ? [] : [`settings that have no resource: ${settings.join(', ')}`]),
    ...(managed.length === 0 ? [] : [`objects that a Kubernetes controller manages: ${managed.length}`]),
    ...[...issued].map((name) => `the certificate ${name}, which ACME renews`),
  ]
  const comment = `# Not exported; these stay in the cluster as they are:\n${omissions.map((one) => `# - ${one}\n`).join('')}`
  return [comment, preamble, ...writer.variables, ...resources].join('\n')
}

const objectsOf = (sections: object, { list }: ResourceKind): readonly Named[] =>
  (sections as Partial<Record<string, readonly Named[]>>)[list] ?? []

/** Where a value is in its resource. */
interface Position {
  /** The resource and the attributes down to the value, which name the variable of a secret. */
  readonly path: string
  readonly field: string
  readonly sensitive: boolean
  readonly references: Readonly<Record<string, string>>
}

/** Writes resources, and replaces names with references and secrets with variables. */
class ResourceWriter {
  readonly variables: string[] = []
  readonly #variableName = uniqueIdentifiers()
  /** Resource labels by `TYPE/NAME`. */
  readonly #labels = new Map<string, string>()
  readonly #poolMaps: ReadonlySet<string | undefined>
  readonly #expansion: Expansion

  constructor(expansion: Expansion) {
    this.#expansion = expansion
    const { listeners } = this.#expansion.document
    this.#poolMaps = new Set(listeners.flatMap(({ routes }) => routes.map(({ poolMap }) => poolMap)))
  }

  /** Gives the objects their labels, so that others can refer to them. */
  declare(type: string, objects: readonly { readonly name: string }[]): void {
    const labelOf = uniqueIdentifiers()
    for (const { name } of objects) this.#labels.set(`${type}/${name}`, labelOf(name))
  }

  resource(type: string, name: string, attributes: HclObject): string {
    const label = this.#labels.get(`${type}/${name}`)!
    const to = new Expression(`${type}.${label}`)
    return `${block(`resource "${type}" "${label}"`, attributes)}\n${block('import', { to, id: name })}`
  }

  attributes(kind: ResourceKind, object: Named): HclObject {
    const { type, list, schema } = kind
    const isPoolMap = list === 'maps' && this.#poolMaps.has(object.name)
    const hasFilters = list === 'listeners' || list === 'sites'
    const references = hasFilters ? listenerReferences : isPoolMap ? poolMapReferences : {}
    const path = `${type.replace('haechi_', '')}_${object.name}`
    const attributes = this.#value(schema, minimalOf(kind, object), {
      path,
      field: list,
      sensitive: false,
      references,
    }) as HclObject
    // Terraform cannot see that the text `${map.NAME}` needs the map.
    const mapNames = new Set(hasFilters ? JSON.stringify(object).match(/(?<=\$\{map\.)[\w-]+/g) : [])
    const maps = [...mapNames].flatMap((name) => this.#reference('haechi_map', name, '') ?? [])
    const needed = [...maps, ...this.#unnamedNeeds(list, object.name)]
    return needed.length === 0 ? attributes : { ...attributes, depends_on: needed }
  }

  /** A site that comes before its VIP or listener would be served elsewhere, or without the listener's guards. */
  #unnamedNeeds(list: string, name: string): Expression[] {
    const { sites, stored } = this.#expansion
    const references = (type: string, names: readonly (string | undefined)[]): Expression[] =>
      [...new Set(names)].flatMap((one) => this.#reference(type, one ?? '', '') ?? [])
    // Without a place in `listen`, a site is on the VIP that is created first.
    if (list === 'vips' && sites.size > 0 && name !== stored.vips[0]!.name)
      return references('haechi_vip', [stored.vips[0]!.name])
    const homes = (list === 'sites' && sites.get(name)?.homes.map(({ listener }) => listener)) || []
    return [
      ...references(
        'haechi_vip',
        homes.map(({ vip }) => vip),
      ),
      ...references(
        'haechi_listener',
        homes.map((one) => one.name),
      ),
    ]
  }

  #value(schema: SchemaNode, value: unknown, at: Position): HclValue {
    if (Array.isArray(value))
      return value.map((item, index) => this.#value(schema.items!, item, { ...at, path: `${at.path}_${index}` }))
    if (isFields(value)) {
      const result: Record<string, HclValue> = {}
      for (const attribute of attributesOf(schema)) {
        const { name, field, sensitive, schema: child } = attribute
        const given = valueOf(attribute, value)
        if (given === undefined) continue
        result[name] = this.#value(child, given, { ...at, path: `${at.path}_${name}`, field, sensitive })
      }
      return result
    }
    if (typeof value !== 'string') return value as number | boolean
    if (at.sensitive) return this.#variable(at.path, value)
    const { refersTo } = annotationsOf(schema)
    const type = refersTo === 'key-pair' || refersTo === 'authority' ? certificateType : at.references[at.field]
    return type === undefined ? value : (this.#reference(type, value, '.name') ?? value)
  }

  /** Undefined for an object that is not exported. */
  #reference(type: string, name: string, suffix: string): Expression | undefined {
    const label = this.#labels.get(`${type}/${name}`)
    return label === undefined ? undefined : new Expression(`${type}.${label}${suffix}`)
  }

  #variable(path: string, secret: string): Expression {
    // A shell cannot set TF_VAR_NAME if the name has a hyphen.
    const name = this.#variableName(path.replaceAll('-', '_'))
    this.variables.push(
      block(`variable "${name}"`, {
        type: new Expression('string'),
        sensitive: true,
        ...(secret.startsWith('sealed:') && {
          description: 'The default is the current value, encrypted for this cluster.',
          default: secret,
        }),
      }),
    )
    return new Expression(`var.${name}`)
  }
}
