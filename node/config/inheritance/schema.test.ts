/** The rule of inheritance, for every field and every section that the schema has. */
import test from 'ava'
import { mergeParts } from '../change/merge.ts'
import { fieldInSite, ownPoolsOf } from '../expansion/own-pools.ts'
import { routesOn } from '../expansion/site-routes.ts'
import { resolveFilter } from '../filters/resolve.ts'
import { annotationsOf } from '../schema/base/parts.ts'
import { compile, ProblemList } from '../schema/complete.ts'
import { ConfigurationDocument } from '../schema/document.ts'
import { inheritedPoolSettings, inheritedRouteSettings } from '../schema/site-routing.ts'
import { layersOf } from '../sites/policy.ts'
import { samplesOf } from '../testing/samples.ts'
import { sameValue } from '../values/compare.ts'

const { listeners, sites } = ConfigurationDocument.properties
const schemas = {
  listener: listeners.items,
  site: sites.items,
  route: listeners.items.properties.routes.items,
  path: sites.items.properties.paths.items,
  longerPath: sites.items.properties.paths.items,
}
const readers = Object.fromEntries(Object.entries(schemas).map(([level, schema]) => [level, compile(schema)]))

/** The fields of a group at any depth. */
const leavesOf = (schema, path) =>
  Object.entries(schema.properties).flatMap(([key, field]) =>
    field.properties ? leavesOf(field, [...path, key]) : [{ path: [...path, key], schema: field }],
  )

const nested = (path, value) => path.reduceRight((inner, key) => ({ [key]: inner }), value)
const valueAt = (value, path) => path.reduce((group, key) => group?.[key], value)

/** The levels as the document stores them. */
function stored(written) {
  const required = {
    listener: { name: 'web', port: 80 },
    site: { name: 'shop', hosts: ['shop.test'], servers: [] },
    route: { name: 'all' },
    path: { path: '/a' },
    longerPath: { path: '/a/b' },
  }
  const out = new ProblemList()
  const read = (level) => [level, readers[level].read({ ...required[level], ...written[level] }, level, out)]
  const levels = Object.fromEntries(Object.keys(schemas).map(read))
  if (out.problems.length > 0) throw new Error(JSON.stringify(out.problems))
  return levels
}

/** What holds for a request that passes all levels. */
function filterAt(name, written) {
  const { listener, site, route, path, longerPath } = stored(written)
  const matches = [path, longerPath].map((one) => ({ path: one, isExact: true }))
  return resolveFilter(name, listener, route, layersOf(site, matches, false)).at(-1)?.settings
}

function targetAt(name, written) {
  const ofRoute = name in schemas.route.properties
  const servers = !ofRoute && { servers: [] }
  const { listener, site, path, longerPath } = stored({
    ...written,
    path: { ...servers, ...written.path },
    longerPath: { ...servers, ...written.longerPath },
  })
  const entry = { ...site, paths: [path, longerPath] }
  if (ofRoute) return routesOn(entry, { listener }, [])[0].route[name]
  return ownPoolsOf(entry, () => undefined).at(-1).pool[name]
}

/** Each group of settings, with the levels that can have it. */
const groups = [
  ...Object.entries(schemas.route.properties)
    .filter(([, schema]) => annotationsOf(schema).inheritedBy !== undefined)
    .map(([name, schema]) => ({
      name,
      schema: schemas.listener.properties[name],
      levels: annotationsOf(schema).inheritedBy === 'all' ? Object.keys(schemas) : ['listener', 'route'],
      effectOf: filterAt,
    })),
  ...Object.entries({ ...inheritedRouteSettings, ...inheritedPoolSettings })
    .filter(([, schema]) => schema.properties !== undefined)
    .map(([name, schema]) => ({ name, schema, levels: ['site', 'path', 'longerPath'], effectOf: targetAt })),
]

const pairsOf = (list) => list.flatMap((one, at) => list.slice(at + 1).map((later) => [one, later]))

/** Without it, the group is turned off, or the field is only a part of another kind of setting. */
const baseOf = (name) => ({ persistence: { type: 'cookie' }, mirror: { pool: 'copy' } })[name] ?? {}

for (const { name, schema, levels, effectOf } of groups) {
  const leaves = leavesOf(schema, []).filter((leaf) => annotationsOf(leaf.schema).inherited !== false)
  const sampleOf = (leaf) => samplesOf(leaf.schema, leaf.path.at(-1))[0]
  /** The prefix that a shorter path gives a longer one also has the rest of that path. */
  const expectedOf = (leaf, upper) =>
    leaf.path[0] === 'prefix' ? `${sampleOf(leaf)}${upper === 'site' ? '/a' : ''}` : sampleOf(leaf)

  test(`${name}: a field stays in effect when a lower level sets a sibling, and goes when it is cleared`, (t) => {
    for (const leaf of leaves) {
      const [value, label] = [sampleOf(leaf), [name, ...leaf.path].join('.')]
      t.not(value, undefined, `a sample of ${label}`)
      const upperGroup = { ...baseOf(name), ...nested(leaf.path, value) }
      const siblings = leaves
        .filter(
          (other) => other !== leaf && !annotationsOf(other.schema).overrides?.some((key) => leaf.path.includes(key)),
        )
        // Another mode of the WAF is the subject of a test of its own.
        .filter((other) => other.path[0] !== 'mode')
        .map((other) => nested(other.path, sampleOf(other)))
      for (const [upper, lower] of pairsOf(levels)) {
        const rest = leaf.path[0] === 'prefix' && lower === 'longerPath' ? '/b' : ''
        const expected = rest === '' ? expectedOf(leaf, upper) : expectedOf(leaf, upper) + rest
        const lost = [{}, ...siblings].filter((sibling) => {
          const effect = effectOf(name, { [upper]: { [name]: upperGroup }, [lower]: { [name]: sibling } })
          return !sameValue(valueAt(effect, leaf.path), expected)
        })
        t.deepEqual(lost, [], `${label} of the ${upper}, with these fields of the ${lower}`)
        if (leaf.path[0] === 'type') continue
        const cleared = effectOf(name, { [upper]: { [name]: upperGroup }, [lower]: { [name]: {}, clear: [label] } })
        t.notDeepEqual(valueAt(cleared, leaf.path), expected, `${label} of the ${upper}, cleared by the ${lower}`)
      }
    }
  })

  const defaulted = leaves.filter((leaf) => leaf.schema.default !== undefined && !annotationsOf(leaf.schema).addsUp)
  const replaced = defaulted.filter((leaf) => !leaf.schema.items?.properties?.name && leaf.path[0] !== 'type')
  if (replaced.length === 0) continue

  test(`${name}: a default that a lower level writes overrides the inherited value`, (t) => {
    for (const leaf of replaced)
      for (const [upper, lower] of pairsOf(levels)) {
        const effect = effectOf(name, {
          [upper]: { [name]: { ...baseOf(name), ...nested(leaf.path, sampleOf(leaf)) } },
          [lower]: { [name]: nested(leaf.path, leaf.schema.default) },
        })
        t.deepEqual(valueAt(effect, leaf.path), leaf.schema.default, `${leaf.path.join('.')}, ${upper}, ${lower}`)
      }
  })
}

test('a longer path inherits every single setting of its pool from a shorter path', (t) => {
  for (const [name, schema] of Object.entries(inheritedPoolSettings).filter(([, one]) => !one.properties)) {
    const [value] = samplesOf(schema, name)
    t.not(value, undefined, name)
    const { site, path, longerPath } = stored({ path: { servers: [], [name]: value }, longerPath: { servers: [] } })
    const { pool } = ownPoolsOf({ ...site, paths: [path, longerPath] }, () => undefined).at(-1)
    t.deepEqual(pool[Object.keys(pool).find((field) => fieldInSite(field) === name)], value, name)
  }
})

/** The fields that name an entry of a list. */
const identityOf = (schema) => annotationsOf(schema).identifiedBy ?? (schema.items?.properties?.name && ['name'])

for (const [section, schema] of Object.entries(ConfigurationDocument.properties).filter(([key]) => key !== 'haechi')) {
  const leaves = schema.properties ? leavesOf(schema, [section]) : [{ path: [section], schema }]
  const over = (active, part) => mergeParts(active, [part]).value

  test(`${section}: a part leaves the entries and settings that it does not name`, (t) => {
    t.truthy(schema.properties ?? identityOf(schema), 'its entries have names')
    for (const { path, schema: field } of leaves) {
      const label = path.join('.')
      const [key] = identityOf(field) ?? []
      const [kept, named] = ['kept', 'named'].map((name) => ({ [key]: name, setting: 'old' }))
      const active = nested(path, key === undefined ? 'kept' : [kept, named])
      for (const other of leaves.filter((one) => one.path !== path))
        t.deepEqual(valueAt(over(active, nested(other.path, 'new')), path), valueAt(active, path), label)
      if (key === undefined) continue
      const entries = [{ [key]: 'named' }, { [key]: 'added' }]
      t.deepEqual(valueAt(over(active, nested(path, entries)), path), [kept, ...entries], label)
    }
  })
}
