/** A section for each object of the schema. Fields that several objects share are described in one of them. Pure. */
import { annotationsOf } from '../schema/base/parts.ts'
import type { SchemaNode } from '../schema/complete.ts'
import { ConfigurationDocument } from '../schema/document.ts'
import { defaultAndMeaning, escaped, typeText } from './cells.ts'

interface Section {
  readonly path: readonly string[]
  readonly heading: string
  readonly where: string
  readonly anchor: string
  /** Shared fields are described in the section with the lowest rank. */
  readonly rank: number
}

/** Table rows by field name. */
type Rows = ReadonlyMap<string, string>

/** Different types that share fewer fields repeat them, which is easier to read than a link. */
const minSharedFields = 4

/** In the order in which they appear. */
const chapters: readonly { readonly title: string; readonly path: readonly string[]; readonly where: string }[] = [
  { title: 'The document', path: [], where: 'The top level of the file.' },
  { title: 'VIPs', path: ['vips'], where: 'Entries of `vips`.' },
  { title: 'Pools', path: ['pools'], where: 'Entries of `pools`.' },
  { title: 'Members', path: ['pools', 'members'], where: 'Entries of `members` of a pool.' },
  { title: 'Health checks', path: ['pools', 'healthCheck'], where: '`healthCheck` of a pool.' },
  {
    title: 'Headers of health checks',
    path: ['pools', 'healthCheck', 'headers'],
    where: 'Entries of `headers` of a health check.',
  },
  {
    title: 'Steps of health checks',
    path: ['pools', 'healthCheck', 'steps'],
    where: 'Entries of `steps` of a health check.',
  },
  { title: 'Passive health', path: ['pools', 'passiveHealth'], where: '`passiveHealth` of a pool.' },
  { title: 'Circuit breakers', path: ['pools', 'circuitBreaker'], where: '`circuitBreaker` of a pool.' },
  { title: 'Maintenance', path: ['pools', 'maintenance'], where: '`maintenance` of a pool.' },
  { title: 'Listeners', path: ['listeners'], where: 'Entries of `listeners`.' },
  { title: 'Routes', path: ['listeners', 'routes'], where: 'Entries of `routes` of a listener.' },
  { title: 'Request rules', path: ['listeners', 'rules'], where: 'Entries of `rules` of a listener or route.' },
  {
    title: 'Response rules',
    path: ['listeners', 'responseRules'],
    where: 'Entries of `responseRules` of a listener or route.',
  },
  { title: 'Sites', path: ['sites'], where: 'Entries of `sites`.' },
  { title: 'Paths of sites', path: ['sites', 'paths'], where: 'Entries of `paths` of a site.' },
  { title: 'Routes of sites', path: ['sites', 'routes'], where: 'Entries of `routes` of a site.' },
  { title: 'Failover', path: ['failover'], where: '`failover`, at the top level.' },
  { title: 'BGP', path: ['bgp'], where: '`bgp`, at the top level.' },
  { title: 'ACME', path: ['acme'], where: '`acme`, at the top level.' },
  { title: 'Scheduled backups', path: ['backups'], where: 'Entries of `backups`.' },
  { title: 'List sources', path: ['listSources'], where: '`listSources`, at the top level.' },
  { title: 'Outbound proxy', path: ['outboundProxy'], where: '`outboundProxy`, at the top level.' },
  { title: 'Alarms', path: ['alarms'], where: '`alarms`, at the top level.' },
  { title: 'Operational state', path: ['operationalState'], where: 'Entries of `operationalState`.' },
  { title: 'Dates of secrets', path: ['secretDates'], where: 'Entries of `secretDates`.' },
  { title: 'Failed requests', path: ['failedRequests'], where: '`failedRequests`, at the top level.' },
  { title: 'SNMP', path: ['snmp'], where: '`snmp`, at the top level.' },
  { title: 'Syslog', path: ['syslog'], where: '`syslog`, at the top level.' },
  { title: 'Tracing', path: ['tracing'], where: '`tracing`, at the top level.' },
  { title: 'xDS', path: ['xds'], where: '`xds`, at the top level.' },
  { title: 'Console', path: ['console'], where: '`console`, at the top level.' },
]

/** The lines of all sections. */
export function sectionLines(): string[] {
  const sections = allSections()
  const ranked = sections.toSorted((a, b) => a.rank - b.rank)
  const byType = Map.groupBy(ranked, ({ path }) => signatureOf(nodeAt(path)))
  const definitionOf = (node: SchemaNode): Section => byType.get(signatureOf(node))![0]!
  const described = new Map<Section, Rows>()
  const bodies = new Map<Section, string[]>()
  for (const section of ranked) {
    const node = nodeAt(section.path)
    const definition = definitionOf(node)
    if (definition !== section) {
      bodies.set(section, [`It has the same fields as ${linkTo(definition)}.`, ''])
      continue
    }
    const all = rowsOf(node, (inner) => definitionOf(inner).anchor)
    const { own, links } = splitShared(all, described)
    described.set(section, own)
    bodies.set(section, [...links, ...tableOf(own)])
  }
  return sections.flatMap((section) => {
    const introduction = `${section.where} ${nodeAt(section.path).description ?? ''}`.trimEnd()
    return [section.heading, '', introduction, '', ...bodies.get(section)!]
  })
}

function allSections(): Section[] {
  const counts = new Map<string, number>()
  const sectionOf = (path: readonly string[], heading: string, where: string, rank: number): Section => {
    const slug = heading
      .replaceAll(/^#+ |`/g, '')
      .replaceAll(' ', '-')
      .toLowerCase()
    const count = counts.get(slug) ?? 0
    counts.set(slug, count + 1)
    return { path, heading, where, rank, anchor: count === 0 ? slug : `${slug}-${count}` }
  }
  // The objects in the first chapter, such as a Kubernetes policy, borrow their types from listeners and pools.
  return chapters.flatMap(({ title, path, where }, at) => [
    sectionOf(path, `## ${title}`, where, 0),
    ...innerObjects(path)
      .filter((inner) => !isListenerType(inner) && !isBorrowedByRule(inner))
      .map((inner) => sectionOf(inner, `### \`${inner.at(-1)}\``, `\`${pathText(inner)}\`.`, at === 0 ? 2 : 1)),
  ])
}

let borrowed: ReadonlySet<string> | undefined

/** Sites have the types of listeners, routes and pools. Their fields link to those sections, and need none of their own. */
function isListenerType(path: readonly string[]): boolean {
  if (path[0] !== 'sites') return false
  const signature = signatureOf(nodeAt(path))
  borrowed ??= new Set(
    chapters
      .filter((chapter) => chapter.path[0] === 'pools' || chapter.path[0] === 'listeners')
      .flatMap((chapter) => [chapter.path, ...innerObjects(chapter.path)])
      .map((other) => signatureOf(nodeAt(other))),
  )
  return borrowed.has(signature)
}

/** Rules use the conditions and replies of routes, and a route's rules are like a listener's. */
function isBorrowedByRule(path: readonly string[]): boolean {
  return /^listeners\/(routes\/(rules|responseRules)|(rules|responseRules)\/(allOf\/|anyOf|match|redirect|respond))/.test(
    path.join('/'),
  )
}

/** Equal for objects whose fields read the same at every depth. */
function signatureOf(node: SchemaNode): string {
  return [...rowsOf(node, signatureOf).values()].join('\n')
}

function rowsOf(node: SchemaNode, anchorOf: (inner: SchemaNode) => string): Rows {
  return new Map(
    Object.entries(node.properties!).map(([key, written]) => {
      const child = completeFormOf(written)
      const inner = child.items ?? child
      const type = typeText(child, key, inner.properties === undefined ? '' : anchorOf(inner))
      const isRequired = node.required?.includes(key) === true && child.default === undefined
      const cells = isRequired ? ['**required**', child.description ?? ''] : defaultAndMeaning(child)
      return [key, `| \`${key}\` | ${type} | ${cells.map(escaped).join(' | ')} |`]
    }),
  )
}

/** Replaces the rows that other sections describe with links to those sections. An object keeps its `name`. */
function splitShared(rows: Rows, described: ReadonlyMap<Section, Rows>): { own: Rows; links: string[] } {
  const own = new Map(rows)
  const links: string[] = []
  for (const [other, otherRows] of described) {
    const shared = [...own.keys()].filter((key) => key !== 'name' && otherRows.get(key) === own.get(key))
    if (shared.length < minSharedFields) continue
    const names = shared.map((key) => `\`${key}\`${own.get(key)!.includes('**required**') ? ' (required)' : ''}`)
    links.push(`It shares these fields with ${linkTo(other)}: ${names.join(', ')}.`, '')
    for (const key of shared) own.delete(key)
  }
  return { own, links }
}

function tableOf(rows: Rows): string[] {
  return rows.size === 0 ? [] : ['| field | type | default | meaning |', '|---|---|---|---|', ...rows.values(), '']
}

function linkTo({ path, anchor }: Section): string {
  return `[\`${pathText(path)}\`](#${anchor})`
}

/** The objects inside this one that have no chapter of their own, outermost first. */
function innerObjects(path: readonly string[]): (readonly string[])[] {
  return Object.entries(nodeAt(path).properties!).flatMap(([key, child]) => {
    const inner = [...path, key]
    const own = chapters.some((chapter) => chapter.path.join('/') === inner.join('/'))
    return own || (child.items ?? child).properties === undefined ? [] : [inner, ...innerObjects(inner)]
  })
}

/** `pools[].hash`. */
function pathText(path: readonly string[]): string {
  return path
    .map((key, at) => (nodeAt(path.slice(0, at)).properties![key]!.items === undefined ? key : `${key}[]`))
    .join('.')
}

/** A level that inherits has the same fields, and their defaults hold if no level sets them. */
const completeFormOf = (node: SchemaNode): SchemaNode => annotationsOf(node).completeForm ?? node

function nodeAt(path: readonly string[]): SchemaNode {
  let node = ConfigurationDocument as unknown as SchemaNode
  for (const key of path) {
    const child = node.properties![key]!
    node = completeFormOf(child.items ?? child)
  }
  return node
}
