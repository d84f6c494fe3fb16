/**
 * A frontend and its backends as ordered rules and a list of entries, which become routes. Edits are always rules, and
 * filters such as authentication always need routes. Denials, redirects and fixed responses are routes unless their
 * order among the edits matters. Entries are built from last to first, and the last one matches everything. Pure.
 */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { given, type Part } from '../draft/draft.ts'
import { isUpgradeToHttps } from '../draft/repair.ts'
import { everything } from '../draft/route-match.ts'
import { choicesOf, rulesBySni } from './backend-names.ts'
import { readCondition } from './conditions.ts'
import { allOf, always, matching, never, not, partsOf, type Formula } from './formula.ts'
import { branchesOf, cannotCombine, inFront } from './join.ts'
import type { Line } from './lines.ts'
import { block, blocked, flowAfter, isFailure, noteUnsupported, phases } from './model.ts'
import type { Condition, Entry, Outcome, Phase, Proxy, Rule, Scope } from './model.ts'
import { locationOf } from './redirects.ts'
import { errorResponse } from './replies.ts'
import { RuleList } from './rule-list.ts'
import { stepsOf, type Step } from './steps.ts'
import { overlap, subjectsIn } from './subjects.ts'
import { selectedServer } from './use-server.ts'

type Entries = readonly Entry[]

/** Each negated test repeats the routes after it, so a section with more of them gets rules. */
const maxExceptions = 4

export const only = (outcome: Outcome): Entries => [{ match: everything, outcome }]

const changing = (entries: Entries, change: (outcome: Outcome) => Outcome): Entries =>
  entries.map(({ match, outcome }) => ({ match, outcome: change(outcome) }))

/** Sends the requests of a formula to `then`. A rule of the listener evaluates what routes cannot express. */
function place(when: Formula, then: Entries, rest: Entries, line: Line, { budget, draft, lists }: Scope): Entries {
  return (
    inFront(when, then, rest, budget) ??
    (lists && inFront(lists.request.flag(when, line), then, rest, budget)) ??
    only(block(draft, line, cannotCombine))
  )
}

/** As `place`, but refuses the requests for which the condition or the target is not known. */
function choose(
  { may, must, why }: Condition,
  then: Entries | Message,
  rest: Entries,
  line: Line,
  scope: Scope,
): Entries {
  const refuse = (reason: Message): Entries => place(may, only(block(scope.draft, line, reason)), rest, line, scope)
  return isFailure(then) ? refuse(then) : place(must, then, why === undefined ? rest : refuse(why), line, scope)
}

function withRules(rules: readonly Part[], entries: Entries): Entries {
  const setters = rules.filter((rule) => 'setVariable' in rule)
  return changing(entries, (one) => ({ ...one, rules: [...(one.isFinal ? setters : rules), ...(one.rules ?? [])] }))
}

function withResponseRules(rules: readonly Part[], entries: Entries): Entries {
  return changing(entries, (one) => ({ ...one, responseRules: [...(one.responseRules ?? []), ...rules] }))
}

/** Puts steps in front of `last` as routes. Edits become rules of the routes after them. */
export function asRoutes(steps: readonly Step[], last: Entries, scope: Scope): Entries {
  const list = new RuleList(`${scope.proxy.section.kind}-edit`)
  let afterPhase = last
  return steps.reduceRight((rest, { line, phase, when, effect }, index) => {
    if (phase !== steps[index + 1]?.phase) afterPhase = rest
    if (effect.kind === 'allow') return rest === afterPhase ? rest : place(when, afterPhase, rest, line, scope)
    if (effect.kind === 'reply') return place(when, only({ ...effect.outcome, isFinal: true }), rest, line, scope)
    scope.budget.steps -= rest.length
    if (effect.kind === 'edit') for (const action of effect.actions) list.add(when, action, line)
    if (effect.kind !== 'change') return withRules(list.rules.splice(0), rest)
    const apply = (one: Outcome): Outcome =>
      (one.backend ?? effect.coversReplies) ? (effect.apply(one) ?? block(scope.draft, line, cannotCombine)) : one
    return place(when, changing(rest, apply), rest, line, scope)
  }, last)
}

/**
 * Writes steps as rules, and returns those that need routes.
 * @param replies gets the rules for the headers of fixed responses
 */
function asRules(steps: readonly Step[], list: RuleList, replies: RuleList, scope: Scope): Step[] {
  const left: Step[] = []
  let isReached = always
  let isGuarded = false
  for (const [index, step] of steps.entries()) {
    const { line, phase, effect, reads, changes } = step
    if (phase !== steps[index - 1]?.phase) isReached = always
    const when = allOf([step.when, isReached])
    const reach = given({ membersOnly: phase === 'response' || undefined })
    if (effect.kind === 'allow') isReached = allOf([isReached, not(list.flag(step.when, line))])
    else if (effect.kind === 'edit' && !(isGuarded && changes.includes('header.authorization'))) {
      // The first of several actions may change what the condition tests.
      const held = changes.length > 1 && overlap(reads, new Set(changes)) ? list.flag(when, line) : when
      for (const action of effect.actions) list.add(held, { ...reach, ...action }, line)
    } else if (effect.kind === 'reply' && !isGuarded && (when !== always || list !== scope.lists?.request)) {
      const { base, respond, redirect, responseRules = [] } = effect.outcome
      const held = responseRules.length === 0 ? when : list.flag(when, line)
      list.add(held, given({ description: base, ...reach, respond, redirect }), line)
      for (const action of responseRules) replies.add(held, action, line)
    } else {
      // Routes see the request after all rules of the listener.
      const later = changesOf(steps.slice(index + 1), scope)
      const isStale = effect.kind === 'reply' && overlap(subjectsIn(effect.outcome, scope.draft), later)
      const holds = overlap(reads, later) ? list.flag(when, line) : when
      const redirect = isStale ? effect.outcome.redirect : undefined
      if (!isStale || redirect === undefined) left.push({ ...(isStale ? refused(step, scope) : step), when: holds })
      else if (!isGuarded || isUpgradeToHttps(redirect)) list.add(when, { redirect }, line)
      else {
        // A rule of the listener would redirect before the guard, so it only saves the target for a route.
        const location = list.save(holds, locationOf(redirect), line)
        const outcome = { ...effect.outcome, redirect: { status: redirect['status'], location, keepQuery: false } }
        left.push({ ...step, effect: { ...effect, outcome }, when: holds })
      }
      isGuarded ||= effect.kind === 'change' && effect.coversReplies === true
    }
  }
  return left
}

function changesOf(steps: readonly Step[], { budget }: Scope): Set<string> {
  budget.steps -= steps.length / 4
  return new Set(steps.flatMap(({ changes }) => changes))
}

function refused(step: Step, { draft }: Scope): Step {
  const outcome = block(draft, step.line, haproxyMessages.orderNotKept())
  return { ...step, effect: { kind: 'reply', outcome } }
}

/** Whether routes do for all steps but the edits. @param crossed the steps whose edits would change sides with a step */
function fitRoutes(steps: readonly Step[], crossed: (index: number) => readonly Step[], scope: Scope): boolean {
  let exceptions = 0
  return steps.every(({ effect, when, reads }, index) => {
    if (effect.kind === 'edit') return true
    exceptions += branchesOf(when, scope.budget)?.filter(({ except }) => except.length > 0).length ?? Infinity
    return exceptions <= maxExceptions && !overlap(reads, changesOf(crossed(index), scope))
  })
}

/** Writes response rules. A filter among them, such as the cache, applies to the entries. */
function withResponses(phase: Phase, list: RuleList, entries: Entries, outer: Scope): Entries {
  const scope = { ...outer, isResponse: true }
  const steps = stepsOf([phase], scope)
  // A request is not forwarded if its response is always refused, or cannot be checked.
  const lock = steps.find(({ effect, when }) =>
    effect.kind === 'reply' ? !scope.isHttp || (when === always && effect.outcome.base.startsWith('blocked')) : false,
  )
  if (lock !== undefined) return only(blocked(lock.line))
  const filters = asRules(steps, list, list, scope).map((step) => ({ ...step, when: always }))
  return asRoutes(filters, entries, scope)
}

/** The pool of `scope.proxy`, behind its `use-server` rules. @param changed by rules that run after routing */
function toServers(changed: ReadonlySet<string>, scope: Scope): Entries {
  const { proxy, draft } = scope
  if (!proxy.pool.hasMembers) return toNoBackend(scope, proxy.pool.hasServerLines ? { lostBackend: proxy } : {})
  const flow = { ...scope.flow, lost: new Set([...scope.flow.lost, ...changed]) }
  return proxy.rules.server.reduceRight(
    (later, rule) => {
      const server = rule.line.words[0] === 'use-server' ? selectedServer(rule, scope) : undefined
      if (server === undefined) return later
      const { match, outcome } = isFailure(server) ? only(block(draft, rule.line, server))[0]! : server
      const { may, must, why } = readCondition(rule.condition, { ...scope, flow }, rule.line)
      return choose({ may, must: allOf([must, matching(match)]), why }, only(outcome), later, rule.line, scope)
    },
    only({ base: proxy.section.name, backend: proxy, otherProto: flow.otherProto }),
  )
}

function toNoBackend(scope: Scope, more: Partial<Outcome> = {}): Entries {
  return only({ base: 'no-backend', respond: errorResponse(503, scope), ...more })
}

/** The rules of a backend run after the filters of its routes, so the steps up to its last filter are routes. */
function withBackendRules(scope: Scope): Entries {
  const steps = stepsOf(phases, scope)
  const before = (index: number): Step[] => steps.slice(0, index)
  const isPlain = !scope.isHttp || fitRoutes(steps, before, scope)
  const end = isPlain ? steps.length : steps.findLastIndex(({ effect }) => effect.kind === 'change') + 1
  const routed = before(end).map((step, index) => {
    const changed = step.effect.kind === 'edit' ? new Set<string>() : changesOf(before(index), scope)
    if (!overlap(step.reads, changed)) return step
    const known = partsOf('all', step.when).filter((test) => !overlap(subjectsIn(test, scope.draft), changed))
    return { ...refused(step, scope), when: allOf(known) }
  })
  const [request, response] = [new RuleList('backend'), new RuleList('backend-response')]
  // An `allow` among the routes skips only the rules of its own set.
  const ruled = [...Map.groupBy(steps.slice(end), ({ phase }) => phase).values()].map((group): Step => {
    asRules(group, request, response, scope)
    return { ...group[0]!, when: always, effect: { kind: 'edit', actions: request.rules.splice(0) } }
  })
  let entries = asRoutes([...routed, ...ruled], toServers(changesOf(steps, scope), scope), scope)
  entries = withResponses('response', response, entries, scope)
  entries = withResponseRules(response.rules.splice(0), entries)
  return changing(withResponses('after', response, entries, scope), (one) => ({ ...one, afterRules: response.rules }))
}

function toBackend(name: string, line: Line, scope: Scope): Entries {
  const backend = scope.backends.get(name)
  if (backend === undefined) {
    scope.draft.note('skipped', line, haproxyMessages.unknownBackend({ name }))
    return toNoBackend(scope)
  }
  if (scope.budget.steps < 0) return only(block(scope.draft, line, haproxyMessages.tooManyRules()))
  scope.budget.steps -= backend.section.lines.length
  if (backend.isHttp && !scope.isHttp) return only(block(scope.draft, line, haproxyMessages.mixedModes()))
  // The rules of a listen section are applied once, as those of its frontend.
  if (backend === scope.frontend) return toServers(new Set(), scope)
  return unlessBlocked(backend, withBackendRules({ ...scope, proxy: backend, flow: flowAfter(scope.flow) }))
}

const unlessBlocked = ({ blockedBy }: Proxy, entries: Entries): Entries =>
  blockedBy === undefined ? entries : only(blocked(blockedBy))

/** Where requests go for which no `use_backend` rule names a backend. */
function toDefaultBackend(scope: Scope): Entries {
  const { defaultBackend, section } = scope.frontend
  const last = defaultBackend ?? (section.kind === 'listen' ? { name: section.name, line: section.head } : undefined)
  return last === undefined ? toNoBackend(scope) : toBackend(last.name, last.line, scope)
}

/** A computed name that is no backend selects the default one, not a later rule. */
function toComputedBackend(rule: Rule, scope: Scope): Entries | Message {
  if (!scope.isHttp) {
    const rules = rulesBySni(rule, scope)
    return isFailure(rules) ? rules : toBackends(rules, scope)
  }
  const choices = choicesOf(rule, scope)
  if (isFailure(choices)) return choices
  return choices.reduceRight((later, { match, name, poolMap }) => {
    const mapped = (one: Outcome): Outcome => (poolMap && one.backend ? { ...one, base: poolMap, poolMap } : one)
    return place(matching(match), changing(toBackend(name, rule.line, scope), mapped), later, rule.line, scope)
  }, toDefaultBackend(scope))
}

function toBackends(rules: readonly Rule[], scope: Scope): Entries {
  return rules.reduceRight((rest, rule) => {
    const [name = ''] = rule.action
    const condition = readCondition(rule.condition, scope, rule.line)
    if (condition.may === never) return rest
    // Haechi is not a forward proxy and refuses this method.
    if (branchesOf(condition.may, scope.budget)?.some(({ match }) => match.methods?.includes('CONNECT')))
      noteUnsupported(scope.draft, rule.line, 'CONNECT')
    const then = name.includes('%') ? toComputedBackend(rule, scope) : toBackend(name, rule.line, scope)
    return choose(condition, then, rest, rule.line, scope)
  }, toDefaultBackend(scope))
}

/** The entries for all traffic of a bind; its rules go into `scope.lists`. `done`: rule sets that became access lists. */
export function entriesOf(scope: Scope, done: readonly Phase[]): Entries {
  const { request, response } = scope.lists ?? { request: new RuleList(''), response: new RuleList('') }
  const steps = stepsOf(
    phases.filter((phase) => !done.includes(phase)),
    scope,
  )
  const after = (index: number): Step[] => steps.slice(index + 1)
  const isEdit = ({ effect }: Step): boolean => effect.kind === 'edit'
  const skipsEdit = ({ effect, phase }: Step, index: number): boolean =>
    effect.kind === 'allow' && after(index).some((step) => step.phase === phase && isEdit(step))
  const isPlain =
    !scope.isHttp ||
    (fitRoutes(steps, after, scope) && !steps.some(skipsEdit) && !changesOf(steps, scope).has('header.authorization'))
  const left = asRules(isPlain ? steps.filter(isEdit) : steps, request, response, scope)
  let entries = toBackends(scope.frontend.rules.backend, scope)
  entries = asRoutes(isPlain ? steps.filter((step) => !isEdit(step)) : left, entries, scope)
  const start = response.rules.length
  entries = withResponses('response', response, entries, scope)
  // `http-response` of the frontend precedes `http-after-response` of a backend.
  if (entries.some(({ outcome }) => outcome.afterRules?.length))
    entries = withResponseRules(response.rules.splice(start), entries)
  return unlessBlocked(scope.frontend, withResponses('after', response, entries, scope))
}
