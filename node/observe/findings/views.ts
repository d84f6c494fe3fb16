/** Findings as the API shows them: with their texts, and with what they affect. Pure. */
import { coded } from '../../../messages/message.ts'
import { wildcardOf } from '../../config/values/host-patterns.ts'
import { catalogue, type Severity } from '../conditions.ts'
import {
  type Affected,
  type FindingsQuery,
  type FindingsView,
  type FindingView,
  maxListed,
} from '../finding-schemas.ts'
import { type Usage, usageOf } from '../usage/usage.ts'
import { describe, remedyOf } from './texts.ts'
import type { Evidence, Finding, Incident, Scope } from './finding.ts'
import { memberServer, withServer } from './member-state.ts'

interface Source extends Pick<Evidence, 'document'> {
  readonly incidents: readonly Incident[]
}

export function findingsView({ incidents, document }: Source, query: FindingsQuery): FindingsView {
  const usage = usageOf(document)
  const found = incidents.filter((incident) => matches(incident, query, usage))
  const findingCounts = { critical: 0, warning: 0, info: 0 }
  for (const { cause } of found) findingCounts[cause.severity]++
  return { findings: found.slice(0, query.limit).map((incident) => viewOf(incident, usage)), findingCounts }
}

function matches(
  { cause, consequences }: Incident,
  { site, server, certificate }: FindingsQuery,
  usage: Usage,
): boolean {
  if ((site ?? server ?? certificate) === undefined) return true
  const all = [cause, ...consequences]
  const host = site?.toLowerCase()
  const uses = host === undefined ? [] : usage.of('site', host)
  const hasSite = ({ sites, pools, listeners }: Finding): boolean =>
    sites?.some((name) => name === host || name === wildcardOf(host!)) ||
    uses.some(({ pool, listener }) => pools?.includes(pool) || listeners?.includes(listener))
  const isServer = (name: string): boolean =>
    name === server || name.startsWith(`${server}:`) || name.startsWith(`[${server}]:`)
  const isCertificate = ({ code, object }: Finding): boolean =>
    catalogue[code].kind === 'certificate' && object === certificate
  return (
    (site === undefined || all.some(hasSite)) &&
    (server === undefined || all.some(({ servers }) => servers?.some(isServer))) &&
    (certificate === undefined || all.some(isCertificate))
  )
}

function viewOf({ cause, consequences }: Incident, usage: Usage): FindingView {
  const all = [cause, ...consequences]
  // The errors of a shared listener come from the service's own sites, and its other sites work.
  const scopes = cause.code === 'dependency-failing' ? all.filter(({ code }) => code !== 'listener-errors') : all
  const impact = (['traffic', 'redundancy'] as const).find((state) => all.some((one) => one[state]?.length))
  return {
    ...summaryOf(cause),
    ...coded('remedy', remedyOf(cause.code)),
    ...(impact && { impact }),
    affects: affectedBy(scopes, usage),
    consequences: consequences.slice(0, maxListed).map(summaryOf),
    consequenceCount: consequences.length,
  }
}

function summaryOf({ code, object, severity, detail, servers }: Finding): FindingView['consequences'][number] {
  const name = withServer(object, memberServer(code, { servers }))
  return { code, object, kind: catalogue[code].kind, severity, ...coded('cause', describe(code, name, detail)) }
}

export function affectedBy(scopes: readonly Scope[], usage: Usage): Affected {
  const truncated: (keyof Scope)[] = []
  const first = (kind: keyof Scope): string[] => {
    const names = new Set<string>()
    someName(scopes, kind, usage, (name) => name !== '' && names.add(name).size > maxListed)
    if (names.size > maxListed) truncated.push(kind)
    return [...names].slice(0, maxListed)
  }
  const [sites, listeners, pools] = [first('sites'), first('listeners'), first('pools')]
  return { sites, listeners, pools, members: first('members'), servers: first('servers'), truncated }
}

/** A pool affects its listeners and sites, and a listener its sites. */
function someName(scopes: readonly Scope[], kind: keyof Scope, usage: Usage, test: (name: string) => boolean): boolean {
  const through = (from: 'pool' | 'listener', to: 'site' | 'listener', names: readonly string[] = []): boolean =>
    names.some((name) => usage.of(from, name).some((use) => test(use[to])))
  return scopes.some(
    (scope) =>
      scope[kind]?.some(test) ||
      (kind === 'listeners' && through('pool', 'listener', scope.pools)) ||
      (kind === 'sites' && (through('pool', 'site', scope.pools) || through('listener', 'site', scope.listeners))),
  )
}

interface Row {
  readonly name: string
  readonly severity?: Severity
}

/** The live stream compares rows by identity, so an unchanged row keeps its copy. */
const marked = new WeakMap<Row, Row>()

/** Gives each pool or listener the severity of its worst warning or critical finding. */
export function withSeverities<View extends Row>(
  views: readonly View[],
  kind: 'pools' | 'listeners',
  findings: readonly Finding[],
): readonly View[] {
  const worst = new Map<string, Severity>()
  for (const { [kind]: names, severity, code } of findings) {
    // The pools of a dead server have findings of their own.
    if (names === undefined || severity === 'info' || code.startsWith('server-')) continue
    for (const name of names) if (severity === 'critical' || !worst.has(name)) worst.set(name, severity)
  }
  if (worst.size === 0) return views
  return views.map((view) => {
    const severity = worst.get(view.name)
    if (severity === undefined) return view
    if (marked.get(view)?.severity !== severity) marked.set(view, { ...view, severity })
    return marked.get(view) as View
  })
}
