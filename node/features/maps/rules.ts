/** Maps have valid and distinct keys, and the maps and pools that are named exist. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { messageAt } from '../../../messages/message.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import { poolsOfMap } from '../../config/rules/pool-maps.ts'
import { templateFinder } from '../../config/rules/templates.ts'
import { unknownName } from '../../config/rules/wording.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { checkNetwork } from '../../config/values/cidr.ts'
import { compilePattern } from '../../config/values/pattern.ts'
import { parseRequestTemplate, variablesIn } from '../../config/values/variables.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { entriesPerStep, identityOf, keyOf, kindOf } from './entries.ts'
import { mapsMessages } from './messages/en.ts'
import { mapLimits, type MapEntry, type NamedMap } from './schema.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import { variableChecker } from '../../config/rules/rule-variables.ts'
import { idleRouteFields } from '../../config/rules/route-fields.ts'

export const mapsRules: FeatureRules = {
  check: checkPoolMaps,
  checkInSteps: checkMaps,
  warnings: (document) =>
    idleRouteFields(document, (_field, kind) => (kind === 'rewrite.last' ? mapsMessages.skipped() : undefined)),
}

const templatesOf = templateFinder((text) => text.includes('{map.'))

interface Contents {
  patterns: number
  /** The maps that it uses, each with a field of this map that does. */
  readonly uses: Map<string, string>
  /** The same for geo databases. */
  readonly databases: Map<'country' | 'asn', string>
  /** The same for the variables that rules set. */
  readonly variables: Map<string, string>
}

/** The contents of each valid map. Revisions share unchanged maps, so these are checked only once. */
const checked = new WeakMap<NamedMap, Contents>()

function* checkMaps(document: ExpandedDocument, out: ProblemList): Steps {
  const { maps = [] } = document
  const count = maps.reduce((sum, { entries }) => sum + entries.length, 0)
  if (count > mapLimits.entries) return out.add('/maps', mapsMessages.tooManyEntries({ max: mapLimits.entries, count }))
  const uses = new Map<string, string[]>()
  const checkVariable = variableChecker(document, out)
  let patterns = 0
  for (const [index, map] of maps.entries()) {
    const [{ name }, field] = [map, `/maps/${index}`]
    if (uses.has(name)) {
      const first = `/maps/${maps.findIndex((one) => one.name === name)}`
      out.add(`${field}/name`, rulesMessages.kindNameTaken({ kind: mapsMessages.kind(), name, field: first }))
    }
    const contents = checked.get(map) ?? (yield* checkContents(map, field, out))
    patterns += contents.patterns
    if (patterns > mapLimits.patterns)
      return out.add(`${field}/entries`, mapsMessages.tooManyPatterns({ max: mapLimits.patterns }))
    if (out.problems.length === 0) checked.set(map, contents)
    for (const [database, inner] of contents.databases)
      if (document.geoDatabases?.[database] === undefined)
        out.add(field + inner, rulesMessages.needsField({ field: `geoDatabases.${database}` }))
    for (const [variable, inner] of contents.variables) checkVariable(variable, field + inner)
    uses.set(name, [...contents.uses.keys()])
    for (const [used, inner] of contents.uses) usableMap(maps, used, field + inner, out)
  }
  yield
  let deep = new Set(uses.keys())
  for (let level = 0; level < mapLimits.depth; level++) {
    const below = deep
    deep = new Set([...below].filter((name) => uses.get(name)!.some((used) => below.has(used))))
  }
  for (const [index, { name }] of maps.entries())
    if (deep.has(name)) out.add(`/maps/${index}`, mapsMessages.tooDeep({ max: mapLimits.depth }))
  for (const { text, field } of templatesOf(document)) {
    for (const { variable, argument } of variablesIn(text))
      if (variable === 'map') usableMap(maps, argument!, field, out)
    yield
  }
}

function usableMap(maps: readonly NamedMap[], name: string, field: string, out: ProblemList): NamedMap | undefined {
  const map = maps.find((one) => one.name === name)
  if (out.full) return undefined
  if (map === undefined)
    return out.add(
      field,
      unknownName(
        mapsMessages.kind(),
        name,
        maps.map((one) => one.name),
      ),
    )
  return map.key === undefined ? out.add(field, mapsMessages.needsKey({ name })) : map
}

function* checkContents(map: NamedMap, field: string, out: ProblemList): Steps<Contents> {
  const contents: Contents = { patterns: 0, uses: new Map(), databases: new Map(), variables: new Map() }
  /** @param groups of the entry's regular expression; -1: it has none */
  const checkTemplate = (text: string, inner: string, groups: number, hasVariables = true): void => {
    const template = parseRequestTemplate(text)
    if (!template.ok) return out.add(field + inner, template.errorCoded)
    for (const { variable, argument } of variablesIn(text)) {
      if (variable === 'capture') {
        if (Number(argument) > groups) out.add(field + inner, mapsMessages.noCapture({ group: `$${argument}` }))
      } else if (!hasVariables) out.add(field + inner, rulesMessages.needsField({ field: 'variables' }))
      else if (variable === 'map') contents.uses.set(argument!, inner)
      else if (variable === 'var') contents.variables.set(argument!, inner)
      else if (variable === 'geo_country') contents.databases.set('country', inner)
      else if (variable === 'geo_asn') contents.databases.set('asn', inner)
    }
  }
  if (map.key !== undefined) checkTemplate(map.key, '/key', 9)
  if (map.variables === true) checkTemplate(map.default ?? '', '/default', -1)
  const indexes = new Map<string, number>()
  for (const [index, entry] of map.entries.entries()) {
    if (index % entriesPerStep === 0 || entry.regex !== undefined) yield
    if (out.full || (entry.regex !== undefined && ++contents.patterns > mapLimits.patterns)) break
    const inner = `/entries/${index}`
    const groups = checkKey(entry, field + inner, out)
    const identity = identityOf(entry, map.ignoreCase)
    const first = indexes.get(identity)
    if (first === undefined) indexes.set(identity, index)
    else out.add(field + inner, mapsMessages.duplicate({ key: JSON.stringify(keyOf(entry)), index: first }))
    if (entry.value.includes('$') && (map.variables === true || groups >= 0))
      checkTemplate(entry.value, `${inner}/value`, groups, map.variables === true)
  }
  return contents
}

/** @returns the number of groups of a valid regular expression, or -1 */
export function checkKey(entry: MapEntry, field: string, out: ProblemList): number {
  if (kindOf(entry) === undefined) out.add(field, mapsMessages.oneKey())
  else if (entry.network !== undefined) {
    if (/^[\da-f:.]+(\/\d{1,3})?$/i.test(entry.network)) checkNetwork(entry.network, `${field}/network`, out)
    else out.add(`${field}/network`, mapsMessages.badNetwork())
  } else if (entry.regex !== undefined) {
    const result = compilePattern(entry.regex)
    if (result.ok) return result.pattern.groups
    out.add(`${field}/regex`, rulesMessages.badPattern({ fault: messageAt(result, 'error') }))
  }
  return -1
}

/** Only literal names count, so that a client can never name a pool. */
function checkPoolMaps({ maps = [], pools, listeners }: ExpandedDocument, out: ProblemList): void {
  const users = new Map<NamedMap, string>()
  for (const [i, { routes }] of listeners.entries()) {
    for (const [j, { name, poolMap }] of entriesWith(routes, 'poolMap')) {
      const map = usableMap(maps, poolMap!, `/listeners/${i}/routes/${j}/poolMap`, out)
      if (map !== undefined) users.set(map, name)
    }
  }
  if (users.size === 0) return
  const known = new Set(pools.map(({ name }) => name))
  for (const [map, route] of users) {
    for (const [name, index] of poolsOfMap(map)) {
      if (known.has(name) || out.full) continue
      const field = `/maps/${maps.indexOf(map)}/${index < 0 ? 'default' : `entries/${index}/value`}`
      out.add(field, mapsMessages.notAPool({ route, name: JSON.stringify(name) }))
    }
  }
}
