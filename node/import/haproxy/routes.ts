/**
 * The rules of a frontend and its backends as one ordered list of entries. The list is built from the last rule to the
 * first, and ends in an entry that matches everything. Pure.
 */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Message } from '../../../messages/message.ts'
import { loginsOf } from './auth.ts'
import { choicesOf, rulesBySni } from './backend-names.ts'
import {
  cannotCombine,
  conditionOfSetter,
  narrowed,
  readAlternatives,
  readCondition,
  type Condition,
} from './conditions.ts'
import { includesHeader } from './header-patterns.ts'
import { inFront, withoutHost, withoutPath } from './join.ts'
import { limitsOf } from './limits.ts'
import type { Line } from './lines.ts'
import {
  block,
  blocked,
  isFailure,
  noteUnsupported,
  phases,
  type Change,
  type Entry,
  type Outcome,
  type Phase,
  type Proxy,
  type Rule,
  type Scope,
} from './model.ts'
import { errorResponse } from './replies.ts'
import { denials, effectOf } from './rules.ts'
import { byStatus } from './statuses.ts'
import { selectedServer } from './use-server.ts'
import { casesOf, placeholdersOf, readsVariable, resolved, variableSetBy } from './variables.ts'
import { everything, type Branch, type RouteMatch } from '../draft/route-match.ts'

type Entries = readonly Entry[]

export const only = (outcome: Outcome): Entries => [{ match: everything, outcome }]

/** Refuses at least the requests in `branches`. */
function refuse(
  branches: readonly Branch[],
  rest: Entries,
  line: Line,
  why: Message,
  { draft, budget }: Scope,
): Entries {
  const refusal = only(block(draft, line, why))
  const wider = branches.map(({ match }) => ({ match, except: [] }))
  return inFront(branches, refusal, rest, budget) ?? inFront(wider, refusal, rest, budget) ?? refusal
}

/** Sends the requests of a condition to `then`. Those for which it is not known whether it holds are refused. */
function place({ may, must, why }: Condition, then: Entries, rest: Entries, line: Line, scope: Scope): Entries {
  const behind = why === undefined ? rest : refuse(may, rest, line, why, scope)
  return inFront(must, then, behind, scope.budget) ?? refuse(may, rest, line, cannotCombine, scope)
}

/** The match without its tests of a subject. */
function without(match: RouteMatch, subject: string | undefined, includes: (header: string) => boolean): RouteMatch {
  if (subject === 'path') {
    const { values: all = [], ...others } = withoutPath(match)
    const values = all.filter(({ value }) => value !== '${path}')
    return values.length === 0 ? others : { ...others, values }
  }
  const { sources: _sources, cookies: _cookies, ...rest } = includes('host') ? withoutHost(match) : match
  const headers = match.headers?.filter(({ name }) => !includes(String(name)))
  const kept = {
    ...rest,
    sources: subject === 'source' ? undefined : match.sources,
    cookies: includes('cookie') ? undefined : match.cookies,
    headers: headers?.length === 0 ? undefined : headers,
  }
  return Object.fromEntries(Object.entries(kept).filter(([, value]) => value !== undefined))
}

const testCount = (match: RouteMatch): number => Object.keys(match).length + (match.headers?.length ?? 0)

function withChange(change: Change, condition: Condition, rest: Entries, line: Line, scope: Scope): Entries {
  const { draft, budget } = scope
  const refusal = blocked(line)
  const includes = includesHeader(change.subject)
  // Routes see the request as it came, so a later test of what this rule changes cannot be made.
  const changed = (apply: Change['apply']): Entries =>
    rest.map(({ match, outcome }) => {
      const wider = without(match, change.subject, includes)
      if (testCount(wider) < testCount(match)) return { match: wider, outcome: refusal }
      return {
        match,
        outcome: (outcome.backend ?? change.coversReplies) === undefined ? outcome : (apply(outcome) ?? refusal),
      }
    })
  let result = condition.why === undefined ? inFront(condition.may, changed(change.apply), rest, budget) : undefined
  if (result === undefined) {
    const why = condition.why ?? cannotCombine
    if (change.fallback === undefined || budget.steps < 0) return refuse(condition.may, rest, line, why, scope)
    draft.note('skipped', line, line.words[1] === 'cache-use' ? importsMessages.notCached() : why)
    result = inFront([{ match: everything, except: [] }], changed(change.fallback), rest, budget) ?? only(refusal)
  }
  if (result.some(({ outcome }) => outcome === refusal)) {
    block(draft, line, haproxyMessages.laterRuleDepends())
  }
  return result
}

function withSetter(rule: Rule, rest: Entries, scope: Scope): Entries {
  if (rest.every(({ match }) => placeholdersOf(match, variableSetBy(rule)).length === 0)) return rest
  const condition = conditionOfSetter(rule, scope)
  const then = resolved(rest, rule, scope)
  return then === undefined
    ? refuse(condition.may, rest, rule.line, cannotCombine, scope)
    : place(condition, then, rest, rule.line, scope)
}

/** @param after where `allow` goes on */
function withRule(rule: Rule, rest: Entries, after: Entries, scope: Scope): Entries {
  const { line, action } = rule
  if (line === scope.addressRule || line.words[0] === 'use-server') return rest
  if (variableSetBy(rule) !== undefined) return withSetter(rule, rest, scope)
  const logins = loginsOf(rule, scope)
  if (logins !== undefined) {
    return logins.reduce((later, { change, condition }) => withChange(change, condition, later, line, scope), rest)
  }
  if (line.text.includes('jwt_verify')) scope.draft.note('skipped', line, importsMessages.jwtByHand())
  const limited = denials.has(action[0] ?? '') && !scope.isResponse ? limitsOf(rule, scope) : undefined
  let result = rest
  for (const { change, condition } of limited?.limits ?? []) result = withChange(change, condition, result, line, scope)
  const strict = {
    ...scope,
    decidesAccess:
      denials.has(action[0] ?? '') ||
      /^(allow|accept|auth|cache-use)$/.test(action[0] ?? '') ||
      /^return\b.* status [45]/.test(action.join(' ')),
  }
  const { statuses, rest: terms = limited?.rest } = byStatus(rule, scope) ?? {}
  const written =
    terms === undefined ? readCondition(rule.condition, strict, line) : readAlternatives(terms, strict, line)
  const condition = rule.path === undefined ? written : narrowed(written, [{ pathsExact: [rule.path] }], scope)
  return casesOf(rule, scope).reduce(
    (later, { match, setters }) =>
      withAction(rule, narrowed(condition, [match], scope), later, after, { ...scope, setters, statuses }),
    result,
  )
}

function withAction(rule: Rule, condition: Condition, result: Entries, after: Entries, scope: Scope): Entries {
  const { line } = rule
  if (condition.may.length === 0) return result
  const effect = effectOf(rule, scope)
  switch (effect.kind) {
    case 'none':
      return result
    case 'allow':
      // With no effective rule after it, it makes no difference whether it holds.
      return result === after ? result : place(condition, after, result, line, scope)
    case 'reply':
      return place(
        narrowed(condition, effect.onlyFor ?? [everything], scope),
        only(effect.outcome),
        result,
        line,
        scope,
      )
    case 'block':
      return refuse(condition.may, result, line, effect.why, scope)
    default:
      return withChange(effect, condition, result, line, scope)
  }
}

/** Puts these rule sets of `scope.proxy` in front of `rest`. */
export function withPhases(list: readonly Phase[], rest: Entries, scope: Scope): Entries {
  return list.reduceRight(
    (after, phase) => scope.proxy.rules[phase].reduceRight((later, rule) => withRule(rule, later, after, scope), after),
    rest,
  )
}

/** Applies the rules of `scope.proxy`, except the sets in `done`. */
function withRules(rest: Entries, scope: Scope, done: readonly Phase[] = []): Entries {
  const { proxy } = scope
  const responses = { ...scope, isResponse: true }
  const respond = (rules: readonly Rule[], entries: Entries): Entries =>
    rules.reduce((result, rule) => withRule(rule, result, result, responses), entries)
  const after = proxy.rules.response.filter(({ line }) => line.words[0] === 'http-after-response')
  // Request rules resolve variables, so a rule that reads one must be applied before them.
  const reader = after.find((rule) => readsVariable(rule, proxy))
  if (reader !== undefined) scope.draft.note('differs', reader.line, haproxyMessages.afterResponseVariable())
  const edited = respond(
    proxy.rules.response.filter((rule) => !after.includes(rule)),
    rest,
  )
  const routed = withPhases(
    phases.filter((phase) => !done.includes(phase)),
    reader === undefined ? edited : respond(after, edited),
    scope,
  )
  const all = reader === undefined ? respond(after, routed) : routed
  return proxy.blockedBy === undefined ? all : only(blocked(proxy.blockedBy))
}

/** The pool of `scope.proxy`, behind its `use-server` rules. */
function toServers(scope: Scope): Entries {
  const { proxy } = scope
  const rules = proxy.rules.server.filter(({ line }) => line.words[0] === 'use-server')
  return rules.reduceRight(
    (later, rule) => {
      const selected = selectedServer(rule, scope)
      if (selected === undefined) return later
      const condition = readCondition(rule.condition, scope, rule.line)
      if (isFailure(selected)) return refuse(condition.may, later, rule.line, selected, scope)
      return place(narrowed(condition, [selected.match], scope), only(selected.outcome), later, rule.line, scope)
    },
    only({ base: proxy.section.name, backend: proxy }),
  )
}

function toBackend(name: string, line: Line, scope: Scope): Entries {
  const backend = scope.backends.get(name)
  const none = (proxy: Proxy): Entries =>
    only({
      base: 'no-backend',
      respond: errorResponse(503, { ...scope, proxy }),
      ...(proxy === backend && proxy.pool.hasServerLines ? { lostBackend: proxy } : {}),
    })
  if (backend === undefined) {
    scope.draft.note('skipped', line, haproxyMessages.unknownBackend({ name }))
    return none(scope.frontend)
  }
  if (scope.budget.steps < 0) return only(block(scope.draft, line, haproxyMessages.tooManyRules()))
  scope.budget.steps -= backend.section.lines.length
  if (backend.isHttp && !scope.isHttp) {
    return only(block(scope.draft, line, haproxyMessages.mixedModes()))
  }
  const served = backend.pool.hasMembers ? toServers({ ...scope, proxy: backend }) : none(backend)
  // The rules of a listen section are applied once, as those of its frontend.
  return backend === scope.frontend ? served : withRules(served, { ...scope, proxy: backend })
}

/** Where requests go for which no `use_backend` rule names a backend. */
function toDefaultBackend(scope: Scope): Entries {
  const { defaultBackend, section } = scope.frontend
  const last = defaultBackend ?? (section.kind === 'listen' ? { name: section.name, line: section.head } : undefined)
  return last === undefined
    ? only({ base: 'no-backend', respond: errorResponse(503, scope) })
    : toBackend(last.name, last.line, scope)
}

/** A computed name that is no backend selects the default one, not a later rule. */
function toComputedBackend(rule: Rule, scope: Scope): Entries | Message {
  if (!scope.isHttp) {
    const rules = rulesBySni(rule, scope)
    if (isFailure(rules)) return rules
    return rules.reduceRight((later, one) => withBackendRule(one, later, scope), toDefaultBackend(scope))
  }
  const choices = choicesOf(rule, scope)
  if (isFailure(choices)) return choices
  return choices.reduceRight((later, { match, name, poolMap }) => {
    const branches = [{ match, except: [] }]
    const then = toBackend(name, rule.line, scope).map((entry) =>
      poolMap && entry.outcome.backend ? { ...entry, outcome: { ...entry.outcome, base: poolMap, poolMap } } : entry,
    )
    return place({ may: branches, must: branches, why: undefined }, then, later, rule.line, scope)
  }, toDefaultBackend(scope))
}

function withBackendRule(rule: Rule, rest: Entries, scope: Scope): Entries {
  const {
    line,
    action: [name = ''],
  } = rule
  const condition = readCondition(rule.condition, scope, line)
  if (condition.may.length === 0) return rest
  // Haechi is not a forward proxy and refuses this method.
  if (condition.may.some(({ match }) => match.methods?.includes('CONNECT'))) {
    noteUnsupported(scope.draft, line, 'CONNECT')
  }
  if (!name.includes('%')) return place(condition, toBackend(name, line, scope), rest, line, scope)
  return casesOf(rule, scope).reduce((later, { match, setters }) => {
    const then = toComputedBackend(rule, { ...scope, setters })
    const own = narrowed(condition, [match], scope)
    return isFailure(then) ? refuse(own.may, later, line, then, scope) : place(own, then, later, line, scope)
  }, rest)
}

/** The ordered entries for all traffic of a bind. `done`: rule sets that became access lists. */
export function entriesOf(scope: Scope, done: readonly Phase[]): Entries {
  const { section, rules } = scope.frontend
  const routed = rules.backend.reduceRight(
    (later, rule) => withBackendRule(rule, later, scope),
    toDefaultBackend(scope),
  )
  return (
    resolved(withRules(routed, scope, done), undefined, scope) ?? only(block(scope.draft, section.head, cannotCombine))
  )
}
