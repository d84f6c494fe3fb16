/** Finds and rewrites the names by which objects refer to VIPs, pools, listeners, access lists and maps. Pure. */
import { isFields, type Fields } from '../../../config/values/fields.ts'
import type { ResourceKind } from '../mapping.ts'
import { listOf } from './edit.ts'

/** Gets the path of the object that is referred to, as `list` and `name`, and that of its user. Returns the name to use. */
type Visitor = (list: string, name: string, user: string) => string

const policy = 'discovery.kubernetes.controller.policy'
const ruleConditions = ['listeners', 'listeners.routes']
  .flatMap((owner) => [`${owner}.rules`, `${owner}.responseRules`])
  .flatMap((rule) => [rule, `${rule}.allOf`, `${rule}.anyOf`])
const fieldsByList = {
  vips: ['listeners.vip'],
  pools: [
    'listeners.pool',
    'listeners.routes.pool',
    'listeners.routes.pools.pool',
    'listeners.routes.mirror.pool',
    ...['listeners.routes', ...ruleConditions].map((owner) => `${owner}.match.poolHealth.pool`),
    'pools.trackPool',
    'authProviders.forward.pool',
    'sites.formerPools',
    'maps.default',
    'maps.entries.value',
  ],
  listeners: ['pools.xds.listener', 'monitors.listener', 'gslb.zones.names.targets.listener', 'sites.listeners'],
  accessLists: [
    ...['listeners', policy].flatMap((owner) =>
      ['allow', 'deny', 'clientAddress.trustedLists'].map((field) => `${owner}.${field}`),
    ),
    ...['listeners', 'listeners.routes'].flatMap((owner) => [
      `${owner}.access.allowLists`,
      `${owner}.access.denyLists`,
    ]),
  ],
  maps: ['listeners.routes.poolMap'],
}

const siteFieldsByList = {
  vips: ['sites.listen.vip'],
  pools: ['sites', 'sites.paths'].flatMap((owner) => [`${owner}.trackPool`, `${owner}.canary.pool`]),
  listeners: ['sites.listen.listener', 'sites.defaultOn', 'sites.routes.listeners'],
}

/** The list whose objects a field names, by the field's path without indexes. Sites, their paths and their routes are like other routes. */
export const referenceFields: ReadonlyMap<string, string> = new Map(
  [...Object.entries(fieldsByList), ...Object.entries(siteFieldsByList)].flatMap(([list, fields]) =>
    fields
      .flatMap((field) => [
        field,
        ...['sites', 'sites.paths', 'sites.routes'].map((owner) => field.replace(/^listeners\.routes\./, `${owner}.`)),
      ])
      // A site itself has no conditions.
      .filter((field) => !field.startsWith('sites.match.'))
      .map((field) => [field, list] as const),
  ),
)

const mapVariable = /(?<=\$\{map\.)[\w-]+(?=\})/g

const isPoolMap = (document: Fields, name: unknown): boolean =>
  [...listOf(document, 'listeners'), ...listOf(document, 'sites')].some((one) =>
    [one, ...listOf(one, 'routes'), ...listOf(one, 'paths')].some((user) => user['poolMap'] === name),
  )

function rewriter(document: Fields, visit: Visitor): (value: unknown, field: string, user: string) => unknown {
  const site = (document['gslb'] as Fields | undefined)?.['site']
  return function rewrite(value, field, user): unknown {
    if (typeof value === 'string') {
      const list = referenceFields.get(field)
      if (list !== undefined) return visit(list, value, user)
      return value.replaceAll(mapVariable, (name) => visit('maps', name, user))
    }
    if (Array.isArray(value)) return value.map((item) => rewrite(item, field, user))
    if (!isFields(value) || (field === 'gslb.zones.names.targets' && value['site'] !== site)) return value
    const prefix = field === 'maps' && !isPoolMap(document, value['name']) ? 'textMaps.' : field && `${field}.`
    const name = String(value['name'])
    if (field === 'listeners.routes') user = `${user}/routes/${name}`
    else if (!field.includes('.')) user = 'name' in value ? `${field}/${name}` : field
    return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, rewrite(child, prefix + key, user)]))
  }
}

/** A resource's values with each reference, also the one to its parent, passed through `visit`. */
export function mapReferences(
  document: Fields,
  { list, parent }: ResourceKind,
  values: Fields,
  visit: Visitor,
): Fields {
  const result = rewriter(document, visit)(values, parent === undefined ? list : `${parent.list}.${list}`, '') as Fields
  const owner = parent && values[parent.attribute]
  return typeof owner === 'string' ? { ...result, [parent!.attribute]: visit(parent!.list, owner, '') } : result
}

/** The paths of the objects that a resource refers to. */
export function referencesOf(document: Fields, kind: ResourceKind, values: Fields): Set<string> {
  const paths = new Set<string>()
  mapReferences(document, kind, values, (list, name) => {
    paths.add(`${list}/${name}`)
    return name
  })
  return paths
}

/** The document in which all references to the object at `path` use its new name. */
export function withReferencesRenamed(document: Fields, path: string, next: string): Fields {
  return rewriter(document, (list, name) => (`${list}/${name}` === path ? next : name))(document, '', '') as Fields
}

/** For the path of each object that is in use, the paths of its users. */
export function usersIn(document: Fields): ReadonlyMap<string, ReadonlySet<string>> {
  const users = new Map<string, Set<string>>()
  rewriter(document, (list, name, user) => {
    users.set(`${list}/${name}`, (users.get(`${list}/${name}`) ?? new Set<string>()).add(user))
    return name
  })(document, '', '')
  return users
}
