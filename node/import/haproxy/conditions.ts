/** Conditions of HAProxy (`if …`, `unless …`) as formulas. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { readTest } from './fetches.ts'
import { allOf, always, anyOf, matching, never, not, type Match } from './formula.ts'
import type { Line } from './lines.ts'
import { isFailure, unsupported, type Condition, type Scope } from './model.ts'
import { groups } from './patterns.ts'
import { overlap, subjectsIn } from './subjects.ts'

/** The name of an ACL, or the words of an anonymous one. */
export interface Term {
  readonly isNegated: boolean
  readonly acl: string | readonly string[]
}

const predefined: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  ['TRUE', ['always_true']],
  ['FALSE', ['always_false']],
  ['HTTP', ['req.proto_http']],
  ['WAIT_END', ['wait_end']],
  ['LOCALHOST', ['src', '127.0.0.0/8', '::1']],
  ...['1.0', '1.1', '2.0', '3.0'].map((version) => [`HTTP_${version}`, ['req.ver', version]] as const),
  ['METH_GET', ['method', 'GET', 'HEAD']],
])

/** The tests of a term, of which one must hold; or why they are not known. */
export function testsOf(
  { acl }: Term,
  { proxy, isHttp }: Pick<Scope, 'proxy' | 'isHttp'>,
): (readonly string[])[] | Message {
  if (typeof acl !== 'string') return [acl]
  const lines = proxy.acls.get(acl)
  if (lines?.some(({ hasVariables }) => hasVariables) === true) return haproxyMessages.variablesNotRead()
  if (lines !== undefined) return lines.map(({ words }) => words.slice(2))
  if (isHttp && (acl === 'HTTP' || acl === 'REQ_CONTENT')) return [['always_true']]
  const test = predefined.get(acl) ?? (/^METH_[A-Z]+$/.test(acl) ? ['method', acl.slice(5)] : undefined)
  return test === undefined ? unsupported(acl) : [test]
}

/** The words after `if` as alternatives, each a list of terms that must all hold. */
export function alternativesOf(words: readonly string[]): Term[][] {
  const alternatives: Term[][] = [[]]
  let isNegated = false
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!.replace(/^!+/, '')
    if ((words[i]!.length - word.length) % 2 === 1) isNegated = !isNegated
    if (word === '') continue
    if (word.toLowerCase() === 'or' || word === '||') alternatives.push([])
    else if (word !== '{') alternatives.at(-1)!.push({ isNegated, acl: word })
    else {
      const found = words.indexOf('}', i)
      const end = found < 0 ? words.length : found
      alternatives.at(-1)!.push({ isNegated, acl: words.slice(i + 1, end) })
      i = end
    }
    isNegated = false
  }
  return alternatives
}

/** @param words from `if` or `unless` on; none: always */
export function readCondition(words: readonly string[], scope: Scope, line: Line): Condition {
  if (words.length === 0) return { may: always, must: always }
  if (words[0] !== 'if' && words[0] !== 'unless') return { may: always, must: never, why: unsupported(words[0]!) }
  const condition = readAlternatives(alternativesOf(words.slice(1)), scope, line)
  return words[0] === 'if' ? condition : opposite(condition)
}

const opposite = ({ may, must, why }: Condition): Condition => ({ may: not(must), must: not(may), why })

function joined(join: typeof allOf, parts: readonly Condition[]): Condition {
  const [may, must] = [join(parts.map((part) => part.may)), join(parts.map((part) => part.must))]
  // A constant can decide, whatever the unknown tests are.
  return { may, must, why: may === must ? undefined : parts.find(({ why }) => why !== undefined)?.why }
}

export function readAlternatives(alternatives: readonly (readonly Term[])[], scope: Scope, line: Line): Condition {
  const read = (term: Term): Condition =>
    term.isNegated ? opposite(readTerm(term, scope, line)) : readTerm(term, scope, line)
  const conditions = alternatives.map((terms) => joined(allOf, terms.map(read)))
  return joined(anyOf, conditions)
}

function readTerm(term: Term, scope: Scope, line: Line): Condition {
  const hasVariables = line.hasVariables === true && [term.acl].flat().some((word) => /\$\{?[A-Za-z_]/.test(word))
  const tests = hasVariables ? haproxyMessages.variablesNotRead() : testsOf(term, scope)
  const results = (isFailure(tests) ? [tests] : tests.map((test) => readTest(test, scope, line))).map((result) =>
    overlap(subjectsIn(result, scope.draft), scope.flow.lost) ? haproxyMessages.orderNotKept() : result,
  )
  const must = anyOf(merged(results.flatMap((result) => (isFailure(result) ? [] : result))).map(matching))
  const why = results.find((result) => isFailure(result))
  return { may: why === undefined ? must : always, must, why }
}

/** Makes one list of the tests of an ACL that are lists of the same kind. */
function merged(any: readonly Match[]): Match[] {
  const keys = ['hosts', 'pathsExact', 'sources', 'prefixes', 'suffixes'] as const
  const lists = keys.flatMap((key): Match[] => {
    const values = [...new Set(any.flatMap((match) => match[key] ?? []))]
    const parts = key === 'prefixes' || key === 'suffixes' ? groups(values) : values.length === 0 ? [] : [values]
    return parts.map((part) => ({ [key]: part }))
  })
  return [...lists, ...any.filter((match) => keys.every((key) => match[key] === undefined))]
}
