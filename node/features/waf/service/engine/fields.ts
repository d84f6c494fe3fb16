/** The matches of a request by field, so that many matches in one field or array do not hide another field. */
import type { MatchedField } from '../../filter/protocol.ts'
import { fieldPatternOf } from '../../generalize.ts'
import { targetOf } from '../rules/exclusions.ts'
import type { Report } from '../rules/report.ts'

const maxFields = 64
const maxRulesPerField = 64

export function matchedFields(reports: readonly Report[]): MatchedField[] {
  const fields = new Map<string, Set<number>>()
  const inNames = new Set<string>()
  for (const { id, values } of reports)
    for (const variable of values) {
      // The last condition of a chain may read the matches of its first.
      const original = variable.replace(/^(?:MATCHED_VARS:)+/, '')
      const target = fieldPatternOf(targetOf(original))
      if (/^(?:ARGS\w*|REQUEST_COOKIES)_NAMES:/.test(original)) inNames.add(`${id} ${target}`)
      if (fields.has(target) || fields.size < maxFields)
        fields.set(target, (fields.get(target) ?? new Set<number>()).add(id))
    }
  return [...fields].map(([target, ids]) => {
    const rules = [...ids].slice(0, maxRulesPerField)
    const nameRules = rules.filter((id) => inNames.has(`${id} ${target}`))
    return { target, rules, ...(nameRules.length > 0 && { nameRules }) }
  })
}
