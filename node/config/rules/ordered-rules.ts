/** Validates the ordered rules of a listener or route: each has one action, and every field has an effect. */
import { orderedRuleMessages } from '../../../messages/en/ordered-rules.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { Listener, Route } from '../schema/document.ts'
import { conditionsOf, hasTests, rulesOf, type PlacedRule } from '../schema/rule-parts.ts'
import {
  checkMatch,
  checkPattern,
  checkReplies,
  checkValueRule,
  keptRequestNames,
  keptResponseNames,
  quoted,
} from './route.ts'

const responseActions = ['setHeader', 'removeHeader', 'setVariable', 'redirect', 'respond', 'stop'] as const
const requestActions = ['setPath', 'setQuery', ...responseActions] as const

/** @param route undefined: the listener's own rules */
export function* checkOrderedRules(
  listener: Listener,
  route: Route | undefined,
  owner: string,
  out: ProblemList,
): Steps {
  for (const placed of rulesOf(route ?? listener, owner)) {
    const { rule, field } = placed
    checkAction(placed, out)
    checkConditions(placed, listener, out)
    checkHeaderName(placed, listener, out)
    checkReplies(rule, field, out)
    if (rule.next === 'reroute' && route === undefined)
      out.add(`${field}/next`, orderedRuleMessages.rerouteOnListener())
    yield
  }
}

function checkAction({ rule, field, isResponse }: PlacedRule, out: ProblemList): void {
  const found = requestActions.filter((key) => rule[key] !== undefined && rule[key] !== false)
  const [action, second] = found
  if (action === undefined)
    return out.add(
      field,
      orderedRuleMessages.noAction({ actions: quoted(isResponse ? responseActions : requestActions) }),
    )
  if (second !== undefined) out.add(`${field}/${second}`, orderedRuleMessages.severalActions({ found: quoted(found) }))
  if (
    rule.next !== undefined &&
    (action === 'stop' || (!isResponse && (action === 'redirect' || action === 'respond')))
  )
    out.add(`${field}/next`, rulesMessages.eitherOr({ one: action, other: 'next' }))
  checkPattern(rule.setPath?.regex, `${field}/setPath/regex`, out)
  checkPattern(rule.setHeader?.regex, `${field}/setHeader/regex`, out)
  if (rule.setHeader?.append === true && rule.setHeader.regex !== undefined)
    out.add(`${field}/setHeader/append`, rulesMessages.eitherOr({ one: 'regex', other: 'append' }))
}

function checkConditions(placed: PlacedRule, { protocol }: Listener, out: ProblemList): void {
  const { rule } = placed
  if (rule.anyOf?.length === 0) out.add(`${placed.field}/anyOf`, orderedRuleMessages.noCondition())
  for (const [condition, field] of conditionsOf(placed)) {
    const { match, responseHeaders = [] } = condition
    if (condition !== rule && !hasTests(condition)) out.add(field, orderedRuleMessages.noCondition())
    checkMatch(condition, condition === rule ? rule.setPath?.regex : undefined, field, out)
    if (match?.alpn?.length) out.add(`${field}/match/alpn`, rulesMessages.notForProtocol({ protocol }))
    if (match?.notTls === true) out.add(`${field}/match/notTls`, rulesMessages.notForProtocol({ protocol }))
    for (const [at, test] of responseHeaders.entries()) checkValueRule(test, `${field}/responseHeaders/${at}`, out)
  }
}

/** As the proxy compares names when it replaces headers. */
const plainName = (name: string): string => name.toLowerCase().replaceAll(/[_.]/g, '-')

function checkHeaderName(
  { rule, field, isResponse }: PlacedRule,
  { requestId, trace }: Listener,
  out: ProblemList,
): void {
  const { setHeader } = rule
  const name = setHeader?.name ?? rule.removeHeader
  if (name === undefined) return
  const [plain, at] = [plainName(name), `${field}/${setHeader === undefined ? 'removeHeader' : 'setHeader/name'}`]
  if (plain === 'host' && !isResponse) {
    if (setHeader === undefined || setHeader.value === '' || setHeader.append === true || setHeader.omitEmpty === true)
      out.add(at, orderedRuleMessages.oneHost())
  } else if ((isResponse ? keptResponseNames : keptRequestNames).has(plain))
    out.add(at, rulesMessages.headerReserved({ name }))
  else if (requestId !== undefined && plain === plainName(requestId.header) && (!isResponse || requestId.respond))
    out.add(at, rulesMessages.headerSetByListener({ name, field: 'requestId' }))
  else if (trace !== undefined && plain === 'traceparent' && !isResponse)
    out.add(at, rulesMessages.headerSetByListener({ name, field: 'trace' }))
}
