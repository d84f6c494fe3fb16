/** Findings as the API shows them: with their texts, and with what they affect. Pure. */
import { coded } from '../../../messages/message.ts'
import { wildcardOf } from '../../config/values/host-patterns.ts'
import {
  type Affected,
  type FindingsQuery,
  type FindingsView,
  type FindingView,
  maxListed,
} from '../finding-schemas.ts'
import { type Usage, usageOf } from '../usage.ts'
import { catalogue, describe } from './catalogue.ts'
import type { Evidence, Finding, Incident, Scope } from './finding.ts'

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
  const impact = (['traffic', 'redundancy'] as const).find((state) => all.some((one) => one[state]?.length))
  return {
    ...summaryOf(cause),
    ...coded('remedy', catalogue[cause.code].remedy()),
    ...(impact && { impact }),
    affects: affectedBy(all, usage),
    consequences: consequences.slice(0, maxListed).map(summaryOf),
    consequenceCount: consequences.length,
  }
}

function summaryOf({ code, object, severity, detail }: Finding): FindingView['consequences'][number] {
  return { code, object, kind: catalogue[code].kind, severity, ...coded('cause', describe(code, object, detail)) }
}

export function affectedBy(scopes: readonly Scope[], usage: Usage): Affected {
  const truncated: (keyof Scope)[] = []
  const first = (kind: keyof Scope): string[] => {
    const names = new Set<string>()
    for (const name of namesIn(scopes, kind, usage)) if (name !== '' && names.add(name).size > maxListed) break
    if (names.size > maxListed) truncated.push(kind)
    return [...names].slice(0, maxListed)
  }
  const [sites, listeners, pools] = [first('sites'), first('listeners'), first('pools')]
  return { sites, listeners, pools, members: first('members'), servers: first('servers'), truncated }
}

/** A pool affects its listeners and sites, and a listener its sites. */
function* namesIn(scopes: readonly Scope[], kind: keyof Scope, usage: Usage): Generator<string> {
  for (const scope of scopes) {
    yield* scope[kind] ?? []
    if (kind !== 'sites' && kind !== 'listeners') continue
    for (const pool of scope.pools ?? [])
      for (const { site, listener } of usage.of('pool', pool)) yield kind === 'sites' ? site : listener
    if (kind === 'sites')
      for (const name of scope.listeners ?? []) for (const { site } of usage.of('listener', name)) yield site
  }
}
