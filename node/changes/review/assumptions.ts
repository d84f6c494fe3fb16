/**
 * Stands in for the matcher's rules on headers, cookies and query parameters, whose values the sample does not have.
 * Where the name does not decide a rule, the request is replayed with both results.
 */
import type { ValueRulePlan } from '../../traffic/proxy/route/plan.ts'
import type { Rule } from '../../config/schema/rule.ts'
import type { ValueMatcher } from '../../traffic/proxy/route/rules.ts'
import type { NameKind } from '../../traffic/proxy/telemetry/replay-tap.ts'
import { hasName, type SampledRequest } from './model/request.ts'

/** The most combinations that are tried for one request. */
const maxCases = 16

function editsValue({ setHeader, removeHeader, setQuery, setPath }: Rule, where: NameKind, name: string): boolean {
  if (where === 'query') return setQuery !== undefined || setPath?.value.includes('?') === true
  return (setHeader?.name ?? removeHeader)?.toLowerCase() === (where === 'cookies' ? 'cookie' : name.toLowerCase())
}

export class Assumptions {
  /** The names of the values that the last request's routes depend on. */
  readonly names = new Set<string>()
  /** The rules that have applied so far in one prediction. The sample says nothing about the values that they edit. */
  readonly applied: Rule[] = []
  #request: SampledRequest | undefined
  #assumed = new Map<string, boolean>()
  #untried: Map<string, boolean>[] = []

  matcherOf(rules: readonly ValueRulePlan[]): ValueMatcher {
    const test = (kind: NameKind) => (): boolean => rules.every((rule) => this.#holds(kind, rule) !== rule.not)
    return { headers: test('headers'), cookies: test('cookies'), query: test('query') }
  }

  /** Calls `replay` once for each combination. Undefined: there are too many. */
  cases<Result>(request: SampledRequest, replay: () => Result): Result[] | undefined {
    this.#request = request
    this.#untried = [new Map()]
    this.names.clear()
    const results: Result[] = []
    while (this.#untried.length > 0) {
      if (results.length + this.#untried.length > maxCases) return undefined
      this.#assumed = this.#untried.pop()!
      results.push(replay())
    }
    return results
  }

  #holds(where: NameKind, { name, kind, value }: ValueRulePlan): boolean {
    const isPresent = hasName(this.#request!, where, name)
    const edits = this.applied.filter((rule) => editsValue(rule, where, name))
    if (edits.length === 0 && (!isPresent || kind === 'present')) return isPresent
    const key = `${where} ${name} ${kind} ${value} ${JSON.stringify(edits)}`
    if (!this.#assumed.has(key) && this.#untried.length <= maxCases) {
      this.names.add(name)
      this.#untried.push(new Map(this.#assumed).set(key, true))
      this.#assumed.set(key, false)
    }
    return this.#assumed.get(key) === true
  }
}
