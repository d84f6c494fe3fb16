/** Groups findings by their cause. Pure. */
import { atLeast, severities } from '../conditions.ts'
import { catalogue } from './catalogue.ts'
import { type Finding, type Incident, keyOf } from './finding.ts'

const bySeverity = (a: Finding, b: Finding): number => severities.indexOf(b.severity) - severities.indexOf(a.severity)

/** A finding can only be caused by one that precedes it in the catalogue, so one pass is enough. */
export function incidentsOf(findings: readonly Finding[]): Incident[] {
  const byCode = Map.groupBy(merged(findings), ({ code }): string => code)
  const incidents: { cause: Finding; consequences: Finding[] }[] = []
  const byTopic = new Map<string, (typeof incidents)[number]>()
  for (const one of Object.keys(catalogue).flatMap((code) => byCode.get(code)?.sort(bySeverity) ?? [])) {
    const { severity, dueTo = [], explains = [] } = one
    const key = keyOf(one)
    let incident = byTopic.get(dueTo.find((topic) => byTopic.has(topic)) ?? key)
    if (incident === undefined) incidents.push((incident = { cause: one, consequences: [] }))
    else incident.consequences.push(one)
    if (!atLeast(incident.cause.severity, severity)) incident.cause = { ...incident.cause, severity, stage: severity }
    for (const topic of [key, ...explains]) if (!byTopic.has(topic)) byTopic.set(topic, incident)
  }
  for (const { consequences } of incidents) consequences.sort(bySeverity)
  return incidents.sort((a, b) => bySeverity(a.cause, b.cause))
}

/** Several nodes or checks may report the same finding. The first one counts, and later ones add their other fields. */
function merged(findings: readonly Finding[]): Iterable<Finding> {
  const byKey = new Map<string, Finding>()
  for (const one of findings) {
    const first = byKey.get(keyOf(one))
    byKey.set(keyOf(one), first === undefined ? one : { ...one, isQuiet: false, ...first })
  }
  return byKey.values()
}
