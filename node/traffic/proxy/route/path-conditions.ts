/**
 * The `match` of a site's path. Servers read some requests in different ways, such as one with a repeated header. The
 * path's guards apply if any reading meets the conditions, and its exceptions only if all do. Pure.
 */
import { ascii } from '../http/message/bytes.ts'
import { Method, type Head } from '../http/message/head.ts'
import { TextTemplate } from '../variables/template.ts'
import type { Matcher } from './matcher.ts'
import { pathEndOf } from './path.ts'
import type { ConditionPlan, ValueRulePlan } from './plan.ts'
import type { ScopeClient } from './request-scope.ts'
import { methodNames, RequestTests, type ValuesOf } from './request-tests.ts'
import { alternativeReadings, Reading, RequestValues } from './request-values.ts'
import { testOf } from './value-conditions.ts'

/** In how many of its readings a request meets a condition. Of several conditions, the lowest result counts. */
export const Fit = { none: 0, some: 1, all: 2 } as const
export type Fit = (typeof Fit)[keyof typeof Fit]

/** The request whose conditions are tested. */
export interface TestedRequest {
  readonly head: Head
  readonly client: ScopeClient
  readonly matcher: Matcher
}

/** The query, which a rewrite may have changed, is `[start, end)` of `buffer`. */
type Test = (request: TestedRequest, buffer: Buffer, start: number, end: number) => Fit

const fitOf = (holds: boolean): Fit => (holds ? Fit.all : Fit.none)
const valueReadings = [0, Reading.first, Reading.last, Reading.spellings]

/** Frameworks take the method of a request from these. */
const overrideHeaders = ['x-http-method-override', 'x-http-method', 'x-method-override'].map(ascii)
const overrideParameter = ascii('_method')

export class PathConditions {
  readonly #tests: readonly Test[]

  constructor(plan: ConditionPlan, valuesOf: ValuesOf) {
    const none = { methods: [], headers: [], cookies: [], query: [] }
    const ofClient = RequestTests.of({ ...plan, ...none }, ascii, valuesOf)
    const { methods, ports, poolHealth } = plan
    const tests: Test[] = []
    if (ofClient !== undefined)
      tests.push(({ head, client, matcher }) =>
        fitOf(ofClient.match(head, head.buffer, client.address, matcher.clients)),
      )
    if (ports.length > 0)
      tests.push(({ head, client, matcher }) =>
        fitOf(ports.includes(matcher.scopeOf(head, client, -1).endpoints.destinationPort)),
      )
    if (methods.length > 0) tests.push(methodTest(methods))
    for (const kind of ['headers', 'cookies', 'query'] as const)
      for (const rule of plan[kind]) tests.push(valueTest(kind, rule, valuesOf))
    for (const rule of plan.values) tests.push(templateTest(rule))
    if (poolHealth !== undefined)
      tests.push(({ matcher }) => {
        const holds = matcher.poolHealth(poolHealth)
        return holds === undefined ? Fit.some : fitOf(holds)
      })
    this.#tests = tests
  }

  /** @param target `[start, end)` of it. Without a query, it stands for a request with the query of the head. */
  fit(request: TestedRequest, target: Uint8Array, start: number, end: number): Fit {
    const { head } = request
    const hasQuery = target !== head.buffer && pathEndOf(target, start, end) < end
    const buffer = hasQuery ? Buffer.from(target.buffer, target.byteOffset, target.length) : head.buffer
    const stop = hasQuery ? end : head.targetEnd
    const query = Math.min(stop, pathEndOf(buffer, hasQuery ? start : head.targetStart, stop) + 1)
    let result: Fit = Fit.all
    for (const test of this.#tests) {
      const fit = test(request, buffer, query, stop)
      if (fit === Fit.none) return fit
      if (fit === Fit.some) result = fit
    }
    return result
  }
}

/** Servers answer HEAD as GET, ignore the letter case of a method, and let a request name another one. */
function methodTest(methods: readonly string[]): Test {
  const values = new RequestValues()
  return ({ head }) => {
    const isOther = head.method === Method.other
    const sent = isOther ? head.buffer.toString('latin1', head.start, head.methodEnd) : methodNames[head.method]!
    const holds = methods.includes(sent)
    if (!holds && methods.includes(sent === 'HEAD' ? 'GET' : sent.toUpperCase())) return Fit.some
    values.isAmbiguous = false
    for (let at = 0; at <= overrideHeaders.length; at++) {
      const name = overrideHeaders[at]
      const named = name === undefined ? values.parameter(head, overrideParameter) : values.header(head, name)
      if (values.isAmbiguous || (named !== '' && methods.includes(named.trim().toUpperCase()) !== holds))
        return Fit.some
    }
    return fitOf(holds)
  }
}

function valueTest(kind: 'headers' | 'cookies' | 'query', rule: ValueRulePlan, valuesOf: ValuesOf): Test {
  const [literal, name, test, values] = [valuesOf([rule], ascii), ascii(rule.name), testOf(rule), new RequestValues()]
  const read = ({ headers: 'header', cookies: 'cookie', query: 'parameter' } as const)[kind]
  return ({ head }, buffer, start, end) => {
    const holds = kind === 'query' ? literal.query(buffer, start, end) : literal[kind](head, head.buffer)
    values.isAmbiguous = false
    for (const reading of valueReadings) {
      values.reading = reading
      const text = values[read](head, name)
      if (!values.isAmbiguous) break
      if ((test(text) !== rule.not) !== holds) return Fit.some
    }
    return fitOf(holds)
  }
}

function templateTest(rule: ValueRulePlan): Test {
  const [template, test] = [new TextTemplate(rule.name), testOf(rule)]
  return ({ head, client, matcher }) => {
    const scope = matcher.scopeOf(head, client, -1)
    const text = template.text(scope)
    if (text === undefined) return Fit.some
    if (scope.isAmbiguous)
      for (const reading of alternativeReadings) {
        const other = template.text(scope.readAs(reading))
        if (other === undefined || test(other) !== test(text)) return Fit.some
      }
    return fitOf(test(text) !== rule.not)
  }
}
