/** Checks as the conditions of a route, with maps for data groups and long lists. */
import { given, patternFault, type Part } from '../../draft/draft.ts'
import { literal, oneOf } from '../../draft/route-match.ts'
import type { Context } from '../file/context.ts'
import type { Check } from './cases.ts'
import type { Test } from './program.ts'

/** Leaves room in the document’s limit for health checks and other routes. */
const maxRoutePatterns = 1500

export function matchOf(checks: readonly Check[], label: string, context: Context): Part {
  let hosts: string[] | undefined
  const match: { sources?: readonly string[]; headers?: Part[]; values?: Part[] } = {}
  for (const { test, holds } of checks) {
    const { subject, operator, values, group } = test
    const negation = holds ? {} : { not: true }
    const isShortList = holds && group === undefined && values.length <= 256
    if (operator === 'header') (match.headers ??= []).push({ name: values[0], ...negation })
    else if (isShortList && operator === 'network' && match.sources === undefined) match.sources = values
    else if (
      isShortList &&
      subject === '${host}' &&
      operator === 'exact' &&
      hosts === undefined &&
      values.every((value) => /^\w[\w.-]*\w$/.test(value))
    )
      hosts = [...new Set(values.map((value) => value.toLowerCase()))]
    else (match.values ??= []).push({ ...valueRuleOf(test, label, context), ...negation })
  }
  // A BIG-IP reads the last of repeated headers. With a negated condition, a route requires each reading to match.
  const header = checks.find(
    ({ test, holds }) =>
      holds && test.subject.includes('${header.') && test.operator !== 'exact' && test.operator !== 'header',
  )
  if (header !== undefined) match.values?.push({ value: header.test.subject, equals: '', not: true })
  return given({ hosts, match: Object.keys(match).length === 0 ? undefined : match })
}

function withoutCookieQuotes(subject: string, context: Context): string {
  const entries = [String.raw`^\s*"(.*)"$`, String.raw`^\s*(.*)$`].map((regex) => ({ regex, value: '$1' }))
  return subject.replaceAll(/\$\$|\$\{cookie\.([^}]+)\}/g, (key, name?: string) =>
    name === undefined ? key : `\${map.${context.add('maps', `cookie-${name}`, { key, entries })}}`,
  )
}

/** `$path` is normalized, so a value such as `%2e` or `//` is found only in the path as it was sent. */
function subjectOf({ subject, operator, values }: Test, context: Context): string {
  // A cookie's value may be in quotes (RFC 6265 §4.1.1), which are not part of it.
  const bare = values.some((value) => value.includes('"')) ? subject : withoutCookieQuotes(subject, context)
  // `$host` has no final dot.
  if (subject === '${host}' && ['exact', 'suffix'].includes(operator) && values.some((value) => value.endsWith('.')))
    return `\${map.${context.add('maps', 'raw-host', { key: '$http_host', entries: [{ regex: String.raw`^(?:\[.*\]|[^:]*)`, value: '$0' }] })}}`
  if (!subject.includes('${path}') || !values.some((value) => /[%;\\ ]|\/\/|\.\.|\.\/|\/\.$/.test(value))) return bare
  const name = context.add('maps', 'raw-path', { key: '$request_uri', entries: [{ regex: '^[^?]*', value: '$0' }] })
  return bare.replaceAll('${path}', `\${map.${name}}`)
}

function valueRuleOf(test: Test, label: string, context: Context): Part {
  const { operator, group } = test
  const value = subjectOf(test, context)
  const ignoreCase =
    (test.ignoreCase === true || test.subject === '${host}') && test.values.some((text) => /[a-z]/i.test(text))
  const values = [...new Set(test.values.map((text) => (ignoreCase ? text.toLowerCase() : text)))]
  const flags = ignoreCase ? '(?i)' : ''
  const needsRegex = operator === 'contains' || operator === 'regex'
  if (group === undefined && operator !== 'network') {
    const atStart = operator === 'exact' || operator === 'prefix'
    if (values.length === 1 && !ignoreCase && atStart)
      return { value, [operator === 'exact' ? 'equals' : 'prefix']: values[0] }
    const end = operator === 'exact' || operator === 'suffix' ? '$' : ''
    const regex = `${flags}${atStart ? '^' : ''}${operator === 'regex' ? values.join('|') : oneOf(values)}${end}`
    // A document has a limited number of regular expressions, and maps take over before it is reached.
    const used = context.once('route patterns', () => ({ count: 0 }))
    if (used.count++ < maxRoutePatterns && patternFault(regex) === undefined) return { value, regex }
  }
  const entries = values.map((text) => ({
    ...(needsRegex ? { regex: flags + (operator === 'regex' ? text : literal(text)) } : { [operator]: text }),
    value: '1',
  }))
  return {
    value: `\${map.${context.add('maps', group ?? label, given({ key: value, ignoreCase: ignoreCase || undefined, entries }))}}`,
  }
}
