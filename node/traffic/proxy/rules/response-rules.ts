/**
 * Runs the response rules of a route and then those of its listener, for the proxy and the route tester. Pure.
 * A position counts through both lists. After a rule has replaced the response, the caller runs the rest on the new one.
 */
import type { Head } from '../http/message/head.ts'
import type { Matcher } from '../route/matcher.ts'
import { Reading } from '../route/request-values.ts'
import type { ResponseRulePlan } from '../route/response-rule-plan.ts'
import { hasRefusingRule } from '../route/route-guards.ts'
import { TextTemplate } from '../variables/template.ts'
import { maxGrowthBytes } from './actions.ts'
import { isRefusal, type RuleOutcome } from './outcome.ts'
import { copyOf, otherPaths, withPath } from './readings.ts'
import type { RequestView } from './request-view.ts'
import { PreparedResponseRule } from './response-rule.ts'
import { ResponseView } from './response-view.ts'
import { templatesOf } from './rule-headers.ts'

export interface Replacement {
  readonly outcome: Exclude<RuleOutcome, { kind: 'reroute' }>
  readonly position: number
}

/** One prepared list. All routes share that of their listener. */
export class ResponseRuleList {
  readonly rules: readonly PreparedResponseRule[]
  readonly readsRequest: boolean
  readonly readsPath: boolean
  readonly refuses: boolean
  /** The templates that may read a repeated value of the request. */
  readonly inputs: readonly TextTemplate[]

  constructor(matcher: Matcher, plans: readonly ResponseRulePlan[] = []) {
    this.rules = plans.map((plan, index) => new PreparedResponseRule(plan, index, matcher))
    this.readsRequest = this.rules.some((rule) => rule.readsRequest)
    this.readsPath = this.rules.some((rule) => rule.readsPath)
    this.refuses = hasRefusingRule(plans)
    this.inputs = plans
      .flatMap(templatesOf)
      .filter((text) => /\$\{(header|cookie|query|map)\./.test(text))
      .map((text) => new TextTemplate(text))
  }
}

const valueReadings = [0, Reading.first, Reading.last, Reading.spellings]

export class ResponseRules {
  readonly readsRequest: boolean
  /** The position of the listener's first rule. */
  readonly listenerFrom: number
  readonly #ofRoute: ResponseRuleList
  readonly #ofListener: ResponseRuleList
  readonly #checksReadings: boolean

  constructor(ofRoute: ResponseRuleList, ofListener: ResponseRuleList) {
    this.#ofRoute = ofRoute
    this.#ofListener = ofListener
    this.listenerFrom = ofRoute.rules.length
    this.readsRequest = ofRoute.readsRequest || ofListener.readsRequest
    this.#checksReadings = this.readsRequest && (ofRoute.refuses || ofListener.refuses)
  }

  /** False for a path that the rules cannot read. The request gets 400 before a member acts on it. */
  admits(request: RequestView): boolean {
    return !(this.#ofRoute.readsPath || this.#ofListener.readsPath) || request.path !== undefined
  }

  /** @returns undefined: the response stays. On a local reply, a rule that cannot be evaluated is skipped. */
  run(
    request: RequestView,
    response: ResponseView,
    from = 0,
    onApplied?: (position: number) => void,
  ): Replacement | undefined {
    const refusal =
      this.#checksReadings && response.reply === undefined ? this.#tryReadings(request, response) : undefined
    return refusal ?? this.#runFrom(request, response, from, onApplied)
  }

  #runFrom(
    request: RequestView,
    response: ResponseView,
    from: number,
    onApplied?: (position: number) => void,
  ): Replacement | undefined {
    const { listenerFrom } = this
    const { head } = response
    const end = listenerFrom + this.#ofListener.rules.length
    // A replaced value moves into the overlay, so that may also hold all of the member's fields.
    const maxAdded = head.size + maxGrowthBytes
    request.scope.response = response
    for (let position = from; position < end; position++) {
      const isOfRoute = position < listenerFrom
      const index = isOfRoute ? position : position - listenerFrom
      const rule = (isOfRoute ? this.#ofRoute : this.#ofListener).rules[index]!
      let result = rule.apply(request, response)
      if (result === false || (typeof result === 'string' && response.reply !== undefined)) continue
      if (head.addedLength > maxAdded) result = 'bad-request'
      if (typeof result === 'string') return { outcome: { kind: 'error', rule: index, code: result }, position }
      onApplied?.(position)
      if (result !== true) return { outcome: result, position }
      if (rule.endsList) position = (isOfRoute ? listenerFrom : end) - 1
    }
    return undefined
  }

  /** A response is refused if it would be for any way in which the member may have read the request. */
  #tryReadings(request: RequestView, response: ResponseView): Replacement | undefined {
    const { head, client, route, ids, scope } = request
    for (const input of this.#ofRoute.inputs) input.pieces(scope)
    for (const input of this.#ofListener.inputs) input.pieces(scope)
    const { hasRepeatedValue } = scope
    if (request.path?.isPlain === true && !hasRepeatedValue && head.readings === undefined) return undefined
    const others: Head[] = [
      head,
      ...(head.readings ?? []),
      ...otherPaths(head).flatMap((path) => withPath(head, path) ?? []),
    ]
    const copy = new ResponseView()
    let refusal: Replacement | undefined
    for (const other of others) {
      for (const reading of hasRepeatedValue ? valueReadings : [0]) {
        request.use(copyOf(other), client, route, ids).scope.readAs(reading)
        const result = this.#runFrom(request, copy.use(response.head.retain(), undefined, response.staticFile), 0)
        if (isRefusal(result?.outcome)) refusal ??= result
        request.head.release()
        copy.head.release()
      }
    }
    request.use(head, client, route, ids)
    return refusal
  }
}
