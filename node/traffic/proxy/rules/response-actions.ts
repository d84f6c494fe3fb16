/** The actions of response rules that edit a header. Pure. */
import { regexOf } from '../../../config/values/regex.ts'
import { ascii } from '../http/message/bytes.ts'
import { capturesOf } from '../route/captures.ts'
import type { RulePlan } from '../route/rule-plan.ts'
import { cookieValueOf, fieldValueOf } from '../variables/escape.ts'
import type { Piece, Scope } from '../variables/scope.ts'
import { TextTemplate } from '../variables/template.ts'
import { locationOf } from '../variables/url.ts'
import { maxGrowthBytes, trim, type ActionResult } from './actions.ts'
import type { RequestView } from './request-view.ts'
import type { ResponseView } from './response-view.ts'

export type ResponseAction = (request: RequestView, response: ResponseView) => ActionResult

type SetHeader = NonNullable<RulePlan['setHeader']>

/** Browsers read a host after this. */
const networkPath = /^[/\\]{2,}/

export function removeResponseHeader(name: string): ResponseAction {
  const lowerName = ascii(name.toLowerCase())
  return (_request, response) => {
    if (!response.mayEdit(lowerName)) return false
    response.remove(lowerName)
    return true
  }
}

export function setResponseHeader(settings: SetHeader): ResponseAction {
  if (settings.regex !== undefined) return replaceValues(settings, settings.regex)
  const { name, value, append = false } = settings
  const lowerName = ascii(name.toLowerCase())
  const evaluate = evaluatorOf(settings)
  const fixed = value.includes('$') ? undefined : Buffer.from(lineOf(settings, value))
  return ({ scope }, response) => {
    if (!response.mayEdit(lowerName, append)) return false
    const text = fixed === undefined ? evaluate(scope) : value
    if (text === undefined) return 'bad-request'
    if (!append) response.remove(lowerName)
    response.head.addLines(fixed ?? ascii(lineOf(settings, text)))
    return true
  }
}

function replaceValues(settings: SetHeader, pattern: string): ResponseAction {
  const { name } = settings
  const lowerName = ascii(name.toLowerCase())
  const regex = regexOf(pattern)
  const evaluate = evaluatorOf(settings)
  // Cutting the origin or a prefix off a URL must not turn its path into a host.
  const keepsHost = name.toLowerCase() === 'location' && !networkPath.test(settings.value)
  return ({ scope }, response) => {
    if (!response.mayEdit(lowerName)) return false
    let lines = ''
    let applied = false
    let growth = 0
    for (const old of response.values(lowerName)) {
      const groups = capturesOf(regex, old)
      const text = groups === undefined ? old : evaluate(scope, groups)
      if (text === undefined || (growth += text.length - old.length) > maxGrowthBytes) return 'bad-request'
      applied ||= groups !== undefined
      lines += lineOf(settings, keepsHost && !networkPath.test(old) ? text.replace(networkPath, '/') : text)
    }
    if (!applied) return false
    response.remove(lowerName)
    response.head.addLines(ascii(lines))
    return true
  }
}

function lineOf({ name, omitEmpty }: SetHeader, text: string): string {
  const value = trim(text)
  return value === '' && omitEmpty === true ? '' : `${name}: ${value}\r\n`
}

const isFromRequest = ({ kind, text }: Piece): boolean => kind !== 'literal' && text !== ''

/** A value from the request can neither add an attribute to a cookie nor choose the host of a redirect. */
function evaluatorOf({ name, value }: SetHeader): (scope: Scope, groups?: readonly string[]) => string | undefined {
  const template = new TextTemplate(value)
  const lowerName = name.toLowerCase()
  return (scope, groups) => {
    const pieces = template.pieces(scope, groups)
    if (pieces === undefined) return undefined
    if (lowerName === 'set-cookie') return cookieValueOf(pieces)
    return lowerName === 'location' && pieces.some(isFromRequest) ? locationOf(pieces) : fieldValueOf(pieces)
  }
}
