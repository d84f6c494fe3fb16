/**
 * Conditions of HAProxy (`if …`, `unless …`) as matches of routes. A test that cannot be translated is neither true nor
 * false: the result has an upper and a lower bound, and the caller takes the safe one. Pure.
 */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { readTest } from './fetches.ts'
import { both } from './join.ts'
import type { Line } from './lines.ts'
import { isFailure, unsupported, type Rule, type Scope } from './model.ts'
import { groups } from './patterns.ts'
import { valueRequiredBy } from './variables.ts'
import { everything, not, type Branch, type RouteMatch } from '../draft/route-match.ts'

export interface Condition {
  /** Includes every request for which the condition holds. */
  readonly may: readonly Branch[]
  /** Has only requests for which it holds. */
  readonly must: readonly Branch[]
  /** Why the two differ. undefined: the translation is exact. */
  readonly why: Message | undefined
}

/** The name of an ACL, or the words of an anonymous one. */
export interface Term {
  readonly isNegated: boolean
  readonly acl: string | readonly string[]
}

/** What the tests of a term match, and why one of them is missing from that. */
interface ReadTerm {
  readonly isNegated: boolean
  readonly known: readonly RouteMatch[]
  readonly why: Message | undefined
}

const maxAlternatives = 256
export const always: readonly Branch[] = [{ match: everything, except: [] }]
export const cannotCombine = haproxyMessages.cannotCombine()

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
  if (words.length === 0) return { may: always, must: always, why: undefined }
  if (words[0] !== 'if' && words[0] !== 'unless') return { may: always, must: [], why: unsupported(words[0]!) }
  const condition = readAlternatives(alternativesOf(words.slice(1)), scope, line)
  if (words[0] === 'if') return condition
  const [may, must] = [opposite(condition.must), opposite(condition.may)]
  return { may: may ?? always, must: must ?? [], why: condition.why ?? (may && must ? undefined : cannotCombine) }
}

/** The part of a condition in which one of some matches holds too. */
export function narrowed(condition: Condition, any: readonly RouteMatch[], { budget }: Scope): Condition {
  let { why } = condition
  const within = (branches: readonly Branch[], isUpper: boolean): Branch[] =>
    branches.flatMap((branch) =>
      any.flatMap((other) => {
        const match = both(branch.match, other, budget)
        if (match !== undefined) return match === 'never' ? [] : [{ ...branch, match }]
        why ??= cannotCombine
        return isUpper ? [branch] : []
      }),
    )
  return { may: within(condition.may, true), must: within(condition.must, false), why }
}

/** The requests for which a `set-var` rule changes its variable. */
export function conditionOfSetter(rule: Rule, scope: Scope): Condition {
  // An access rule may test the variable.
  const condition = readCondition(rule.condition, { ...scope, decidesAccess: true }, rule.line)
  const test = valueRequiredBy(rule, scope)
  const found = test === undefined ? [everything] : readTest(test, scope, rule.line)
  return isFailure(found) ? { ...condition, must: [], why: found } : narrowed(condition, found, scope)
}

function opposite(branches: readonly Branch[]): Branch[] | undefined {
  const size = branches.reduce((product, { except }) => product * (1 + except.length), 1)
  return size > maxAlternatives || branches.length > 4 * maxAlternatives ? undefined : not(branches)
}

export function readAlternatives(alternatives: readonly (readonly Term[])[], scope: Scope, line: Line): Condition {
  const may: Branch[] = []
  const must: Branch[] = []
  let why: Message | undefined
  for (const alternative of alternatives) {
    const terms = alternative.map((term) => readTerm(term, scope, line))
    const upper = join(terms, true, scope)
    // One term that is false decides, whatever the unknown ones are.
    if (upper.branches.length === 0) continue
    const reason = terms.find((term) => term.why !== undefined)?.why ?? (upper.isExact ? undefined : cannotCombine)
    may.push(...upper.branches)
    must.push(...(reason === undefined ? upper : join(terms, false, scope)).branches)
    why ??= reason
  }
  return { may, must, why }
}

function readTerm(term: Term, scope: Scope, line: Line): ReadTerm {
  const { isNegated } = term
  const hasVariables = line.hasVariables === true && [term.acl].flat().some((word) => /\$\{?[A-Za-z_]/.test(word))
  const tests = hasVariables ? haproxyMessages.variablesNotRead() : testsOf(term, scope)
  if (isFailure(tests)) return { isNegated, known: [], why: tests }
  const results = tests.map((test) => readTest(test, scope, line))
  const known = merged(results.flatMap((result) => (isFailure(result) ? [] : result)))
  return { isNegated, known, why: results.find((result) => isFailure(result)) }
}

/** All terms hold. `isUpper`: what is not known counts as true, otherwise as false. */
function join(
  terms: readonly ReadTerm[],
  isUpper: boolean,
  { budget }: Scope,
): { branches: Branch[]; isExact: boolean } {
  let branches = [...always]
  let isExact = true
  for (const { isNegated, known, why } of terms) {
    if (why !== undefined && isUpper && !isNegated) continue
    if (why !== undefined && !isUpper && isNegated) return { branches: [], isExact }
    const any = isNegated ? negation(known) : known
    if (any === undefined) {
      branches = branches.map(({ match, except }) => ({ match, except: [...except, ...known] }))
      continue
    }
    const joined =
      branches.length * any.length > maxAlternatives
        ? undefined
        : branches.flatMap(({ match, except }) =>
            any
              .map((other) => ({ match: both(match, other, budget), except }))
              .filter((branch) => branch.match !== 'never'),
          )
    const exact = joined?.filter((branch): branch is Branch => branch.match !== undefined) ?? []
    if (exact.length !== joined?.length) isExact = false
    if (exact.length === joined?.length || !isUpper) branches = exact
  }
  return { branches, isExact }
}

/** Makes one list of the tests of an ACL that are lists of the same kind. */
function merged(any: readonly RouteMatch[]): RouteMatch[] {
  const keys = ['hosts', 'pathsExact', 'sources', 'prefixes', 'suffixes'] as const
  const lists = keys.flatMap((key): RouteMatch[] => {
    const values = [...new Set(any.flatMap((match) => match[key] ?? []))]
    const parts = key === 'prefixes' || key === 'suffixes' ? groups(values) : values.length === 0 ? [] : [values]
    return parts.map((part) => ({ [key]: part }))
  })
  return [...lists, ...any.filter((match) => keys.every((key) => match[key] === undefined))]
}

/** The opposite of a constant, or of a test of one header, cookie, parameter or pool. undefined: it needs an exception. */
function negation(any: readonly RouteMatch[]): readonly RouteMatch[] | undefined {
  if (any.length === 0) return [everything]
  if (any.some((match) => Object.keys(match).length === 0)) return []
  const key = (['headers', 'cookies', 'query', 'poolHealth'] as const).find((list) => any[0]![list]?.length === 1)
  if (any.length > 1 || key === undefined) return undefined
  const { not: wasNegated, ...rule } = any[0]![key]![0]!
  return [{ [key]: [wasNegated === true ? rule : { ...rule, not: true }] }]
}
