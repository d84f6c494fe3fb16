/** Conditions of nginx (`if`, `map`, `geo`) as conditions of routes and rules. Pure. */
import type { Message } from '../../../messages/message.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { patternFault } from '../draft/draft.ts'
import { ignoringCase, type RouteMatch } from '../draft/route-match.ts'
import { withCaptures, withOwnGroups } from './captures.ts'
import { expand, readsOf, type Context } from './context.ts'
import { descendants, type Directive } from './lines.ts'
import { decodedPath, encodedPath, matches, pathPattern, portable, widened } from './patterns.ts'
import { lock } from './scope.ts'
import { testedTemplateOf } from './variables.ts'

/** The value of a variable for the requests that match. The first case counts, and the last one takes all. */
export interface Case {
  readonly match: RouteMatch
  readonly value: string
}

interface Condition {
  readonly match: RouteMatch | 'never'
  /** The variables where it holds, and where it does not. A pattern replaces the numbered groups in both. */
  readonly matched: Context
  readonly unmatched: Context
}

const notUnderstood = nginxMessages.unsupportedCondition()
const maxCases = 256

/** The values that a `map`, a `geo` or the rules of the server give a variable; else why they are not known. */
export function casesOf(name: string, context: Context): Case[] | Message {
  const table = context.tables.get(name)
  const sets = context.site!.lines.filter(
    (one) => one.name === 'set' && `listener__${one.args[0]?.slice(1).toLowerCase()}` === name,
  )
  const values = [...new Set((table?.block ?? sets).flatMap(({ args }) => args.at(-1) || []))]
  // A value with variables is selected by its text.
  const keyOf = (value: string): string => value.replaceAll('$', '_')
  const block = table?.block?.map((line) => ({ ...line, args: line.args.map(keyOf) })) ?? []
  const hasVariables = values.some((value) => value.includes('$'))
  const tables = table && hasVariables ? new Map(context.tables).set(name, { ...table, block }) : context.tables
  const template = testedTemplateOf(`$${name}`, { ...context, tables })
  const hasGroups = table === undefined || block.some((line) => line.name.includes('('))
  if (template === undefined || values.length > maxCases || (hasVariables && hasGroups)) return notUnderstood
  const otherwise = table?.block?.find((line) => line.name === 'default')?.args[0] ?? ''
  const listed = [...values, ...(block.some(({ args }) => args[0] === '') ? [''] : [])].filter(
    (one) => one !== otherwise,
  )
  return [
    ...listed.map((value) => ({ match: { values: [{ value: template, equals: keyOf(value) }] }, value })),
    { match: {}, value: otherwise },
  ]
}

/** The request headers that the `if` lines in a block test, also through `set`, `map` and `geo`. */
export function testedHeadersOf(block: readonly Directive[]): Set<string> {
  const all = descendants(block)
  const definitions = Map.groupBy(
    all.filter(({ name }) => /^(set|map|geo)$/.test(name)),
    ({ name, args }) => args.at(name === 'set' ? 0 : -1)?.toLowerCase(),
  )
  const tested = readsOf(all.filter(({ name }) => name === 'if'))
  // The loop also visits the variables that it adds.
  for (const variable of tested)
    for (const name of readsOf(descendants(definitions.get(`$${variable}`)))) tested.add(name)
  const headers = [...tested].map((name) => name.replace(/^cookie_.*/, 'http_cookie'))
  return new Set(headers.filter((name) => name.startsWith('http_')).map((name) => name.slice(5).replaceAll('_', '-')))
}

/** The words between the parentheses of an `if`. */
function wordsOf(directive: Directive): string[] {
  const words = [...directive.args]
  if (words[0]?.startsWith('(') !== true || !words.at(-1)!.endsWith(')')) return []
  if (words[0] === '(') words.shift()
  else words[0] = words[0].slice(1)
  if (words.at(-1) === ')') words.pop()
  else words.push((words.pop() ?? '').slice(0, -1))
  return words
}

/** What an `if` such as `(-f $request_filename)` tests: the requested file, always the same one, or another. */
export function fileTestOf(step: Directive, { variables }: Context) {
  const [operator = '', written = ''] = wordsOf(step)
  if (!/^!?-[fdex]$/.test(operator)) return undefined
  const path = expand(written, variables)
  const isRequested = /[fe]/.test(operator) && /^\$\{(request_filename|document_root\}\/?\$\{uri)\}$/.test(path)
  const isFixed = !/\$(?!\{document_root\})/.test(path)
  return { kind: operator.at(-1)!, isNegated: operator.startsWith('!'), isRequested, isFixed }
}

/** A test in the fields that routes have for it, which sites and the review understand. */
function plainMatch(
  value: string,
  equals: string,
  regex: string | undefined,
  { site }: Context,
): RouteMatch | undefined {
  if (value === '$host' || (value === '$http_host' && !(regex ?? equals).includes(':'))) {
    if (regex !== undefined) return { hostRegex: regex.replace(/^\(\?i\)/, '') }
    if (/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(equals)) return { hosts: [equals] }
  }
  if (value === '$method' && /^[A-Z]{3,20}$/.test(equals)) return { methods: [equals] }
  const name = /^\$\{header\.([\w-]+)\}$/.exec(value)?.[1]
  // To nginx a missing header is an empty one.
  if (name !== undefined && (regex === undefined ? equals !== '' : !matches(regex, '')))
    return { headers: [regex === undefined ? { name, equals } : { name, regex }] }
  // The query is part of $request_uri, so only a test of how the path begins means the same without it.
  const isStart = value === '$request_uri' && /^(\(\?i\))?\^\/([\w/-]|\\[./]|\([\w/|-]+\))*$/.test(regex ?? '')
  return regex !== undefined && (value === decodedPath || (isStart && !site!.rewrites))
    ? { pathRegex: regex }
    : undefined
}

/** The requests for which the condition of an `if` holds, or why it is not understood. No file is assumed to exist. */
export function conditionOf(step: Directive, context: Context): Condition | Message {
  const refuses = step.block?.some(({ name, args }) => name === 'return' && /^4\d\d$/.test(args[0] ?? ''))
  const file = fileTestOf(step, context)
  if (file !== undefined) {
    if (refuses && !file.isNegated) return notUnderstood
    context.draft.note('differs', step, file.isFixed ? nginxMessages.flagFile() : nginxMessages.fileTestsFail())
    return { match: file.isNegated ? {} : 'never', matched: context, unmatched: context }
  }
  const words = wordsOf(step)
  // A variable alone is false when it is empty or "0".
  const [subject = '', operator = '~', operand = '^(?:[^0]|0.)'] = words
  if (!subject.startsWith('$') || ![1, 3].includes(words.length) || !/^!?(=|~\*?)$/.test(operator)) return notUnderstood
  const value = testedTemplateOf(subject, context)
  if (value === undefined) return nginxMessages.unsupportedVariable({ variable: subject })
  const not = operator.startsWith('!')
  const text = expand(operand, context.variables)
  const equals = value === decodedPath ? encodedPath(text) : text
  const pattern = (value.includes('decoded_path') ? pathPattern(operand) : portable(operand)) || '^'
  let regex = operator.endsWith('=') ? undefined : operator.endsWith('*') ? ignoringCase(pattern) : pattern
  const fault = regex && patternFault(regex)
  // A refusal can use a wider pattern.
  if (fault && !not && refuses && step.block!.length === 1) {
    lock(context.draft, step, fault)
    regex = widened(regex!) ?? regex
  }
  if (regex === undefined ? equals.includes('$') : patternFault(regex) !== undefined) return notUnderstood
  const [found, missed] =
    regex === undefined || words.length === 1
      ? [context, context]
      : [
          withCaptures(context, operand, value.replace(/^\$(?=query$|request_uri$)/, '$raw_'), regex),
          withOwnGroups(context, ''),
        ]
  const contexts = not ? { matched: missed, unmatched: found } : { matched: found, unmatched: missed }
  if (!value.includes('$'))
    return {
      ...contexts,
      match: (regex === undefined ? value === equals : matches(regex, value)) === not ? 'never' : {},
    }
  const plain = not ? undefined : plainMatch(value, regex === undefined ? equals : '', regex, context)
  return {
    ...contexts,
    match: plain ?? { values: [{ value, ...(regex === undefined ? { equals } : { regex }), not }] },
  }
}
