/** The reference of the configuration document as Markdown, generated from the schema so that the two always agree. */
import { annotationsOf, type Annotations } from '../schema/base/parts.ts'
import { allTraffic } from '../schema/base/traffic.ts'
import { schemaFields } from '../schema/fields.ts'
import { documentLimits } from '../schema/document.ts'
import { Route } from '../schema/route.ts'
import { validateDocument } from '../validate.ts'
import { toYaml } from '../yaml/yaml.ts'
import { sectionLines } from './sections.ts'

/** A document that shows every kind of object; the test of this file checks that it is valid. */
export const exampleYaml = `haechi: 1
vips:
  - name: main
    address: 192.0.2.100
    prefixLength: 24
pools:
  - name: web
    balance: least-connections
    members:
      - name: web-1
        address: 192.0.2.11
        port: 8080
      - name: web-2
        address: 192.0.2.12
        port: 8080
        weight: 2
    healthCheck:
      type: http
      path: /healthz
      expectStatus: 200-299
  - name: api
    members:
      - name: api-1
        address: 192.0.2.21
        port: 9000
  - name: database
    members:
      - name: db-1
        address: 192.0.2.31
        port: 5432
listeners:
  - name: front
    vip: main
    port: 80
    routes:
      - name: api
        hosts:
          - api.example.com
        pool: api
      - name: downloads
        paths:
          - /downloads
        pool: api
    pool: web
  - name: database
    vip: main
    port: 5432
    protocol: tcp
    pool: database
failover:
  preferredNode: node1
`

/** The whole file. */
export function referenceMarkdown(): string {
  const out = [
    '<!-- Generated from the schema by node/config/reference/generate.ts; do not edit. -->',
    '# Configuration reference',
    '',
    'One YAML or JSON document holds the whole configuration of a cluster. Apply it with `haechi config apply -f FILE`, the',
    'console or the API; each change is stored as a revision. `haechi config check FILE` validates a file without a cluster',
    'and reports the line and field of every error.',
    '',
    'Every field that is not marked as required may be left out. The default column gives the value or behaviour that applies then.',
    'Unknown fields, duplicate keys and wrong types are errors. Durations are a',
    'whole number and a unit: `250ms`, `5s`, `1m`, `1h`. Addresses are stored in canonical form',
    '(`2001:DB8::0001` becomes `2001:db8::1`), host names in lower case.',
    '',
    '## Example',
    '',
    '```yaml',
    exampleYaml.trimEnd(),
    '```',
    '',
    ...sectionLines(),
    ...routeFieldTable(),
    ...trafficTables(),
    ...rules(),
  ]
  return `${out.join('\n')}\n`
}

const quoted = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ')

function routeFieldTable(): string[] {
  const byKinds = Map.groupBy(Object.entries(Route.properties), ([, schema]) =>
    quoted(annotationsOf(schema).appliesToRoutes ?? []),
  )
  return [
    '## Where a field of a route applies',
    '',
    'A route is of one [kind](../listeners/routing.md#kinds-of-route). On other kinds, a field is refused or gets a warning.',
    '',
    '| fields | kinds of route |',
    '|---|---|',
    ...[...byKinds].map(([kinds, fields]) => `| ${quoted(fields.map(([name]) => name))} | ${kinds || 'all'} |`),
    '',
  ]
}

/** The fields below `owner` that have `appliesToTraffic`, with one row for those that `cellsOf` describes alike. */
function trafficRows(owner: string, cellsOf: (annotations: Annotations) => string): string[] {
  const fields = schemaFields().filter(
    ({ path, schema }) => path.startsWith(owner) && annotationsOf(schema).appliesToTraffic !== undefined,
  )
  return [...Map.groupBy(fields, ({ schema }) => cellsOf(annotationsOf(schema)))].map(([cells, alike]) => {
    const names = alike.map(({ path }) => path.slice(owner.length).replaceAll('/[]', '[]').replaceAll('/', '.'))
    return `| ${quoted(names)} | ${cells} |`
  })
}

function refusersOf({ appliesToTraffic = [], needsProxy, refusedBy = {}, forwardedValues }: Annotations): string {
  if (forwardedValues !== undefined)
    return `\`nat\`, \`direct\`, except the default and ${quoted(forwardedValues.map(String))}`
  const forwarded = (['nat', 'direct'] as const).filter((kind) => needsProxy && !appliesToTraffic.includes(kind))
  return quoted([...Object.keys(refusedBy), ...forwarded]) || '–'
}

function trafficTables(): string[] {
  const usersOf = ({ appliesToTraffic = [] }: Annotations): string =>
    appliesToTraffic.length === allTraffic.length ? 'all' : quoted(appliesToTraffic)
  return [
    '## Where a field of a pool applies',
    '',
    'The traffic of a pool is named by the `protocol` of its listeners, or by their `forward` if that is `nat` or `direct`.',
    '`xds` stands for xDS clients. A field that none of a pool’s listeners uses gets a warning, and is refused if the kernel',
    'forwards for all of them. The listeners in the last column refuse the field even if they share the pool with others.',
    'So do all but `tcp` listeners for `rdpRoutingToken`, and those of other protocols for some kinds of `persistence` and `hash`.',
    '',
    '| fields | traffic | refused by |',
    '|---|---|---|',
    ...trafficRows('/pools/[]/', (annotations) => `${usersOf(annotations)} | ${refusersOf(annotations)}`),
    '',
    'Kernel forwarding also refuses these fields of the listener itself:',
    '',
    '| fields | refused by |',
    '|---|---|',
    ...trafficRows('/listeners/[]/', refusersOf),
    '',
  ]
}

function rules(): string[] {
  return [
    '## Rules across fields',
    '',
    '- VIPs, pools, listeners and sites each have unique names, as do the members of a pool and the routes of a listener.',
    '- `vip` and `pool` must name an existing VIP and pool. `preferredNode` is not checked, because nodes join and leave without a',
    '  configuration change. If it names an unknown node or a witness, it has no effect and the leader reports itself degraded.',
    '- A listener has `vip`, or `address`, or the lists `vips` and `addresses`. To listen on a VIP, name it, so that only the node that holds it responds.',
    '- Two listeners cannot use the same address and port. `0.0.0.0` occupies the port on every IPv4 address, `::` on every',
    '  address. Only proxied TCP listeners can share a wildcard’s port: the more specific address gets the connection.',
    '- `routes` apply to http, https, tcp and tls-passthrough listeners; a udp listener, or a tcp listener without routes, needs `pool`. An http or https listener',
    '  without `pool` responds with 404 when no route matches.',
    '- A host is listed by at most one site on each listener. A path relaxes a guard of its site only with `except`.',
    '- Two VIPs cannot have the same address, and two members of a pool cannot have the same address and port.',
    '- A member cannot point back to a listener that uses its pool, directly or through other listeners.',
    '  A loop through a node’s own address and a wildcard listener is not detected.',
    `- At most ${documentLimits.members} members across all pools and ${documentLimits.routes} routes across all listeners;`,
    `  at most ${documentLimits.yamlBytes / 1048576} MiB of YAML and ${documentLimits.bytes / 1048576} MiB of JSON with all defaults.`,
    '',
    '## All fields with their defaults',
    '',
    '```yaml',
    completeExample().trimEnd(),
    '```',
  ]
}

function completeExample(): string {
  const first = validateDocument({
    vips: [{ name: 'main', address: '192.0.2.100' }],
    pools: [{ name: 'web', members: [{ name: 'web-1', address: '192.0.2.11', port: 8080 }] }],
    listeners: [{ name: 'front', vip: 'main', port: 80, routes: [{ name: 'all', pool: 'web' }] }],
    failover: { preferredNode: 'node1' },
  })
  if (!first.ok) throw new Error(`the example is not valid: ${first.problems[0]!.message}`)
  return toYaml(first.document)
}
