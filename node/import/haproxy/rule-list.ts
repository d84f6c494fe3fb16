/** Writes a list of ordered rules. A condition that is too deep for one rule goes through a variable. Pure. */
import { ruleLimits } from '../../config/values/rule-limits.ts'
import { given, type Part, type Source } from '../draft/draft.ts'
import { routeOf } from '../draft/route-match.ts'
import { allOf, always, anyOf, inParts, matching, never, not, partsOf, type Formula } from './formula.ts'

function withShortLists(formula: Formula): Formula {
  if (formula.kind !== 'test') return (formula.kind === 'all' ? allOf : anyOf)(formula.parts.map(withShortLists))
  const any = anyOf(inParts(formula.match).map(matching))
  return formula.isNegated ? not(any) : any
}

export class RuleList {
  readonly rules: Part[] = []
  readonly #prefix: string
  #flags = 0

  /** @param prefix for the names of variables; lists that run for the same request need different ones */
  constructor(prefix: string) {
    this.#prefix = prefix
  }

  add(when: Formula, action: Part, source: Source): void {
    if (when === never) return
    const tests = this.#testsOf(withShortLists(when), action, source)
    this.rules.push({ description: `line ${source.line}`, ...tests, ...action })
  }

  /** Stores in a variable whether a formula holds at this place, and returns the test of that variable. */
  flag(when: Formula, source: Source): Formula {
    if (when === always || when === never) return when
    const name = `${this.#prefix}-${++this.#flags}`
    for (const one of partsOf('any', when)) this.add(one, { setVariable: { name, value: '1' } }, source)
    return matching({ values: [{ value: `\${var.${name}}` }] })
  }

  /** Stores the value that a template has at this place, and returns the template of that variable. */
  save(when: Formula, value: string, source: Source): string {
    const name = `${this.#prefix}-${++this.#flags}`
    this.add(when, { setVariable: { name, value } }, source)
    return `\${var.${name}}`
  }

  #testsOf(when: Formula, action: Part, source: Source): Part {
    const fieldsOf = (one: Formula): Part => {
      if (one.kind !== 'test') return fieldsOf(this.flag(one, source))
      const { hosts, match } = routeOf(one.match, one.isNegated ? {} : action)
      const { statuses, responseHeaders } = one.match
      return given({ hosts, match, statuses, responseHeaders, not: one.isNegated || undefined })
    }
    const parts = partsOf('all', when)
    if (parts.length > ruleLimits.conditions) return { allOf: [fieldsOf(not(this.flag(not(when), source)))] }
    const first = parts.find((one) => one.kind === 'test' && !one.isNegated)
    const choice = parts.find((one) => one.kind === 'any' && one.parts.length <= ruleLimits.conditions)
    const others = parts.filter((one) => one !== first && one !== choice)
    return given({
      ...(first && fieldsOf(first)),
      allOf: others.length === 0 ? undefined : others.map(fieldsOf),
      anyOf: choice && partsOf('any', choice).map(fieldsOf),
    })
  }
}
