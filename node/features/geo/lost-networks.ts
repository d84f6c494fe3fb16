/** Finds the country and ASN rules that a new database would defeat, as a partial or a wrong one does. */
import { inSlices } from '../../base/slices/slices.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { Hazard } from '../../changes/review/model/hazard.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { GeoDatabase } from '../../traffic/proxy/geo/database.ts'
import { geoMessages } from './messages/en.ts'
import type { Revision } from '../../config/revision/revision.ts'

/** A weekly update moves far fewer of a rule's networks. */
const maxLostShare = 0.5
const networksPerStep = 200
const maxNamed = 8

type Value = string | number
type Counts = Map<Value, { known: number; lost: number }>

const lists = [
  ['denyCountries', 'country'],
  ['denyAsns', 'asn'],
  ['allowCountries', 'country'],
  ['allowAsns', 'asn'],
] as const

/** One hazard for each list of a rule that loses most of its networks. */
export async function lostNetworks(
  { effective: document }: Revision,
  name: string,
  before: Buffer,
  after: Buffer,
): Promise<Hazard[]> {
  const rules = usesOf(document, 'geo').flatMap(({ settings }) =>
    lists
      .filter(([list, database]) => document.geoDatabases?.[database] === name && settings[list].length > 0)
      .map(([list, database]) => ({ list, database, values: settings[list].map(normalized) })),
  )
  if (rules.length === 0) return []
  const counts: Counts = new Map(rules.flatMap(({ values }) => values.map((one) => [one, { known: 0, lost: 0 }])))
  await inSlices(compare(new GeoDatabase(before), new GeoDatabase(after), counts))
  const hazards = new Map<string, Hazard>()
  for (const { list, database, values } of rules) {
    const sum = (key: 'known' | 'lost'): number =>
      values.reduce<number>((total, one) => total + counts.get(one)![key], 0)
    if (sum('lost') <= maxLostShare * sum('known')) continue
    const names = values
      .filter((one) => counts.get(one)!.lost > 0)
      .slice(0, maxNamed)
      .map(String)
    const isDenied = list.startsWith('deny')
    const message = (isDenied ? geoMessages.deniedLost : geoMessages.allowedLost)({ name, names })
    const kind = isDenied ? 'guard-removed' : 'requests-refused'
    hazards.set(message.text, { kind, object: name, field: `/geoDatabases/${database}`, isHard: true, message })
  }
  return [...hazards.values()]
}

const normalized = (value: Value): Value => (typeof value === 'string' ? value.toUpperCase() : value)

/** Counts the networks that `before` gives each country and ASN of `counts`, and those that `after` does not. */
function* compare(before: GeoDatabase, after: GeoDatabase, counts: Counts): Steps {
  let seen = 0
  for (const { family, words } of before.networks()) {
    const record = before.find(family, words)
    for (const key of ['country', 'asn'] as const) {
      const count = counts.get(record[key])
      if (count === undefined) continue
      count.known++
      if (after.find(family, words)[key] !== record[key]) count.lost++
    }
    if (++seen % networksPerStep === 0) yield
  }
}
