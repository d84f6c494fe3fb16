/** `set-var`, `unset-var` and captures, as rules that set variables. Pure. */
import type { Message } from '../../../messages/message.ts'
import { constantOf } from '../draft/templates.ts'
import { readExpression, readFormat } from './expressions.ts'
import { always, matching, never } from './formula.ts'
import { isFailure, unsupported, type Condition, type Effect, type Rule, type Scope } from './model.ts'
import { normalized, type Sample } from './sample.ts'
import { subjectsIn } from './subjects.ts'

const declaresCapture = /^((declare )?capture request|(http-request|tcp-request content) capture \S+ len) /

/** The variable that a rule sets or unsets. Captures are numbered in the order of the lines that declare them. */
export function variableSetBy({ action: [kind = '', , how, id], line }: Rule, scope: Scope): string | undefined {
  if (!scope.isHttp) return undefined
  if (kind !== 'capture' || scope.isResponse)
    return /^(?:set-var|set-var-fmt|unset-var)\(((?:txn|req|res)\.[\w.]{1,50})\)$/.exec(kind)?.[1]
  const { lines } = scope.frontend.section
  scope.budget.steps -= lines.length
  return `capture.${how === 'id' ? id : lines.filter(({ words }) => declaresCapture.test(words.join(' '))).indexOf(line)}`
}

/** @param mayBeSkipped an `allow` precedes the rule */
export function setterEffect(name: string, rule: Rule, when: Condition, mayBeSkipped: boolean, scope: Scope): Effect {
  const { variables, aliases } = scope.flow
  const [kind = '', expression = ''] = rule.action
  const isUnset = kind.startsWith('unset')
  const read = kind.startsWith('set-var-fmt') ? readFormat : readExpression
  const sample: Sample | Message = when.why ?? (isUnset ? { template: '' } : read(expression, scope, rule.line))
  const old = variables.get(name)
  if (when.may === never) return { kind: 'none' }
  aliases.delete(name)
  if (isFailure(sample) || (old !== undefined && isFailure(old)) || rule.line.hasVariables === true) {
    variables.set(name, isFailure(sample) ? sample : unsupported(`var(${name})`))
    return { kind: 'none' }
  }
  const { template } = sample
  // An expression without a value leaves the variable unchanged.
  const keepsOld = old !== undefined && sample.isOptional === true
  const isKnown = !expression.includes('var(') && scope.marks.isPlainVariable(name)
  if (!keepsOld && kind.startsWith('set-var(') && when.must === always && !mayBeSkipped && isKnown)
    aliases.set(name, { expression, reads: subjectsIn(template, scope.draft) })
  const compared = normalized(sample, []).template
  const text = constantOf(template)
  const values = text === undefined ? sample.values : [text].filter(Boolean)
  variables.set(name, {
    template: `\${var.${name}}`,
    compared: compared === template ? old?.compared : `\${var.${name}-normal}`,
    isOptional: true,
    isLowered: sample.isLowered ?? old?.isLowered,
    values: old === undefined ? values : values && old.values && [...new Set([...old.values, ...values])],
    inputs: [...new Set([...(old?.inputs ?? []), ...(sample.inputs ?? [])])],
  })
  return {
    kind: 'edit',
    actions: [{ setVariable: { name, value: template } }, { setVariable: { name: `${name}-normal`, value: compared } }],
    onlyFor: keepsOld ? matching({ values: [{ value: template }] }) : always,
  }
}
