/** A route's conditions on variables: `match.ports` and `match.values`. */
import { regexOf } from '../../../config/values/regex.ts'
import { ascii } from '../http/message/bytes.ts'
import { TextTemplate } from '../variables/template.ts'
import type { RoutePlan, ValueRulePlan } from './plan.ts'
import type { RequestScope } from './request-scope.ts'
import { alternativeReadings } from './request-values.ts'
import { alwaysReplies, skipsGuard } from './route-guards.ts'

export class ValueConditions {
  readonly #ports: readonly number[]
  readonly #rules: readonly { template: TextTemplate; test: (text: string) => boolean; not: boolean }[]
  readonly #isGuard: boolean
  readonly #maxBodyBytes: number
  /** The route forwards requests that lack some value, so no reading of the request may have that value. */
  readonly #excludes: boolean

  constructor(route: RoutePlan) {
    this.#ports = route.ports
    this.#rules = route.values.map((rule) => ({
      template: new TextTemplate(rule.name),
      test: testOf(rule),
      not: rule.not,
    }))
    this.#excludes = !alwaysReplies(route) && route.values.some(({ not }) => not)
    this.#isGuard = skipsGuard(undefined, route, undefined)
    this.#maxBodyBytes = route.maxRequestBodyBytes || Infinity
  }

  /** @returns undefined: refuse the request, because a value is unreadable, or a guard matches only another reading */
  match(scope: RequestScope, bodyBytes: number): boolean | undefined {
    if (this.#ports.length > 0 && !this.#ports.includes(scope.endpoints.destinationPort)) return false
    const holds = this.#holds(scope)
    const isGuard = this.#isGuard || bodyBytes > this.#maxBodyBytes
    if (holds === undefined || !scope.isAmbiguous || !(holds ? this.#excludes : isGuard)) return holds
    for (const reading of alternativeReadings)
      if (this.#holds(scope.readAs(reading)) !== holds) return isGuard ? undefined : false
    return holds
  }

  #holds(scope: RequestScope): boolean | undefined {
    for (const { template, test, not } of this.#rules) {
      const text = template.text(scope)
      if (text === undefined) return undefined
      if (test(text) === not) return false
    }
    return true
  }
}

export function testOf({ kind, value }: ValueRulePlan): (text: string) => boolean {
  if (kind === 'present') return (text) => text !== ''
  if (kind === 'equals') return (text) => text === value
  if (kind === 'prefix') return (text) => text.startsWith(value)
  const regex = regexOf(value)
  return (text) => regex.test(ascii(text), 0, text.length)
}
