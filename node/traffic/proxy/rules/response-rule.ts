/** One response rule, with its conditions and its action prepared. Pure. */
import { variablesIn } from '../../../config/values/variables.ts'
import { ascii } from '../http/message/bytes.ts'
import type { Matcher } from '../route/matcher.ts'
import type { RespondPlan } from '../route/plan.ts'
import type { ResponseConditionPlan, ResponseRulePlan } from '../route/response-rule-plan.ts'
import { testOf } from '../route/value-conditions.ts'
import { variableAction, type ActionResult } from './actions.ts'
import { Condition } from './condition.ts'
import type { RuleError } from './outcome.ts'
import { redirectAction, respondAction } from './prepared-rule.ts'
import type { RequestView } from './request-view.ts'
import { removeResponseHeader, setResponseHeader, type ResponseAction } from './response-actions.ts'
import type { ResponseView } from './response-view.ts'
import { templatesOf } from './rule-headers.ts'

const responseVariables: ReadonlySet<string> = new Set(['status', 'response', 'static_file'])

class ResponseCondition {
  readonly plan: ResponseConditionPlan
  readonly request: Condition | undefined
  /** Codes, and the first digits of classes. */
  readonly #statuses: readonly number[]
  readonly #headers: readonly { name: Buffer; test: (text: string) => boolean; not: boolean }[]

  constructor(plan: ResponseConditionPlan, matcher: Matcher, respond: RespondPlan | undefined) {
    this.plan = plan
    this.request = plan.testsRequest
      ? new Condition({ ...plan, not: false }, matcher, plan.not ? undefined : respond)
      : undefined
    this.#statuses = plan.statuses.map((status) => Number.parseInt(status, 10))
    this.#headers = plan.responseHeaders.map((rule) => ({
      name: ascii(rule.name),
      test: rule.kind === 'present' ? () => true : testOf(rule),
      not: rule.not,
    }))
  }

  holds(request: RequestView, response: ResponseView): boolean | RuleError {
    const matches = this.#matches(response) && (this.request?.holds(request) ?? true)
    return typeof matches === 'string' ? matches : matches !== this.plan.not
  }

  /** @returns undefined: it depends on the response */
  predict(request: RequestView): boolean | undefined {
    const { values, not } = this.plan
    // An earlier rule may have set a variable from the response.
    const variables = values.flatMap(({ name }) => variablesIn(name))
    if (variables.some(({ variable }) => variable === 'var' || variable === 'map' || responseVariables.has(variable)))
      return undefined
    if (this.request?.holds(request) === false) return not
    return this.#statuses.length + this.#headers.length > 0 ? undefined : !not
  }

  #matches(response: ResponseView): boolean {
    const statuses = this.#statuses
    const { status } = response
    if (statuses.length > 0 && !statuses.includes(status) && !statuses.includes(Math.trunc(status / 100))) return false
    for (const { name, test, not } of this.#headers) if (response.values(name).some(test) === not) return false
    return true
  }
}

export class PreparedResponseRule {
  readonly plan: ResponseRulePlan
  readonly readsRequest: boolean
  readonly readsPath: boolean
  /** It reads a map or a rule's variable, which may stand for any property of the request. */
  readonly readsDerivedValue: boolean
  readonly endsList: boolean
  readonly #allOf: readonly ResponseCondition[]
  readonly #anyOf: readonly ResponseCondition[]
  readonly #action: ResponseAction

  constructor(plan: ResponseRulePlan, index: number, matcher: Matcher) {
    const prepare = (condition: ResponseConditionPlan) => new ResponseCondition(condition, matcher, plan.respond)
    const own = plan.when && prepare(plan.when)
    const isOfResponse = (variable: string): boolean =>
      responseVariables.has(variable) || (variable === 'capture' && plan.setHeader?.regex !== undefined)
    this.plan = plan
    this.endsList = plan.stop === true || plan.next === 'stop'
    this.#allOf = [...(own === undefined ? [] : [own]), ...plan.allOf.map(prepare)]
    this.#anyOf = plan.anyOf.map(prepare)
    this.#action = actionOf(plan, index, own?.request)
    const conditions = [...this.#allOf, ...this.#anyOf]
    const ofRequest = templatesOf(plan)
      .flatMap(variablesIn)
      .filter(({ variable }) => !isOfResponse(variable))
    this.readsDerivedValue = ofRequest.some(({ variable }) => variable === 'var' || variable === 'map')
    this.readsPath =
      conditions.some(
        ({ plan: { paths, exactPaths, pathRegex } }) => paths.length + exactPaths.length + pathRegex.length > 0,
      ) || ofRequest.some(({ variable }) => variable === 'path' || variable === 'raw_path')
    this.readsRequest =
      (plan.redirect ?? plan.setVariable) !== undefined ||
      conditions.some(({ request }) => request !== undefined) ||
      ofRequest.length > 0
  }

  apply(request: RequestView, response: ResponseView): ActionResult {
    const allOf = this.#allOf
    const anyOf = this.#anyOf
    if (this.plan.membersOnly && response.reply !== undefined) return false
    request.scope.useRule(this.plan.when)
    for (let i = 0; i < allOf.length; i++) {
      const holds = allOf[i]!.holds(request, response)
      if (holds !== true) return holds
    }
    let holds: ActionResult = anyOf.length === 0
    for (let i = 0; i < anyOf.length && holds === false; i++) holds = anyOf[i]!.holds(request, response)
    return holds === true ? this.#action(request, response) : holds
  }

  /** Whether the rule will apply to a member's response. @returns undefined: it depends on that response */
  predict(request: RequestView): boolean | undefined {
    request.scope.useRule(this.plan.when)
    const all = this.#allOf.map((condition) => condition.predict(request))
    const any = this.#anyOf.map((condition) => condition.predict(request))
    if (any.length > 0 && !any.includes(true)) all.push(any.includes(undefined) ? undefined : false)
    if (all.includes(false)) return false
    return all.includes(undefined) || this.plan.setHeader?.regex !== undefined ? undefined : true
  }
}

function actionOf(plan: ResponseRulePlan, index: number, own: Condition | undefined): ResponseAction {
  if (plan.setHeader !== undefined) return setResponseHeader(plan.setHeader)
  if (plan.removeHeader !== undefined) return removeResponseHeader(plan.removeHeader)
  if (plan.setVariable !== undefined) return variableAction(plan.setVariable)
  if (plan.redirect !== undefined) return redirectAction(plan.redirect, index, own)
  return plan.respond === undefined ? () => true : respondAction(plan.respond, index)
}
