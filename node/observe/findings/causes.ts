/** Groups findings by their cause. Pure. */
import { atLeast, findingCodes, severities } from '../conditions.ts'
import { type Finding, type Incident, keyOf } from './finding.ts'

const bySeverity = (a: Finding, b: Finding): number => severities.indexOf(b.severity) - severities.indexOf(a.severity)

/** A finding can only be caused by one that precedes it in the catalogue, so one pass is enough. */
export function incidentsOf(findings: readonly Finding[]): Incident[] {
  const byCode = Map.groupBy(findings, ({ code }): string => code)
  const incidents: { cause: Finding; consequences: Finding[] }[] = []
  const byTopic = new Map<string, (typeof incidents)[number]>()
  const add = (one: Finding): void => {
    const { severity, dueTo, explains = [] } = one
    const key = keyOf(one)
    const explained = byTopic.get(key)
    let incident = byTopic.get(dueTo?.find((topic) => byTopic.has(topic)) ?? '') ?? explained
    if (incident === undefined) incidents.push((incident = { cause: one, consequences: [] }))
    else incident.consequences.push(one)
    if (!atLeast(incident.cause.severity, severity)) incident.cause = { ...incident.cause, severity, stage: severity }
    if (explained === undefined) byTopic.set(key, incident)
    for (const topic of explains) if (!byTopic.has(topic)) byTopic.set(topic, incident)
  }
  for (const code of findingCodes) for (const one of merged(byCode.get(code)).sort(bySeverity)) add(one)
  for (const { consequences } of incidents) consequences.sort(bySeverity)
  return incidents.sort((a, b) => bySeverity(a.cause, b.cause))
}

/** Several nodes or checks may report the same finding. The first one counts, and later ones add their other fields. */
function merged(ofOneCode: readonly Finding[] = []): Finding[] {
  const byObject = new Map<string, Finding>()
  for (const one of ofOneCode) {
    const first = byObject.get(one.object)
    byObject.set(one.object, first === undefined ? one : { ...one, isQuiet: false, ...first })
  }
  return [...byObject.values()]
}
