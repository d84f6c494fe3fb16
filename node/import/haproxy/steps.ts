/** Reads the rules of a section in HAProxy's order, each with what the rules before it have changed. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import { ruleLimits } from '../../config/values/rule-limits.ts'
import { loginsOf } from './auth.ts'
import { readAlternatives, readCondition } from './conditions.ts'
import { patternEffects, removedPattern } from './edits.ts'
import { allOf, always, matching, never, not, type Formula } from './formula.ts'
import { limitsOf } from './limits.ts'
import type { Line } from './lines.ts'
import { block, type Condition, type Effect, type Phase, type Rule, type Scope } from './model.ts'
import { denials, effectOf } from './rules.ts'
import { overlap, subjectOf, subjectsIn } from './subjects.ts'
import { setterEffect, variableSetBy } from './variables.ts'

/** An effect, and exactly when it applies. What cannot be translated has become a refusal. */
export interface Step {
  readonly line: Line
  readonly phase: Phase
  readonly when: Formula
  readonly effect: Effect
  /** See subjects.ts. */
  readonly reads: ReadonlySet<string>
  readonly changes: readonly string[]
}

function effectsOf(rule: Rule, mayBeSkipped: boolean, scope: Scope): (readonly [Effect, Condition])[] {
  const { line, action } = rule
  const [kind = '', name = ''] = action
  const logins = loginsOf(rule, scope)
  if (logins && scope.flow.changed.has('header.authorization'))
    scope.draft.note('differs', line, haproxyMessages.orderNotKept())
  if (logins !== undefined) return logins.map(({ change, condition }) => [change, condition])
  if (line.text.includes('jwt_verify')) scope.draft.note('skipped', line, importsMessages.jwtByHand())
  const { limits = [], rest } = (denials.has(kind) && !scope.isResponse ? limitsOf(rule, scope) : undefined) ?? {}
  const variable = variableSetBy(rule, scope)
  // An access rule may test the variable or the header.
  const isMark = variable !== undefined || (kind.endsWith('-header') && scope.marks.isTested(name.toLowerCase(), line))
  const decidesAccess =
    isMark || denials.has(kind) || /^(allow|accept|auth|cache-use|return\b.* status [45]\d+)\b/.test(action.join(' '))
  const strict = { ...scope, decidesAccess }
  const when = rest === undefined ? readCondition(rule.condition, strict, line) : readAlternatives(rest, strict, line)
  const effects = limits.map(({ change, condition }) => [change, condition] as const)
  if (variable !== undefined) return [[setterEffect(variable, rule, when, mayBeSkipped, scope), when]]
  if (when.may === never) return effects
  // Haechi sets this header itself, so later tests get the value that the file gives it.
  if (/^x-forwarded-proto$/i.test(name) && !scope.isResponse) {
    const isFixed = kind === 'set-header' && when.must === always && !mayBeSkipped && /^\w+$/.test(action[2] ?? '')
    if (isFixed) scope.flow.aliases.set(name.toLowerCase(), { expression: `str(${action[2]})`, reads: new Set() })
    else scope.flow.aliases.delete(name.toLowerCase())
  }
  const pattern = line.hasVariables || (scope.isResponse && when.must !== always) ? undefined : removedPattern(action)
  const own = pattern === undefined ? [effectOf(rule, scope)] : patternEffects(pattern, line, scope)
  return [...effects, ...own.map((effect) => [effect, when] as const)]
}

/** Refuses the requests for which the effect or its condition is not known. */
function exactly(effect: Effect, { may, must, why }: Condition, line: Line, scope: Scope): [Effect, Formula][] {
  const { draft, flow, isResponse } = scope
  if (effect.kind === 'none' || may === never) return []
  if (effect.kind === 'block') return [[{ kind: 'reply', outcome: block(draft, line, effect.why) }, may]]
  if (why === undefined) return [[effect, must]]
  if (effect.fallback === undefined) {
    const unknown = effect.kind === 'reply' || effect.kind === 'allow' ? may : allOf([may, not(must)])
    const refusal: [Effect, Formula] = [{ kind: 'reply', outcome: block(draft, line, why) }, unknown]
    return unknown === may && must !== never ? [[effect, must], refusal] : [refusal, [effect, must]]
  }
  draft.note('skipped', line, line.words[1] === 'cache-use' ? importsMessages.notCached() : why)
  if (effect.kind === 'edit') flow.lost.add(subjectOf(effect.actions[0]!, isResponse))
  return [[{ kind: 'edit', actions: effect.fallback }, always]]
}

/** The steps of these rule sets of `scope.proxy`, up to the first that responds to every request. */
export function stepsOf(list: readonly Phase[], scope: Scope): Step[] {
  const { proxy, flow, draft, isResponse, budget } = scope
  const steps: Step[] = []
  let end: number | undefined
  for (const phase of list) {
    let mayBeSkipped = false
    const rules = proxy.rules[phase].filter(({ line }) => line !== scope.addressRule && line.words[0] !== 'use-server')
    // An `allow` without a rule after it has no effect.
    while (/^(allow|accept)$/.test(rules.at(-1)?.action[0] ?? '')) rules.pop()
    for (const rule of rules) {
      const { line, path } = rule
      budget.steps -= (flow.changed.size + flow.aliases.size) / 4
      if (budget.steps < 0 || steps.length > 2 * ruleLimits.perList) {
        const outcome = block(draft, line, haproxyMessages.tooManyRules())
        return [{ line, phase, when: always, effect: { kind: 'reply', outcome }, reads: new Set(), changes: [] }]
      }
      const effects: [Effect, Formula][] = effectsOf(rule, mayBeSkipped, scope).flatMap((one) =>
        exactly(...one, line, scope),
      )
      for (const [effect, holds] of effects) {
        const when = allOf([
          holds,
          effect.onlyFor ?? always,
          path ? matching({ pathsExact: [path], values: [{ value: '${is_args}', equals: '' }] }) : always,
        ])
        const changes = effect.kind === 'edit' ? effect.actions.map((action) => subjectOf(action, isResponse)) : []
        if (when === never) continue
        const reads = subjectsIn([when, effect.kind === 'reply' && effect.outcome], draft)
        steps.push({ line, phase, when, effect, reads, changes })
        for (const subject of changes) flow.changed.add(subject)
        mayBeSkipped ||= effect.kind === 'allow'
        if (effect.kind === 'reply' && when === always && !mayBeSkipped && !isResponse) end ??= steps.length
      }
      const changed = new Set([...flow.lost, ...(steps.at(-1)?.changes ?? [])])
      for (const [name, { reads }] of flow.aliases) if (overlap(reads, changed)) flow.aliases.delete(name)
    }
  }
  return steps.slice(0, end)
}
