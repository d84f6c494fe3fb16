/** Conditions of nginx (`if`, `map`, `geo`) as rules of routes. Pure. */
import type { Message } from '../../../messages/message.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { patternFault, type Draft } from '../draft/draft.ts'
import { expand, type Context } from './context.ts'
import { descendants, type Directive } from './lines.ts'
import { matches, pathPattern, portable } from './patterns.ts'
import { namedValue, testedTemplateOf } from './variables.ts'
import { ignoringCase, literal, networkOf, type Branch, type RouteMatch } from '../draft/route-match.ts'

/** A comparison of a variable with a text or a pattern. */
type Test = { readonly equals: string; readonly regex?: undefined } | { readonly regex: string }

/** The value of a variable for the requests that match. The first case counts, and the last one takes all. */
export interface Case {
  readonly match: RouteMatch
  readonly value: string
}

const notUnderstood = nginxMessages.unsupportedCondition()
const maxCases = 256

const holds = (test: Test, value: string): boolean =>
  test.regex === undefined ? value === test.equals : matches(test.regex, value)

/** The alternatives under which a request variable passes a test, or why routes cannot express them. */
function rulesOf(variable: string, test: Test, draft: Draft): RouteMatch[] | Message {
  const { regex } = test
  const value = test.regex === undefined ? test.equals : ''
  const fault = regex === undefined ? undefined : patternFault(regex)
  if (fault !== undefined) return fault
  if (value.includes('$') || !/^[ -~]{0,1024}$/.test(value)) return notUnderstood
  if (variable === 'host' || (variable === 'http_host' && !(regex ?? value).includes(':'))) {
    if (regex !== undefined) return [{ hostRegex: regex.replace(/^\(\?i\)/, '') }]
    return [/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(value) ? { hosts: [value] } : { hostRegex: `^${literal(value)}$` }]
  }
  const [, kind, field = ''] = /^(http|cookie|arg)_(\w+)$/.exec(variable) ?? []
  if (kind === 'arg' || kind === 'cookie')
    return [{ values: [{ value: `\${${namedValue(kind, field, draft)}}`, ...test }] }]
  if (kind === 'http') {
    const name = field.replaceAll('_', '-')
    // To nginx a missing value is an empty one.
    const empty = holds(test, '') ? [{ headers: [{ name, regex: '.', not: true }] }] : []
    return regex === undefined && value === '' ? empty : [{ headers: [{ name, ...test }] }, ...empty]
  }
  if (variable === 'request_method') {
    const methods = (regex?.replace(/^(\(\?i\))?\^?(\((\?:)?)?|\)?\$?$/g, '') ?? value).split('|')
    const names = regex?.startsWith('(?i)') === true ? methods.map((method) => method.toUpperCase()) : methods
    return names.length <= 16 && names.every((method) => /^[A-Z]{3,20}$/.test(method))
      ? [{ methods: names }]
      : notUnderstood
  }
  if (variable === 'remote_addr') {
    return value.includes('/') || networkOf(value) === undefined ? notUnderstood : [{ sources: [value] }]
  }
  if (variable === 'uri' || variable === 'document_uri')
    return [{ pathRegex: pathPattern(regex ?? `^${literal(value)}$`) }]
  // The query is part of $request_uri, so only a test of how the path begins means the same without it.
  if (variable === 'request_uri' && /^(\(\?i\))?\^\/([\w/-]|\\[./]|\([\w/|-]+\))*$/.test(regex ?? '')) {
    return [{ pathRegex: regex! }]
  }
  return nginxMessages.unsupportedVariable({ variable: `$${variable}` })
}

export function geoCases({ args, block = [] }: Directive): Case[] | Message {
  if (args.length > 1 && args[0] !== '$remote_addr') return notUnderstood
  const cases: (Case & { readonly bits: number })[] = []
  for (const {
    name,
    args: [value = ''],
  } of block) {
    const network = networkOf(name)
    if (name === 'default') cases.push({ match: {}, value, bits: -1 })
    else if (network === undefined) return notUnderstood
    else cases.push({ match: { sources: [network] }, value, bits: Number(network.split('/')[1] ?? 128) })
  }
  // The longest prefix counts, and of equal ones the last.
  return [...cases.toReversed().toSorted((a, b) => b.bits - a.bits), { match: {}, value: '' }]
}

function mapCases({ args: [source = ''], block = [] }: Directive, { variables, draft }: Context): Case[] | Message {
  const known = expand(source, variables)
  const variable = /^\$\{(\w+)\}$/.exec(known)?.[1]
  if (variable === undefined && known.includes('$')) return notUnderstood
  const hostnames = block.some(({ name }) => name === 'hostnames')
  const cases: (Case & { readonly order: number })[] = []
  for (const {
    name,
    args: [value],
  } of block) {
    if (value === undefined) continue
    // The groups of a pattern exist only in a map of the document.
    if (name === 'include' || /\$\{?\d/.test(value) || /\(\?P?<\w/.test(name)) return notUnderstood
    if (name === 'default') {
      cases.push({ match: {}, value, order: 2000 })
      continue
    }
    const key = name.replace(/^\\/, '')
    const [, flag, pattern] = /^~(\*?)([^]*)$/.exec(name) ?? []
    const isWildcard = hostnames && /^\*?\.|\.\*$/.test(name)
    // Fixed keys are compared without case; they come first, then the longest wildcard, then patterns.
    let test: Test = { equals: variable === 'host' ? key.toLowerCase() : key }
    if (pattern !== undefined) test = { regex: flag === '*' ? ignoringCase(portable(pattern)) : portable(pattern) }
    else if (isWildcard) test = { regex: `^${literal(key).replace(/^\\\./, '(?:.*\\.)?').replace('\\*', '.+')}$` }
    else if (variable === 'request_method') test = { equals: key.toUpperCase() }
    else if (variable !== 'host' && /[a-z]/i.test(key)) test = { regex: `(?i)^${literal(key)}$` }
    const rules = variable === undefined ? (holds(test, known) ? [{}] : []) : rulesOf(variable, test, draft)
    if (!Array.isArray(rules)) return rules
    const order = pattern !== undefined ? 1000 : isWildcard ? (key.endsWith('*') ? 900 : 500) - key.length : 0
    for (const match of rules) cases.push({ match, value, order })
  }
  return [...cases.toSorted((a, b) => a.order - b.order), { match: {}, value: '' }]
}

/** The cases of a `map` or `geo`; else why it is not understood. */
export function casesOf(table: Directive, context: Context): Case[] | Message {
  const cases = plainCases(table, context)
  if (Array.isArray(cases)) return cases
  const values = [...new Set(table.block?.flatMap(({ args }) => args))].filter((value) => value !== '')
  if (values.length > maxCases || values.some((value) => value.includes('$'))) return cases
  const template = testedTemplateOf(table.args.at(-1)!, context)
  if (template === undefined) return cases
  return [
    ...values.map((value) => ({ match: { values: [{ value: template, equals: value }] }, value })),
    { match: {}, value: '' },
  ]
}

/** The cases of a small table, as rules that need no map. */
function plainCases(table: Directive, context: Context): Case[] | Message {
  if (table.name === 'split_clients' || (table.block ?? []).length > maxCases) return notUnderstood
  const cases = table.name === 'geo' ? geoCases(table) : mapCases(table, context)
  if (!Array.isArray(cases)) return cases
  const result: Case[] = []
  for (const { match, value } of cases) {
    const joined = result.at(-1)?.value === value ? union(result.at(-1)!.match, match) : undefined
    if (joined !== undefined) result.pop()
    result.push({ match: joined ?? match, value })
    if (Object.keys(match).length === 0) break
  }
  return result
}

/** One rule for two lists of the same kind: each case that stays apart multiplies the routes behind it. */
function union(a: RouteMatch, b: RouteMatch): RouteMatch | undefined {
  for (const [key, limit] of [
    ['methods', 16],
    ['sources', 256],
    ['hosts', 256],
  ] as const) {
    const [first, second] = [a[key], b[key]]
    if (first !== undefined && second !== undefined && first.length + second.length <= limit) {
      return { [key]: [...first, ...second] }
    }
  }
  return undefined
}

/** The variables that the `if` lines in a block test, also through `set`, `map` and `geo`. */
export function testedVariablesOf(block: readonly Directive[]): Set<string> {
  const all = descendants(block)
  const variablesIn = (words: readonly string[]): string[] =>
    [...words.join(' ').matchAll(/\$\{?(\w+)/g)].map(([, name]) => name!.toLowerCase())
  const definitions = Map.groupBy(
    all.filter(({ name }) => /^(set|map|geo)$/.test(name)),
    ({ name, args }) => variablesIn(name === 'set' ? args.slice(0, 1) : args.slice(-1))[0],
  )
  const tested = new Set(all.filter(({ name }) => name === 'if').flatMap(({ args }) => variablesIn(args)))
  // The loop also visits the variables that it adds.
  for (const variable of tested) {
    for (const { args, block: cases = [] } of definitions.get(variable) ?? []) {
      for (const name of variablesIn([...args, ...cases.flatMap((one) => one.args)])) tested.add(name)
    }
  }
  return tested
}

/** The request headers that these variables read. */
export function headersOf(variables: ReadonlySet<string>): Set<string> {
  const headers = [...variables].map((name) => name.replace(/^cookie_.*/, 'http_cookie'))
  return new Set(headers.filter((name) => name.startsWith('http_')).map((name) => name.slice(5).replaceAll('_', '-')))
}

/** The words between the parentheses of an `if`. */
export function wordsOf(directive: Directive): string[] {
  const words = [...directive.args]
  if (words[0]?.startsWith('(') !== true || !words.at(-1)!.endsWith(')')) return []
  if (words[0] === '(') words.shift()
  else words[0] = words[0].slice(1)
  if (words.at(-1) === ')') words.pop()
  else words.push((words.pop() ?? '').slice(0, -1))
  return words
}

/** The requests for which the condition of an `if` holds, a constant, or why it is not understood. */
export function conditionOf(directive: Directive, context: Context): Branch[] | boolean | Message {
  const words = wordsOf(directive)
  const [subject = '', operator, operand = ''] = words
  if (!subject.startsWith('$') || (words.length !== 1 && (words.length !== 3 || !/^!?(=|~\*?)$/.test(operator!)))) {
    return notUnderstood
  }
  const isNegated = operator?.startsWith('!') === true
  // A variable alone is false when it is empty or "0".
  let test: Test = { regex: '^(?:[^0]|0.)' }
  if (operator?.endsWith('=') === true) test = { equals: expand(operand, context.variables) }
  else if (operator !== undefined) {
    test = { regex: operator.endsWith('*') ? ignoringCase(portable(operand)) : portable(operand) }
  }
  if (test.regex === undefined ? test.equals.includes('$') : patternFault(test.regex) !== undefined) {
    return notUnderstood
  }
  const known = expand(subject, context.variables)
  if (!known.includes('$')) return holds(test, known) !== isNegated
  const branches = plainBranches(subject, test, isNegated, context)
  const value = Array.isArray(branches) ? undefined : testedTemplateOf(subject, context)
  if (value === undefined) return branches
  const rule = test.regex !== undefined && /\$\{?path\b/.test(value) ? { regex: pathPattern(test.regex) } : test
  return [{ match: { values: [{ value, ...rule, not: isNegated }] }, except: [] }]
}

/** A test as rules that need no template. */
function plainBranches(subject: string, test: Test, isNegated: boolean, context: Context): Branch[] | Message {
  const known = expand(subject, context.variables)
  const variable = /^\$\{(\w+)\}$/.exec(known)?.[1]
  if (variable === undefined) return notUnderstood
  const table = context.tables.get(variable)
  if (table === undefined) {
    const rules = rulesOf(variable, test, context.draft)
    if (!Array.isArray(rules)) return rules
    return isNegated ? [{ match: {}, except: rules }] : rules.map((match) => ({ match, except: [] }))
  }
  const cases = plainCases(table, context)
  if (!Array.isArray(cases)) return cases
  if (cases.some(({ value }) => value.includes('$'))) return notUnderstood
  const branches: Branch[] = []
  const except: RouteMatch[] = []
  for (const { match, value } of cases) {
    if (holds(test, value) === isNegated) except.push(match)
    else branches.push({ match, except: [...except] })
  }
  return branches
}
