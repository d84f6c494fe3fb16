/** For every field in the schema of a route: a site and a path take it, and it has the same effect there. */
import test from 'ava'
import { resolveFilters } from '../filters/resolve.ts'
import { schemaFields } from '../schema/fields.ts'
import { Match } from '../schema/route-match.ts'
import { Route } from '../schema/route.ts'
import { routeOnlyConditions, routeOnlyFields } from '../schema/site-routing.ts'
import { layersOf } from '../sites/policy.ts'
import { expandedOf } from '../testing/revisions.ts'
import { samplesOf } from '../testing/samples.ts'
import { validateInput } from '../typed.ts'
import { without } from '../values/fields.ts'

const fields = new Map(schemaFields().map(({ path, schema }) => [path, schema]))
const [ofRoute, ofSite, ofPath] = ['/listeners/[]/routes/[]', '/sites/[]', '/sites/[]/paths/[]']
const typeOf = ({ type, anyOf, pattern, minimum, maximum, maxItems, maxLength }) =>
  JSON.stringify([type, anyOf?.map((choice) => choice.const), pattern, minimum, maximum, maxItems, maxLength])

/** The fields at and below one of a route that another level lacks, or has with another type. */
const differing = (name: string, level: string): string[] =>
  [...fields]
    .filter(([path]) => `${path}/`.startsWith(`${ofRoute}/${name}/`))
    .flatMap(([path, schema]) =>
      typeOf(fields.get(path.replace(ofRoute, level)) ?? {}) === typeOf(schema) ? [] : path,
    )

const web = { name: 'web', address: '127.0.0.1', port: 80, cors: { origins: ['https://a.test'] } }
const site = { name: 'shop', hosts: ['shop.test'], listeners: ['web'] }
const usual = { pool: 'main', rewriteRedirects: true }

/** The route and the filters of a request for `/a`. Only the schema is checked, because samples refer to nothing. */
function effectOf(document: object) {
  const read = validateInput(document, { isFragment: true })
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  const { listeners, sites = [] } = expandedOf(read.document)
  const [listener, route] = [listeners[0], listeners[0].routes[0]]
  const layers = sites.flatMap((one) => layersOf(one, one.paths?.map((path) => ({ path, isExact: true })) ?? [], false))
  const filters = resolveFilters(listener, route, layers).map(({ name, settings }) => [name, settings] as const)
  const match = route.match && without(route.match, 'ignoreCase')
  const conditions = Object.entries(match ?? {}).filter(([, list]) => list.length > 0)
  const rest = without(route, 'name', 'paths', 'match', 'clear', ...filters.map(([name]) => name))
  return { rest, conditions, filters }
}

const onRoute = (given: object) =>
  effectOf({ listeners: [{ ...web, routes: [{ name: 'a', hosts: site.hosts, ...given }] }] })
const onSite = (given: object) => effectOf({ listeners: [web], sites: [{ ...site, ...given }] })
const onPath = (given: object) => onSite({ pool: 'other', paths: [{ path: '/a', ...given }] })

/** Where the generated sample would not do: it needs other fields, or has no effect. */
const samples = {
  pools: { pools: [{ pool: 'a', weight: 2 }], rewriteRedirects: true },
  poolMap: { poolMap: 'tenants', rewriteRedirects: true },
  split: { pools: [{ pool: 'a' }, { pool: 'b' }], split: 'source', rewriteRedirects: true },
  redirect: { redirect: { host: 'b.test' } },
  respond: { respond: { status: 410, body: 'Gone' } },
  static: { static: { archive: 'www' } },
  rewrite: { ...usual, rewrite: { host: 'b.test' } },
  rewriteRedirects: { pool: 'main', rewriteRedirects: false },
  cors: { ...usual, cors: { credentials: true } },
  clear: { ...usual, clear: ['cors'] },
}

for (const [name, schema] of Object.entries(Route.properties).filter(([one]) => !(one in routeOnlyFields)))
  test(`${name}: a site and a path take it with the type and the effect that it has on a route`, (t) => {
    t.deepEqual([...differing(name, ofSite), ...differing(name, ofPath)], [])
    const given = samples[name] ?? { ...usual, [name]: samplesOf(schema, name)[0] }
    const expected = onRoute(given.rewriteRedirects === false ? without(given, 'rewriteRedirects') : given)
    t.notDeepEqual(expected, onRoute(usual), 'the sample has an effect')
    t.deepEqual(onSite(given), expected)
    t.deepEqual(onPath(given), expected)
  })

for (const [name, schema] of Object.entries(Match.properties).filter(([one]) => !(one in routeOnlyConditions)))
  test(`match.${name}: a path takes it with the type and the effect that it has on a route`, (t) => {
    t.deepEqual(differing(`match/${name}`, ofPath), [])
    const given = { ...usual, match: { [name]: name === 'countries' ? ['KR'] : samplesOf(schema, name)[0] } }
    t.not(given.match[name], undefined)
    t.deepEqual(onPath(given), onRoute(given))
  })

test('the fields and conditions that only routes have exist there, and each has its reason', (t) => {
  t.deepEqual(Object.keys(routeOnlyFields), [
    'name',
    'description',
    'hosts',
    'paths',
    'match',
    'enabled',
    'passthrough',
  ])
  t.deepEqual(Object.keys(routeOnlyConditions), ['hostRegex', 'pathsExact', 'pathRegex', 'alpn', 'notTls'])
  for (const [name, reason] of Object.entries({ ...routeOnlyFields, ...routeOnlyConditions }))
    t.true((name in Route.properties || name in Match.properties) && reason.endsWith('.'), name)
})
