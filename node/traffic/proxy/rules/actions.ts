/** The actions of request rules that set a header or a variable. Pure. */
import { withWords } from '../../../base/bytes/words.ts'
import { regexOf } from '../../../config/values/regex.ts'
import { ascii } from '../http/message/bytes.ts'
import { appendField, copyAdded, deleteField, deleteFields, replaceValue, setHost } from '../http/message/edit-head.ts'
import { FieldKind, maxFields, type Head } from '../http/message/head.ts'
import { capturesOf } from '../route/captures.ts'
import type { RulePlan } from '../route/rule-plan.ts'
import { fieldValueOf } from '../variables/escape.ts'
import type { Piece } from '../variables/scope.ts'
import { maxTemplateBytes, TextTemplate } from '../variables/template.ts'
import { hostOf } from '../variables/url.ts'
import type { RuleError, RuleReply } from './outcome.ts'
import { PlainTemplate } from './plain-template.ts'
import type { RequestView } from './request-view.ts'

/** Whether the action applied, or how it ends the request. */
export type ActionResult = boolean | RuleError | RuleReply
export type Action = (view: RequestView) => ActionResult

/** How much one list of rules may add to a head. */
export const maxGrowthBytes = 20 * 1024

type SetHeader = NonNullable<RulePlan['setHeader']>

/** @returns false: the request's variables together would exceed the size limit of a template */
export function setVariable(head: Head, name: string, pieces: readonly Piece[]): boolean {
  const variables = (head.variables ??= new Map<string, readonly Piece[]>()).set(name, pieces)
  let bytes = 0
  for (const value of variables.values()) for (const { text } of value) bytes += text.length || 1
  if (bytes > maxTemplateBytes) variables.delete(name)
  return bytes <= maxTemplateBytes
}

export function variableAction({ name, value }: NonNullable<RulePlan['setVariable']>): Action {
  const template = new TextTemplate(value)
  return ({ head, scope }) => {
    const pieces = template.pieces(scope)
    return (pieces !== undefined && setVariable(head, name, pieces)) || 'bad-request'
  }
}

export function removeHeaderAction(name: string): Action {
  const lowerName = ascii(name.toLowerCase())
  return ({ head }) => {
    deleteFields(head, lowerName)
    head.removeAdded(lowerName)
    return true
  }
}

export function headerAction(settings: SetHeader): Action {
  if (settings.name.toLowerCase() === 'host') return hostAction(settings)
  if (settings.regex !== undefined) return replaceAction(settings, settings.regex)
  const { append, omitEmpty } = settings
  const name = withWords(ascii(settings.name))
  const lowerName = ascii(settings.name.toLowerCase())
  const template = new TextTemplate(settings.value)
  const plain = PlainTemplate.forHeader(template)
  const fixed = plain?.constant
  return (view) => {
    const { head, scope } = view
    const value = fixed ?? plain?.write(view) ?? valueOf(template.pieces(scope))
    if (value === undefined) return 'bad-request'
    if (append !== true) {
      deleteFields(head, lowerName)
      head.removeAdded(lowerName)
    }
    if (value.length === 0 && omitEmpty === true) return true
    if (head.count >= maxFields) return 'head-too-large'
    appendField(head, name, value)
    return true
  }
}

/** A replaced value keeps its field, so one that the proxy does not trust is still dropped. */
function replaceAction({ name, value, omitEmpty }: SetHeader, pattern: string): Action {
  const lowerName = ascii(name.toLowerCase())
  const regex = regexOf(pattern)
  const template = new TextTemplate(value)
  return ({ head, scope }) => {
    copyAdded(head, lowerName, FieldKind.keep)
    head.removeAdded(lowerName)
    const maxEnd = head.end + maxGrowthBytes
    let applied = false
    for (let field = head.find(lowerName); field >= 0; field = head.find(lowerName, field + 1)) {
      const groups = capturesOf(regex, head.valueAt(field))
      if (groups === undefined) continue
      const text = valueOf(template.pieces(scope, groups))
      if (text === undefined) return 'bad-request'
      if (text === '' && omitEmpty === true) deleteField(head, field--)
      else replaceValue(head, field, text)
      if (head.end > maxEnd) return 'head-too-large'
      applied = true
    }
    return applied
  }
}

function hostAction({ value, regex: pattern }: SetHeader): Action {
  const regex = pattern === undefined ? undefined : regexOf(pattern)
  const template = new TextTemplate(value)
  return (view) => {
    const { head, scope } = view
    const old = head.buffer.toString('latin1', head.hostStart, head.hostEnd)
    const groups = regex && capturesOf(regex, old)
    if (regex !== undefined && groups === undefined) return false
    const text = valueOf(template.pieces(scope, groups))
    if (text === old) return true
    const host = hostOf(text)
    if (host === undefined) return 'bad-request'
    view.willChange()
    setHost(head, host)
    return true
  }
}

function valueOf(pieces: readonly Piece[] | undefined): string | undefined {
  return pieces && trim(fieldValueOf(pieces))
}

/** HTTP/2 forbids whitespace around a value. `String.trim` would also take the byte 0xA0 from a UTF-8 character. */
export function trim(text: string): string {
  let start = 0
  let end = text.length
  while (start < end && text.charCodeAt(start) <= 0x20) start++
  while (end > start && text.charCodeAt(end - 1) <= 0x20) end--
  return text.slice(start, end)
}
